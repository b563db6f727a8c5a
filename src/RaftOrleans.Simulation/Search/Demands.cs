namespace RaftOrleans.Simulation;

/// <summary>What a search may demand of a group, whose variant may have other quorums and longer timeouts.</summary>
internal static class Demands
{
    /// <summary>A timeout that grows with each failed election is taken at this one.</summary>
    private const int FailedElections = 6;

    /// <summary>The clients go on while the search waits, so a timeout of hours would fill the memory.</summary>
    private const int MaxTimesUsual = 64;

    public static bool CanServeWithout(this RaftOptions options, Membership members, Func<NodeId, bool> isAway) =>
        options.Variant is null || JudgedQuorums.Of(options.Variant).CanServe(members, voter => !isAway(voter));

    /// <summary>The longest time that one of some nodes waits for a leader, as far as the search waits with it.</summary>
    public static TimeSpan LongestTimeout(this RaftOptions options, IReadOnlyList<NodeId> nodes)
    {
        TimeSpan usual = options.ElectionTimeoutMax;
        if (KnownVariants.Find(options.Variant) is not { } variant)
        {
            return usual;
        }

        long longest = nodes.Max(node => variant.ElectionTimeout(new(node, 1, nodes, options), usual, FailedElections).Ticks);
        return TimeSpan.FromTicks(Math.Clamp(longest, usual.Ticks, MaxTimesUsual * usual.Ticks));
    }
}
