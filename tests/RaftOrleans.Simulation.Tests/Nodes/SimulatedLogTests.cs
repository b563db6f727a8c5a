using RaftOrleans.Consensus;
using RaftOrleans.Storage;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The write-ahead log of a silo as the disk of simulated nodes.</summary>
public class SimulatedLogTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public void Groups_on_logs_keep_what_they_promised_whatever_crashes()
    {
        const FaultKinds faults = FaultKinds.Crashes | FaultKinds.Pauses | FaultKinds.DiskErrors | FaultKinds.Loss;
        int snapshots = 0;
        for (long seed = 1; seed <= 40; seed++)
        {
            SearchPlan plan = SearchPlan.Draw(seed).WithFaults(faults) with { HasLogs = true };
            SearchResult result = SearchRun.Execute(
                plan, broken: null, new SearchObserver { AtEnd = group => snapshots += group.Nodes.Count(node => node.Durable.Snapshot is not null) });
            Assert.Empty(result.Violations);
        }

        Assert.NotEqual(0, snapshots);
    }

    [Fact]
    public void One_run_in_eight_has_logs_and_known_bugs_are_searched_with_models()
    {
        SwarmSearchOptions search = new();
        int[] logs = [.. Enumerable.Range(1, 800).Where(seed => search.PlanOf(seed).HasLogs)];
        Assert.InRange(logs.Length, 60, 140);
        SwarmSearchOptions broken = search with { Broken = BrokenRule.All[0] };
        Assert.DoesNotContain(logs, seed => broken.PlanOf(seed).HasLogs);
        SwarmSearchOptions lying = search with { Faults = FaultKinds.LyingFsync };
        Assert.DoesNotContain(logs, seed => lying.PlanOf(seed).HasLogs);
    }

    [Theory]
    [InlineData(FsyncPolicy.Batch, false)]
    [InlineData(FsyncPolicy.Never, true)]
    public void A_crash_takes_only_what_was_not_synchronised(FsyncPolicy fsync, bool loses)
    {
        bool hasLost = false;
        for (ulong seed = 1; seed <= 30; seed++)
        {
            SimulatedLog log = new(fsync);
            HardState promised = new(7, NodeId.Of(2));
            LogEntry[] entries = [.. Enumerable.Range(1, 5).Select(index => new LogEntry(index, 7, default, EntryKind.Command, new byte[] { 1, 2, 3 }))];
            StorageBatch batch = new();
            batch.Add(new StorageWrite(1, promised, 0, [entries]));
            log.Write(batch);

            log.Crash(underWay: null, isWhole: false, new DeterministicRandom(seed));

            PersistentState found = log.Read();
            hasLost |= found.HardState != promised || found.Entries.Count != entries.Length;
        }

        Assert.Equal(loses, hasLost);
    }
}
