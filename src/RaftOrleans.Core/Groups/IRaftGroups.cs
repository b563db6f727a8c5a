namespace RaftOrleans;

/// <summary>The groups of a cluster, for programs that use them: whoever has only this cannot cause faults.</summary>
/// <remarks>All methods are thread-safe. Every failure that a user can cause or understand is a <see cref="LabException"/>.</remarks>
public interface IRaftGroups
{
    /// <summary>The names of all groups, in order.</summary>
    Task<IReadOnlyList<string>> GetGroupsAsync(CancellationToken cancellation = default);

    /// <summary>Creates a group and starts its nodes <c>n1</c> to <c>n{Nodes}</c>.</summary>
    /// <exception cref="LabException">The name is taken or not allowed, or the specification is out of range.</exception>
    Task CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation = default);

    /// <summary>Stops a group's nodes and forgets all they stored.</summary>
    /// <exception cref="LabException">There is no such group.</exception>
    Task DeleteGroupAsync(string group, CancellationToken cancellation = default);

    /// <summary>One group. It need not exist yet: each call says so if it does not.</summary>
    IRaftGroup Group(string group);
}
