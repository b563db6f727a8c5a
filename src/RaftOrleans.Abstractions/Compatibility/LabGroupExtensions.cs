namespace RaftOrleans.Lab;

// Compiled programs call these signatures. They are not obsolete, because the compiler chooses them for every ILabGroup.
public static partial class LabGroupRequests
{
    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    public static Task<long> ChangeMembershipAsync(
        this ILabGroup group, MembershipChange change, TimeSpan? within = null, CancellationToken cancellation = default) =>
        ChangeMembershipAsync(LabGroupMock.AsRaftGroup(group), change, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    public static Task TransferLeadershipAsync(
        this ILabGroup group, NodeId target, TimeSpan? within = null, CancellationToken cancellation = default) =>
        TransferLeadershipAsync(LabGroupMock.AsRaftGroup(group), target, within, cancellation);
}

public static partial class LabGroupSessions
{
    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    public static Task<long> OpenSessionAsync(
        this ILabGroup group, TimeSpan timeout, TimeSpan? within = null, CancellationToken cancellation = default) =>
        OpenSessionAsync(LabGroupMock.AsRaftGroup(group), timeout, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    public static Task KeepSessionAliveAsync(
        this ILabGroup group, long session, TimeSpan? within = null, CancellationToken cancellation = default) =>
        KeepSessionAliveAsync(LabGroupMock.AsRaftGroup(group), session, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    public static Task CloseSessionAsync(
        this ILabGroup group, long session, TimeSpan? within = null, CancellationToken cancellation = default) =>
        CloseSessionAsync(LabGroupMock.AsRaftGroup(group), session, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    public static Task<ProposalAnswer> ProposeOnceAsync(
        this ILabGroup group,
        SessionCommand command,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default) =>
        ProposeOnceAsync(LabGroupMock.AsRaftGroup(group), command, via, within, cancellation);
}
