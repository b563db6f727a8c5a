namespace RaftOrleans.Core;

/// <summary>
/// A <see cref="GroupSession"/> over a group that has no <see cref="GroupClient"/>: a mock, a wrapper, or the controls of a simulated laboratory.
/// It has only the public methods of the group, and no clock.
/// </summary>
internal sealed class ForeignSession(IRaftGroup group, Func<TimeSpan, CancellationToken, Task> delay) : IAsyncDisposable
{
    /// <summary>How long the session lives without a command. A later command opens another one.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CloseWithin = TimeSpan.FromSeconds(1);

    private readonly AsyncGate _opening = new();
    private volatile OpenedSession? _current;

    public async Task<ReadOnlyMemory<byte>> SendAsync(ReadOnlyMemory<byte> command, CancellationToken cancellation = default)
    {
        while (true)
        {
            OpenedSession session = _current ?? await OpenAsync(cancellation);
            long sequence = session.Begin(out long firstOutstanding);
            try
            {
                if (await SendAsync(new SessionCommand(session.Id, sequence, firstOutstanding, command), cancellation) is { } answer)
                {
                    return answer.Result;
                }
            }
            finally
            {
                session.End(sequence);
            }

            // The session had expired before, so nothing was applied, and another one may take the command.
            Interlocked.CompareExchange(ref _current, null, session);
        }
    }

    /// <summary>Closes the session, so that the group need not remember it until it expires.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_current is { } session)
            {
                await group.CloseSessionAsync(session.Id, CloseWithin);
            }
        }
        catch (LabException)
        {
            // Then it expires.
        }
    }

    /// <returns>The answer of the state machine; null if the session had expired, which certainly applied nothing.</returns>
    private async Task<ProposalAnswer?> SendAsync(SessionCommand command, CancellationToken cancellation)
    {
        bool mayBeApplied = false;
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            ProposalAnswer answer;
            try
            {
                answer = await group.ProposeOnceAsync(command, cancellation: cancellation);
            }
            catch (LabException failure) when (failure.Reason is LabFailure.TimedOut or LabFailure.Unavailable)
            {
                // The silo that knows the group has just been lost. An attempt before may have reached the leader.
                mayBeApplied = true;
                await delay(RetryAfter, cancellation);
                continue;
            }

            switch (answer)
            {
                case { Outcome: ProposalOutcome.Applied }:
                    return answer;
                case { Outcome: ProposalOutcome.SessionExpired } when !mayBeApplied:
                    return null;
                case { Outcome: ProposalOutcome.SessionExpired } or { Outcome: ProposalOutcome.Unknown, Reason: not null }:
                    throw new OutcomeUnknownException(group.Name, answer.Reason ?? LabGroupSessions.ExpiredWords(command.Session));
                case { Outcome: ProposalOutcome.Refused }:
                    throw new LabException(LabFailure.Conflict, $"group '{group.Name}' refused the command: {answer.Reason}");
                default:
                    mayBeApplied |= answer.Outcome == ProposalOutcome.Unknown;
                    break;
            }
        }
    }

    private async Task<OpenedSession> OpenAsync(CancellationToken cancellation)
    {
        await _opening.EnterAsync(cancellation);
        try
        {
            while (true)
            {
                try
                {
                    return _current ??= new OpenedSession(await group.OpenSessionAsync(Lifetime, cancellation: cancellation));
                }
                catch (LabException failure) when (failure.Reason is LabFailure.TimedOut or LabFailure.Unavailable or LabFailure.NotFound)
                {
                    // The group is not there yet, or has no leader.
                    await delay(RetryAfter, cancellation);
                }
            }
        }
        finally
        {
            _opening.Leave();
        }
    }

    private sealed class OpenedSession(long id)
    {
        private readonly SortedSet<long> _outstanding = [];
        private long _last;

        public long Id => id;

        public long Begin(out long firstOutstanding)
        {
            lock (_outstanding)
            {
                _outstanding.Add(++_last);
                firstOutstanding = _outstanding.Min;
                return _last;
            }
        }

        public void End(long sequence)
        {
            lock (_outstanding)
            {
                _outstanding.Remove(sequence);
            }
        }
    }
}
