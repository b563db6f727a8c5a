namespace RaftOrleans.Core;

/// <summary>Moves the calls of a <see cref="GroupClient"/> to the transport and back. It has the lock and the timer of all parts.</summary>
/// <remarks>
/// A call waits in its <see cref="Lane"/> until the window has room, and then travels in an <see cref="Attempt"/>. A slow attempt is not
/// repeated: the client probes the nodes, and repeats it only if the leader has changed or the attempt seems lost. Any attempt can bring
/// the answer.
/// </remarks>
internal sealed class CallPump : IThreadPoolWorkItem
{
    /// <summary>This many commands are worth a batch even if more are about to come.</summary>
    private const int EnoughForBatch = 32;

    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    /// <summary>The pause before a refused call is sent again.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(20);

    private readonly string _name;
    private readonly long _startedAt;
    private readonly ITimer _timer;
    private readonly AttemptBuilder _attempts;
    private readonly ReplyReader _replies;
    private readonly LostAttempts _lost;
    private TimeSpan _timerDue = TimeSpan.MaxValue;
    private bool _isPosted; // whether the pump is queued to send
    private (TimeSpan Since, TimeSpan Silence, string Reason)? _stopping;

    public CallPump(string name, INodeTransport transport, ClientRuntime runtime, ClientOptions options, VersionFloor floor)
    {
        (_name, Transport, Runtime, Options) = (name, transport, runtime, options);
        _startedAt = runtime.Time.GetTimestamp();
        Calls = new OpenCalls(runtime);
        Lanes = new Lanes(options);
        Session = new OwnSession(this);
        Shape = new ShapeLookup(name, this);
        Tracker = new LeaderTracker(transport.IsAbsent);
        Search = new LeaderSearch(options.Searches, place => Later(() => SearchAfterAsync(place)));
        _attempts = new AttemptBuilder(this, floor);
        _replies = new ReplyReader(this);
        _lost = new LostAttempts(this);
        Prober = new LeaderProber(this, _lost);

        // The ticks do not belong to the caller that has created the client.
        using (ExecutionContext.SuppressFlow())
        {
            _timer = runtime.Time.CreateTimer(
                static pump => ((CallPump)pump!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    public Lock Lock { get; } = new();

    public INodeTransport Transport { get; }

    public ClientRuntime Runtime { get; }

    public ClientOptions Options { get; }

    public OpenCalls Calls { get; }

    public Lanes Lanes { get; }

    public OwnSession Session { get; }

    public ShapeLookup Shape { get; }

    public LeaderTracker Tracker { get; }

    public LeaderSearch Search { get; }

    public LeaderProber Prober { get; }

    /// <summary>Why all calls end at once; null while they run.</summary>
    public string? StopReason { get; private set; }

    /// <summary>Of the transport, since the last answer.</summary>
    public string? LastFailure { get; set; }

    /// <summary>The monotonic clock of deadlines.</summary>
    public TimeSpan Now => Runtime.Time.GetElapsedTime(_startedAt);

    public Task<ProposalAnswer> Submit(PendingCall call, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return Task.FromCanceled<ProposalAnswer>(cancellationToken);
        }

        Lane lane = Lanes.For(call);
        Attempt? attempt = null;
        lock (Lock)
        {
            // Requests keep sessions alive and open the one that the waiting commands need.
            if (Calls.Count >= Options.MaxWaitingCalls && lane != Lanes.Requests && !call.IsUrgent)
            {
                return call.IsPatient
                    ? Task.FromException<ProposalAnswer>(new RaftOverloadedException(_name, Options.MaxWaitingCalls))
                    : Task.FromResult(ProposalAnswer.Busy(NodeId.None));
            }

            TimeSpan now = call.Arrived = Now;
            Calls.Add(call);
            if (StopReason is not null)
            {
                Calls.Expire(call);
                return call.Task;
            }

            lane.Add(call);
            Calls.WatchDeadline(call);
            TickAtLatest(now + Tick, now);
            if (!_attempts.IsAlone(lane) || !Runtime.IsThreadFree || (attempt = _attempts.Take(lane, now)) is null)
            {
                PostSending();
            }
        }

        if (cancellationToken.CanBeCanceled)
        {
            CancelBy(call, cancellationToken);
        }

        if (attempt is not null)
        {
            _ = SendAsync(attempt);
        }

        return call.Task;
    }

    /// <summary>An answer has found a thread.</summary>
    public void Delivered()
    {
        if (Calls.Delivered())
        {
            lock (Lock)
            {
                PostSending();
            }
        }
    }

    /// <summary>Sends one attempt. It runs behind the callers that were just answered, and so finds their next commands.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        Attempt? attempt;
        lock (Lock)
        {
            _isPosted = false;
            TimeSpan now = Now;
            attempt = _attempts.Take(Lanes.Requests, now) ?? _attempts.Take(Lanes.Commands, now)
                ?? _attempts.Take(Lanes.Reads, now) ?? _attempts.Take(Lanes.StaleReads, now);
            if (attempt is not null)
            {
                PostSending();
            }

            EndRoundIfOver(now);
        }

        if (attempt is not null)
        {
            _ = SendAsync(attempt);
        }
    }

    public void PostSending()
    {
        if (!_isPosted && (Lanes.MaySend(Lanes.Requests, 1) || Lanes.MaySend(Lanes.Reads, 1) || Lanes.MaySend(Lanes.StaleReads, 1)
            || Lanes.MaySend(Lanes.Commands, Calls.AreAnswersUndelivered ? EnoughForBatch : 1)))
        {
            _isPosted = true;
            Runtime.Post(this, isUrgent: false);
        }
    }

    /// <summary>A scout that is about to be sent still belongs to the round.</summary>
    public void EndRoundIfOver(TimeSpan now)
    {
        if (Search.IsOn && (!_isPosted || Tracker.Leader is not null))
        {
            Search.EndRoundIfOver(now);
        }
    }

    public void Rest(Lane lane, TimeSpan time)
    {
        TimeSpan now = Now;
        lane.RestsUntil = now + time;
        TickAtLatest(now + time, now);
    }

    /// <inheritdoc cref="GroupClient.Stop"/>
    public void Stop(string reason)
    {
        lock (Lock)
        {
            StopReason = reason;
            while (Calls.Oldest is { } oldest)
            {
                Calls.Expire(oldest);
            }
        }
    }

    /// <inheritdoc cref="GroupClient.StopWhenSilent"/>
    public void StopWhenSilent(TimeSpan silence, string reason)
    {
        lock (Lock)
        {
            _stopping = (Now, silence, reason);
            StopReason = null;
        }
    }

    /// <summary>Starts rare work on a thread that holds no lock and belongs to no grain. The work must not throw.</summary>
    public void Later(Func<Task> work) => Runtime.Post(new Work(work), isUrgent: false);

    private void CancelBy(PendingCall call, CancellationToken cancellationToken)
    {
        CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static (state, token) => ((PendingCall)state!).Pump.Cancel((PendingCall)state, token), call);
        lock (Lock)
        {
            if (!call.IsDone)
            {
                call.Cancellation = registration;
                return;
            }
        }

        registration.Unregister();
    }

    private void Cancel(PendingCall call, CancellationToken cancellationToken)
    {
        lock (Lock)
        {
            Calls.Fail(call, new OperationCanceledException(cancellationToken));
        }
    }

    private async Task SendAsync(Attempt attempt)
    {
        NodeReply? reply = null;
        try
        {
            reply = await attempt.SendAsync(Transport);
        }
        catch (Exception failure)
        {
            // Whatever went wrong, the node may have received the call.
            LastFailure = failure.Message;
        }

        OnReply(attempt, reply)?.Deliver();
    }

    /// <param name="reply">Null if the transport has failed.</param>
    /// <returns>A finished call for this thread to deliver, which saves a lone caller a change of threads; or null.</returns>
    private PendingCall? OnReply(Attempt attempt, NodeReply? reply)
    {
        lock (Lock)
        {
            TimeSpan now = Now;
            attempt.Round?.Answers += 1;
            if (attempt.Place is null && !Options.Duties.KeepsWaiting())
            {
                return null;
            }

            PendingCall? first = _replies.Take(attempt, reply, now);
            PostSending();
            EndRoundIfOver(now);
            return first;
        }
    }

    private void TickAtLatest(TimeSpan due, TimeSpan now)
    {
        due = Calls.FirstDeadline < due ? Calls.FirstDeadline : due;
        if (due < _timerDue)
        {
            // Timers count whole milliseconds.
            _timerDue = due;
            _timer.Change(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling((due - now).TotalMilliseconds))), Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer()
    {
        lock (Lock)
        {
            TimeSpan now = Now;
            _timerDue = TimeSpan.MaxValue;
            StopIfSilent(now);
            if (now >= Calls.FirstDeadline)
            {
                Calls.ExpireLate(now, awaitsShape: Shape.Known is null && (Shape.IsDescribing || Search.IsQueued));
            }

            bool isSilent = false;
            TimeSpan next = TimeSpan.MaxValue;
            foreach (Lane lane in Lanes.All)
            {
                _lost.WriteOff(lane, now);
                isSilent |= now - lane.InFlight.First?.Value.SentAt >= LostAttempts.SilentAfter;
                lane.RestsUntil = lane.RestsUntil > now ? lane.RestsUntil : null;
                next = lane.RestsUntil < next ? lane.RestsUntil.Value : next;

                // Drops the calls that are done, with their bytes.
                lane.Peek();
            }

            if (!(isSilent || Shape.Known is null || Tracker.Leader is null || Tracker.Doubted.IsMember))
            {
                Search.End();
            }
            else if (Calls.Count == 0)
            {
                Search.Idle(now);
            }
            else
            {
                Prober.ProbeIfDue(now);
            }

            PostSending();
            EndRoundIfOver(now);
            if (Calls.Count > 0 || Search.IsOn
                || Array.Exists(Lanes.All, static lane => lane.InFlight.Count > 0 || lane.RestsUntil is not null))
            {
                TimeSpan tick = now + Tick + Search.RestAt(now);
                TickAtLatest(next < tick ? next : tick, now);
            }
        }
    }

    private async Task SearchAfterAsync(Task place)
    {
        await place;
        OnTimer();
    }

    private void StopIfSilent(TimeSpan now)
    {
        if (_stopping is not var (since, silence, reason) || Calls.Oldest is not { } oldest)
        {
            return;
        }

        // Reads alone are no sign of progress: a group without working disks still answers them.
        TimeSpan served = oldest.Query is null ? Lanes.Commands.ServedAt : Lanes.Reads.ServedAt;
        TimeSpan waited = now - new[] { since, oldest.Arrived, served }.Max();
        if (waited >= silence && waited >= Lanes.Commands.Latency * 2)
        {
            Stop(reason);
        }
    }

    private sealed class Work(Func<Task> work) : IThreadPoolWorkItem
    {
        public void Execute() => _ = work();
    }
}
