namespace RaftOrleans.Core;

/// <summary>
/// The queue and the window for one kind of call. Commands, reads, stale reads and requests each have a lane, so that a keep-alive never waits behind
/// data, nor a stale read for a majority. Its client's lock guards it.
/// </summary>
/// <remarks>
/// The window limits the bytes in flight. It doubles with each round trip while it is the bottleneck, and shrinks when answers take longer
/// than <see cref="TargetLatency"/>. A slow disk thus gets large batches, and a narrow network gets only what it can carry in time.
/// </remarks>
internal sealed class Lane(int maxAttempts, int maxCallsPerAttempt)
{
    public const long MaxBytesPerAttempt = 1 << 20;

    private const long MinWindow = 256 << 10;
    private const long MaxWindow = 16 << 20;

    /// <summary>Well above the commit time of the slowest disk that a leader keeps working with, and well below the callers' timeout.</summary>
    private static readonly TimeSpan TargetLatency = TimeSpan.FromSeconds(5);

    private readonly Queue<PendingCall> _repeated = new();
    private readonly Queue<PendingCall> _new = new();
    private long _window = MinWindow;
    private int _accepted = int.MaxValue;
    private TimeSpan _shrunkAt = TimeSpan.MinValue;

    /// <summary>Lower than the lane's limit after a busy leader has taken only a part of a batch.</summary>
    public int MaxCallsPerAttempt => Math.Min(maxCallsPerAttempt, _accepted);

    /// <summary>
    /// An equal share of the window. A batch is replicated only when all of it has reached the leader, so one that filled the window would leave
    /// each link idle while the other carries it.
    /// </summary>
    public long BytesPerAttempt => Math.Min(MaxBytesPerAttempt, _window / maxAttempts);

    public bool IsForReads { get; init; }

    public LinkedList<Attempt> InFlight { get; } = [];

    public long BytesInFlight { get; private set; }

    /// <summary>How many calls are queued. Some may be done already.</summary>
    public int Queued => _repeated.Count + _new.Count;

    /// <summary>How long an answer takes. It rises at once and falls slowly.</summary>
    public TimeSpan Latency { get; private set; }

    /// <summary>When the leader last carried an attempt out.</summary>
    public TimeSpan ServedAt { get; private set; }

    /// <summary>Nothing is sent before this time; null if the lane does not rest.</summary>
    public TimeSpan? RestsUntil { get; set; }

    /// <summary>The leader has finished everything that reached it before this time, so an older attempt is probably lost.</summary>
    public TimeSpan PassedAt { get; set; } = TimeSpan.MinValue;

    /// <summary>The size of recent answers, which each call is expected to bring.</summary>
    public long AnswerBytes { get; set; }

    /// <summary>The bytes that may still be sent. One call always fits if this is positive.</summary>
    public long Room => InFlight.Count < maxAttempts ? _window - BytesInFlight : 0;

    public void Add(PendingCall call) => _new.Enqueue(call);

    /// <summary>Queues a write ahead of those that were never sent. Reads take turns, because some can be answered when others cannot.</summary>
    public void Repeat(PendingCall call)
    {
        call.Attempt = null;
        (IsForReads ? _new : _repeated).Enqueue(call);
    }

    /// <summary>The first queued call that is not done, or null.</summary>
    public PendingCall? Peek() => Peek(_repeated) ?? Peek(_new);

    /// <summary>Removes the call that <see cref="Peek()"/> has returned.</summary>
    public void Dequeue() => (_repeated.Count > 0 ? _repeated : _new).Dequeue();

    public void Sent(Attempt attempt)
    {
        attempt.Place = InFlight.AddLast(attempt);
        BytesInFlight += attempt.Bytes;
    }

    public void Remove(Attempt attempt)
    {
        if (attempt.Place is { } place)
        {
            InFlight.Remove(place);
            attempt.Place = null;
            BytesInFlight -= attempt.Bytes;
        }
    }

    /// <summary>The leader has answered a batch, and was too busy for some of its commands or for none.</summary>
    public void Took(int commands, int busy)
    {
        if (busy < commands)
        {
            // What it has committed makes room, so the others need not wait.
            RestsUntil = null;
            _accepted = (int)Math.Min(int.MaxValue, 2L * (busy > 0 ? commands - busy : _accepted));
        }
    }

    /// <summary>The leader has carried an attempt out.</summary>
    public void Served(Attempt attempt, TimeSpan now)
    {
        TimeSpan latency = now - attempt.SentAt;
        ServedAt = now;
        Latency = latency > Latency ? latency : (Latency * 0.75) + (latency * 0.25);
        PassedAt = attempt.SentAt > PassedAt ? attempt.SentAt : PassedAt;
        if (latency > TargetLatency && attempt.SentAt > _shrunkAt)
        {
            (_window, _shrunkAt) = (Math.Max(MinWindow, _window / 2), now);
        }
        else if (latency < TargetLatency * 0.7 && attempt.BytesAhead * 2 >= _window)
        {
            _window = Math.Min(MaxWindow, _window + attempt.Bytes);
        }
    }

    private static PendingCall? Peek(Queue<PendingCall> queue)
    {
        while (queue.TryPeek(out PendingCall? call))
        {
            if (!call.IsDone)
            {
                return call;
            }

            queue.Dequeue();
        }

        return null;
    }
}
