namespace RaftOrleans.Web.Tests;

/// <summary>Draws the text of a scenario with conflicting logs, snapshots and changes of members. Three of four run by hand.</summary>
internal sealed class DrawnScenario
{
    private const int Moves = 14;

    private readonly Random _random;
    private readonly int _nodes;
    private readonly List<string> _steps = [];
    private int _candidate;

    private DrawnScenario(int seed) => (_random, _nodes) = (new Random(seed), seed % 3 == 0 ? 5 : 3);

    public static string Of(int seed)
    {
        DrawnScenario drawn = new(seed);
        bool isByHand = seed % 4 != 0;
        string preVote = seed % 5 == 0 ? "true" : "false";
        string logs = drawn.Logs();
        for (int move = 0; move < Moves; move++)
        {
            int kind = move == 0 ? 0 : drawn._random.Next(10);
            drawn._steps.AddRange(isByHand ? drawn.ByHand(kind) : drawn.InTime(kind));
        }

        return $$"""
            {{(isByHand ? "byHand" : "exact")}}: true
            group:
              nodes: {{drawn._nodes}}
              preset: paper
              options: { snapshotTrailing: 0, electionTimeoutMin: 30m, electionTimeoutMax: 1h, preVote: {{preVote}} }
              logs: { {{logs}} }
            steps:
              - {{string.Join("\n  - ", drawn._steps)}}
            """;
    }

    private int Node() => 1 + _random.Next(_nodes);

    private IEnumerable<int> Others(double share) =>
        [.. Enumerable.Range(1, _nodes).Where(node => node != _candidate && _random.NextDouble() < share)];

    /// <summary>Each term continues the beginning of an earlier log, as its leader would have.</summary>
    private string Logs()
    {
        List<int[]> histories = [[1]];
        for (int term = 2; term <= 5; term++)
        {
            int[] earlier = histories[_random.Next(histories.Count)];
            histories.Add([.. earlier.Take(1 + _random.Next(earlier.Length)), .. Enumerable.Repeat(term, 1 + _random.Next(3))]);
        }

        return string.Join(", ", Enumerable.Range(1, _nodes).Select(node => $"n{node}: [{string.Join(", ", histories[_random.Next(5)])}]"));
    }

    private string Write() => $"set: {{ key: x, value: {_random.Next(100)}, via: n{_candidate}, background: true }}";

    private string Change() =>
        $"members: {{ {(_random.Next(2) == 0 ? "learn" : "remove")}: n{Node()}, via: n{_candidate}, background: true }}";

    private IEnumerable<string> Exchange(double share, int rounds) => Others(share).SelectMany(other => Enumerable.Repeat<string[]>(
        [$"deliver: {{ from: n{_candidate}, to: n{other} }}", $"deliver: {{ from: n{other}, to: n{_candidate} }}"],
            rounds).SelectMany(pair => pair));

    private IEnumerable<string> ByHand(int kind)
    {
        int node = Node();
        switch (kind)
        {
            case 0 or 1:
                _candidate = node;
                return [$"fire: n{node}", .. Exchange(0.9, 1), .. Exchange(0.6, 2)];
            case 2:
                return [Write(), .. Exchange(0.6, 2)];
            case 3:
                return [Write(), $"crash: n{node}", $"restart: n{node}"];
            case 4 or 5:
                return [$"snapshot: n{_candidate}", $"fire: n{_candidate}", .. Exchange(0.8, 3)];
            case 6:
                return [Change(), .. Exchange(0.6, 2)];
            case 7:
                return [$"duplicate: {{ from: n{_candidate} }}", $"drop: {{ from: n{_candidate} }}",
                    $"deliver: {{ from: n{node}, which: last }}"];
            default:
                return Exchange(0.7, 3);
        }
    }

    private IEnumerable<string> InTime(int kind)
    {
        int node = Node();
        string wait = $"wait: {1 + _random.Next(60)}ms";
        switch (kind)
        {
            case <= 2:
                _candidate = node;
                return [$"campaign: n{node}", wait];
            case 3:
                return [$"{{ crash: n{node}, for: 20ms }}"];
            case 4:
                return [$"isolate: n{node}", Write(), wait];
            case 5:
                return [$"snapshot: n{_candidate}", "heal", wait];
            case 6:
                return [Change(), wait];
            default:
                return [Write(), wait];
        }
    }
}
