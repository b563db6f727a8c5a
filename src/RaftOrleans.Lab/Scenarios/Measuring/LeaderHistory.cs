namespace RaftOrleans.Lab;

/// <summary>What a leader can do under the faults in force.</summary>
internal enum LeaderStanding : byte
{
    Commits,

    /// <summary>It cannot commit, but reaches a node of every set that could elect another. Only a variant allows that.</summary>
    OnlyLeads,

    /// <summary>It reaches too few nodes to keep its office, and too few others run to elect a successor.</summary>
    Deserted,

    /// <summary>It reaches too few nodes to keep its office, and enough others run to elect a successor.</summary>
    CutOff,

    /// <summary>It has crashed, is paused or has stepped down.</summary>
    Stopped,
}

/// <summary>From this time on, the nodes have these standings.</summary>
/// <param name="Troubled">By their numbers, the nodes that could not commit.</param>
internal sealed record Reach(TimeSpan Time, IReadOnlyList<(int Node, LeaderStanding Standing)> Troubled)
{
    /// <summary>For how long no majority of the disks can sync, unless a later step changes that.</summary>
    public TimeSpan DiskStall { get; init; }

    /// <summary>The nodes that cannot commit, or are too slow to lead. Requests wait before a slow one, where no step shows them.</summary>
    public IReadOnlyList<int> Blocked { get; init; } = [];

    public LeaderStanding StandingOf(int node) =>
        Troubled.FirstOrDefault(one => one.Node == node, (Node: node, Standing: LeaderStanding.Commits)).Standing;
}

/// <summary>Finds the times in which a group had lost its leader.</summary>
/// <remarks>
/// A leader is lost when it crashes, pauses, steps down or reaches too few nodes to keep its office. If it is replaced without any of
/// these, as when it is merely slow, it counts as lost from the moment at which its successor started the election.
/// </remarks>
internal sealed class LeaderHistory
{
    private readonly Dictionary<int, TimeSpan> _campaigns = [];
    private readonly List<(TimeSpan Time, int Node)> _timeouts = [];
    private readonly TimeSpan _from;
    private readonly Func<Reach, int, bool> _isLost;
    private (int Node, long Term) _leader;
    private bool _hasLeft;
    private Reach? _latest;

    /// <param name="steps">In the order of time, like <paramref name="reaches"/>.</param>
    /// <param name="from">Elections until then are set-up.</param>
    /// <param name="isLost">Whether the faults cost the leader with this number its office, if not by its standing.</param>
    public LeaderHistory(IEnumerable<TraceStep> steps, IEnumerable<Reach> reaches, TimeSpan from, Func<Reach, int, bool>? isLost = null)
    {
        _from = from;
        _isLost = isLost ?? (static (reach, node) => reach.StandingOf(node) is not (LeaderStanding.Commits or LeaderStanding.OnlyLeads));
        Queue<Reach> pending = new(reaches);
        foreach (TraceStep step in steps)
        {
            // At equal times the step is first, because a scenario can cut a leader off in the instant of its election.
            TakeBefore(step.Time, pending);
            Take(step);
        }

        TakeBefore(TimeSpan.MaxValue, pending);
    }

    public int Elections { get; private set; }

    public TimeSpan? FirstElection { get; private set; }

    /// <summary>The longest time from a loss to the next leader; null if no leader was replaced.</summary>
    public TimeSpan? Longest { get; private set; }

    /// <inheritdoc cref="RunMeasures.FirstRound"/>
    public bool IsFirstRound { get; private set; }

    /// <summary>When the latest leader was lost; null if it still works.</summary>
    public TimeSpan? LostAt { get; private set; }

    /// <summary>That of the latest leader, at the end.</summary>
    public LeaderStanding Standing => _latest?.StandingOf(_leader.Node) switch
    {
        _ when _hasLeft || FirstElection is null => LeaderStanding.Stopped,
        LeaderStanding.OnlyLeads => LeaderStanding.OnlyLeads,

        // An election after the latest fault disproves a loss.
        { } standing when LostAt is not null => standing,
        _ => LeaderStanding.Commits,
    };

    /// <summary>Whether the latest leader is still in office at the end, and cannot commit.</summary>
    public bool CannotCommit => Standing is LeaderStanding.OnlyLeads or LeaderStanding.Deserted or LeaderStanding.CutOff;

    /// <summary>The times without a leader that have ended, by an election or by the leader's return.</summary>
    public List<Interruption> Losses { get; } = [];

    /// <summary>For the term of each successor, the time without a leader before it.</summary>
    public Dictionary<long, TimeSpan> Gaps { get; } = [];

    /// <summary>Whether the group needs a new leader at the end, and has waited for it longer than for any before.</summary>
    public bool HasEndlessElection(TimeSpan end) =>
        FirstElection is null || (Standing != LeaderStanding.Deserted && end - LostAt >= (Longest ?? TimeSpan.Zero));

    private void TakeBefore(TimeSpan time, Queue<Reach> pending)
    {
        while (pending.TryPeek(out Reach? reach) && reach.Time < time)
        {
            _latest = pending.Dequeue();
            if (_hasLeft || _isLost(reach, _leader.Node))
            {
                LostAt ??= reach.Time;
            }
            else
            {
                EndLoss(reach.Time);
            }
        }
    }

    private void EndLoss(TimeSpan time)
    {
        if (LostAt is { } lost)
        {
            Losses.Add(new Interruption(lost, time - lost));
        }

        LostAt = null;
    }

    private void Take(TraceStep step)
    {
        int node = step.Node.Number;
        switch (step)
        {
            case { Event: TraceEvents.Leader, State.Term: var term }:
                Elections += step.Time > _from ? 1 : 0;
                if (term > _leader.Term || LostAt is not null)
                {
                    Replace(step.Time, node, term);
                }

                break;
            case { Event: TraceEvents.Role, State.Role: Role.PreCandidate or Role.Candidate }:
                _campaigns.TryAdd(node, step.Time);
                Leave(step);
                break;
            case { Event: TraceEvents.Crash or TraceEvents.Wipe } or { Event: TraceEvents.Role, State.Role: Role.Follower }:
                _campaigns.Remove(node);
                Leave(step);
                break;
            case { Event: TraceEvents.Timeout }:
                _timeouts.Add((step.Time, node));
                break;
            default:
                break;
        }
    }

    private void Leave(TraceStep step)
    {
        if (step.Node.Number == _leader.Node)
        {
            _hasLeft = true;
            LostAt ??= step.Time;
        }
    }

    private void Replace(TimeSpan time, int node, long term)
    {
        TimeSpan lost = LostAt ?? _campaigns.GetValueOrDefault(node, time);
        if (FirstElection is not null)
        {
            Gaps[term] = time - lost;
        }

        if (FirstElection is not null && time > _from && time - lost >= (Longest ?? TimeSpan.Zero))
        {
            Longest = time - lost;
            IsFirstRound = _timeouts.Where(one => one.Time >= lost).CountBy(static one => one.Node).All(static count => count.Value == 1);
        }

        FirstElection ??= time;
        EndLoss(time);
        (_leader, _hasLeft) = ((node, term), false);
        _campaigns.Clear();
        _timeouts.Clear();
    }
}
