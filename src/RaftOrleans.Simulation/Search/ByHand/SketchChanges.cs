using System.Globalization;
using System.Reflection;

namespace RaftOrleans.Simulation;

/// <summary>The ways to make a whole sketch plainer, other than by leaving out a stretch of it.</summary>
internal static class SketchChanges
{
    /// <summary>In a longer sketch, changes of single moves are too many.</summary>
    private const int Short = 300;

    private static readonly string[] Keys = ["x", "y", "z", "u", "v", "w"];

    /// <summary>The forms in which a recorded run may repeat, the plainest first.</summary>
    public static IEnumerable<Sketch> FormsOf(Sketch sketch, SketchTarget target)
    {
        if (target.Property == SafetyProperty.Linearizability)
        {
            // A correct node may answer a stale read with an old value.
            sketch = Map(sketch, static move => move is Move.Call { Consistency: ReadConsistency.Stale } ? null : move);
        }

        Sketch timeless = Map(sketch, static move => move is Move.Clock ? null : move);
        Sketch[] forms = [timeless with { Options = WithoutClocks(sketch.Options) }, timeless, sketch];
        if (!target.NeedsEnding)
        {
            return forms;
        }

        // A file has the times of an exact run, for which the timeouts of the search may be too short.
        RaftOptions timed = WithTimesOf(target.PlainOptions, sketch.Options);
        Sketch faultless = Map(sketch, static move => move as Move.StayAway);
        return [faultless, faultless with { Options = timed }, .. forms, timeless with { Options = timed }];
    }

    /// <summary>Each change that is kept lowers it, so the changes end.</summary>
    public static int WeightOf(Sketch sketch, SketchTarget target) =>
        sketch.Nodes + Changed(sketch.Options, target.PlainOptions).Count() + (4 * sketch.Moves.Count)
        + sketch.Moves.Sum(static move => move switch
        {
            Move.Call call => (call.Session == 0 ? 0 : 1) + (IsPlain(call.Operation) ? 0 : 1) + (Keys.Contains(call.Operation.Key) ? 0 : 1),
            Move.Clock clock => clock.By == Round(clock.By) ? 0 : 1,
            Move.OpenSession or Move.Campaign => 2,
            _ => 0,
        });

    /// <summary>The candidates, those that save most first.</summary>
    public static IEnumerable<Sketch> Of(Sketch sketch, SketchTarget target) =>
        WithoutKinds(sketch)
            .Concat(WithoutNodes(sketch, target.FewestNodes))
            .Concat(WithPlainOptions(sketch, target.PlainOptions))
            .Concat(WithPlainMoves(sketch))
            .Concat(sketch.Moves.Count <= Short ? WithJoinedClocks(sketch).Concat(WithOtherCampaigns(sketch)) : [])
            .Where(changed => WeightOf(changed, target) < WeightOf(sketch, target));

    /// <summary>Turns off what makes a node look at its clock when a message comes.</summary>
    private static RaftOptions WithoutClocks(RaftOptions options) =>
        options.Leases ? options : options with { LeaderStickiness = false, CheckQuorum = false, DiskStallTimeout = TimeSpan.Zero };

    private static RaftOptions WithTimesOf(RaftOptions plain, RaftOptions options) => options with
    {
        ElectionTimeoutMin = plain.ElectionTimeoutMin,
        ElectionTimeoutMax = plain.ElectionTimeoutMax,
        HeartbeatInterval = plain.HeartbeatInterval,
        DiskStallTimeout = plain.DiskStallTimeout,
    };

    private static IEnumerable<Sketch> WithoutKinds(Sketch sketch) => new Predicate<Move>[]
    {
        static move => move is Move.Clock,
        static move => move is Move.Call { Operation.Function: OperationFunction.Read },
        static move => move is Move.Call or Move.OpenSession,
        static move => move is Move.Deliver { Type: MessageTypes.Heartbeat },
        static move => move is Move.Crash or Move.Restart or Move.Wipe,
        static move => move is Move.Members or Move.Add,
        static move => move is Move.Disk,
        static move => move is Move.Work,
    }.Select(isLeftOut => Map(sketch, move => isLeftOut(move) ? null : move));

    /// <summary>Two nodes go together too, because one less may not change the size of a majority.</summary>
    private static IEnumerable<Sketch> WithoutNodes(Sketch sketch, int fewest)
    {
        IEnumerable<int> nodes = Enumerable.Range(1, sketch.Nodes + sketch.Moves.Count(static move => move is Move.Add));
        IEnumerable<int[]> pairs = nodes.SelectMany(one => nodes.Where(other => other > one).Select(other => new[] { one, other }));
        return pairs.Concat(nodes.Select(static one => new[] { one }))
            .Select(gone => Map(sketch, move => move.Renumber(node => gone.Contains(node) ? 0 : node - gone.Count(one => one < node))) with
            {
                Nodes = sketch.Nodes - gone.Count(one => one <= sketch.Nodes),
            })
            .Where(smaller => smaller.Nodes >= fewest)
            .Concat(nodes.Select(silent => Map(sketch, move => move.Node == silent && move is not Move.Add ? null : move)));
    }

    private static IEnumerable<Sketch> WithPlainOptions(Sketch sketch, RaftOptions plain) =>
        Plainer(sketch.Options, plain).Select(one => sketch with { Options = one });

    /// <summary>The valid options that have more of the plain values.</summary>
    public static IEnumerable<RaftOptions> Plainer(RaftOptions options, RaftOptions plain)
    {
        RaftOptions timed = WithTimesOf(plain, options);
        IEnumerable<RaftOptions> singly = Changed(options, plain)
            .Select(option => GroupOptions.With(options, option.Name, GroupOptions.Format(option.GetValue(plain)!)));
        return singly.Prepend(timed).Prepend(plain).Where(one => one != options && one.Validate() is []);
    }

    private static IEnumerable<Sketch> WithPlainMoves(Sketch sketch)
    {
        yield return Map(sketch, static move => move is Move.Campaign ? new Move.Fire(move.Node) { Id = move.Id } : move);
        yield return Map(sketch, static move => move switch
        {
            Move.OpenSession => new Move.Call(move.Node, Set(Keys[0], "0")) { Id = move.Id },
            Move.Call call => call with { Session = 0 },
            _ => move,
        });
        yield return Map(sketch, static move => move is Move.Call { Operation: var asked } call && !IsPlain(asked)
            ? call with { Operation = Set(asked.Key, asked.Value ?? "0") }
            : move);
        yield return WithShortWords(sketch);
        yield return Map(sketch, static move => move is Move.Clock clock ? clock with { By = Round(clock.By) } : move);
    }

    /// <summary>A timer is the plainer start of an election, unless other deadlines have to fire before it.</summary>
    private static IEnumerable<Sketch> WithOtherCampaigns(Sketch sketch)
    {
        foreach (Move start in sketch.Moves.Where(static move => move is Move.Fire { HasCampaigned: true } or Move.Campaign))
        {
            Move other = start is Move.Fire ? new Move.Campaign(start.Node, IsForced: false) : new Move.Fire(start.Node);
            yield return Map(sketch, move => move.Id == start.Id ? other with { Id = move.Id } : move);
            for (int first = start.Id - 1; start is Move.Fire && first > 0 && sketch.Moves[first - 1] is var before; first--)
            {
                if (before is Move.Fire && before.Node == start.Node)
                {
                    yield return Map(sketch, move => move.Id == start.Id ? other with { Id = move.Id }
                        : IsIdleTimer(move) && move.Id >= before.Id && move.Id < start.Id ? null
                        : move);
                }
            }

            bool IsIdleTimer(Move move) => move is Move.Fire { HasCampaigned: false } && move.Node == start.Node;
        }
    }

    /// <summary>Keys become x, y and z, and values count from 1.</summary>
    private static Sketch WithShortWords(Sketch sketch)
    {
        Operation[] calls = [.. sketch.Moves.OfType<Move.Call>().Select(static call => call.Operation)];
        List<string> keys = [.. calls.Select(static call => call.Key).Distinct()];
        List<string> values = [.. calls.Select(static call => call.Value).OfType<string>().Distinct()];
        return sketch.Moves.Count > Short || keys.Count > Keys.Length
            ? sketch
            : Map(sketch, move => move is Move.Call call ? call with { Operation = Shorten(call.Operation) } : move);

        Operation Shorten(Operation asked) =>
            asked with { Key = Keys[keys.IndexOf(asked.Key)], Value = Number(asked.Value), From = Number(asked.From) };

        string? Number(string? value) => value is null ? null : (values.IndexOf(value) + 1).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>The time that passes for a node in two moves passes in the first or in the second.</summary>
    private static IEnumerable<Sketch> WithJoinedClocks(Sketch sketch) => sketch.Moves.OfType<Move.Clock>()
        .GroupBy(static clock => clock.Node)
        .SelectMany(static clocks => clocks.Zip(clocks.Skip(1)).SelectMany(static two => new[] { two, (two.Second, two.First) }))
        .Select(two => Map(sketch, move => move.Id == two.Item1.Id ? null
            : move.Id == two.Item2.Id ? two.Item2 with { By = two.Item1.By + two.Item2.By }
            : move));

    private static Sketch Map(Sketch sketch, Func<Move, Move?> change) =>
        sketch with { Moves = [.. sketch.Moves.Select(change).OfType<Move>()] };

    private static IEnumerable<PropertyInfo> Changed(RaftOptions options, RaftOptions plain) =>
        GroupOptions.Properties.Where(option => !Equals(option.GetValue(options), option.GetValue(plain)));

    private static bool IsPlain(Operation call) => call.Function is OperationFunction.Read or OperationFunction.Write;

    private static Operation Set(string key, string value) =>
        new() { Client = 0, Function = OperationFunction.Write, Key = key, Value = value, Call = 0, Outcome = OperationOutcome.Info };

    private static TimeSpan Round(TimeSpan time) => TimeSpan.FromMilliseconds(Math.Ceiling(time.TotalMilliseconds));
}
