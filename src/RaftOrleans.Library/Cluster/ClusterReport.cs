using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>The state of all silos and groups at one moment.</summary>
public sealed record ClusterReport
{
    /// <summary>The maximum length of <see cref="Troubles"/>.</summary>
    public const int MaxTroubles = 100;

    /// <summary>The verdict of the health check <see cref="RaftHealthChecks.Cluster"/>.</summary>
    public required ClusterHealth Health { get; init; }

    /// <summary>The verdict in words, with its first reasons.</summary>
    public required string Summary { get; init; }

    /// <summary>How many more silos can be lost, whichever they are, before a group stops.</summary>
    public int LossesSurvived { get; init; }

    /// <summary>Whether a rollout may stop the next silo: all groups survive that, or no wait would let them survive it.</summary>
    /// <remarks>In the second case, see <see cref="ClusterSilo.StopWarning"/>.</remarks>
    public bool MayStopSilo { get; init; }

    /// <summary>Whether automatic repairs and moves are switched off.</summary>
    public bool IsInMaintenance { get; init; }

    /// <summary>The version of the formats that the silos use; 0 if no silo has said it.</summary>
    public int ActiveVersion { get; init; }

    /// <summary>What an upgrade waits for; null if no silo that answers supports a higher version.</summary>
    public string? Upgrade { get; init; }

    /// <summary>The number of groups, including that of the founding silos.</summary>
    public int Groups { get; init; }

    /// <summary>The number of groups that lack something.</summary>
    public int GroupsInTrouble { get; init; }

    /// <summary>The number of groups without a leader, apart from <see cref="WithdrawnGroups"/>.</summary>
    public int GroupsWithoutLeader { get; init; }

    /// <summary>The groups that keep their data but cannot serve, because too few running silos have their state machine.</summary>
    public IReadOnlyList<string> WithdrawnGroups { get; init; } = [];

    /// <summary>The number of groups that report a difference between their copies.</summary>
    public int GroupsThatDiffer { get; init; }

    /// <summary>The number of voters that do not run, whatever the reason.</summary>
    public int NodesDown { get; init; }

    /// <summary>The number of voters that run, but are catching up or have forgotten entries.</summary>
    public int NodesBehind { get; init; }

    /// <summary>The silos that run, have nodes, or are marked, in the order of their names.</summary>
    public IReadOnlyList<ClusterSilo> Silos { get; init; } = [];

    /// <summary>The groups that lack something, worst first, up to <see cref="MaxTroubles"/>.</summary>
    public IReadOnlyList<TroubledGroup> Troubles { get; init; } = [];

    /// <summary>The repairs and moves in progress.</summary>
    public IReadOnlyList<NodeRepair> Repairs { get; init; } = [];

    /// <summary>How many more repairs and moves are planned.</summary>
    public int RepairsWaiting { get; init; }

    /// <summary>Problems that belong to no group, such as a nearly full disk.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>Whether a cluster keeps its promises.</summary>
public enum ClusterHealth
{
    /// <summary>All groups have all their nodes. With three or more silos, they survive the loss of one.</summary>
    Healthy,

    /// <summary>All groups have a majority or are withdrawn, but something is missing or near a limit.</summary>
    Degraded,

    /// <summary>A group has no majority.</summary>
    Unhealthy,
}

/// <summary>One silo of a cluster.</summary>
/// <param name="Name">The silo's name.</param>
public sealed record ClusterSilo(string Name)
{
    /// <summary>Its zone; null if it has none or does not answer.</summary>
    public string? Zone { get; init; }

    /// <summary>The versions that its program supports; null if it does not answer.</summary>
    public VersionRange? Versions { get; init; }

    /// <summary>Its <c>Raft:Engine</c>; null if it does not answer, or its program does not say it.</summary>
    public string? Engine { get; init; }

    /// <summary>Whether it has answered.</summary>
    public bool IsRunning { get; init; }

    /// <summary>How long it has not answered; null if it runs, or that is unknown.</summary>
    public TimeSpan? AwayFor { get; init; }

    /// <summary>Whether it takes nodes.</summary>
    public SiloMark Mark { get; init; }

    /// <summary>The members of groups that live on it, including a founding seat.</summary>
    public int Nodes { get; init; }

    /// <summary>How many of them lead.</summary>
    public int Leaders { get; init; }

    /// <summary>Whether it is a founding silo.</summary>
    public bool HasSeat { get; init; }

    /// <summary>Whether it takes no nodes and no group needs it any more, so that its process may stop for good.</summary>
    public bool MayGo { get; init; }

    /// <summary>Why nodes that should leave it cannot, or why a drained silo must keep running; null if nothing is in the way.</summary>
    public string? Obstacle { get; init; }

    /// <summary>What its orderly stop would take from the other silos, however long a rollout waits, with the remedy; or null.</summary>
    public string? StopWarning { get; init; }

    /// <inheritdoc cref="StopPlan.HoldsRollout"/>
    internal bool HoldsRollout { get; init; }
}

/// <summary>Whether a silo takes nodes.</summary>
public enum SiloMark
{
    /// <summary>It gets its share.</summary>
    None,

    /// <summary>Its settings say that it holds none.</summary>
    HoldsNone,

    /// <summary>An operator has drained it.</summary>
    Drained,

    /// <summary>An operator has removed it.</summary>
    Removed,
}

/// <summary>A group that lacks something.</summary>
/// <param name="Name">The group.</param>
/// <param name="HasMajority">Whether a majority of its voters runs.</param>
/// <param name="LossesSurvived">How many more silos it can lose.</param>
/// <param name="Reason">What it lacks.</param>
public sealed record TroubledGroup(string Name, bool HasMajority, int LossesSurvived, string Reason);

/// <summary>A node that a new member replaces.</summary>
/// <param name="Group">The node's group.</param>
/// <param name="Node">The member that leaves.</param>
/// <param name="From">Its silo.</param>
/// <param name="To">The silo of the new member, which may be the same.</param>
/// <param name="Reason">Why it leaves.</param>
public sealed record NodeRepair(string Group, NodeId Node, string From, string To, RepairReason Reason)
{
    /// <summary>The index of the membership on which the decision rests. It is void under any other.</summary>
    public long MembershipIndex { get; init; }

    /// <summary>Whether a stalled move of the group to another silo gives way to it. An earlier program ignores this.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool Overrules { get; init; }
}

/// <summary>Why a node is replaced, the most urgent first.</summary>
public enum RepairReason
{
    /// <summary>Its disk is empty or damaged.</summary>
    DiskLost,

    /// <summary>It has forgotten entries that it had acknowledged, as after a restore of older files.</summary>
    Forgot,

    /// <summary>Its silo has stayed away for too long.</summary>
    SiloAway,

    /// <summary>Its silo takes no nodes, stops, or lacks the state machine of the group.</summary>
    Drain,

    /// <summary>It shares its silo with another node of the group.</summary>
    SharedSilo,

    /// <summary>It shares its zone with another node of the group.</summary>
    SharedZone,

    /// <summary>Another silo has fewer nodes.</summary>
    Balance,
}
