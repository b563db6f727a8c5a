namespace RaftOrleans.Grains;

/// <summary>
/// One timer for all deadlines of a node. Each message of the leader postpones the election, so only an earlier deadline sets the timer
/// anew. A node without a deadline, such as one that sleeps, leaves it unset.
/// </summary>
/// <param name="elapsed">Called on the node's turns at the deadline or earlier; has to set the timer again.</param>
internal abstract class NodeTimer(NodeClock clock, NodeTurns turns, Action elapsed)
{
    /// <summary>A tick that is this late counts as lost: a grain call filter of the application may have rejected it.</summary>
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(1);

    private TimeSpan _setTo = TimeSpan.MaxValue;
    private TimeSpan _lostAt = TimeSpan.MaxValue;
    private volatile bool _isStopped;

    public bool IsStopped => _isStopped;

    /// <summary>Makes sure that the timer elapses at this time or before.</summary>
    public void SetAtLatest(TimeSpan deadline)
    {
        bool isLost = clock.Latest >= _lostAt;
        if ((deadline >= _setTo && !isLost) || _isStopped)
        {
            return;
        }

        TimeSpan now = clock.Now;
        _setTo = deadline < _setTo ? deadline : _setTo;
        _lostAt = now + TimeUntil(_setTo) + LostAfter;
        Set(_setTo, isLost);
    }

    /// <summary>May be called from any thread.</summary>
    public virtual void Stop() => _isStopped = true;

    /// <summary>Replaces the pending tick, if any, by one that calls <see cref="Tick"/> at a time.</summary>
    /// <param name="isLost">Whether the last tick has not come.</param>
    protected abstract void Set(TimeSpan deadline, bool isLost);

    /// <summary>May be called from any thread.</summary>
    public void Tick() => turns.Post(static timer => ((NodeTimer)timer!).Elapse(), this);

    /// <summary>Rounds up, because a timer counts whole milliseconds and would elapse a little too early. May be called from any thread.</summary>
    public TimeSpan TimeUntil(TimeSpan deadline) =>
        TimeSpan.FromMilliseconds(Math.Clamp(Math.Ceiling((deadline - clock.Peek()).TotalMilliseconds), 0, TimeSpan.FromDays(1).TotalMilliseconds));

    private void Elapse()
    {
        if (!_isStopped)
        {
            _setTo = _lostAt = TimeSpan.MaxValue;
            elapsed();
        }
    }
}

/// <summary>The timer of a node in a grain. It is a grain timer, so it ends with the activation.</summary>
internal sealed class GrainNodeTimer(RaftNodeGrain grain, NodeClock clock, NodeTurns turns, Action elapsed) : NodeTimer(clock, turns, elapsed)
{
    protected override void Set(TimeSpan deadline, bool isLost) => grain.SetTimer(deadline, isLost);
}

/// <summary>The timer of a founding silo's node, which runs before Orleans does and has no grain.</summary>
internal sealed class PlainNodeTimer : NodeTimer
{
    private readonly ITimer _timer;

    public PlainNodeTimer(NodeClock clock, NodeTurns turns, Action elapsed)
        : base(clock, turns, elapsed)
    {
        // The ticks do not belong to the call that has started the node.
        using (ExecutionContext.SuppressFlow())
        {
            _timer = clock.Provider.CreateTimer(static timer => ((PlainNodeTimer)timer!).Tick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    public override void Stop()
    {
        base.Stop();
        _timer.Dispose();
    }

    protected override void Set(TimeSpan deadline, bool isLost) => _timer.Change(TimeUntil(deadline), Timeout.InfiniteTimeSpan);
}
