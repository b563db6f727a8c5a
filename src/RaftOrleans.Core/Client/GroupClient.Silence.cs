namespace RaftOrleans.Core;

/// <content>The timer: deadlines, and telling a slow leader from a lost one.</content>
internal sealed partial class GroupClient
{
    /// <summary>A network that is slower than this can make the client repeat an attempt that is still on its way.</summary>
    private const long BytesPerSecond = 256 << 10;

    /// <summary>The maximum number of nodes that one round of probes asks, beside those that have calls.</summary>
    private const int ProbedPerRound = 3;

    /// <summary>A search that pauses repeats an unanswered probe, or its question for the shape, only after so many pauses.</summary>
    private const int RoundsPerRepetition = 4;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    /// <summary>After this time without an answer, the client probes; a node that leaves a probe unanswered as long is suspect.</summary>
    private static readonly TimeSpan SilentAfter = TimeSpan.FromMilliseconds(400);

    /// <summary>The minimum time before an attempt is repeated to a leader that may still work on it.</summary>
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(3);

    /// <summary>How long a fresh attempt may outlast its deadline. Its answer says more than that the outcome is unknown.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(100);

    private static TimeSpan TimeToSend(long bytes) => TimeSpan.FromSeconds((double)bytes / BytesPerSecond);

    private void Rest(Lane lane, TimeSpan time)
    {
        TimeSpan now = Now;
        lane.RestsUntil = now + time;
        TickAtLatest(now + time, now);
    }

    private void TickAtLatest(TimeSpan due, TimeSpan now)
    {
        due = _firstDeadline < due ? _firstDeadline : due;
        if (due < _timerDue)
        {
            // Timers count whole milliseconds.
            _timerDue = due;
            _timer.Change(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling((due - now).TotalMilliseconds))), Never);
        }
    }

    private void OnTimer()
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            _timerDue = TimeSpan.MaxValue;
            StopIfSilent(now);
            if (now >= _firstDeadline)
            {
                ExpireLate(now);
            }

            bool isSilent = false;
            TimeSpan next = TimeSpan.MaxValue;
            foreach (Lane lane in _lanes)
            {
                WriteOffLost(lane, now);
                isSilent |= now - lane.InFlight.First?.Value.SentAt >= SilentAfter;
                lane.RestsUntil = lane.RestsUntil > now ? lane.RestsUntil : null;
                next = lane.RestsUntil < next ? lane.RestsUntil.Value : next;

                // Drops the calls that are done, with their bytes.
                lane.Peek();
            }

            if (!(isSilent || _shape is null || _tracker.Leader is null || _tracker.Doubted.IsMember))
            {
                _search.End();
            }
            else if (_open.Count == 0)
            {
                _search.Idle(now);
            }
            else if (MayProbe(now) && _shape is { } shape && now >= _nextProbes)
            {
                Probe(shape, now);
            }

            PostSending();
            EndRoundIfOver(now);
            if (_open.Count > 0 || _search.IsOn
                || Array.Exists(_lanes, static lane => lane.InFlight.Count > 0 || lane.RestsUntil is not null))
            {
                TimeSpan tick = now + Tick + _search.RestAt(now);
                TickAtLatest(next < tick ? next : tick, now);
            }
        }
    }

    /// <summary>A client that still waits for the group's shape takes no further place.</summary>
    private bool MayProbe(TimeSpan now) => (_shape is not null || !_isDescribing || _search.IsQueued) && _search.TryEnter(now);

    private async Task SearchAfterAsync(Task place)
    {
        await place;
        OnTimer();
    }

    /// <summary>A scout that is about to be sent still belongs to the round.</summary>
    private void EndRoundIfOver(TimeSpan now)
    {
        if (_search.IsOn && (!_isPosted || _tracker.Leader is not null))
        {
            _search.EndRoundIfOver(now);
        }
    }

    private void ExpireLate(TimeSpan now)
    {
        _firstDeadline = TimeSpan.MaxValue;
        for (LinkedListNode<PendingCall>? place = _open.First, next; place is not null; place = next)
        {
            (PendingCall call, next) = (place.Value, place.Next);

            // The first question for a group is not part of the short time that a caller may allow.
            bool isAboutToKnow = !call.IsPatient
                && ((_shape is null && (_isDescribing || _search.IsQueued)) || now - call.Attempt?.SentAt < AnswerTime);
            if (call.Deadline <= now && !isAboutToKnow)
            {
                Expire(call);
            }
            else if (call.Deadline < _firstDeadline)
            {
                _firstDeadline = call.Deadline;
            }
        }

        // This walks all calls, so it must not run for each of them.
        _firstDeadline = _firstDeadline < now + RetryAfter ? now + RetryAfter : _firstDeadline;
    }

    /// <summary>Frees the window from attempts that will probably not be answered, and queues their calls again if that is safe.</summary>
    private void WriteOffLost(Lane lane, TimeSpan now)
    {
        for (LinkedListNode<Attempt>? place = lane.InFlight.First, next; place is not null && now - place.Value.SentAt >= SilentAfter; place = next)
        {
            (Attempt attempt, next) = (place.Value, place.Next);
            if (!SeemsLost(attempt, now))
            {
                continue;
            }

            if (attempt.IsNear)
            {
                _tracker.NearFailed(now);
            }

            lane.Remove(attempt);
            foreach (PendingCall call in attempt.Calls)
            {
                if (call.Attempt == attempt && call.MayRepeat)
                {
                    call.Repetitions++;
                    lane.Repeat(call);
                }
            }
        }
    }

    private bool SeemsLost(Attempt attempt, TimeSpan now)
    {
        (Lane lane, Route route, Route? leader) = (attempt.Lane, attempt.Route, _tracker.Leader);
        if (!_options.Duties.KeepsWaiting() || (leader is { } known && known.Node != route.Node && known.Via != route.Node))
        {
            return true;
        }

        bool isBypassed = leader is null ? lane.IsForReads && _tracker.IsSuspect(route.Node, now) : leader != route && !lane.IsForReads;
        if (!isBypassed && lane == _commands && _transport.IsSending(attempt.Batch))
        {
            attempt.LeftAt = now;
        }

        TimeSpan wait = isBypassed || attempt.LeftAt < lane.PassedAt ? SilentAfter : lane.Latency * 3 > RepeatAfter ? lane.Latency * 3 : RepeatAfter;
        return now - attempt.LeftAt >= (wait + TimeToSend(attempt.BytesAhead)) * (1 << Math.Min(attempt.Calls[0].Repetitions, 2));
    }

    /// <summary>Asks some nodes who leads, and tries a doubted leader through them.</summary>
    private void Probe(GroupShape shape, TimeSpan now)
    {
        _nextProbes = now + (_tracker.Leader is null ? TimeSpan.Zero : SilentAfter / 2);
        TimeSpan longer = RoundsPerRepetition * _search.PauseAt(now);
        if (_tracker.Leader is null && now - RepeatAfter - longer > _describedAt)
        {
            // Nodes may have been added in place of those that this client knows.
            Describe(now);
        }

        NodeId[] others = [.. Enumerable.Range(0, Math.Min(shape.Count, ProbedPerRound)).Select(_ => _tracker.Next(shape, now))];
        IEnumerable<NodeId> called = _lanes.Select(static lane => lane.InFlight.First?.Value.Route.Node ?? NodeId.None);
        foreach (NodeId node in called.Append(_tracker.Doubted).Concat(others).Where(static node => node.IsMember).Distinct())
        {
            TimeSpan? waited = now - _probedAt[node.Number];
            if (waited >= SilentAfter)
            {
                _tracker.IsSilent(node, now);
            }

            if (!(waited < (SilentAfter * 2) + longer) && !_transport.IsAbsent(node))
            {
                _probedAt[node.Number] = now;
                SendProbe(new Route(node), now);
            }
        }

        if (_tracker.Doubted.IsMember && _tracker.Leader is not { Via.IsNone: true } && now - SilentAfter >= _relayProbedAt)
        {
            ProbeRelays(others, now);
        }
    }

    /// <summary>Checks the relay in use, or tries several. A node may answer this client and still be cut off from the leader.</summary>
    private void ProbeRelays(NodeId[] candidates, TimeSpan now)
    {
        if (_unansweredRelay is { } silent)
        {
            _tracker.Failed(silent);
        }

        (_relayProbedAt, _unansweredRelay) = (now, _tracker.Leader);
        NodeId doubted = _tracker.Doubted;
        Route[] routes = _unansweredRelay is { } used ? [used] : [.. candidates.Except([doubted]).Select(via => new Route(doubted, via))];
        Array.ForEach(routes, route => SendProbe(route, now));
    }

    private void SendProbe(Route route, TimeSpan now)
    {
        LeaderSearch.Round? round = _search.Asked();
        Later(async () =>
        {
            await ProbeAsync(route, now);
            lock (_lock)
            {
                round?.Answers += 1;
                EndRoundIfOver(Now);
            }
        });
    }

    private async Task ProbeAsync(Route route, TimeSpan asked)
    {
        LeaderView? view;
        try
        {
            view = await _transport.ProbeAsync(route);
        }
        catch (Exception)
        {
            // The node counts as silent.
            view = null;
        }

        lock (_lock)
        {
            TimeSpan now = Now;
            if (route.Via.IsNone && (view is not null || _probedAt[route.Node.Number] == asked))
            {
                _probedAt[route.Node.Number] = null;
            }

            if (view is null)
            {
                // A probe that fails long after it was sent says nothing about the node now.
                if (now - asked < SilentAfter)
                {
                    Unreachable(route, now);
                }

                return;
            }

            _unansweredRelay = _unansweredRelay == route ? null : _unansweredRelay;
            _heardAt[route.Node.Number] = route.Via.IsNone ? asked : _heardAt[route.Node.Number];
            Route? before = _tracker.Leader;
            if (_tracker.Saw(route, view, now) && view.IsIdle)
            {
                _commands.PassedAt = _requests.PassedAt = asked;
            }

            if (_tracker.Leader is { } leader && leader != before)
            {
                foreach (Lane lane in _lanes)
                {
                    lane.RestsUntil = null;
                    WriteOffLost(lane, now);
                }

                PostSending();
            }
        }
    }
}
