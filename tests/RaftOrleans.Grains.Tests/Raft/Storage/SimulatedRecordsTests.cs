using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Grains.Tests.Storage;

/// <summary>Nodes of the simulated world whose disks are records of a grain storage provider, as in a silo.</summary>
[Tier(Tier.Gate)]
public class SimulatedRecordsTests
{
    [Fact]
    public Task Groups_on_grain_storage_keep_what_they_promised_whatever_crashes() => Task.Run(static () =>
    {
        const FaultKinds faults = FaultKinds.Crashes | FaultKinds.Pauses | FaultKinds.DiskErrors | FaultKinds.Loss;
        for (long seed = 1; seed <= LongTests.Count(4, 25); seed++)
        {
            SearchPlan plan = SearchPlan.Draw(seed).WithFaults(faults) with { HasLogs = true };
            Assert.Empty(SearchRun.Execute(plan, null, new SearchObserver(), new KeyValueWorkload(static () => new Records())).Violations);
        }
    });

    /// <summary>A write of a record happens completely or not at all, and a process can end before and after each.</summary>
    private sealed class Records : ISiloDisk
    {
        private const int MostWrites = 6;

        private static readonly GrainId Node = GrainId.Create("raft.node", "simulated/n1");

        private readonly FaultyStorage _storage = new() { IsPrompt = true };
        private GrainNodeStorage _disk = null!;
        private PersistentState _state = null!;

        public Records() => Open();

        public void Prepare(Snapshot snapshot) => Do(() => _disk.PrepareAsync(snapshot));

        public void Write(StorageBatch batch) => Do(() => _disk.WriteAsync(batch));

        public void Rest()
        {
        }

        public void Crash(StorageBatch? underWay, bool isWhole, DeterministicRandom random)
        {
            if (underWay is not null)
            {
                _storage.FailAfter = isWhole ? null : random.NextInt32(MostWrites);
                _storage.FailsAfterEffect = random.Chance(0.5);
                try
                {
                    Write(underWay);
                }
                catch (IOException)
                {
                    // The process ends here.
                }
            }

            _storage.FailAfter = null;
            Open();
        }

        public PersistentState Read() => _state;

        /// <summary>The test runs outside the context of xunit, so waiting here blocks no continuation.</summary>
        private static void Do(Func<Task> work) => work().GetAwaiter().GetResult();

        private void Open() => Do(async () =>
        {
            _disk = new GrainNodeStorage(_storage, Node, new SegmentLimits(8, 512));
            _state = await _disk.OpenAsync();
        });
    }
}
