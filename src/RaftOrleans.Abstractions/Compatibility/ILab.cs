namespace RaftOrleans.Lab;

// Programs call and implement these members under both names; see MovedMember.
public partial interface ILab
{
    /// <inheritdoc cref="IRaftGroups.GetGroupsAsync"/>
    new Task<IReadOnlyList<string>> GetGroupsAsync(CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroups)this).GetGroupsAsync(cancellation));

    /// <inheritdoc cref="IRaftGroups.CreateGroupAsync"/>
    new Task CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroups)this).CreateGroupAsync(specification, cancellation));

    /// <inheritdoc cref="IRaftGroups.DeleteGroupAsync"/>
    new Task DeleteGroupAsync(string group, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroups)this).DeleteGroupAsync(group, cancellation));

    /// <inheritdoc/>
    Task<IReadOnlyList<string>> IRaftGroups.GetGroupsAsync(CancellationToken cancellation) => GetGroupsAsync(cancellation);

    /// <inheritdoc/>
    Task IRaftGroups.CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation) =>
        CreateGroupAsync(specification, cancellation);

    /// <inheritdoc/>
    Task IRaftGroups.DeleteGroupAsync(string group, CancellationToken cancellation) => DeleteGroupAsync(group, cancellation);
}
