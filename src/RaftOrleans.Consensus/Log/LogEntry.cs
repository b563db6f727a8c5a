using System.Globalization;

namespace RaftOrleans.Consensus;

/// <summary>One immutable entry of the replicated log. All logs, messages and writes of a process share the same object.</summary>
public sealed class LogEntry
{
    /// <summary>Creates an entry. Index and term are 1 or more, and the command must not change afterwards.</summary>
    public LogEntry(long index, long term, TimeSpan timestamp, EntryKind kind, ReadOnlyMemory<byte> command)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(index, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(term, 1);
        Index = index;
        Term = term;
        Timestamp = timestamp;
        Kind = kind;
        Command = command;
    }

    /// <summary>The entry's place in the log; the first one has index 1.</summary>
    public long Index { get; }

    /// <summary>The term of the leader that appended the entry.</summary>
    public long Term { get; }

    /// <summary>
    /// When the leader appended the entry, in the time of the log: that time pauses between two leaders while client sessions are open.
    /// Sessions expire by it; no rule of the log depends on it.
    /// </summary>
    public TimeSpan Timestamp { get; }

    /// <summary>What the entry carries.</summary>
    public EntryKind Kind { get; }

    /// <summary>The content as bytes: a command of the state machine or of a session, or a membership; empty for a no-op.</summary>
    public ReadOnlyMemory<byte> Command { get; }

    /// <summary>Index and term: together they identify one entry for ever (Log Matching, paper, section 5.3).</summary>
    public LogPosition Position => new(Index, Term);

    /// <inheritdoc/>
    public override string ToString() => $"{Position} {Kind}, {Command.Length} bytes";
}

/// <summary>What a log entry carries.</summary>
public enum EntryKind : byte
{
    /// <summary>A client's command for the state machine.</summary>
    Command = 0,

    /// <summary>Nothing. A leader's first entry: committing it also commits those of earlier terms (paper, sections 5.4.2 and 8).</summary>
    NoOp = 1,

    /// <summary>The membership from this entry on (paper, section 6).</summary>
    Membership = 2,

    /// <summary>Opens a client session whose number is the entry's index (dissertation, section 6.3).</summary>
    OpenSession = 3,

    /// <summary>A command of a session, with the client's number for it, so that it is applied once (dissertation, section 6.3).</summary>
    SessionCommand = 4,

    /// <summary>Shows that the client of a session is alive.</summary>
    KeepSessionAlive = 5,

    /// <summary>Closes a session.</summary>
    CloseSession = 6,
}

/// <summary>Index and term of a log entry. Logs that share an entry are equal up to it (Log Matching, paper, section 5.3).</summary>
/// <param name="Index">Place in the log; 0 for the place before the first entry.</param>
/// <param name="Term">Term of the entry; 0 for the place before the first entry.</param>
public readonly record struct LogPosition(long Index, long Term)
{
    /// <summary>The place before the first entry.</summary>
    public static readonly LogPosition Start;

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Index}@{Term}");
}
