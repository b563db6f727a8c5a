namespace RaftOrleans.Core;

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
