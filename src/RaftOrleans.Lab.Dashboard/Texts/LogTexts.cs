namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the page that shows the logs.</summary>
internal static class LogTexts
{
    private const int LongestWord = 6;

    public const string Title = "Logs";
    public const string Grid = "The logs of all nodes, with one column per entry";
    public const string Caption = "Each row is one node, and the bold number is the term.";
    public const string LegendTitle = "Legend of the logs";
    public const string Node = "Node";
    public const string Overview = "Where you are in the logs";
    public const string First = "First entry";
    public const string Newest = "Newest entries";
    public const string NextDifference = "First difference";
    public const string GoTo = "Go to entry";
    public const string Commands = "Show commands";
    public const string NothingChosen = "Click an entry to see what it contains and which nodes have it.";
    public const string Marks =
        "C and A mark what each node has committed and applied. M and N mark the leader's match index and next index for that node.";
    public const string Entry = "The chosen entry";
    public const string KeyFullScreen = "Show the picture in full screen";
    public const string MoveKeys = "Go from entry to entry in the logs";
    public static IReadOnlyList<(string Class, string Sign, string Words)> Legend { get; } =
    [
        ("same committed", "1", "committed"),
        ("same open", "1", "not known to be committed"),
        ("same open unsynced", "1", Unsynced),
        ("different open", "2", "differs from the leader's log"),
        ("missing", "", Missing),
        ("compacted", "", Compacted),
    ];

    public const string Missing = "not there yet";
    internal const string Unsynced = "not on disk yet";
    internal const string NoLeader = "No node leads, so no log is the one that the others must match.";
    public const string Compacted = "in the snapshot";

    public static string Commit(NodeId node, long index) => $"{node} knows that the log is committed up to entry {index}";

    public static string Applied(NodeId node, long index) => $"{node} has applied the log up to entry {index}";

    public static string Match(NodeId leader, NodeId node, long index) =>
        $"{leader} knows that {node}'s log matches its own up to entry {index}";

    public static string Next(NodeId leader, NodeId node, long index) => $"{leader} will send {node} entry {index} next";

    /// <summary>A command in few characters, such as <c>x = 1</c>.</summary>
    public static string Brief(LogLine line) => line.ReadWrite() is { IsSet: true, Key: { } key, Value: var value }
        ? $"{key} = {value.Trim('"')}"
        : line.Command;

    /// <summary>The value of a write, such as <c>tea</c> for <c>SET choice "tea"</c>; other commands as they are.</summary>
    public static string Value(LogLine line) =>
        line.ReadWrite() is { IsSet: true, Value: var value } ? value.Trim('"') : line.Command;

    /// <summary>One short word for a narrow cell: the value of a write if it fits, otherwise the kind of the command.</summary>
    public static string Word(LogLine line) => Value(line) switch
    {
        // The value of an initial entry repeats its term, which the cell shows already.
        var value when value == $"term {line.Term}" => "",
        { Length: <= LongestWord } value => value,
        _ when line.Kind == EntryKind.Membership => "config",
        _ => line.ReadWrite().Word ?? line.Command.Split(' ')[0].ToLowerInvariant(),
    };

    /// <summary>The same beside the term, where a bare number would look like another term.</summary>
    internal static string Cell(LogLine line) => Word(line) is [>= '0' and <= '9', ..] ? VariableTexts.Command(line) : Word(line);

    /// <summary>For screen readers.</summary>
    public static string Describe(NodeId node, long index, LogCell cell) => cell switch
    {
        { Line: { } line } => $"{node}, entry {index}, term {line.Term}, {line.Command}, {(line.Committed ? "committed" : "not known to be committed")}"
            + (cell.IsUnsynced ? $", {Unsynced}" : "")
            + (cell.State == LogCellState.Different ? ", differs from the leader's log" : ""),
        { State: LogCellState.Compacted } => $"{node}, entry {index}, {Compacted}",
        { State: LogCellState.Missing } => $"{node}, entry {index}, {Missing}",
        _ => $"{node}, no entry {index}",
    };

    /// <summary>How the log of a node differs from the reference.</summary>
    public static string Difference(NodeStatus node, NodeStatus reference, long from)
    {
        long behind = reference.LastIndex - node.LastIndex;
        return from > 0 ? $"{node.Id} differs from {reference.Id} from entry {from} on"
            : behind > 0 ? $"{node.Id} lacks {Count(behind)}"
            : behind < 0 ? $"{node.Id} has {Count(-behind)} more than {reference.Id}"
            : $"{node.Id} is the same";
    }

    public static string Same(NodeId reference) => $"All logs are the same as {reference}'s.";

    public static string Heading(long index) => $"Entry {index:#,0}";

    public static string Explain(EntryKind kind) => kind switch
    {
        EntryKind.NoOp => "A no-op is a leader's first entry of its term. Committing it also commits entries from earlier terms.",
        EntryKind.Membership => "This entry sets the group's membership. A node uses it at once, even before it is committed.",
        EntryKind.OpenSession or EntryKind.KeepSessionAlive or EntryKind.CloseSession =>
            "This entry manages a client session, which ensures that a retried command is applied only once.",
        _ => "This entry is a client's command. It is applied once it is committed.",
    };

    public static string Term(long term, TimeSpan time) => $"Term {term}, appended by its leader at {Words.Seconds(time)}";

    /// <summary>Only the copies of members count for a commit.</summary>
    public static string Stored(IReadOnlyList<NodeId> nodes, Membership members) => nodes.Count == 0
        ? "Stored on no node"
        : $"Stored on {Names(nodes)}: {nodes.Count(members.Contains)} of {Plural.Of(members.All.Count(), "member")}";

    internal static string InMemory(IReadOnlyList<NodeId> nodes) => $"Only in the memory of {Names(nodes)}";

    public static string Committed(IReadOnlyList<NodeId> nodes) =>
        nodes.Count == 0 ? "No node knows that it is committed" : $"Known to be committed by {Names(nodes)}";

    public static string Missed(IReadOnlyList<NodeId> nodes) => $"Not there yet on {Names(nodes)}";

    public static string Snapshot(IReadOnlyList<NodeId> nodes) => $"In the snapshot of {Names(nodes)}";

    public static string Other(NodeId node, LogLine line) => $"{node} has a different entry there, from term {line.Term}: {line.Command}";

    public static string Nowhere(long index) => $"No node currently holds entry {index}.";

    private static string Names(IReadOnlyList<NodeId> nodes) => string.Join(", ", nodes);

    private static string Count(long entries) => entries == 1 ? "1 entry" : $"{entries:#,0} entries";
}
