using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>Writes a <see cref="SketchEnding"/> as the last steps of a scenario file.</summary>
internal static class EndingSteps
{
    private const string Mark = "calm";
    private const string StopRemoved = $"crash: {NodeSet.Removed}";

    /// <param name="overrun">The task to measure; null to expect progress.</param>
    public static List<string> Of(SketchEnding ending, MeasuredTask? overrun) =>
        [.. Healing(ending), .. overrun is null ? Progress(ending) : Costs(overrun, ending)];

    private static IEnumerable<string> Healing(SketchEnding ending)
    {
        IReadOnlyList<Move> moves = ending.Sketch.Moves;
        if (moves.Any(static move => move is not Move.StayAway))
        {
            // A cut loses the messages that no step has delivered.
            yield return "isolate: all";
            yield return "heal: network";
        }

        if (moves.Any(static move => move is Move.Disk))
        {
            yield return "disk: { node: all }";
        }

        if (moves.Any(static move => move is Move.Work))
        {
            yield return "work: { node: all }";
        }

        if (moves.Any(static move => move is Move.Crash or Move.Disk))
        {
            yield return "restart: crashed";
        }

        foreach (Move.StayAway away in ending.Away)
        {
            yield return away.How switch
            {
                Absence.Crashed => $"crash: n{away.Node}",
                Absence.Isolated => $"cut: {Map($"from: n{away.Node}", "to: all")}",
                Absence.Deaf => $"cut: {Map("from: all", $"to: n{away.Node}", "oneWay: true")}",
                _ => $"disk: {Map($"node: n{away.Node}", "stall: true")}",
            };
        }

        if (Array.Exists(ending.Away, static away => away.How == Absence.Stalled))
        {
            yield return Set(SketchEnding.Key, "background: true");
        }

        yield return ending.StopsRemoved
            ? $"repeat: {SketchEnding.Rounds}\n    steps:\n      - wait: {Time(ending.Pause / SketchEnding.Rounds)}\n      - {StopRemoved}"
            : $"wait: {Time(ending.Pause)}";
    }

    private static IEnumerable<string> Progress(SketchEnding ending)
    {
        IEnumerable<int> present = Enumerable.Range(1, ending.Sketch.Nodes).Except(ending.Away.Select(static away => away.Node));
        string members = ending.ChangesMembers ? NodeSet.Members : List(present.Select(static node => $"n{node}"));
        if (ending.ChangesMembers)
        {
            yield return Expect("membership: settled", ending.Patience);
        }

        yield return Expect($"logs: {Map($"equal: {members}")}", ending.Patience);
        yield return $"get: {Map($"key: {SketchEnding.Key}", $"timeout: {Time(ending.Patience)}")}";
        yield return Set(SketchEnding.Key, $"timeout: {Time(ending.Patience)}");
        yield return Expect($"value: {Map($"key: {SketchEnding.Key}", "is: 1", $"of: {members}")}", ending.Patience);
    }

    private static IEnumerable<string> Costs(MeasuredTask overrun, SketchEnding ending)
    {
        (CalmTask task, int writes, CostBound bound) = overrun;

        // A timeout counts whole milliseconds, and comes before an answer of the same moment.
        string timeout = $"timeout: {(long)bound.Time.TotalMilliseconds + 1}ms";
        string[] preparation =
        [
            "crash: follower\n    as: F",
            $"{Set(CalmCheck.Key, null)}\n    repeat: {writes}",
            $"wait: {Time(ending.Sketch.Options.ElectionTimeoutMax)}",
        ];
        string[] steps = task switch
        {
            CalmTask.Rest => [$"mark: {Mark}"],
            CalmTask.Read => [$"mark: {Mark}", $"get: {Map($"key: {CalmCheck.Key}", "via: leader", timeout)}"],
            CalmTask.FollowerRead =>
                [Set(CalmCheck.Key, null), $"mark: {Mark}", $"get: {Map($"key: {CalmCheck.Key}", "via: follower", timeout)}"],
            CalmTask.Writes =>
            [
                $"mark: {Mark}",
                $"{Set(CalmCheck.Key, "via: leader, background: true")}\n    repeat: {writes}",
                Expect($"acknowledged: {Map($"since: {Mark}", $"atLeast: {writes}")}", bound.Time),
            ],
            CalmTask.Transfer =>
            [
                .. preparation,
                $"mark: {Mark}",
                $"transfer: {Map("node: follower", "background: true")}\n    as: T",
                Expect("leader: T", bound.Time),
            ],
            CalmTask.Failover =>
            [
                $"link: {Map("from: all", "to: all", $"delay: {Time(overrun.Delay)}")}",
                $"mark: {Mark}",
                "crash: leader",
                Set(CalmCheck.Key, timeout),
            ],
            _ =>
            [
                .. preparation,
                "transfer: follower",
                preparation[^1],
                $"mark: {Mark}",
                "restart: F",
                Expect($"value: {Map($"key: {CalmCheck.Key}", "is: 1", "of: F")}", bound.Time),
            ],
        };
        (string Quantity, long? Limit)[] counts = [("term", bound.Terms), ("messages", bound.Messages), ("bytes", bound.Bytes)];
        return
        [
            .. ending.ChangesMembers ? [StopRemoved, preparation[^1]] : (string[])[],
            .. steps,
            $"wait: {Time(task == CalmTask.Rest ? 2 * bound.Time : bound.Time)}",
            .. counts.Where(static count => count.Limit is not null)
                .Select(static count => $"expect: {Map($"{count.Quantity}: {Map($"since: {Mark}", $"atMost: {count.Limit}")}")}"),
        ];
    }

    private static string Set(string key, string? more) => $"set: {Map($"key: {key}", "value: 1", more)}";

    private static string Expect(string fact, TimeSpan within) => $"expect: {Map(fact)}\n    within: {Time(within)}";
}
