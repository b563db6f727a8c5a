namespace RaftOrleans.Core;

/// <summary>The session that all callers of a client share. The client's lock guards it.</summary>
internal sealed class OwnSession(CallPump pump)
{
    /// <summary>How long the client's own session lives without a command. A later command opens another one.</summary>
    private static readonly TimeSpan SessionLifetime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan OpenWithin = TimeSpan.FromSeconds(30);

    private SharedSession? _session;
    private bool _isOpening;

    /// <summary>A call that opens a session, this one or a caller's.</summary>
    public PendingCall NewOpening(TimeSpan lifetime, TimeSpan deadline) => new(pump)
    {
        Request = new OpenSessionRequest(lifetime)
        {
            Key = pump.Options.Duties.UsesKeys() ? pump.Runtime.NextRandom(SessionOptions.MaxKey) : 0,
        },
        IsPatient = true,
        Deadline = deadline,
    };

    /// <summary>The session; null while it is being opened, which this begins.</summary>
    public SharedSession? GetOrOpen()
    {
        if (_session is null && !_isOpening)
        {
            _isOpening = true;
            pump.Later(OpenAsync);
        }

        return _session;
    }

    /// <summary>The group no longer has the session of a call.</summary>
    public void NoteEnded(PendingCall call)
    {
        if (call.UsesOwnSession && call.Session == _session)
        {
            _session = null;
        }
    }

    /// <summary>Gives up the session, and returns it; null if there is none.</summary>
    public SharedSession? Leave()
    {
        (SharedSession? session, _session) = (_session, null);
        return session;
    }

    private async Task OpenAsync()
    {
        // It must end even without a timeout, because its callers may be gone. Those that still wait start the next one.
        PendingCall opening = NewOpening(SessionLifetime, pump.Now + OpenWithin);
        ProposalAnswer answer = await pump.Submit(opening, CancellationToken.None);
        lock (pump.Lock)
        {
            _isOpening = false;
            if (answer.Outcome == ProposalOutcome.Applied)
            {
                _session = new SharedSession(SessionOptions.NumberIn(answer));
            }
            else if (answer.Outcome == ProposalOutcome.Refused)
            {
                foreach (PendingCall call in pump.Calls.Where(static call => call.UsesOwnSession && call.Header.IsPlain))
                {
                    call.Answer = answer;
                    pump.Calls.FinishLater(call);
                }
            }

            pump.PostSending();
        }
    }
}
