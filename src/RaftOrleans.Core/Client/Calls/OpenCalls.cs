namespace RaftOrleans.Core;

/// <summary>The calls of a client whose callers wait, and the ways in which they end. The client's lock guards them.</summary>
internal sealed class OpenCalls(ClientRuntime runtime)
{
    /// <summary>How long a fresh attempt may outlast its deadline. Its answer says more than that the outcome is unknown.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(100);

    private readonly LinkedList<PendingCall> _open = [];
    private int _undelivered;

    public int Count => _open.Count;

    public PendingCall? Oldest => _open.First?.Value;

    /// <summary>No call needs to expire before.</summary>
    public TimeSpan FirstDeadline { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Whether answers wait for a thread. Their callers will probably call again at once.</summary>
    public bool AreAnswersUndelivered => _undelivered > 0;

    /// <summary>A copy of some calls, the oldest first.</summary>
    public List<PendingCall> Where(Func<PendingCall, bool> predicate) => [.. _open.Where(predicate)];

    public void Add(PendingCall call) => call.Place = _open.AddLast(call);

    public void WatchDeadline(PendingCall call) => FirstDeadline = call.Deadline < FirstDeadline ? call.Deadline : FirstDeadline;

    /// <summary>An answer has found a thread. This needs no lock.</summary>
    /// <returns>Whether it was the last one.</returns>
    public bool Delivered() => Interlocked.Decrement(ref _undelivered) == 0;

    public void Finish(PendingCall call)
    {
        _open.Remove(call.Place!);
        (call.Place, call.Attempt) = (null, null);
        call.Session?.Trim();
    }

    public void FinishLater(PendingCall call)
    {
        Finish(call);
        Interlocked.Increment(ref _undelivered);
        runtime.Post(call, isUrgent: true);
    }

    public void Fail(PendingCall call, Exception failure)
    {
        if (!call.IsDone)
        {
            call.Failure = failure;
            FinishLater(call);
        }
    }

    public void Expire(PendingCall call)
    {
        call.IsLate = call.Read.Outcome != ReadOutcome.Answered;
        call.Answer = call.Unanswered > 0 ? ProposalAnswer.Unknown(call.Attempt?.Route.Node ?? call.Answer.Leader) : call.Answer;
        FinishLater(call);
    }

    /// <param name="awaitsShape">Whether the client has asked for the shape of its group, and has none.</param>
    public void ExpireLate(TimeSpan now, bool awaitsShape)
    {
        FirstDeadline = TimeSpan.MaxValue;
        for (LinkedListNode<PendingCall>? place = _open.First, next; place is not null; place = next)
        {
            (PendingCall call, next) = (place.Value, place.Next);

            // The first question for a group is not part of the short time that a caller may allow.
            bool isAboutToKnow = !call.IsPatient && (awaitsShape || now - call.Attempt?.SentAt < AnswerTime);
            if (call.Deadline <= now && !isAboutToKnow)
            {
                Expire(call);
            }
            else if (call.Deadline < FirstDeadline)
            {
                FirstDeadline = call.Deadline;
            }
        }

        // This walks all calls, so it must not run for each of them.
        FirstDeadline = FirstDeadline < now + CallPump.RetryAfter ? now + CallPump.RetryAfter : FirstDeadline;
    }
}
