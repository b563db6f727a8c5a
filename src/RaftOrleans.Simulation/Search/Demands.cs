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
    public static TimeSpan LongestTimeout(this RaftOptions options, IReadOnlyList<NodeId> nodes) =>
        LongestTimeout(options, nodes, FailedElections);

    /// <summary>How many usual timeouts the first one of the slowest node lasts.</summary>
    public static int Slowness(this RaftOptions options, IReadOnlyList<NodeId> nodes)
    {
        try
        {
            return (int)(LongestTimeout(options, nodes, elections: 0) / options.ElectionTimeoutMax);
        }
        catch (InvalidOperationException)
        {
            // The run asks the same question, and reports the failure.
            return 1;
        }
    }

    private static TimeSpan LongestTimeout(RaftOptions options, IReadOnlyList<NodeId> nodes, int elections)
    {
        TimeSpan usual = options.ElectionTimeoutMax;
        if (KnownVariants.Find(options.Variant) is not { } variant)
        {
            return usual;
        }

        long longest = nodes.Max(node => variant.ElectionTimeout(Starting(node), usual, elections).Ticks);
        return TimeSpan.FromTicks(Math.Clamp(longest, usual.Ticks, MaxTimesUsual * usual.Ticks));

        VariantNode Starting(NodeId node) =>
            new(node, 1, nodes, options) { Peers = [.. nodes.Where(peer => peer != node).Select(static peer => new VariantPeer(peer))] };
    }
}
