namespace RaftOrleans.Core;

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
