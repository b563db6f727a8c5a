using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>Makes lines for people of log entries, the same in every world.</summary>
internal static class LogLines
{
    /// <summary>An entry as a line.</summary>
    /// <param name="machine">A state machine that knows its commands; its state does not matter.</param>
    /// <param name="isCommitted">Whether the node knows that it is committed.</param>
    public static LogLine Of(LogEntry entry, IStateMachine machine, bool isCommitted) =>
        new LogLine(entry.Index, entry.Term, entry.Timestamp, entry.Kind, Describe(entry, machine), isCommitted) { Write = WriteOf(entry) };

    private static LoggedWrite WriteOf(LogEntry entry)
    {
        try
        {
            return entry.Kind switch
            {
                EntryKind.Command => LoggedWrite.Of(entry.Command),
                EntryKind.SessionCommand => LoggedWrite.Of(SessionCommand.Decode(entry.Command).Command),
                _ => LoggedWrite.None,
            };
        }
        catch (CodecException)
        {
            return LoggedWrite.None;
        }
    }

    private static string Describe(LogEntry entry, IStateMachine machine)
    {
        try
        {
            return entry.Kind switch
            {
                EntryKind.Command => machine.Describe(entry.Command),
                EntryKind.NoOp when RecordedDigest.IsIn(entry) => $"DIGEST after entry {RecordedDigest.Decode(entry).Index}",
                EntryKind.NoOp => "no-op",
                EntryKind.Membership => $"MEMBERS {MembershipCodec.Decode(entry.Command)}",
                EntryKind.OpenSession => "OPEN SESSION",
                EntryKind.KeepSessionAlive => $"KEEP SESSION {SessionCommand.Decode(entry.Command).Session}",
                EntryKind.CloseSession => $"CLOSE SESSION {SessionCommand.Decode(entry.Command).Session}",
                _ => Describe(SessionCommand.Decode(entry.Command), machine),
            };
        }
        catch (CodecException error)
        {
            return $"malformed {entry.Kind}: {error.Message}";
        }
        catch (Exception error)
        {
            return $"{entry.Command.Length} bytes that the state machine cannot describe: {MachineFailures.Describe(error)}";
        }
    }

    /// <summary>A session's command in words.</summary>
    internal static string Describe(SessionCommand command, IStateMachine machine) => command.Id is not null
        ? machine.Describe(command.Command)
        : $"{machine.Describe(command.Command)} (session {command.Session}, command {command.Sequence})";
}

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
