namespace RaftOrleans.Grains;

/// <summary>Knows the nodes of a group whose silo is down. Orleans would try four times to place one for each call, and log that.</summary>
/// <remarks>It asks a node of the group on this silo, if there is one, and remembers the calls that have failed. Thread-safe.</remarks>
internal sealed class AwayNodes(string group, SiloNodes local, TimeProvider time)
{
    /// <summary>The node's files may have come back under another silo's name.</summary>
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromMinutes(1);

    private readonly Failure?[] _failures = new Failure?[GroupSpecification.MaxNodes];
    private volatile string?[] _homes = [];

    public void Describe(NodePlaces places) => _homes = places.Homes;

    public bool Contains(NodeId node) => local.FindAny(group)?.Peers.IsAway(node) == true
        || (_failures[node.Number - 1] is { } failure && failure.Home == HomeOf(node)
            && failure.ActiveSilos.SequenceEqual(local.ActiveSilos) && time.GetElapsedTime(failure.At) < TryAgainAfter);

    /// <exception cref="SiloUnavailableException">The node is away.</exception>
    public void RequireThere(NodeId node)
    {
        if (Contains(node))
        {
            throw new SiloUnavailableException($"the home of node {node} of group '{group}' is not active");
        }
    }

    /// <summary>A call may also fail because a link reconnects, which must not keep the next one away.</summary>
    public void Failed(NodeId node)
    {
        IReadOnlyList<string> active = local.ActiveSilos;
        if (HomeOf(node) is { } home && !active.Contains(home))
        {
            _failures[node.Number - 1] = new Failure(home, active, time.GetTimestamp());
        }
    }

    private string? HomeOf(NodeId node) => _homes.ElementAtOrDefault(node.Number - 1);

    private sealed record Failure(string Home, IReadOnlyList<string> ActiveSilos, long At);
}
