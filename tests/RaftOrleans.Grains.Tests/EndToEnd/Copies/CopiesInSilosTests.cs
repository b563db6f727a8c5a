using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Founders;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Copies;

[Tier(Tier.Gate)]
public sealed class CopiesInSilosTests(SharedApplications shared) : IClassFixture<SharedApplications>
{
    private static readonly byte[] Add = "add"u8.ToArray();

    private readonly ThreeApplications _silos = shared.Silos;

    [Fact]
    public async Task A_handler_that_reads_the_clock_is_reported_after_its_only_command_with_the_property()
    {
        await _silos.Any.Get<IRaftGroup<Stamps>>().SendAsync(new Stamp());

        // This check wakes no group.
        await _silos.UntilHealthAsync(1, "raft-nodes", HealthStatus.Degraded, "differ in 'Last' after entry");
        await _silos.UntilHealthAsync(2, "raft stamps", HealthStatus.Unhealthy, "differ in 'Last' after entry");
        Assert.Contains(_silos.Logged, static line => line.StartsWith("Error", StringComparison.Ordinal) && line.Contains("'stamps' reports that copies differ", StringComparison.Ordinal));
        await _silos.UntilAsync(
            async () => (await _silos.Group("stamps").GetStatusAsync()).Nodes.All(static node => node.Stop == NodeStop.GroupDiffers),
            "no node answers any more");
        Assert.InRange((await _silos.Cluster.GetReportAsync()).GroupsThatDiffer, 1, 2);
    }

    [Fact]
    public async Task A_node_whose_copy_differs_keeps_its_evidence_and_is_replaced_after_maintenance()
    {
        IRaftGroup group = _silos.Group("drifting");
        await SendAsync(group);
        NodeId wrong = (await _silos.NodeOnAsync(1, "drifting")).Id;
        await UntilSumAsync(group, wrong, 3);
        await group.TakeSnapshotAsync(wrong);

        // Only this copy drifts, and only once.
        TallyFaults faults = _silos.Faults(1, "drifting");
        int applied = 0;
        faults.Applying = _ => faults.Drift = applied++ == 0 ? 100 : 0;
        await _silos.Cluster.SetMaintenanceAsync(isOn: true);
        long index = await SendAsync(group);

        await _silos.UntilAsync(
            static report => report.Troubles.Any(static one =>
                one.Name == "drifting" && one.Reason.EndsWith("its repair waits for the end of maintenance", StringComparison.Ordinal)),
            "maintenance holds the replacement");
        Assert.Equal(wrong, (await _silos.NodeOnAsync(1, "drifting")).Id);
        await _silos.Cluster.SetMaintenanceAsync(isOn: false);

        await _silos.UntilAsync(async () => (await _silos.NodeOnAsync(1, "drifting")).Id == wrong.NextIncarnation(), "the node is replaced");
        await _silos.UntilHealthAsync(0, "raft drifting", HealthStatus.Healthy);
        Assert.True(GroupMembers.Of((await group.GetStatusAsync()).Nodes).Contains(wrong.NextIncarnation()));
        await UntilSumAsync(group, wrong.NextIncarnation(), 6);

        WriteAheadLog log = _silos[1].Get<WriteAheadLog>();
        Assert.Equal(3, Replay(await new FileNodeStorage(log, $"drifting@files/{wrong}").ReadAsync(), index - 1));
        Assert.Equal(6, Replay(await new FileNodeStorage(log, $"drifting@files/{wrong}").ReadAsync(), index));
        Assert.Equal(106, Replay(await new FileNodeStorage(log, $"drifting@state/{wrong}").ReadAsync(), index));

        static long Replay(PersistentState disk, long index)
        {
            Tally machine = new(new TallyFaults());
            StateReplay.Run(disk, index, machine);
            return Tally.SumIn(machine.Query(default));
        }
    }

    [Fact]
    public async Task A_query_that_runs_out_of_memory_fails_once_and_ends_no_node()
    {
        int asked = 0;
        IRaftGroup group = _silos.Group("asked");
        await SendAsync(group);
        ForAll("asked", faults => faults.Asking = query =>
        {
            Interlocked.Add(ref asked, query == "huge" ? 1 : 0);
            TallyFaults.RunOutOfMemory();
        });

        LabException failure = await Assert.ThrowsAsync<LabException>(() => group.ReadAsync("huge"u8.ToArray(), within: TestGroup.Patience));

        Assert.Contains("OutOfMemoryException", failure.Message, StringComparison.Ordinal);
        Assert.Equal(1, asked);
        await _silos.UntilHealthAsync(0, "raft asked", HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_snapshot_that_cannot_be_written_degrades_the_health_until_it_can()
    {
        IRaftGroup group = _silos.Group("unwritten");
        await SendAsync(group);
        NodeId node = (await _silos.NodeOnAsync(2, "unwritten")).Id;
        await UntilSumAsync(group, node, 3);
        _silos.Faults(2, "unwritten").Writing = static () => throw new IOException("too deep");

        await group.TakeSnapshotAsync(node);

        await _silos.UntilHealthAsync(0, "raft unwritten", HealthStatus.Degraded, "its snapshot cannot be written, so its log grows: IOException: too deep");
        _silos.Faults(2, "unwritten").Writing = null;
        await _silos.UntilHealthAsync(0, "raft unwritten", HealthStatus.Healthy);
        Assert.NotEqual(0, (await _silos.NodeOnAsync(2, "unwritten")).SnapshotIndex);
    }

    [Fact]
    public async Task A_node_that_stops_for_its_version_makes_only_its_own_silo_unhealthy()
    {
        IRaftGroup group = _silos.Group("versioned");
        TallyFaults old = _silos.Faults(2, "versioned");
        old.Applying = static _ => throw new NewerVersionException("update this silo");

        await group.ProposeAsync(Add, within: TestGroup.Patience);

        await _silos.UntilHealthAsync(2, "raft-nodes", HealthStatus.Unhealthy, "update this silo");
        await _silos.UntilHealthAsync(0, "raft versioned", HealthStatus.Degraded, "update this silo");
        Assert.Equal(HealthStatus.Unhealthy, (await _silos.HealthAsync(2, "raft versioned")).Status);
        Assert.NotEqual(HealthStatus.Unhealthy, (await _silos.HealthAsync(0, "raft-nodes")).Status);

        old.Applying = null;
        await _silos.RestartAsync(2, "versioned");
        await _silos.UntilHealthAsync(2, "raft versioned", HealthStatus.Healthy);
        Assert.Equal(0, (await _silos.NodeOnAsync(2, "versioned")).Id.Incarnation);
    }

    [Fact]
    public async Task A_group_that_a_command_has_stopped_continues_with_a_version_that_survives_the_command()
    {
        IRaftGroup group = _silos.Group("poisoned");
        await SendAsync(group);
        ForAll("poisoned", static faults => faults.Applying = static command => _ = command == "huge" ? new List<string>(int.MaxValue) : null);
        await group.ProposeAsync("huge"u8.ToArray(), within: TestGroup.Patience);
        await _silos.UntilHealthAsync(0, "raft poisoned", HealthStatus.Unhealthy, "which is not a majority; n");

        ForAll("poisoned", static faults => faults.Applying = null);
        for (int silo = 0; silo < 3; silo++)
        {
            await _silos.RestartAsync(silo, "poisoned");
        }

        await _silos.UntilHealthAsync(0, "raft poisoned", HealthStatus.Healthy);
        Assert.Equal(7, Tally.SumIn((await group.ReadAsync(ReadOnlyMemory<byte>.Empty, within: TestGroup.Patience)).Result));
    }

    [Fact]
    public async Task A_founder_whose_copy_differs_comes_back_as_a_new_member()
    {
        await using TestFounders founders = new(3);
        await founders.StartAsync(1, 2, 3);
        Assert.NotNull(await founders[3].Documents.WriteAsync("list", 0, "one"u8.ToArray()));

        // The others can commit and answer a read without this founder.
        await _silos.UntilAsync(
            async () => await founders[3].Group.GetStatusAsync() is { Nodes: { Count: 3 } nodes } && nodes.All(node =>
                node.Health == NodeHealth.Running && Math.Min(node.DurableIndex, node.CommitIndex) == nodes.Max(one => one.LastIndex)),
            "all founders have stored the write");
        await founders.StopAsync(3);
        using (WriteAheadLog log = founders.OpenFiles(3))
        {
            // The log is sound by all its checksums, and holds another command.
            FileNodeStorage disk = new(log, "@founders/n3");
            IReadOnlyList<LogEntry> stored = (await disk.OpenAsync()).Entries;
            LogEntry[] entries = [.. stored.Select(Falsify)];
            Assert.NotEqual(stored, entries);
            StorageBatch batch = new();
            batch.Add(new StorageWrite(1, null, truncateFrom: 1, [entries]));
            await disk.WriteAsync(batch);
        }

        await founders.StartAsync(3);

        await founders.UntilMembersAreAsync("n1 n2 n3.1");
        Assert.Contains(founders.Logged, static line => line.Contains("its disk is kept as '@founders@files'", StringComparison.Ordinal));

        static LogEntry Falsify(LogEntry entry) => entry.Command.Span.IndexOf("one"u8) < 0
            ? entry
            : new LogEntry(entry.Index, entry.Term, entry.Timestamp, EntryKind.NoOp, default);
    }

    private static async Task<long> SendAsync(IRaftGroup group)
    {
        ProposalAnswer answer = await group.ProposeAsync(Add, within: TestGroup.Patience);
        Assert.Equal(ProposalOutcome.Applied, answer.Outcome);
        return answer.Index;
    }

    private void ForAll(string group, Action<TallyFaults> change) => Array.ForEach([0, 1, 2], silo => change(_silos.Faults(silo, group)));

    private Task UntilSumAsync(IRaftGroup group, NodeId node, long sum) => _silos.UntilAsync(
        async () => await group.ReadAsync(ReadOnlyMemory<byte>.Empty, ReadConsistency.Stale, node) is { Outcome: ReadOutcome.Answered } answer
            && Tally.SumIn(answer.Result) == sum,
        $"{node} has the sum {sum}");
}
