namespace RaftOrleans.Lab;

/// <summary>Client sessions (dissertation, 6.3). Repeating a session's request is safe, so these methods retry unknown outcomes.</summary>
/// <remarks>
/// The groups of a cluster retry by themselves. For others, such as those behind the REST API, attempts take a growing share of the time, and no
/// clock is read.
/// </remarks>
public static class LabGroupSessions
{
    /// <summary>The default time for a request, in the world's time.</summary>
    public static readonly TimeSpan DefaultWithin = TimeSpan.FromSeconds(5);

    private static readonly double[] Attempts = [0.125, 0.125, 0.25, 0.5];

    /// <summary>Opens a session. If the answer is lost, an unused session remains until it expires.</summary>
    /// <param name="timeout">How long the session lives without a sign of life, by the log's time; 1 ms to 1 day.</param>
    /// <param name="within">How long to try, in the world's time; null for 5 s.</param>
    /// <returns>The session.</returns>
    public static async Task<long> OpenSessionAsync(
        this IRaftGroup group, TimeSpan timeout, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        (ProposalAnswer answer, _) = await AskAsync(group, new OpenSessionRequest(timeout), within, cancellation);
        return answer.Outcome == ProposalOutcome.Applied ? answer.Index : throw Failure(group, answer, "no session was opened");
    }

    /// <summary>Says that a session's client is still there.</summary>
    /// <param name="within">How long to try, in the world's time; null for 5 s.</param>
    /// <exception cref="LabException"><see cref="LabFailure.SessionExpired"/> where it is not known any more.</exception>
    public static async Task KeepSessionAliveAsync(
        this IRaftGroup group, long session, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        (ProposalAnswer answer, _) = await AskAsync(group, new KeepSessionAliveRequest(session), within, cancellation);
        if (answer.Outcome != ProposalOutcome.Applied)
        {
            throw answer.Outcome == ProposalOutcome.SessionExpired
                ? Expired(session)
                : Failure(group, answer, $"session {session} was not kept alive");
        }
    }

    /// <summary>Closes a session.</summary>
    /// <param name="within">How long to try, in the world's time; null for 5 s.</param>
    /// <exception cref="LabException"><see cref="LabFailure.SessionExpired"/> where it is not known any more.</exception>
    public static async Task CloseSessionAsync(
        this IRaftGroup group, long session, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        (ProposalAnswer answer, bool wasUnknown) = await AskAsync(group, new CloseSessionRequest(session), within, cancellation);

        // An earlier attempt without an answer may have closed the session.
        bool isClosed = answer.Outcome == ProposalOutcome.Applied || (answer.Outcome == ProposalOutcome.SessionExpired && wasUnknown);
        if (!isClosed)
        {
            throw answer.Outcome == ProposalOutcome.SessionExpired
                ? Expired(session)
                : Failure(group, answer, $"session {session} was not closed");
        }
    }

    /// <summary>Proposes a session's command, again if the outcome is unknown: it is applied once, and the first answer counts.</summary>
    /// <param name="command">The command with its session and its number there, or with its id.</param>
    /// <param name="via">The node to ask, once, or null for the current leader.</param>
    /// <param name="within">How long to try, in the world's time; null for 5 s.</param>
    /// <param name="cancellation">Ends the wait; the command may still be applied.</param>
    /// <returns>
    /// <see cref="ProposalOutcome.SessionExpired"/> if this call certainly did not apply the command; <see cref="ProposalOutcome.Unknown"/>
    /// with a reason if asking again will not tell.
    /// </returns>
    public static async Task<ProposalAnswer> ProposeOnceAsync(
        this IRaftGroup group,
        SessionCommand command,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default)
    {
        LeaderRequest request = command.Id is { } id
            ? new NamedCommandRequest(id, command.Command)
            : new SessionCommandRequest(command.Session, command.Sequence, command.FirstOutstanding, command.Command);
        if (via is not null)
        {
            return await group.RequestAsync(request, via, within ?? DefaultWithin, cancellation);
        }

        (ProposalAnswer answer, bool wasUnknown) = await AskAsync(group, request, within, cancellation);
        return answer.Outcome == ProposalOutcome.SessionExpired && wasUnknown
            ? ProposalAnswer.Unknown(answer.Leader) with
            {
                Reason = $"{(command.Id is null ? $"session {command.Session}" : "its id")} expired before it was known",
            }
            : answer;
    }

    /// <summary>Explains that a session is not known any more.</summary>
    public static string ExpiredWords(long session) => Diagnoses.Expired(session).ToString();

    private static async Task<(ProposalAnswer Answer, bool WasUnknown)> AskAsync(
        IRaftGroup group, LeaderRequest request, TimeSpan? within, CancellationToken cancellation)
    {
        TimeSpan limit = within ?? DefaultWithin;
        if (group is IClientGroup)
        {
            return (await group.RequestAsync(request, via: null, limit, cancellation), false);
        }

        ProposalAnswer answer = default;
        bool wasUnknown = false;
        foreach (double share in Attempts)
        {
            answer = await group.RequestAsync(request, via: null, limit * share, cancellation);
            bool isLost = answer is { Outcome: ProposalOutcome.Unknown, Reason: null };
            bool wentNowhere = answer.Outcome is ProposalOutcome.NotLeader or ProposalOutcome.Busy or ProposalOutcome.Dropped;
            if (!isLost && !wentNowhere)
            {
                return (answer, wasUnknown);
            }

            wasUnknown |= isLost;
        }

        // An attempt that went nowhere says nothing about one before it.
        return (wasUnknown ? ProposalAnswer.Unknown(answer.Leader) : answer, wasUnknown);
    }

    private static LabException Expired(long session) => new(LabFailure.SessionExpired, Diagnoses.Expired(session));

    internal static LabException Failure(IRaftGroup group, ProposalAnswer answer, string otherwise) => answer.Outcome switch
    {
        ProposalOutcome.Refused => new LabException(LabFailure.Conflict, $"{otherwise}, because {answer.Reason}"),
        ProposalOutcome.Unknown => new LabException(LabFailure.TimedOut, Diagnoses.ChangeUnknown(otherwise)),
        _ => new LabException(LabFailure.Unavailable, Diagnoses.NoLeaderInTime(otherwise, group.Name)),
    };
}
