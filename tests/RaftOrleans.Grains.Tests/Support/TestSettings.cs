using RaftOrleans.Grains.Tests;
using RaftOrleans.Grains.Tests.Backup;
using RaftOrleans.Grains.Tests.Cluster;
using RaftOrleans.Grains.Tests.Founders;
using RaftOrleans.Grains.Tests.Interruptions;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Grains.Tests.Storage;
using RaftOrleans.Grains.Tests.Typed;

// Groups elect leaders in real time, so most tests wait most of the time: one after the other uses a fifth of a core. Tests that start
// silos of their own need much more. Two cores take eight at a time.
[assembly: CollectionBehavior(MaxParallelThreads = 8)]
[assembly: TestCollectionOrderer(LongestFirst.TypeName, "RaftOrleans.Grains.Tests")]

// The tests of hosting come last. They create many silos that never start, and each new silo forces a full garbage collection.
[assembly: LongCollections(
    nameof(SelfRepairTests), nameof(SiloOnFiles), nameof(ContractSilos), nameof(SilosFromOutside), nameof(BackupTests), nameof(UpgradeTests),
    nameof(ThreeSilos), nameof(SeatTests), nameof(FoundingGroupTests), nameof(RolloutTests), nameof(GroupContractSilo), nameof(FaultContractSilo),
    nameof(PastTests), nameof(EngineTests), nameof(RandomFaultTests), nameof(BankTests),
    nameof(InterruptedGroupTests), nameof(InterruptedClusterTests), nameof(InterruptedRestoreTests), LastFolder = "Hosting")]
