namespace RaftOrleans.Grains;

/// <summary>
/// One timer for all deadlines of a node. Each message of the leader postpones the election, so only an earlier deadline sets the timer
/// anew.
/// </summary>
/// <remarks>It is no grain timer, because each tick of those costs as much as a grain call.</remarks>
internal sealed class NodeTimer
{
    private readonly NodeClock _clock;
    private readonly NodeTurns _turns;
    private readonly Action _elapsed;
    private readonly ITimer _timer;
    private TimeSpan _setTo = TimeSpan.MaxValue;
    private volatile bool _isStopped;

    /// <param name="elapsed">Called on the node's turns at the deadline or earlier; has to set the timer again.</param>
    public NodeTimer(NodeClock clock, NodeTurns turns, Action elapsed)
    {
        (_clock, _turns, _elapsed) = (clock, turns, elapsed);

        // The ticks do not belong to the call that has started the node.
        using (ExecutionContext.SuppressFlow())
        {
            _timer = clock.Provider.CreateTimer(static timer => ((NodeTimer)timer!).Post(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Makes sure that the timer elapses at this time or before.</summary>
    public void SetAtLatest(TimeSpan deadline)
    {
        if (deadline >= _setTo || _isStopped)
        {
            return;
        }

        _setTo = deadline;

        // The timer counts whole milliseconds and would elapse a little too early.
        TimeSpan wait = deadline - _clock.Now;
        double milliseconds = Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 0, TimeSpan.FromDays(1).TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
    }

    /// <summary>May be called from any thread.</summary>
    public void Stop()
    {
        _isStopped = true;
        _timer.Dispose();
    }

    private void Post() => _turns.Post(static timer => ((NodeTimer)timer!).Elapse(), this);

    private void Elapse()
    {
        if (!_isStopped)
        {
            _setTo = TimeSpan.MaxValue;
            _elapsed();
        }
    }
}
