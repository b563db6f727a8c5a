namespace RaftOrleans.Grains;

/// <summary>All that is wrong with a group's network, disks and clocks. The control grain makes a new one for each change; nodes keep the latest.</summary>
/// <param name="Links">Every directed link that is cut or has faults.</param>
/// <param name="Nodes">Every node whose disk or clock is not well.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.FaultPlan")]
internal sealed record FaultPlan([property: Id(0)] long Version, [property: Id(1)] LinkStatus[] Links, [property: Id(2)] NodeFaults[] Nodes)
{
    public static FaultPlan None { get; } = new(0, [], []);

    /// <summary>The time of a held group. Its steps raise it without a new version.</summary>
    [Id(3)]
    public TimeSpan? HeldAt { get; init; }
}

/// <summary>The faults of one node's disk, clock and speed, as the control grain remembers them.</summary>
/// <param name="StalledUntil">When its disk continues, in time since the Unix epoch; <see cref="TimeSpan.MaxValue"/> for not until it is mended.</param>
/// <param name="Latency">Added to the time of every write.</param>
/// <param name="Ahead">How far its clock was set forward in all.</param>
/// <param name="Drift">How many millionths its clock runs fast; negative for slow.</param>
/// <param name="Fail">Whether every write fails.</param>
/// <param name="Full">Whether every write that adds something fails.</param>
/// <param name="Lie">Whether writes are acknowledged and not written.</param>
/// <param name="Corrupt">Whether a record reads back wrong when the node starts.</param>
/// <param name="Step">How long its process takes for every input.</param>
/// <param name="HeldWork">The kinds of background work that wait while the group is held.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.NodeFaults")]
internal sealed record NodeFaults(
    [property: Id(0)] int Number,
    [property: Id(1)] TimeSpan StalledUntil = default,
    [property: Id(2)] TimeSpan Latency = default,
    [property: Id(3)] TimeSpan Ahead = default,
    [property: Id(4)] int Drift = 0,
    [property: Id(5)] bool Fail = false,
    [property: Id(6)] bool Full = false,
    [property: Id(7)] bool Lie = false,
    [property: Id(8)] bool Corrupt = false,
    [property: Id(9)] TimeSpan Step = default,
    [property: Id(10)] WorkKinds HeldWork = WorkKinds.None)
{
    /// <summary>The faults that a status shows.</summary>
    /// <param name="now">The time from which its stall counts.</param>
    public static NodeFaults Of(NodeStatus node, TimeSpan now) => new(
        node.Id.Number,
        node.Disk.Stall == TimeSpan.Zero || node.Disk.Stall == DiskFaults.UntilMended ? node.Disk.Stall : now + node.Disk.Stall,
        node.Disk.Latency,
        node.Clock.Offset,
        node.Clock.DriftMillionths,
        node.Disk.Fail,
        node.Disk.Full,
        node.Disk.Lie,
        node.Disk.Corrupt,
        node.StepTime,
        node.HeldWork);

    /// <summary>The reverse of <see cref="Of"/>.</summary>
    public NodeStatus ShowIn(NodeStatus node, TimeSpan now) => node with
    {
        Disk = new DiskFaults(StallLeft(now), Latency, Fail, Full, Lie, Corrupt),
        Clock = new ClockFaults(Ahead, Drift / 1_000_000.0),
        StepTime = Step,
        HeldWork = HeldWork,
    };

    private TimeSpan StallLeft(TimeSpan now) =>
        StalledUntil == TimeSpan.MaxValue ? DiskFaults.UntilMended : TimeSpan.FromTicks(Math.Max(0, (StalledUntil - now).Ticks));
}
