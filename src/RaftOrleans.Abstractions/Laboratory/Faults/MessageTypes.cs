namespace RaftOrleans.Lab;

/// <summary>The kinds of messages at which a fault of a link can aim, named as in traces.</summary>
[Flags]
public enum MessageTypes
{
    /// <summary>No message.</summary>
    None = 0,

    /// <summary>An <c>AppendEntries</c> without entries.</summary>
    Heartbeat = 1,

    /// <summary>An <c>AppendEntries</c> with entries.</summary>
    Entries = 1 << 1,

    /// <summary>Every <c>AppendEntries</c>.</summary>
    AppendEntries = Heartbeat | Entries,

    /// <summary>The reply to a heartbeat or to entries.</summary>
    AppendEntriesReply = 1 << 2,

    /// <summary>A request for a pre-vote.</summary>
    PreVote = 1 << 3,

    /// <summary>A pre-vote, granted or refused.</summary>
    PreVoteReply = 1 << 4,

    /// <summary>A request for a real vote.</summary>
    RequestVote = 1 << 5,

    /// <summary>A vote, granted or refused.</summary>
    RequestVoteReply = 1 << 6,

    /// <summary>A piece of a snapshot.</summary>
    InstallSnapshot = 1 << 7,

    /// <summary>The reply to a piece of a snapshot.</summary>
    InstallSnapshotReply = 1 << 8,

    /// <summary>A follower's request for the index at which it may answer a read.</summary>
    ReadIndex = 1 << 9,

    /// <summary>The leader's reply with that index.</summary>
    ReadIndexReply = 1 << 10,

    /// <summary>The order to take the leadership over.</summary>
    TimeoutNow = 1 << 11,

    /// <summary>Every message.</summary>
    All = (1 << 12) - 1,
}

/// <summary>Reads, writes and applies <see cref="MessageTypes"/>.</summary>
internal static class MessageFilter
{
    /// <summary>The other spellings of trace files and of pending events.</summary>
    private static readonly (string Name, MessageTypes Types)[] Aliases =
    [
        ("AE", MessageTypes.AppendEntries), ("AER", MessageTypes.AppendEntriesReply),
        ("PV", MessageTypes.PreVote), ("PVR", MessageTypes.PreVoteReply),
        ("RV", MessageTypes.RequestVote), ("RVR", MessageTypes.RequestVoteReply),
        ("IS", MessageTypes.InstallSnapshot), ("ISR", MessageTypes.InstallSnapshotReply),
        ("RI", MessageTypes.ReadIndex), ("RIR", MessageTypes.ReadIndexReply), ("ReadIndexRequest", MessageTypes.ReadIndex),
        ("TN", MessageTypes.TimeoutNow), ("Heartbeats", MessageTypes.Heartbeat),
    ];

    public static IReadOnlyList<string> Names { get; } = Enum.GetNames<MessageTypes>()[1..];

    public static string Allowed => $"one or more of {string.Join(", ", Names)}";

    public static bool Has(this MessageTypes types, Message message) =>
        types == MessageTypes.All || (types != MessageTypes.None && (types & TypeOf(message)) != MessageTypes.None);

    /// <summary>Reads names between commas. Case, spaces, hyphens and underscores do not matter.</summary>
    /// <returns>Null if a name is unknown or empty.</returns>
    public static MessageTypes? TryParse(string text)
    {
        MessageTypes[] each = [.. text.Split(',').Select(static name => Find(string.Concat(name.Split(' ', '-', '_'))))];
        return each.Contains(MessageTypes.None) ? null : each.Aggregate(static (all, one) => all | one);
    }

    /// <summary>Completes a fault's words, as in <c>cut n1 -> n2 for Heartbeat</c>. It is empty for all messages.</summary>
    public static string Suffix(this MessageTypes types) => types == MessageTypes.All ? "" : $" for {types}";

    public static IReadOnlyList<string> Validate(this MessageTypes types) =>
        types is > MessageTypes.None and <= MessageTypes.All ? [] : [$"messages is {types}; it must be {Allowed}"];

    public static MessageTypes TypeOf(Message message) => MessageKinds.Of(message) switch
    {
        MessageKind.Heartbeat => MessageTypes.Heartbeat,
        MessageKind.Append => MessageTypes.Entries,
        MessageKind.AppendReply => MessageTypes.AppendEntriesReply,
        MessageKind.Vote => message is RequestVote { IsPreVote: true } ? MessageTypes.PreVote : MessageTypes.RequestVote,
        MessageKind.VoteReply when message is RequestVoteReply { IsPreVote: true } => MessageTypes.PreVoteReply,
        MessageKind.VoteReply => MessageTypes.RequestVoteReply,
        MessageKind.Snapshot => MessageTypes.InstallSnapshot,
        MessageKind.SnapshotReply => MessageTypes.InstallSnapshotReply,
        MessageKind.TimeoutNow => MessageTypes.TimeoutNow,
        _ => message is ReadIndexReply ? MessageTypes.ReadIndexReply : MessageTypes.ReadIndex,
    };

    private static MessageTypes Find(string name) => Names.Contains(name, StringComparer.OrdinalIgnoreCase)
        ? Enum.Parse<MessageTypes>(name, ignoreCase: true)
        : Array.Find(Aliases, alias => alias.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Types;
}
