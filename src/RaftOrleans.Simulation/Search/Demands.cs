namespace RaftOrleans.Simulation;

/// <summary>What a search may demand of a group, whose variant may have other quorums and longer timeouts.</summary>
internal static class Demands
{
    /// <summary>A timeout that grows with each failed election is taken at this one.</summary>
    private const int FailedElections = 6;

    public static bool CanServeWithout(this RaftOptions options, Membership members, Func<NodeId, bool> isAway) =>
        options.Variant is null || JudgedQuorums.Of(options.Variant).CanServe(members, voter => !isAway(voter));

    /// <summary>The longest time that one of some nodes waits for a leader.</summary>
    public static TimeSpan LongestTimeout(this RaftOptions options, IReadOnlyList<NodeId> nodes)
    {
        TimeSpan usual = options.ElectionTimeoutMax;
        return KnownVariants.Find(options.Variant) is { } variant
            ? nodes.Select(node => variant.ElectionTimeout(new(node, 1, nodes, options), usual, FailedElections)).Append(usual).Max()
            : usual;
    }
}
