namespace RaftOrleans.Grains;

/// <summary>
/// Delivers the messages that a node's links delay. It plays the wire, so it must be more precise than the node's own timer.
/// </summary>
/// <param name="nodeTimer">Deliveries end when this timer stops.</param>
internal sealed class DeliveryTimer(NodeNetwork network, GroupClock clock, NodeTurns turns, NodeTimer nodeTimer)
{
    private ITimer? _timer;

    /// <summary>Sets the timer to the next arrival. Only in the node's turn.</summary>
    public void Set()
    {
        if (network.NextArrival == TimeSpan.MaxValue || clock.IsHeld)
        {
            return;
        }

        _timer ??= PreciseClock.For(clock.Provider).CreateTimer(
            _ => turns.Post(_ => Deliver(), null), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        TimeSpan wait = network.NextArrival - clock.Steady;
        _timer.Change(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    private void Deliver()
    {
        if (!nodeTimer.IsStopped && !clock.IsHeld)
        {
            network.DeliverDue(clock.Steady);
            Set();
        }
    }
}
