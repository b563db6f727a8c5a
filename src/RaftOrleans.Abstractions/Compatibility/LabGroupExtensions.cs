using System.Runtime.CompilerServices;

namespace RaftOrleans.Lab;

// Compiled programs call these signatures. The low priority makes the compiler choose the current ones.
public static partial class LabGroupRequests
{
    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    [Obsolete("Use the overload for IRaftGroup."), OverloadResolutionPriority(-1)]
    public static Task<long> ChangeMembershipAsync(
        this ILabGroup group, MembershipChange change, TimeSpan? within = null, CancellationToken cancellation = default) =>
        ChangeMembershipAsync((IRaftGroup)group, change, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    [Obsolete("Use the overload for IRaftGroup."), OverloadResolutionPriority(-1)]
    public static Task TransferLeadershipAsync(
        this ILabGroup group, NodeId target, TimeSpan? within = null, CancellationToken cancellation = default) =>
        TransferLeadershipAsync((IRaftGroup)group, target, within, cancellation);
}

public static partial class LabGroupSessions
{
    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    [Obsolete("Use the overload for IRaftGroup."), OverloadResolutionPriority(-1)]
    public static Task<long> OpenSessionAsync(
        this ILabGroup group, TimeSpan timeout, TimeSpan? within = null, CancellationToken cancellation = default) =>
        OpenSessionAsync((IRaftGroup)group, timeout, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    [Obsolete("Use the overload for IRaftGroup."), OverloadResolutionPriority(-1)]
    public static Task KeepSessionAliveAsync(
        this ILabGroup group, long session, TimeSpan? within = null, CancellationToken cancellation = default) =>
        KeepSessionAliveAsync((IRaftGroup)group, session, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    [Obsolete("Use the overload for IRaftGroup."), OverloadResolutionPriority(-1)]
    public static Task CloseSessionAsync(
        this ILabGroup group, long session, TimeSpan? within = null, CancellationToken cancellation = default) =>
        CloseSessionAsync((IRaftGroup)group, session, within, cancellation);

    /// <summary>Calls the overload for <see cref="IRaftGroup"/>.</summary>
    [Obsolete("Use the overload for IRaftGroup."), OverloadResolutionPriority(-1)]
    public static Task<ProposalAnswer> ProposeOnceAsync(
        this ILabGroup group,
        SessionCommand command,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default) =>
        ProposeOnceAsync((IRaftGroup)group, command, via, within, cancellation);
}
