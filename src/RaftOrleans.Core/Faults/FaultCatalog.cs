using static RaftOrleans.Simulation.FaultKinds;

namespace RaftOrleans.Core;

/// <summary>Every kind of fault, and whether it is within Raft's model. Search, scenarios and documentation go by this catalog.</summary>
/// <remarks>
/// Raft's model (paper, sections 2 and 5): an asynchronous network that loses, duplicates, delays and reorders messages; slow processes
/// that crash and restart; storage that keeps what it acknowledged. Safety never depends on time, except for lease reads.
/// </remarks>
internal static class FaultCatalog
{
    private const FaultCoverage Covered = FaultCoverage.Covered;
    private const FaultCoverage BeyondModel = FaultCoverage.Beyond;

    /// <summary>All kinds, in the order of their flags.</summary>
    public static IReadOnlyList<FaultDescription> All { get; } =
    [
        new(Crashes, "crashes", Covered, "processes crash, lose unsynced data, and restart",
            "a node stores its state before it makes a promise"),
        new(Partitions, "partitions", Covered, "the network splits into two sides", "two majorities have a member in common"),
        new(Cuts, "cuts", Covered, "single links are cut in one direction", "safety does not depend on any message arriving"),
        new(Loss, "loss", Covered, "messages are lost", "unacknowledged entries are sent again"),
        new(Duplication, "duplication", Covered, "messages are duplicated", "a repeated request has no further effect"),
        new(Reordering, "reordering", Covered, "messages overtake each other", "terms and indexes distinguish old messages from new ones"),
        new(Pauses, "pauses", Covered, "processes freeze and resume later", "a leader that was deposed meanwhile has an old term"),
        new(
            Campaigns, "campaigns", Covered, "nodes start elections early",
            "timeouts decide when an election starts, not who may win it"),
        new(YoungLeaders, "young-leaders", Covered, "leaders crash or are cut off soon after they were elected",
            "a leader counts replicas only for entries from its own term"),
        new(Delays, "delays", Covered, "messages are slow", "safety does not depend on time"),
        new(MembershipChanges, "membership-changes", Covered, "members are added and removed",
            "old and new majorities have a member in common"),
        new(Transfers, "transfers", Covered, "leaders hand their leadership over", "a transfer is an election that starts immediately"),
        new(Wipes, "wipes", Covered, "disks are lost, and their nodes return as new members",
            "the empty log of a new member does not count"),
        new(Clocks, "clocks", Covered, "clocks drift within the limit for leases, and also jump forward if leases are off",
            "only leases depend on clocks, and they allow for that much drift"),
        new(Disks, "disks", Covered, "disks are slow or stall", "a node acknowledges only data that is durable"),
        new(SlowProcesses, "slow-processes", Covered, "processes handle every input slowly", "safety does not depend on time"),
        new(DiskErrors, "disk-errors", Covered, "disk writes fail, and the affected nodes stop",
            "a node that stops is no different from one that has crashed"),
        new(FullDisks, "full-disks", Covered, "disks fill up, and writes fail until there is room again",
            "a node that stops is no different from one that has crashed"),
        new(FaultKinds.UnsyncedLoss, "unsynced-loss", Covered, "a crash keeps all, none or only a part of the unsynced data",
            "unsynced data was never acknowledged, so a node may discard it"),
        new(BitRot, "bit-rot", Covered, "records on one disk are corrupt; the node does not start until it is repaired or replaced",
            "checksums turn corruption into a crash"),
        new(Shapes, "shapes", Covered, "the network splits in various shapes, such as halves, a ring or a bridge",
            "safety does not depend on any message arriving"),
        new(Clogs, "clogs", Covered, "links hold messages back, and then recover in random order",
            "a message may be delayed for any length of time"),
        new(
            HeavyTails, "heavy-tails", Covered, "most messages are a little late, and some are very late",
            "a message may be delayed for any length of time"),
        new(
            Sleep, "sleep", Covered,
            "for one seed in five, the idle group stops its timers, and hosts misjudge which other hosts are running",
            "a stopped timer is only a very late one"),
        new(LyingFsync, "lying-fsync", BeyondModel, "disks acknowledge what they have not synced, and lose it in a crash",
            "data that a majority has acknowledged can be lost"),
        new(QuorumBitRot, "quorum-bit-rot", BeyondModel, "records on a majority of the disks are permanently corrupt",
            "no majority can start, so clients get no answers at all"),
        new(OldNames, "old-names", BeyondModel, "disks are lost, and their nodes come back under their old names",
            "a node can vote twice in a term, and lost entries still count as acknowledged"),
        new(WildClocks, "wild-clocks", BeyondModel, "clocks drift further apart than leases allow for", "lease reads may be stale"),
    ];

    /// <summary>Finds a kind by its word, or null.</summary>
    public static FaultDescription? Find(string name) => All.FirstOrDefault(fault => fault.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The kinds in a set, in the order of their flags.</summary>
    public static IEnumerable<FaultDescription> In(FaultKinds kinds) => All.Where(fault => kinds.HasFlag(fault.Kind));

    /// <summary>The words of the kinds in a set that go beyond Raft's model.</summary>
    public static IReadOnlyList<string> BeyondIn(FaultKinds kinds) => [.. In(kinds & FaultKinds.Beyond).Select(fault => fault.Name)];
}

/// <summary>A kind of fault, and what Raft's model says of it.</summary>
/// <param name="Name">Its word in consoles and files.</param>
/// <param name="Coverage">Whether Raft promises to survive it.</param>
/// <param name="Reason">Why it is within the model, or what is lost beyond it.</param>
internal sealed record FaultDescription(FaultKinds Kind, string Name, FaultCoverage Coverage, string Meaning, string Reason);

/// <summary>Whether a fault belongs to what Raft is made for.</summary>
internal enum FaultCoverage
{
    /// <summary>Raft stays safe under it (paper, section 2, and section 5 for crashes).</summary>
    Covered,

    /// <summary>Raft promises nothing here; a laboratory can only show what happens.</summary>
    Beyond,
}
