namespace RaftOrleans.Grains;

/// <summary>The time of a group as its control or one of its nodes sees it: real time, unless the group is held.</summary>
/// <remarks>
/// At the end of a hold, <see cref="Now"/> jumps back to real time, so that events keep their dates. <see cref="Steady"/> never jumps, so
/// timers, messages and writes continue where they were.
/// </remarks>
internal sealed class GroupClock(NodeClock real, TimeSpan? heldAt = null)
{
    /// <summary>The sum of all jumps.</summary>
    private TimeSpan _lag;

    public TimeSpan? HeldAt { get; private set; } = heldAt;

    public bool IsHeld => HeldAt is not null;

    public TimeSpan Now => HeldAt ?? real.Now;

    /// <inheritdoc cref="NodeClock.Latest"/>
    public TimeSpan Latest => HeldAt ?? real.Latest;

    public TimeSpan Steady => SteadyOf(Now);

    public TimeProvider Provider => real.Provider;

    public TimeSpan SteadyOf(TimeSpan time) => time - _lag;

    public TimeSpan TimeOf(TimeSpan steady) => steady == TimeSpan.MaxValue ? steady : steady + _lag;

    /// <summary>Begins a hold, moves it forward, or ends it.</summary>
    public void Follow(TimeSpan? heldAt)
    {
        _lag += (HeldAt, heldAt) switch
        {
            (null, { } start) => start - real.Now,
            ({ } end, null) => real.Now - end,
            _ => TimeSpan.Zero,
        };
        HeldAt = heldAt < HeldAt ? HeldAt : heldAt;
    }
}
