namespace RaftOrleans.Lab;

/// <summary>How a command is sent to a group.</summary>
public readonly record struct CommandOptions
{
    /// <summary>The node to ask, once; null for the leader, which is found and asked again as long as there is time.</summary>
    public NodeId? Via { get; init; }

    /// <summary>How long to try, in the world's time; null for the lab's default.</summary>
    public TimeSpan? Within { get; init; }

    /// <summary>The session and the command's numbers in it, without the command; null for none. Such a command is applied once.</summary>
    public SessionCommand? Session { get; init; }
}

/// <summary>Sends commands of any state machine, and says what became of commands and reads.</summary>
public static class GroupCommands
{
    internal const string NoLeaderInTime = "had no leader in time";

    /// <summary>Sends a command, in or without a session, and waits until it is applied or the time is over.</summary>
    /// <param name="command">The state machine's command.</param>
    /// <param name="options">Whom to ask, how long, in which session.</param>
    /// <param name="cancellation">Ends the wait; the command may still be applied.</param>
    public static Task<ProposalAnswer> SendAsync(
        this IRaftGroup group, ReadOnlyMemory<byte> command, CommandOptions options = default, CancellationToken cancellation = default) =>
        options.Session is { } session
            ? group.ProposeOnceAsync(session with { Command = command }, options.Via, options.Within, cancellation)
            : group.ProposeAsync(command, options.Via, options.Within, cancellation);

    /// <summary>Describes what became of a command, and whether the client can send it again.</summary>
    /// <param name="options">How the command was sent.</param>
    public static string Describe(this ProposalAnswer answer, string group, CommandOptions options = default) => answer.Outcome switch
    {
        ProposalOutcome.Applied => FormattableString.Invariant($"the command is applied at index {answer.Index}"),
        ProposalOutcome.NotLeader when options.Via is { } node =>
            $"Not the leader: {node} does not lead"
            + (answer.Leader.IsNone ? " and knows no leader" : $", and believes that {answer.Leader} does"),
        ProposalOutcome.NotLeader => $"the command was not accepted, because group '{group}' {NoLeaderInTime}; send it again",
        ProposalOutcome.Busy => "the command was not accepted, because the leader has too many uncommitted entries; send it again",
        ProposalOutcome.Dropped => "the command was certainly not applied, because it was lost in a change of leaders; send it again",
        ProposalOutcome.SessionExpired when options.Session?.Id is { } id =>
            $"id {id} is earlier than those that the group remembers, or another one has its time; "
            + "this request did not apply the command; read the state to see whether an earlier one with its id did",
        ProposalOutcome.SessionExpired =>
            $"this request did not apply the command, because {LabGroupSessions.ExpiredWords(options.Session?.Session ?? 0)}, "
            + "and read the state to see whether an earlier request applied the command",
        ProposalOutcome.Refused => $"the command was refused, because {answer.Reason}",
        _ when answer.Reason is { } reason => $"the command may have been applied, and sending it again will not tell, because {reason}",
        _ => "the command got no answer in time, but it may have been applied or may still be applied; " + options.Session switch
        {
            { Id: { } id } => $"send it again with id {id} to have it applied exactly once",
            { } session => FormattableString.Invariant(
                $"send it again in session {session.Session} as command {session.Sequence} to have it applied exactly once"),
            null => "read the state to find out",
        },
    };

    /// <summary>Describes what became of a read.</summary>
    /// <param name="via">The node that was asked, or null for the leader.</param>
    public static string Describe(this ReadAnswer answer, string group, NodeId? via = null) => answer.Outcome switch
    {
        ReadOutcome.Answered => FormattableString.Invariant($"answered from the state at index {answer.Index}"),
        ReadOutcome.NotLeader when via is { } node =>
            $"{node} knows of no leader that could confirm the read; use consistency=stale to read its own state",
        ReadOutcome.NotLeader =>
            $"the read was not answered, because group '{group}' {NoLeaderInTime}; use consistency=stale with node= to read without one",
        _ => "the read was not answered, because the leader could not confirm in time that it still leads; try again",
    };
}
