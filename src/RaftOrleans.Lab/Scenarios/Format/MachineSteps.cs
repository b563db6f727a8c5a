using static RaftOrleans.Lab.ScenarioBuilder;

namespace RaftOrleans.Lab;

/// <summary>The steps that inject a <see cref="MachineFault"/>: their keys, and how they are read.</summary>
internal static class MachineSteps
{
    private static YamlTextShape WorkKind =>
        YamlTextShape.Word([.. Enum.GetNames<WorkKinds>().Except([nameof(WorkKinds.None)]).Select(ScenarioGrammar.Camel)]);

    /// <param name="owners">The key that names the nodes.</param>
    /// <param name="time">A duration.</param>
    public static YamlMapField[] Fields(YamlMapField owners, YamlTextShape time) =>
    [
        new("disk", new YamlMapShape("disk",
            owners,
            new YamlMapField(
                "stall",
                new YamlEitherShape(YamlTextShape.Flag(), time),
                "No write ends, for a time or, if true, until the disk is set again."),
            new YamlMapField("latency", time, "Added to the time of every write."),
            new YamlMapField("fail", YamlTextShape.Flag(), "Every write fails, and the process ends."),
            new YamlMapField("full", YamlTextShape.Flag(), "Every write that adds something fails, and the process ends."),
            new YamlMapField("lie", YamlTextShape.Flag(), "Writes are acknowledged and not synced; a crash loses them."),
            new YamlMapField("corrupt", YamlTextShape.Flag(), "One record is corrupt at a restart; the node does not start."),
            new YamlMapField("unsynced", ScenarioGrammar.WordOf<UnsyncedLoss>(),
                "How much a crash loses of unsynced writes; default drawn.")),
            "Set the faults of a node's disk; faults that are not named end."),
        new("slow", new YamlMapShape("slow",
            owners,
            new YamlMapField("step", time, "How long it takes for every input, at most 1m; 0s for the usual time.", IsRequired: true)),
            "Let a process take long for every input."),
        new("work", new YamlMapShape("work",
            owners,
            new YamlMapField("hold", new YamlEitherShape(WorkKind, new YamlListShape("kinds", WorkKind, 6)),
                "The kinds that do not begin; all others continue.")),
            "Hold background work of a node, so that the node overtakes it. The run is exact."),
        new("clock", new YamlMapShape("clock",
            owners,
            new YamlMapField("offset", YamlTextShape.Duration(TimeSpan.Zero, TimeSpan.FromDays(1), "ms"), "Set it forward by this."),
            new YamlMapField("drift", YamlTextShape.Number(ClockFaults.MinDrift, ClockFaults.MaxDrift),
                "How fast it runs from now on: 0.1 for 10 % too fast, -0.1 for 10 % too slow; default 0.")),
            "Set a node's clock forward, and how fast it runs."),
    ];

    /// <returns>Null for the key of another step.</returns>
    public static Func<NodeSet, YamlMap, ScenarioAction>? ReaderOf(string? key) => key switch
    {
        "disk" => static (nodes, map) => new ScenarioAction.Disk(nodes, ReadDisk(map)),
        "slow" => static (nodes, map) => new ScenarioAction.Slow(nodes, Time(map.Text("step"))),
        "work" => static (nodes, map) => new ScenarioAction.Work(
            nodes, Texts(map["hold"]).Aggregate(WorkKinds.None, static (kinds, word) => kinds | Enumerated<WorkKinds>(word))),
        "clock" => static (nodes, map) =>
            new ScenarioAction.Clock(nodes, new ClockFaults(TimeOrNull(map, "offset") ?? TimeSpan.Zero, Number(map, "drift") ?? 0)),
        _ => null,
    };

    private static DiskFaults ReadDisk(YamlMap map) => new(
        map.TextOrNull("stall") switch
        {
            null or "false" => TimeSpan.Zero,
            "true" => DiskFaults.UntilMended,
            var text => Time(text),
        },
        TimeOrNull(map, "latency") ?? TimeSpan.Zero,
        IsSet(map, "fail"),
        IsSet(map, "full"),
        IsSet(map, "lie"),
        IsSet(map, "corrupt"),
        Enumerated(map, "unsynced", UnsyncedLoss.Drawn));
}
