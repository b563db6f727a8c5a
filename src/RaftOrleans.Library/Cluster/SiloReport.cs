using System.Collections.Immutable;

namespace RaftOrleans.Library;

/// <summary>What a silo says about itself and its nodes, from its memory alone.</summary>
internal sealed record SiloReport(SiloTraits Silo, IReadOnlyList<NodeReport> Nodes)
{
    /// <summary>The active silos that it cannot reach.</summary>
    public IReadOnlyList<string> Unheard { get; init; } = [];

    /// <summary>See <see cref="ISiloWarnings"/>.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>What the repairs of its controls wait for, by the name of the group.</summary>
    public IReadOnlyDictionary<string, string> Waits { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The repairs that its controls have begun. The keeper knows only those that it has proposed.</summary>
    public IReadOnlyList<NodeRepair> Repairs { get; init; } = [];

    /// <summary>What its grain storages can hold.</summary>
    public IReadOnlyList<StateLimit> Limits { get; init; } = [];

    /// <summary>Whether it could become a founding silo.</summary>
    public bool CanTakeSeat { get; init; }

    /// <summary>Why the cluster needs its process even if it has no nodes; null if it does not.</summary>
    public string? WhyNeeded { get; init; }

    /// <summary>Whether it has loaded a journal or a transactional state. Each such load asks the founders' group.</summary>
    public bool NeedsFounders { get; init; }

    /// <summary>See <see cref="VersionGate.Active"/>.</summary>
    public int ActiveVersion { get; init; }
}

/// <summary>The most bytes that some groups can hold together, including what they have.</summary>
/// <param name="Groups">A group is there once for each node that counts.</param>
/// <param name="Reason">Names the limit in a message.</param>
internal sealed record StateLimit(string[] Groups, long Bytes, string Reason);

/// <summary>The settings of a silo that decide where nodes go, and its program.</summary>
/// <param name="Zone">Null for a silo that is a zone of its own.</param>
internal sealed record SiloTraits(string Name, string? Zone = null, bool HoldsNodes = true)
{
    public VersionRange Versions { get; init; } = VersionRange.Current;

    /// <summary>Null from an earlier program.</summary>
    public string? Engine { get; init; }

    /// <summary>A silo of an earlier program seems to run.</summary>
    public StopStage Stop { get; init; }

    /// <summary>What its hook has announced before <see cref="Stop"/> shows anything.</summary>
    public StopIntent Intent { get; init; }

    /// <summary>Whether it is a founding silo; false from an earlier program.</summary>
    public bool HasSeat { get; init; }

    /// <summary>Only set when a silo is asked for its traits alone; null from an earlier program.</summary>
    public StorageRoles? Storage { get; init; }

    /// <summary>The state machines that its application has registered.</summary>
    public IReadOnlyList<string> Machines { get; init; } = [];

    /// <summary>Whether its settings want three or more silos; null from 0.6.0. The default depends on the application's groups.</summary>
    public bool? KeepsSpread { get; init; }

    public bool Has(string machine) => StateMachineRegistry.IsBuiltIn(machine) || Machines.Contains(machine);
}

/// <summary>The stages of a silo's stop, in order. Silos send each other the numbers.</summary>
internal enum StopStage
{
    Running = 0,

    /// <summary>The host stops, and the silo is still active.</summary>
    Begun = 1,

    /// <summary>The silo is ready to tell the cluster that it shuts down, or has done so.</summary>
    Leaving = 2,

    /// <summary>The application's grains are deactivated. The nodes run only for other silos.</summary>
    Saved = 3,

    NodesStop = 4,
}

/// <summary>Whether a silo that still runs is about to stop. Silos send each other the numbers.</summary>
internal enum StopIntent
{
    None = 0,

    /// <summary>Its hook has just begun. Silos that are stopped together ignore this of each other.</summary>
    AtOnce = 1,

    /// <summary>Its hook has let it go, or will if the next check passes.</summary>
    Firm = 2,
}

/// <summary>A part of a silo that knows of problems outside the nodes. Each warning degrades the health of the cluster.</summary>
internal interface ISiloWarnings
{
    /// <summary>Sentences without the silo's name, such as <c>its disk is 95 % full</c>. Every survey asks, so this must be cheap.</summary>
    IEnumerable<string> Warnings { get; }
}

/// <summary>The part of a <see cref="NodeStatus"/> that health and repair need.</summary>
internal sealed record NodeReport(string Group, NodeId Id, bool IsRunning, long Term)
{
    public NodeStop Stop { get; init; }

    /// <summary>Why it does not run, or what is wrong although it runs; or null.</summary>
    public string? Problem { get; init; }

    /// <summary>The state machine of its group; null from a founder.</summary>
    public string? Machine { get; init; }

    /// <summary>How many nodes the record of its group has; 0 from 0.6.0. A node knows this without running.</summary>
    public int GroupSize { get; init; }

    public bool CopiesDiffer { get; init; }

    /// <summary>Whether a user has injected faults into its group.</summary>
    public bool HasFaults { get; init; }

    public bool IsAsleep { get; init; }

    /// <summary>The size of its state; 0 if that is unknown.</summary>
    public long StateBytes { get; init; }

    /// <summary>The limit of <see cref="StateBytes"/>; 0 for none.</summary>
    public long QuotaBytes { get; init; }

    public Membership? Membership { get; init; }

    public long MembershipIndex { get; init; }

    /// <summary>On a leader whose membership is not committed: the one before. It counts again if the leader is lost now.</summary>
    public Membership? EarlierMembership { get; init; }

    /// <summary>Whether <see cref="Membership"/> is committed and not joint.</summary>
    public bool IsSettled { get; init; }

    /// <summary>See <see cref="NodeStatus.IsBehind"/>.</summary>
    public bool IsBehind { get; init; }

    /// <inheritdoc cref="NodeStatus.Refill"/>
    public Refill? Refill { get; init; }

    /// <summary>What a leader knows of the other members; null on other nodes.</summary>
    public IReadOnlyList<FollowerReport>? Followers { get; init; }

    /// <summary>Where a node that does not lead believes the other members to be. An earlier program neither sends nor reads this.</summary>
    public IReadOnlyList<MemberHome> Homes { get; init; } = [];

    /// <param name="siloOf">The silo where the node believes another one to be, or null.</param>
    public static NodeReport Of(string group, NodeStatus node, Func<NodeId, string?> siloOf)
    {
        bool isRunning = node is { Health: NodeHealth.Running, Membership: not null };
        bool leads = isRunning && node.Role == Role.Leader;
        return new NodeReport(group, node.Id, isRunning, node.Term)
        {
            Stop = node.Stop,
            Problem = node.Failure ?? node.CopyDifference ?? node.SnapshotFailure,
            CopiesDiffer = node.CopyDifference is not null || node.Stop is NodeStop.CopyDiffers or NodeStop.GroupDiffers,
            IsAsleep = node.IsAsleep,
            Membership = node.Membership,
            MembershipIndex = node.MembershipIndex,
            EarlierMembership = node.Role == Role.Leader ? node.EarlierMembership : null,
            IsSettled = node.HasSettledMembership,
            IsBehind = node.IsBehind,
            Refill = node.Refill,
            Followers = leads ? [.. node.Peers.Select(peer => new FollowerReport(peer.Id, siloOf(peer.Id), peer.IsBehind, peer.HasForgotten))] : null,
            Homes = leads || !isRunning ? [] : [.. node.Membership!.All.Where(id => id != node.Id).Select(id => new MemberHome(id, siloOf(id)))],
        };
    }
}

/// <summary>See <see cref="PeerStatus"/>.</summary>
/// <param name="Silo">Where the leader has last known it to be. It counts only if no silo reports the node.</param>
internal sealed record FollowerReport(NodeId Id, string? Silo, bool IsBehind, bool HasForgotten);

/// <param name="Silo">Null if that is unknown.</param>
internal sealed record MemberHome(NodeId Id, string? Silo);

/// <summary>What operators have decided, and what the keeper is doing.</summary>
internal sealed record KeeperReport(Roster Roster)
{
    public static KeeperReport None { get; } = new(new Roster());

    public IReadOnlyList<NodeRepair> Repairs { get; init; } = [];

    public int Waiting { get; init; }

    /// <summary>The repairs whose new members have failed recently.</summary>
    public IReadOnlyList<NodeRepair> Failed { get; init; } = [];

    public IReadOnlyDictionary<string, TimeSpan> AwayFor { get; init; } = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);

    /// <summary>See <see cref="ClusterSilo.Obstacle"/>.</summary>
    public IReadOnlyDictionary<string, string> Obstacles { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);
}
