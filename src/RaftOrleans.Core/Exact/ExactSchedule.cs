namespace RaftOrleans.Core;

/// <summary>The times, ties and random numbers of an exact run. Both worlds follow them, so a file and a seed are one run.</summary>
internal static class ExactSchedule
{
    /// <summary>The numbers of the events that a node has only one of. The messages that it sends count from 1.</summary>
    public const long Write = -3, Input = -2, Timer = -1;

    public static readonly TimeSpan WriteTime = TimeSpan.FromMicroseconds(500);

    private static readonly TimeSpan MessageTime = TimeSpan.FromMilliseconds(1);

    /// <summary>How long a message takes without faults.</summary>
    /// <param name="stated">The latency of the scenario's network.</param>
    public static TimeSpan Latency(TimeSpan stated) => stated > MessageTime ? stated : MessageTime;

    /// <summary>Orders the events of one moment: by node, and then by the node's number for each.</summary>
    /// <param name="owner">The node of the event. A message belongs to its sender.</param>
    public static long PlaceOf(NodeId owner, long number) => ((long)owner.Number << 48) + number;

    public static ulong SeedOfNode(long seed, NodeId node) => DeterministicRandom.Derive((ulong)seed, (ulong)node.Number);

    /// <summary>The seed of the timeouts in one life of a node.</summary>
    /// <param name="life">How often its disk was opened, from 1.</param>
    public static ulong SeedOfLife(ulong node, long life, HostDuties host) =>
        host.SeedsApart() ? DeterministicRandom.Derive(node, (ulong)life) : 0;

    /// <summary>The seed of the faults on all links from a node.</summary>
    public static ulong SeedOfLinks(ulong node) => DeterministicRandom.Derive(node, 1);
}
