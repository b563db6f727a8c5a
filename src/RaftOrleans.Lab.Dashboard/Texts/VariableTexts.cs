namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the table of the nodes' variables.</summary>
internal static class VariableTexts
{
    public const string Title = "The variables from figure 2 of the Raft paper";
    public const string Persistent = "persistent";
    public const string Volatile = "volatile";

    /// <summary>Characters that fit into the cell of an entry.</summary>
    private const int MaxCommandLength = 5;

    /// <summary>The columns, in order.</summary>
    public static IReadOnlyList<(string Variable, string Meaning)> Meanings { get; } =
    [
        (PaperVariables.CurrentTerm, "The highest term that the node has seen"),
        (PaperVariables.VotedFor, "The candidate that this node voted for in the current term"),
        (PaperVariables.Log, "The newest entries, each with its term in bold"),
        (PaperVariables.CommitIndex, "The node knows that entries up to this index are committed"),
        (PaperVariables.LastApplied, "Its state machine has applied the entries up to this index"),
        (PaperVariables.NextIndex, "The entry that the leader sends to this node next"),
        (PaperVariables.MatchIndex, "The leader knows that this node stores its entries up to this index"),
    ];

    public static string OnLeaders(IReadOnlyList<NodeStatus> leaders) =>
        leaders.Count == 0 ? "on the leader (none)" : $"on {(leaders.Count == 1 ? "leader" : "leaders")} {Words.List(leaders.Select(static node => node.Id))}";

    public static string LogEnd(NodeStatus node) => node.LastIndex == 0 ? "empty" : $"up to {node.LastIndex}";

    public static string Command(LogLine line) =>
        LogTexts.Brief(line).Replace(" = ", "=", StringComparison.Ordinal) is { Length: <= MaxCommandLength } whole ? whole : LogTexts.Word(line);
}
