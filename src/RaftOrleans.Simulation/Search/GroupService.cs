namespace RaftOrleans.Simulation;

/// <summary>What a group has done for its <see cref="GroupCosts"/>. A group that does less has lower costs too.</summary>
/// <param name="Leaderless">The time without a running leader while the faults lasted.</param>
internal readonly record struct GroupService(long Committed, long Answered, TimeSpan Leaderless)
{
    public static GroupService operator +(GroupService one, GroupService other) =>
        new(one.Committed + other.Committed, one.Answered + other.Answered, one.Leaderless + other.Leaderless);
}

/// <summary>Looks at a group after each event, for a comparison of a variant with standard Raft.</summary>
internal sealed class ServiceWatch
{
    private TimeSpan? _lostAt;

    public TimeSpan Leaderless { get; private set; }

    /// <inheritdoc cref="RaftNode.Overruled"/>
    public string? Overruled { get; private set; }

    public void Look(SimulatedGroup group)
    {
        TimeSpan now = group.World.Now;
        Leaderless += now - (_lostAt ?? now);
        _lostAt = group.Leader is null ? now : null;
        for (int place = 0; place < group.Nodes.Count; place++)
        {
            Overruled ??= group.Nodes[place].Core?.Overruled;
        }
    }
}
