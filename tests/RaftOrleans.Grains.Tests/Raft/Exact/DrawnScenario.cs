using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Exact;

/// <summary>Draws an exact scenario with timers, faults, calls, single events and changes of members.</summary>
internal sealed class DrawnScenario(int seed)
{
    private static readonly string[] Kinds =
        ["AppendEntries", "AppendEntriesReply", "RequestVote", "RequestVoteReply", "Entries", "PreVote"];

    private readonly DeterministicRandom _random = new((ulong)seed);
    private readonly HashSet<int> _down = [];
    private readonly HashSet<int> _paused = [];
    private int _nodes;
    private int _names;

    public string Write()
    {
        _nodes = Pick(1, 2, 3, 3, 3, 4, 5, 5);
        string[] options =
        [
            $"preVote: {Flag()}",
            $"checkQuorum: {Flag()}",
            $"maxEntriesPerMessage: {Pick(1, 2, 1024)}",
            $"snapshotEntries: {Pick(0, 0, 3, 8)}",
            $"snapshotTrailing: {Pick(0, 2)}",
            $"snapshotChunkBytes: {Pick(64, 262144)}",
            .. Pick<string[]>([], [], ["leaderStickiness: false", "leases: false"], ["compareInterval: 100ms"]),
        ];
        string[] lines =
        [
            "exact: true",
            $"seed: {seed}",
            $"group: {{ nodes: {_nodes}, options: {{ {string.Join(", ", options)} }}{(_nodes > 2 ? Pick("", "", "", Logs) : "")} }}",
            Pick("", "", "", "network: { delay: 3ms, jitter: 4ms, loss: 0.05 }", "network: { bandwidth: 1Mbit }"),
            Pick("", "", "", "workload: { clients: 3, via: any, think: 60ms, timeout: 200ms }",
                "workload: { sessions: true, think: 80ms }"),
            "steps:",
            Pick("  - wait: 400ms", "  - campaign: { node: n1, forced: true }"),
            .. Enumerable.Range(0, 14).SelectMany(_ => Steps()).Select(static step => $"  - {step}"),
        ];
        return string.Join('\n', lines);
    }

    private static string Logs => ", logs: { n1: [1, 1, 2], n2: [1, 3], n3: [] }";

    private string[] Steps() => _random.NextInt32(10) switch
    {
        < 3 => [Call(), .. Pause()],
        < 5 => [.. Process(), .. Pause()],
        < 7 when _nodes > 1 => [Network(), .. Pause()],
        7 => [Machine(), .. Pause()],
        8 => [ByHand()],
        _ => [$"wait: {Pick(1, 5, 60, 350)}ms"],
    };

    private string[] Pause() => Pick<string[]>([], ["wait: 1ms"], ["wait: 2.5ms"], ["wait: 30ms"], ["wait: 120ms"]);

    private string Call()
    {
        string how = $"{Pick("", $"via: n{Node()}, ")}timeout: 200ms";
        string key = Pick("x", "y");
        return _random.NextInt32(9) switch
        {
            0 => $"get: {{ key: {key}, consistency: {Pick("linearizable", "lease", "stale")}, {how}, open: call{++_names} }}",
            1 => $"get: {{ key: {key}, {how} }}",
            2 => $"set: {{ key: {key}, value: {++_names}, {how} }}",
            3 => $"transfer: {{ node: n{Node()}, {how}, background: true }}",
            4 => $"members: {{ {Pick("add", "learn", "remove")}: n{Node()}, joint: {Flag()}, {how}, background: true }}",
            5 when _nodes < 6 => $"addNode: added{++_nodes}\n  - members: {{ add: n{_nodes}, {how} }}",
            _ => $"set: {{ key: {key}, value: {++_names}, {how}, background: true }}",
        };
    }

    private string[] Process()
    {
        int node = Node();
        if (_down.Remove(node))
        {
            return [$"disk: {{ node: n{node} }}", $"restart: n{node}"];
        }

        if (_paused.Remove(node))
        {
            return [$"resume: n{node}"];
        }

        string verb = Pick("crash", "crash", "pause", "wipe", "restart", "campaign", "campaign", "snapshot", "fire", "stepDown", "fail");
        _ = (verb is "crash" or "wipe" or "fail" && _down.Add(node)) || (verb == "pause" && _paused.Add(node));
        return [verb == "fail" ? $"disk: {{ node: n{node}, {Pick("fail", "full")}: true }}" : $"{verb}: n{node}"];
    }

    private string Network()
    {
        int from = Node();
        string ends = $"from: n{from}, to: {Pick("all", $"n{(from % _nodes) + 1}")}, oneWay: {Flag()}";
        return Pick(
            $"isolate: n{from}",
            $"partition: [[n{from}], others]",
            "heal: network",
            "heal: network",
            $"cut: {{ {ends}{Pick("", $", messages: {Pick(Kinds)}")} }}",
            $"clog: {{ {ends} }}",
            "release: { from: all, to: all }",
            $"mend: {{ {ends} }}",
            $"link: {{ {ends}, drop: 0.2, duplicate: 0.3 }}",
            $"{{ link: {{ {ends}, reorder: 0.3, delay: 4ms, jitter: 9ms }}, for: 80ms }}");
    }

    private string Machine() => Pick(
        $"disk: {{ node: n{Node()}, {Pick("latency: 7ms", "stall: 90ms", "stall: true", "lie: true", "latency: 0ms")} }}",
        $"slow: {{ node: n{Node()}, step: {Pick(0, 3, 20)}ms }}",
        $"clock: {{ node: n{Node()}, offset: {Pick(0, 40, 400)}ms, drift: {Pick("0", "0.05", "-0.3")} }}");

    private string ByHand() => Pick("deliver", "drop", "delay", "duplicate", "sync") switch
    {
        "sync" => $"{{ sync: n{Node()}, within: 60ms }}",
        var verb => $"{{ {verb}: {{ {Pick($"to: n{Node()}", $"kind: {Pick(Kinds)}")} }}, within: 60ms }}",
    };

    private int Node() => 1 + _random.NextInt32(_nodes);

    private string Flag() => Pick("true", "false");

    private T Pick<T>(params T[] choices) => choices[_random.NextInt32(choices.Length)];
}
