namespace RaftOrleans.Core;

/// <summary>One client's share of a <see cref="SearchBudget"/>. Its client's lock guards it.</summary>
/// <remarks>A search has rounds. In each, the client asks for the group's shape, probes nodes, and sends a call as a scout.</remarks>
/// <param name="budget">Null for a client that never waits for others.</param>
/// <param name="queued">Gets a task after which the client must look again.</param>
internal sealed class LeaderSearch(SearchBudget? budget, Action<Task> queued)
{
    /// <summary>A question for the shape, three probes and a scout. More would only repeat them while one answer is late.</summary>
    private const int CallsPerRound = 5;

    /// <summary>If another call of the round has its answer, the remaining ones probably went to a silent silo.</summary>
    private static readonly TimeSpan MaxAnsweredRound = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan MaxRound = TimeSpan.FromSeconds(3);

    /// <summary>A caller that has timed out usually tries again, which must not begin a new search without pauses.</summary>
    private static readonly TimeSpan Lingers = TimeSpan.FromSeconds(3);

    private TimeSpan _wantedAt;
    private TimeSpan? _began;
    private TimeSpan? _lastRoundEnded;

    /// <summary>Its place among the budget's rounds, once this completes.</summary>
    private Task? _place;

    /// <summary>The present round, or null.</summary>
    private Round? _round;

    /// <summary>Whether it needs the client's timer to return its share.</summary>
    public bool IsOn => _began is not null || _place is not null;

    public bool IsQueued => _place is not null && _round is null;

    /// <summary>The time between two rounds.</summary>
    public TimeSpan PauseAt(TimeSpan now) => _began is { } began ? budget!.PauseAfter(now - began) : TimeSpan.Zero;

    /// <summary>Begins a round if none is open, or queues for one.</summary>
    /// <returns>Whether the client may send now.</returns>
    public bool TryEnter(TimeSpan now)
    {
        if (budget is null)
        {
            return true;
        }

        _wantedAt = now;
        if (_began is null)
        {
            _began = now;
            budget.Join();
        }

        if (_place is null && !(now - _lastRoundEnded < PauseAt(now)))
        {
            _place = budget.Rounds.EnterAsync(CancellationToken.None);
            if (!_place.IsCompleted)
            {
                queued(_place);
            }
        }

        _round ??= _place is { IsCompleted: true } ? new Round(now) : null;
        return _round is not null && (_round.Calls < CallsPerRound || PauseAt(now) == TimeSpan.Zero);
    }

    /// <summary>Counts a call for the present round.</summary>
    /// <returns>The round that must hear of its end, or null.</returns>
    public Round? Asked()
    {
        _round?.Calls += 1;
        return _round;
    }

    /// <summary>Frees its place if the round is over, or if the search has ended before its turn.</summary>
    public void EndRoundIfOver(TimeSpan now)
    {
        if (_round?.IsOver(now, budget!.Slowdown) ?? (_began is null && _place is { IsCompleted: true }))
        {
            (_round, _place, _lastRoundEnded) = (null, null, now);
            budget!.Rounds.Leave();
        }
    }

    /// <summary>No call waits.</summary>
    public void Idle(TimeSpan now)
    {
        // An empty round returns the place.
        _round ??= _place is { IsCompleted: true } ? new Round(now) : null;
        if (now - _wantedAt >= Lingers)
        {
            End();
        }
    }

    /// <summary>How long its client's timer may rest. The ticks of thousands of clients would be a load too.</summary>
    public TimeSpan RestAt(TimeSpan now) =>
        _round is null ? TimeSpan.FromTicks(Math.Min(PauseAt(now).Ticks / 4, TimeSpan.TicksPerSecond)) : TimeSpan.Zero;

    /// <summary>A leader answers.</summary>
    public void End()
    {
        if (_began is not null)
        {
            _began = null;
            budget!.Leave();
        }
    }

    internal sealed class Round(TimeSpan began)
    {
        public int Calls { get; set; }

        public int Answers { get; set; }

        public bool IsOver(TimeSpan now, int slowdown) =>
            Answers == Calls || now - began >= slowdown * (Answers > 0 ? MaxAnsweredRound : MaxRound);
    }
}
