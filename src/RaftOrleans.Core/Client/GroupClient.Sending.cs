namespace RaftOrleans.Core;

/// <content>From a caller to the transport: queues, batches and the window.</content>
internal sealed partial class GroupClient
{
    /// <summary>After this many lonely attempts in a row, a command no longer waits for company.</summary>
    private const int LonelyAttempts = 8;

    /// <summary>This many commands are worth a batch even if more are about to come.</summary>
    private const int EnoughForBatch = 32;

    /// <summary>The weight of a call in the window, beside its bytes.</summary>
    private const int CallOverhead = 64;

    /// <summary>An answer has found a thread.</summary>
    public void Delivered()
    {
        if (Interlocked.Decrement(ref _undelivered) == 0)
        {
            lock (_lock)
            {
                PostSending();
            }
        }
    }

    /// <summary>Sends one attempt. It runs behind the callers that were just answered, and so finds their next commands.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        Attempt? attempt;
        lock (_lock)
        {
            _isPosted = false;
            TimeSpan now = Now;
            attempt = Take(_requests, now) ?? Take(_commands, now) ?? Take(_reads, now) ?? Take(_staleReads, now);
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

    private static CommandBatch BatchOf(List<PendingCall> calls)
    {
        ReadOnlyMemory<byte>[] commands = new ReadOnlyMemory<byte>[calls.Count];
        CommandHeader[]? headers = null;
        string?[]? parents = null;
        for (int i = 0; i < commands.Length; i++)
        {
            PendingCall call = calls[i];
            commands[i] = call.Command;
            if (!call.Header.IsPlain)
            {
                (headers ??= new CommandHeader[commands.Length])[i] = call.Header;
            }

            if (call.Parent is not null)
            {
                (parents ??= new string?[commands.Length])[i] = call.Parent;
            }
        }

        return new CommandBatch(commands, headers, parents);
    }

    private Task<ProposalAnswer> WriteAsync(PendingCall call, CancellationToken cancellationToken) =>
        RaftActivities.AreListenedTo && _options.IsTraced ? FollowAsync(call, cancellationToken) : Submit(call, cancellationToken);

    private Task<ProposalAnswer> FollowAsync(PendingCall call, CancellationToken cancellationToken) => RaftActivities.FollowAsync(Name, () =>
    {
        call.Parent = RaftActivities.CurrentParent;
        return Submit(call, cancellationToken);
    });

    private Task<ProposalAnswer> Submit(PendingCall call, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return Task.FromCanceled<ProposalAnswer>(cancellationToken);
        }

        Lane lane = call.Query is { } query ? query.Consistency == ReadConsistency.Stale ? _staleReads : _reads : call.Request is null ? _commands : _requests;
        Attempt? attempt = null;
        lock (_lock)
        {
            // Requests keep sessions alive and open the one that the waiting commands need.
            if (_open.Count >= _options.MaxWaitingCalls && lane != _requests && !call.IsUrgent)
            {
                return call.IsPatient
                    ? Task.FromException<ProposalAnswer>(new RaftOverloadedException(Name, _options.MaxWaitingCalls))
                    : Task.FromResult(ProposalAnswer.Busy(NodeId.None));
            }

            TimeSpan now = call.Arrived = Now;
            call.Place = _open.AddLast(call);
            if (_stopReason is not null)
            {
                Expire(call);
                return call.Task;
            }

            lane.Add(call);
            _firstDeadline = call.Deadline < _firstDeadline ? call.Deadline : _firstDeadline;
            TickAtLatest(now + Tick, now);
            bool isAlone = lane.Queued == 1 && (lane != _commands || (_lonelyAttempts >= LonelyAttempts && lane.InFlight.Count == 0));
            if (!isAlone || !_runtime.IsThreadFree || (attempt = Take(lane, now)) is null)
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

    private void CancelBy(PendingCall call, CancellationToken cancellationToken)
    {
        CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static (state, token) => ((PendingCall)state!).Client.Cancel((PendingCall)state, token), call);
        lock (_lock)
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
        lock (_lock)
        {
            Fail(call, new OperationCanceledException(cancellationToken));
        }
    }

    private void PostSending()
    {
        if (!_isPosted && (MaySend(_requests, 1) || MaySend(_reads, 1) || MaySend(_staleReads, 1) || MaySend(_commands, _undelivered > 0 ? EnoughForBatch : 1)))
        {
            _isPosted = true;
            _runtime.Post(this, isUrgent: false);
        }
    }

    private bool MaySend(Lane lane, int enough) => lane.Queued >= enough && lane.RestsUntil is null && RoomIn(lane) > 0;

    private long RoomIn(Lane lane) => _options.Duties.LimitsCalls() ? lane.Room : long.MaxValue;

    /// <summary>Takes the calls for the next attempt from a lane; null if it cannot send now.</summary>
    private Attempt? Take(Lane lane, TimeSpan now)
    {
        if (lane.Peek() is null || !MaySend(lane, 1))
        {
            return null;
        }

        // Without a leader, one call scouts for all. Its answer names the leader, and it wakes a sleeping group.
        Route? leader = _tracker.Leader;
        bool isWaiting = _shape is null ? _isDescribing : leader is null && lane.InFlight.Count > 0;
        if (isWaiting || ((leader is null || _shape is null) && !_search.TryEnter(now)))
        {
            return null;
        }

        if (_shape is not { } shape)
        {
            Describe(now);
            return null;
        }

        int maxCalls = leader is null ? 1 : lane.MaxCallsPerAttempt;
        long room = Math.Min(RoomIn(lane), lane.BytesPerAttempt);
        List<PendingCall> calls = new(Math.Min(lane.Queued, maxCalls));
        long bytes = 0;
        while (calls.Count < maxCalls && lane.Peek() is { } call)
        {
            long weight = CallOverhead + call.Command.Length + (call.Query?.Query.Length ?? 0) + lane.AnswerBytes;
            if (IsHopeless(call, lane, now))
            {
                lane.Dequeue();
            }
            else if ((calls.Count > 0 && bytes + weight > room) || !TryPrepare(call, shape, now))
            {
                break;
            }
            else if (!call.IsDone)
            {
                lane.Dequeue();
                calls.Add(call);
                bytes += weight;
            }
        }

        return calls.Count == 0 ? null : Begin(lane, leader ?? new Route(_tracker.Next(shape, now)), calls, bytes, now);
    }

    private Attempt Begin(Lane lane, Route route, List<PendingCall> calls, long bytes, TimeSpan now)
    {
        // A follower answers any read, so the node that would pass one on answers it.
        route = lane.IsForReads && route.Via.IsMember ? new Route(route.Via) : route;

        // A lease has no time to find out that the near follower is slow.
        bool mayBeNear = calls[0] is { ReadsLatest: true, Unanswered: 0, IsUrgent: false } && !_tracker.AvoidsNear(now);
        NodeId near = mayBeNear ? _transport.FindNearReader() : NodeId.None;
        Attempt attempt = new(lane, near.IsMember ? new Route(near) : route, calls, now)
        {
            IsNear = near.IsMember,
            Round = _search.IsOn && _tracker.Leader is null ? _search.Asked() : null,
            Batch = lane == _commands ? BatchOf(calls) : default,
            Bytes = bytes,
            BytesAhead = lane.BytesInFlight + bytes,
        };
        foreach (PendingCall call in calls)
        {
            call.Attempt = attempt;
            call.Unanswered++;
        }

        _lonelyAttempts = lane != _commands ? _lonelyAttempts : calls.Count == 1 && lane.InFlight.Count == 0 ? _lonelyAttempts + 1 : 0;
        lane.Sent(attempt);
        return attempt;
    }

    /// <summary>
    /// Whether a call has waited so long that its answer would come too late. It is left to time out unsent. Otherwise a long queue would spend
    /// all of the group's work on callers that are gone when it is done.
    /// </summary>
    private static bool IsHopeless(PendingCall call, Lane lane, TimeSpan now) =>
        lane.InFlight.Count > 0 && call.Deadline - now is var left && left < lane.Latency * 1.25 && left < now - call.Arrived;

    /// <summary>Checks a command's size, and gives it a current floor and its number in its session. It fails one that is too large.</summary>
    /// <returns>False if it has to wait, and with it the commands behind it.</returns>
    private bool TryPrepare(PendingCall call, GroupShape shape, TimeSpan now)
    {
        if (call.Command.Length > shape.MaxCommandBytes)
        {
            if (_describedAt < call.Arrived)
            {
                // Another client may have raised the limit.
                Describe(now);
                return false;
            }

            Fail(call, TooLarge(call.Command.Length, shape));
            return true;
        }

        if (call.Floor is { } named && Floor.Clock > named)
        {
            // The group may have been restored while the call waited, and its versions must pass those that were given until then.
            call.Floor = Floor.Current;
            call.Command = (DocumentChange.Decode(call.Command) with { Floor = call.Floor.Value }).Encode();
        }

        if (!call.Header.IsPlain || (call.Session is null && !call.UsesOwnSession))
        {
            return true;
        }

        SharedSession? session = call.UsesOwnSession ? _session : call.Session;
        if (session is null && !_isOpening)
        {
            _isOpening = true;
            Later(OpenOwnSessionAsync);
        }

        if (session is null || (!session.HasRoom && _options.Duties.LimitsCalls()))
        {
            return false;
        }

        (call.Session, call.Header) = (session, session.Add(call));
        return true;
    }

    private async Task OpenOwnSessionAsync()
    {
        // It must end even without a timeout, because its callers may be gone. Those that still wait start the next one.
        PendingCall opening = NewOpening(SessionLifetime, Now + OpenWithin);
        ProposalAnswer answer = await Submit(opening, CancellationToken.None);
        lock (_lock)
        {
            _isOpening = false;
            if (answer.Outcome == ProposalOutcome.Applied)
            {
                _session = new SharedSession(SessionOptions.NumberIn(answer));
            }
            else if (answer.Outcome == ProposalOutcome.Refused)
            {
                foreach (PendingCall call in _open.Where(static call => call.UsesOwnSession && call.Header.IsPlain).ToList())
                {
                    call.Answer = answer;
                    FinishLater(call);
                }
            }

            PostSending();
        }
    }

    private void Describe(TimeSpan now)
    {
        if (!_isDescribing)
        {
            _isDescribing = true;
            LeaderSearch.Round? round = _search.Asked();
            Later(() => DescribeAsync(now, round));
        }
    }

    private async Task DescribeAsync(TimeSpan asked, LeaderSearch.Round? round)
    {
        (GroupShape? shape, Exception? failure) = (null, null);
        try
        {
            shape = await _transport.DescribeAsync();
        }
        catch (Exception error)
        {
            failure = error;
        }

        lock (_lock)
        {
            _isDescribing = false;
            round?.Answers += 1;
            if (shape is not null)
            {
                (_shape, _describedAt) = (shape, asked);
                PostSending();
                EndRoundIfOver(Now);
                return;
            }

            // Another silo takes over what knew the group. The nodes may answer meanwhile.
            _shape = failure is LabException { Reason: LabFailure.NotFound } ? null : _shape;
            foreach (PendingCall call in _open.Where(call => _shape is null && !call.IsPatient && call.Unanswered == 0 && call.Arrived <= asked).ToList())
            {
                Fail(call, failure!);
            }

            Array.ForEach(_lanes, lane => Rest(lane, Tick));
            EndRoundIfOver(Now);
        }
    }

    private async Task SendAsync(Attempt attempt)
    {
        NodeReply? reply = null;
        try
        {
            reply = await CallAsync(attempt);
        }
        catch (Exception failure)
        {
            // Whatever went wrong, the node may have received the call.
            _lastFailure = failure.Message;
        }

        OnReply(attempt, reply)?.Deliver();
    }

    private Task<NodeReply> CallAsync(Attempt attempt) => attempt.Calls[0] switch
    {
        { Query: { } query } => _transport.ReadAsync(attempt.Route.Node, query),
        { Request: { } request } call => _transport.RequestAsync(attempt.Route, request, call.Parent),
        _ => _transport.ProposeAsync(attempt.Route, attempt.Batch),
    };
}
