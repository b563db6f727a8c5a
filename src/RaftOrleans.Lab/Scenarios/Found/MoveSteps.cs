using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>Writes moves as the steps of a scenario file.</summary>
internal static class MoveSteps
{
    private const string InBackground = "background: true";

    public static List<string> Of(IReadOnlyList<Move> moves)
    {
        List<int> sessions = [.. moves.OfType<Move.OpenSession>().Select(static open => open.Id)];
        return [.. moves.Select(move => Of(move, Name(move.Node), session => $"S{sessions.IndexOf(session) + 1}"))];
    }

    /// <summary>The step that picks one message.</summary>
    public static string OfMessage(MessageVerb verb, string from, string to, MessageTypes kind, int which, string? more = null) =>
        $"{Word(verb)}: {Map($"from: {from}", $"to: {to}", $"kind: {kind}", which > 1 ? $"which: {which}" : null, more)}";

    private static string Of(Move move, string node, Func<int, string> session) => move switch
    {
        Move.Pick pick =>
            OfMessage(pick.IsCopied ? MessageVerb.Duplicate : MessageVerb.Deliver, Name(pick.From), node, pick.Type, pick.Which),
        Move.Sync => $"sync: {node}",
        Move.Fire => $"fire: {node}",
        Move.Crash => $"crash: {node}",
        Move.Restart => $"restart: {node}",
        Move.StepDown => $"stepDown: {node}",
        Move.TakeSnapshot => $"snapshot: {node}",
        Move.Wipe => $"wipe: {node}",
        Move.Add => $"addNode: added{move.Node}",
        Move.Clock clock => $"clock: {Map($"node: {node}", $"offset: {Time(clock.By)}")}",
        Move.Campaign campaign => $"campaign: {(campaign.IsForced ? Map($"node: {node}", "forced: true") : node)}",
        Move.Disk(_, var disk) => $"disk: {Map($"node: {node}", Flag("fail", disk.Fail), Flag("full", disk.Full), Flag("lie", disk.Lie))}",
        Move.Work(_, var held) => $"work: {Map($"node: {node}", held == WorkKinds.None ? null : $"hold: {Kinds(held)}")}",
        Move.OpenSession => $"openSession: {Map($"name: {session(move.Id)}", $"via: {node}", InBackground)}",
        Move.Transfer transfer => $"transfer: {Map($"node: {Name(transfer.Target)}", $"via: {node}", InBackground)}",
        Move.Members members => $"members: {Map([.. Fields(members.Change), $"via: {node}", InBackground])}",
        Move.Call call => $"{Verb(call.Operation.Function)}: {Map([.. Fields(call, session), $"via: {node}", InBackground])}",
        _ => throw new ArgumentException($"{move.GetType().Name} is no step of a file", nameof(move)),
    };

    private static string Verb(OperationFunction function) => function switch
    {
        OperationFunction.Read => "get",
        OperationFunction.Write => "set",
        _ => Word(function),
    };

    private static string?[] Fields(Move.Call call, Func<int, string> session) =>
    [
        $"key: {Text(call.Operation.Key)}",
        call.Operation.Value is { } value ? $"value: {value}" : null,
        call.Operation.From is { } from ? $"from: {from}" : null,
        call.Consistency == ReadConsistency.Linearizable ? null : $"consistency: {Word(call.Consistency)}",
        call.Session == 0 ? null : $"session: {session(call.Session)}, sequence: {call.Sequence}",
    ];

    private static string?[] Fields(MembershipChange change) =>
    [
        Nodes("add", change.Voters),
        Nodes("learn", change.Learners),
        Nodes("remove", change.Removed),
        Flag("atOnce", change.AtOnce),
        Flag("joint", change.Joint),
    ];

    private static string? Nodes(string key, IReadOnlyList<NodeId> nodes) =>
        nodes is [] ? null : $"{key}: {OneOrList([.. nodes.Select(static node => Name(node.Number))])}";

    private static string? Flag(string key, bool isOn) => isOn ? $"{key}: true" : null;

    private static string Name(int node) => $"n{node}";
}
