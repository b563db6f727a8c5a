using RaftOrleans.Testing.Tests;

// A cluster often waits for its timeouts, so one test for each core would leave the cores idle.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
[assembly: TestCollectionOrderer(LongestFirst.TypeName, "RaftOrleans.Testing.Tests")]
[assembly: LongCollections(nameof(ProbeTests), nameof(PartitionTests), nameof(Tour))]
