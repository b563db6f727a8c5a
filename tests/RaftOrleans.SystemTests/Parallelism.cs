using RaftOrleans.SystemTests;
using RaftOrleans.SystemTests.Debugging;

// A cluster often waits for its timeouts, so one test for each core would leave the cores idle.
[assembly: CollectionBehavior(MaxParallelThreads = 5)]
[assembly: TestCollectionOrderer(LongestFirst.TypeName, "RaftOrleans.SystemTests")]
[assembly: LongCollections(Clusters.OnLoopback, Clusters.OnHosts, Clusters.InContainers, nameof(HaltTests))]

namespace RaftOrleans.SystemTests;

/// <summary>
/// Tests with several silo processes form three collections, so that at most three clusters share the cores. More would starve each other, and
/// spend their time on elections and probes. The three take longest, so they start first.
/// </summary>
public static class Clusters
{
    public const string OnLoopback = "Clusters on loopback";
    public const string OnHosts = "Clusters in network namespaces";
    public const string InContainers = "Clusters as in containers";
}

/// <summary>Tests of what must happen within a second. They run after the others, one at a time.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
