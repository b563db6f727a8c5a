using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>One entry of a log as a person reads it.</summary>
/// <param name="Timestamp">When the leader appended the entry; see <see cref="LogEntry.Timestamp"/>.</param>
/// <param name="Command">The command in words, as the state machine's description gives it.</param>
/// <param name="Committed">Whether the node knows that it is committed.</param>
public sealed record LogLine(long Index, long Term, TimeSpan Timestamp, EntryKind Kind, string Command, bool Committed)
{
    private readonly Uncompared<LoggedWrite> _write;

    /// <summary>Null if a user has created the line.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal LoggedWrite? Write { get => _write.Value; init => _write = new(value); }

    internal LoggedWrite ReadWrite() => Write ?? LoggedWrite.None;
}

/// <summary>The log of a node at a moment.</summary>
/// <param name="IsRunning">Whether its process runs; else these are the entries on its disk.</param>
/// <param name="CommitIndex">Its commit index; 0 where it does not run.</param>
public sealed record NodeLog(NodeId Node, bool IsRunning, long CommitIndex, long LastIndex, IReadOnlyList<LogLine> Lines)
{
    /// <summary>The first entry that is not on its disk yet; null if there is none, or that is not known.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal long? FirstUnsynced { get; init; }
}
