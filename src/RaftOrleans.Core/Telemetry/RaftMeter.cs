using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace RaftOrleans.Core;

/// <summary>The instruments of Raft groups in all worlds; <c>docs/reference/metrics.md</c> lists them.</summary>
/// <remarks>The node has no clock, so its host measures, from the node's output (<see cref="NodeMetrics"/>).</remarks>
internal static class RaftMeter
{
    /// <summary>The meter's name.</summary>
    public const string Name = "RaftOrleans";

    /// <summary>The attribute that names the group.</summary>
    public const string Group = "raft.group";

    /// <summary>The attribute that names the node.</summary>
    public const string Node = "raft.node";

    /// <summary>The attribute that tells parts of a whole apart.</summary>
    public const string Stage = "raft.stage";

    /// <summary>The attribute that tells kinds apart.</summary>
    public const string Kind = "raft.kind";

    /// <summary>Borders for lengths of time: from a write in memory to an election in a bad network.</summary>
    private static readonly InstrumentAdvice<double> Times = new()
    {
        HistogramBucketBoundaries =
        [
            0.00001, 0.000025, 0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
        ],
    };

    private static readonly InstrumentAdvice<long> Sizes = new()
    {
        HistogramBucketBoundaries = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 4096, 16_384],
    };

    private static readonly ConcurrentDictionary<NodeMetrics, bool> Nodes = new();
    private static readonly Meter Meter = new(Name, typeof(RaftMeter).Assembly.GetName().Version?.ToString(3));

    internal static readonly Counter<long> Elections = Meter.CreateCounter<long>(
        "raft.elections", "{election}", "Times the node started an election: its timer ran out, or a user asked for one");

    internal static readonly Counter<long> LeaderChanges = Meter.CreateCounter<long>(
        "raft.leader.changes", "{change}", "Times the node became the leader");

    /// <summary>How long a commit takes, by stage.</summary>
    internal static readonly Histogram<double> CommitDuration = Meter.CreateHistogram(
        "raft.commit.duration",
        "s",
        "Time that new entries take at the leader: append until its own disk holds them, replicate until they are committed,"
        + " apply from then until its state machine has applied them; one measurement for the entries of each write",
        tags: null,
        Times);

    internal static readonly Histogram<long> AppendEntries = Meter.CreateHistogram(
        "raft.append.entries", "{entry}", "Entries in one AppendEntries message; heartbeats do not count", tags: null, Sizes);

    internal static readonly Counter<long> Applied = Meter.CreateCounter<long>(
        "raft.applied.entries", "{entry}", "Entries that the node's state machine has applied");

    internal static readonly Histogram<double> SyncDuration = Meter.CreateHistogram(
        "raft.storage.sync.duration",
        "s",
        "Time from when entries are given to the node's disk until they would survive a crash",
        tags: null,
        Times);

    /// <summary>Snapshots by what was done with them.</summary>
    internal static readonly Counter<long> Snapshots = Meter.CreateCounter<long>(
        "raft.snapshots", "{snapshot}", "Snapshots that the node has taken, begun to send, installed, or failed to write or read");

    internal static readonly Counter<long> Messages = Meter.CreateCounter<long>(
        "raft.messages", "{message}", "Messages that the node has sent, by kind; some may be lost in transit");

    internal static readonly Counter<long> Faults = Meter.CreateCounter<long>(
        "raft.faults", "{fault}", "Faults that were injected, by kind; setting a disk, a clock, a link or a speed counts each time");

    private static readonly Instrument[] All =
    [
        Elections,
        LeaderChanges,
        Meter.CreateObservableGauge("raft.term", () => OfNodes(static node => node.Term), "{term}", "The node's term"),
        CommitDuration,
        AppendEntries,
        Applied,
        SyncDuration,
        Meter.CreateObservableUpDownCounter(
            "raft.inflight.messages",
            () => OfNodes(static node => node.Inflight),
            "{message}",
            "Messages with entries that followers have not acknowledged; 0 if the node does not lead"),
        Meter.CreateObservableUpDownCounter(
            "raft.uncommitted.size",
            () => OfNodes(static node => node.UncommittedBytes),
            "By",
            "Commands that the node holds uncommitted as the leader; 0 if it does not lead"),
        Snapshots,
        Meter.CreateObservableGauge(
            "raft.copies.differences",
            () => OfNodes(static node => node.HasDifference ? 1 : 0),
            "{difference}",
            "1 while the node reports that the copies of its group differ, otherwise 0"),
        Meter.CreateObservableGauge(
            "raft.sessions", () => OfNodes(static node => node.Sessions), "{session}", "Client sessions in the node's state"),
        Messages,
        Faults,
        Meter.CreateObservableUpDownCounter("raft.nodes", CountNodes, "{node}", "Nodes of all groups in this process, by role and by whether they sleep"),
    ];

    /// <summary>All instruments, in the order of the documentation.</summary>
    public static IReadOnlyList<Instrument> Instruments => All;

    /// <summary>Whether a listener wants the measurement.</summary>
    public static bool IsListenedTo => Array.Exists(All, static instrument => instrument.Enabled);

    /// <summary>Has the current values of a node asked for.</summary>
    internal static void Add(NodeMetrics node) => Nodes[node] = true;

    internal static void Remove(NodeMetrics node) => Nodes.TryRemove(node, out _);

    private static IEnumerable<Measurement<long>> CountNodes() => Nodes.Keys.CountBy(static node => node.State).Select(static count => new Measurement<long>(
        count.Value, new(Kind, count.Key.Role.ToString().ToLowerInvariant()), new(Stage, count.Key.IsAsleep ? "asleep" : "awake")));

    private static IEnumerable<Measurement<long>> OfNodes(Func<NodeMetrics, long> value) =>
        Nodes.Keys.Select(node => new Measurement<long>(value(node), node.Attributes));
}

/// <summary>Counts injected faults, by the events that report them in every world.</summary>
internal static class FaultMetrics
{
    private static readonly Dictionary<string, string> Kinds = new(StringComparer.Ordinal)
    {
        ["Crashed"] = "crash",
        ["Paused"] = "pause",
        ["Wiped"] = "wipe",
        ["SpeedSet"] = "speed",
        ["DiskSet"] = "disk",
        ["ClockSet"] = "clock",
        ["Partitioned"] = "partition",
        ["Cut"] = "cut",
        ["Clogged"] = "clog",
        ["LinkSet"] = "link",
    };

    /// <summary>Something has happened in a group.</summary>
    public static void Count(string group, LabEvent happened)
    {
        if (RaftMeter.Faults.Enabled
            && happened.Kind is LabEventKind.Process or LabEventKind.Network
            && Kinds.TryGetValue(happened.Name, out string? kind))
        {
            TelemetryListeners.Call((group, kind), static fault => RaftMeter.Faults.Add(1, new(RaftMeter.Group, fault.group), new(RaftMeter.Kind, fault.kind)));
        }
    }
}
