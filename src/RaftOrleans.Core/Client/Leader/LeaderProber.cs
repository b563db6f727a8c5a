namespace RaftOrleans.Core;

/// <summary>Asks nodes who leads while calls get no answer. The client's lock guards it.</summary>
internal sealed class LeaderProber(CallPump pump, LostAttempts lost)
{
    /// <summary>The maximum number of nodes that one round of probes asks, beside those that have calls.</summary>
    private const int ProbedPerRound = 3;

    /// <summary>A search that pauses repeats an unanswered probe, or its question for the shape, only after so many pauses.</summary>
    private const int RoundsPerRepetition = 4;

    private static readonly TimeSpan SilentAfter = LostAttempts.SilentAfter;

    // For each node: when its oldest unanswered probe was sent, and its latest answered one.
    private readonly TimeSpan?[] _probedAt = new TimeSpan?[GroupSpecification.MaxNodes + 1];
    private readonly TimeSpan?[] _heardAt = new TimeSpan?[GroupSpecification.MaxNodes + 1];
    private TimeSpan _nextProbes = TimeSpan.MinValue;
    private TimeSpan _relayProbedAt = TimeSpan.MinValue;
    private Route? _unansweredRelay;

    /// <summary>Whether most nodes have answered a probe that was sent at this time or later.</summary>
    public bool HasHeardMajority(TimeSpan since) => _heardAt.Count(heard => heard >= since) > pump.Shape.Known?.Count / 2;

    public void ProbeIfDue(TimeSpan now)
    {
        if (MayProbe(now) && pump.Shape.Known is { } shape && now >= _nextProbes)
        {
            Probe(shape, now);
        }
    }

    /// <summary>A client that still waits for the group's shape takes no further place.</summary>
    private bool MayProbe(TimeSpan now) =>
        (pump.Shape.Known is not null || !pump.Shape.IsDescribing || pump.Search.IsQueued) && pump.Search.TryEnter(now);

    /// <summary>Asks some nodes who leads, and tries a doubted leader through them.</summary>
    private void Probe(GroupShape shape, TimeSpan now)
    {
        _nextProbes = now + (pump.Tracker.Leader is null ? TimeSpan.Zero : SilentAfter / 2);
        TimeSpan longer = RoundsPerRepetition * pump.Search.PauseAt(now);
        if (pump.Tracker.Leader is null && now - LostAttempts.RepeatAfter - longer > pump.Shape.DescribedAt)
        {
            // Nodes may have been added in place of those that this client knows.
            pump.Shape.Describe(now);
        }

        NodeId[] others = [.. Enumerable.Range(0, Math.Min(shape.Count, ProbedPerRound)).Select(_ => pump.Tracker.Next(shape, now))];
        IEnumerable<NodeId> called = pump.Lanes.All.Select(static lane => lane.InFlight.First?.Value.Route.Node ?? NodeId.None);
        foreach (NodeId node in called.Append(pump.Tracker.Doubted).Concat(others).Where(static node => node.IsMember).Distinct())
        {
            TimeSpan? waited = now - _probedAt[node.Number];
            if (waited >= SilentAfter)
            {
                pump.Tracker.IsSilent(node, now);
            }

            if (!(waited < (SilentAfter * 2) + longer) && !pump.Transport.IsAbsent(node))
            {
                _probedAt[node.Number] = now;
                SendProbe(new Route(node), now);
            }
        }

        if (pump.Tracker.Doubted.IsMember && pump.Tracker.Leader is not { Via.IsNone: true } && now - SilentAfter >= _relayProbedAt)
        {
            ProbeRelays(others, now);
        }
    }

    /// <summary>Checks the relay in use, or tries several. A node may answer this client and still be cut off from the leader.</summary>
    private void ProbeRelays(NodeId[] candidates, TimeSpan now)
    {
        if (_unansweredRelay is { } silent)
        {
            pump.Tracker.Failed(silent);
        }

        (_relayProbedAt, _unansweredRelay) = (now, pump.Tracker.Leader);
        NodeId doubted = pump.Tracker.Doubted;
        Route[] routes = _unansweredRelay is { } used ? [used] : [.. candidates.Except([doubted]).Select(via => new Route(doubted, via))];
        Array.ForEach(routes, route => SendProbe(route, now));
    }

    private void SendProbe(Route route, TimeSpan now)
    {
        LeaderSearch.Round? round = pump.Search.Asked();
        pump.Later(async () =>
        {
            await ProbeAsync(route, now);
            lock (pump.Lock)
            {
                round?.Answers += 1;
                pump.EndRoundIfOver(pump.Now);
            }
        });
    }

    private async Task ProbeAsync(Route route, TimeSpan asked)
    {
        LeaderView? view;
        try
        {
            view = await pump.Transport.ProbeAsync(route);
        }
        catch (Exception)
        {
            // The node counts as silent.
            view = null;
        }

        lock (pump.Lock)
        {
            TimeSpan now = pump.Now;
            if (route.Via.IsNone && (view is not null || _probedAt[route.Node.Number] == asked))
            {
                _probedAt[route.Node.Number] = null;
            }

            if (view is null)
            {
                // A probe that fails long after it was sent says nothing about the node now.
                if (now - asked < SilentAfter)
                {
                    pump.Tracker.Unreachable(route, now);
                }

                return;
            }

            _unansweredRelay = _unansweredRelay == route ? null : _unansweredRelay;
            _heardAt[route.Node.Number] = route.Via.IsNone ? asked : _heardAt[route.Node.Number];
            Route? before = pump.Tracker.Leader;
            if (pump.Tracker.Saw(route, view, now) && view.IsIdle)
            {
                pump.Lanes.Commands.PassedAt = pump.Lanes.Requests.PassedAt = asked;
            }

            if (pump.Tracker.Leader is { } leader && leader != before)
            {
                foreach (Lane lane in pump.Lanes.All)
                {
                    lane.RestsUntil = null;
                    lost.WriteOff(lane, now);
                }

                pump.PostSending();
            }
        }
    }
}
