namespace RaftOrleans.Core;

/// <summary>The regions and the bandwidth of a scenario's group. They are no faults, so a heal leaves them.</summary>
/// <param name="Regions">The region of each node in turn; empty if all nodes are in one place.</param>
/// <param name="Delays">The one-way delay for each pair of different regions.</param>
/// <param name="BytesPerSecond">What each node can send to all others together; 0 for no limit.</param>
internal sealed record NetworkLayout(IReadOnlyList<string> Regions, IReadOnlyList<RegionDelay> Delays, long BytesPerSecond)
{
    public string? RegionOf(NodeId node) => Regions.Count == 0 ? null : Regions[(node.Number - 1) % Regions.Count];

    /// <summary>How many nodes of a group of this size are in a region.</summary>
    public int CountIn(string region, int nodes) => Enumerable.Range(1, nodes).Count(number => RegionOf(NodeId.Of(number)) == region);

    /// <summary>The delay of one direction. If only the way back is given, it counts for both.</summary>
    /// <returns>Null within a region.</returns>
    public TimeSpan? Between(string? from, string? to) => Find(from, to) ?? Find(to, from);

    public TimeSpan TimeToSend(long bytes) => new(BytesPerSecond == 0 ? 0 : bytes * TimeSpan.TicksPerSecond / BytesPerSecond);

    private TimeSpan? Find(string? from, string? to) => Delays.FirstOrDefault(pair => pair.One == from && pair.Other == to)?.Delay;
}

internal sealed record RegionDelay(string One, string Other, TimeSpan Delay);
