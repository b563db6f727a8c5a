using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>Keeps the users' decisions about one group; its key is the group's name. Failures are <see cref="LabException"/>s.</summary>
[Alias("RaftOrleans.IControlGrain")]
internal interface IControlGrain : IGrainWithStringKey
{
    [Alias("Create")]
    Task Create(GroupSpecification specification);

    [ResponseTimeout(LongTimeout.Text)]
    [Alias("Delete")]
    Task Delete();

    /// <summary>Tells a temporary group that its scenario still runs.</summary>
    [AlwaysInterleave]
    [Alias("RenewLease")]
    Task RenewLease();

    /// <summary>Turns a temporary group into an ordinary one.</summary>
    [Alias("Keep")]
    Task Keep();

    /// <summary>Stops the clocks of a temporary group's nodes, so that no timer fires, or lets them continue.</summary>
    [Alias("HoldClocks")]
    Task HoldClocks(bool areHeld);

    /// <summary>Activates the nodes, and moves one if they are not spread over the silos.</summary>
    /// <returns>Whether nothing is left to do until a silo comes or goes.</returns>
    [AlwaysInterleave]
    [Alias("Wake")]
    Task<bool> Wake();

    /// <summary>A user watches the group, so it does not sleep for the next seconds.</summary>
    [OneWay]
    [AlwaysInterleave]
    [Alias("StayAwake")]
    Task StayAwake();

    /// <summary>The events that the group has held back for lack of a reader, in order. <see cref="StayAwake"/> releases later ones.</summary>
    [AlwaysInterleave]
    [Alias("TakeEvents")]
    Task<EventBatch> TakeEvents();

    /// <summary>How the group was made, or null where there is none.</summary>
    [AlwaysInterleave]
    [Alias("GetSpecification")]
    Task<GroupSpecification?> GetSpecification();

    /// <summary>The same with the numbers of its nodes.</summary>
    [AlwaysInterleave]
    [Alias("Describe")]
    Task<(GroupSpecification? Group, NodePlaces Places)> Describe();

    /// <summary>The settings of a node, or null if there is no such node.</summary>
    [AlwaysInterleave]
    [Alias("GetConfiguration")]
    Task<NodeConfiguration?> GetConfiguration(NodeId node);

    /// <summary>Name of the silo that a node belongs on, which need not be there; null where there is no such node.</summary>
    [AlwaysInterleave]
    [Alias("GetPlace")]
    Task<string?> GetPlace(NodeId node);

    [AlwaysInterleave]
    [Alias("GetStatus")]
    Task<GroupStatus> GetStatus();

    /// <inheritdoc cref="IFaultGroup.InjectAsync"/>
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("Inject")]
    Task<FaultOrder> Inject(FaultOrder order);

    /// <summary>Holds, steps or resumes the group.</summary>
    [Alias("Steer")]
    Task<HoldState> Steer(HoldOrder order);

    /// <summary>Starts one more node, with an empty disk.</summary>
    [Alias("AddNode")]
    Task<NodeId> AddNode();

    /// <summary>Wipes a node as a repair: the next incarnation starts and becomes a member. A silo allows this also if it refuses faults.</summary>
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("WipeToReplace")]
    Task<NodeId> WipeToReplace(NodeId node);

    /// <summary>Has a node replaced that has stopped because its copy differs. Completes when the request is stored.</summary>
    [Alias("Replace")]
    Task Replace(NodeId node);

    /// <inheritdoc cref="GroupControl.RepairAsync"/>
    [AlwaysInterleave]
    [Alias("Repair")]
    Task<RepairOutcome> Repair(NodeRepair repair);

    /// <inheritdoc cref="IBackupCluster.FindAsync"/>
    [Alias("GetStanding")]
    Task<GroupStanding?> GetStanding();

    /// <inheritdoc cref="IBackupCluster.BeginAsync"/>
    [Alias("BeginRestore")]
    Task<RestoreMark> BeginRestore(RestoreOrder order);

    /// <summary>Looks at the nodes, and stores it if the restore with this identity is done.</summary>
    [Alias("FollowRestore")]
    Task<RestoreProgress> FollowRestore(long identity);

    /// <inheritdoc cref="IBackupCluster.ReleaseAsync"/>
    [Alias("ReleaseEarlier")]
    Task ReleaseEarlier(long identity);

    /// <summary>Changes the options of the nodes if the current ones are the expected ones; null expects none in particular.</summary>
    [Alias("ChangeOptions")]
    Task ChangeOptions(RaftOptions options, RaftOptions? expected);

    [AlwaysInterleave]
    [Alias("GetNetwork")]
    Task<NetworkStatus> GetNetwork();
}

/// <summary>All that an activation of a node must know.</summary>
/// <param name="Plan">The faults of network, disks and clocks.</param>
/// <param name="Incarnation">How often the node has lost its disk.</param>
/// <param name="Home">The silo where it belongs; null where any will do.</param>
/// <param name="Places">The same of all nodes of the group.</param>
/// <param name="Identity">See <see cref="GroupRecord.Identity"/>.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.NodeConfiguration")]
internal sealed record NodeConfiguration(
    [property: Id(0)] GroupSpecification Group,
    [property: Id(1)] NodeCondition Condition,
    [property: Id(2)] FaultPlan Plan,
    [property: Id(3)] int Incarnation,
    [property: Id(4)] string? Home,
    [property: Id(5)] NodePlaces? Places = null,
    [property: Id(6)] long Identity = 0);

/// <summary>The numbers of a group's nodes, and their silos.</summary>
/// <param name="Homes">The home of each number from 1 to the highest; null where any silo will do.</param>
/// <param name="Vacant">The numbers whose nodes have moved away.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.NodePlaces")]
internal sealed record NodePlaces([property: Id(0)] string?[] Homes, [property: Id(1)] int[] Vacant)
{
    /// <summary>Clients of 0.6.0 call <see cref="IControlGrain.Inject"/> only if this is true.</summary>
    [Id(2)]
    public bool TakesFaultOrders { get; init; }
}

/// <summary>A <see cref="RepairResult"/> in a grain call, which names its type. Earlier versions know it under this name only.</summary>
internal enum RepairOutcome
{
    Refused = RepairResult.Refused,

    InProgress = RepairResult.InProgress,

    Ended = RepairResult.Ended,

    Abandoned = RepairResult.Abandoned,
}

/// <summary>A user's action on a node's process. It outlives the node's activation.</summary>
internal enum NodeCondition
{
    Running,

    Paused,

    Crashed,
}
