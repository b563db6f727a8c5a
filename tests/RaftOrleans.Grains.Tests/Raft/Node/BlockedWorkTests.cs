using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Nodes;

/// <summary>Each test blocks one kind of work on a state, as if the state were very large, and expects heartbeats meanwhile.</summary>
[Collection(nameof(SiloWithManualTime))]
public sealed class BlockedWorkTests(SiloWithManualTime silo) : IAsyncLifetime
{
    private static readonly byte[] Add = "add"u8.ToArray();

    private readonly TaskCompletionSource _blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new();
    private readonly TallyFaults _faults = silo.Faults = new TallyFaults();
    private SiloWithManualTime.Group _group = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        silo.Storing = null;
        BlockedCount.Writing = null;
        _released.TrySetResult();
        await _group.DisposeAsync();
    }

    [Theory]
    [InlineData("snapshot")]
    [InlineData("digest")]
    [InlineData("command")]
    public async Task Heartbeats_and_commits_continue_while_a_state_machine_is_blocked(string work)
    {
        await StartAsync(SiloWithManualTime.Options with { CompareInterval = work == "digest" ? TimeSpan.FromMinutes(1) : TimeSpan.Zero });
        _faults.Writing = Block;
        _faults.Applying = work == "command" ? _ => Block() : null;

        // The first command of a kind is followed by a digest.
        Task begun = work == "snapshot" ? _group[1].TakeSnapshot() : ProposeAsync(Add);
        await UntilBlockedAsync();
        long last = (await _group.StatusAsync())[0].LastIndex;
        Task<ProposalOutcome> waiting = ProposeAsync(Add);

        await _group.SeeHeartbeatsAsync();
        await _group.UntilAsync(nodes => nodes[0].CommitIndex > last, TimeSpan.Zero);
        Assert.False(waiting.IsCompleted);
        _released.SetResult();
        Assert.Equal(ProposalOutcome.Applied, await waiting);
        await begun;
    }

    [Fact]
    public async Task Commands_are_answered_while_the_standby_of_a_typed_state_writes_its_snapshot()
    {
        await StartAsync(SiloWithManualTime.Options with { StandbyBytes = 1 }, TypedMachine.Define<BlockedCount>().Name);
        ReadOnlyMemory<byte> bump = MessageBytes.Write(nameof(BlockedCount.Bump), "{}"u8);
        await ProposeAsync(bump);
        await SnapshotAsync();
        await ProposeAsync(bump);
        long last = (await _group.StatusAsync())[0].LastIndex;
        await _group.UntilAsync(nodes => nodes.All(node => node.LastApplied == last), TimeSpan.FromMilliseconds(10));
        BlockedCount.Writing = Block;

        await _group[1].TakeSnapshot();
        await UntilBlockedAsync();

        Assert.Equal(ProposalOutcome.Applied, await ProposeAsync(bump).WaitAsync(TestGroup.Patience));
        _released.SetResult();
        await _group.UntilAsync(nodes => nodes[0].SnapshotIndex == last, TimeSpan.Zero);
    }

    [Fact]
    public async Task Heartbeats_continue_while_a_query_is_blocked()
    {
        await StartAsync(SiloWithManualTime.Options);
        await ProposeAsync(Add);
        _faults.Asking = _ => Block();

        Task<ReadReply> read = _group[1].Read("sum"u8.ToArray(), ReadConsistency.Linearizable, default, 0);
        await UntilBlockedAsync();

        await _group.SeeHeartbeatsAsync();
        _released.SetResult();
        Assert.Equal(3, Tally.SumIn((await read).ToAnswer().Result));
    }

    [Fact]
    public async Task A_follower_takes_heartbeats_while_it_reads_the_snapshot_of_its_leader()
    {
        await StartAsync(SiloWithManualTime.Options);
        await _group[3].Crash();
        await ProposeAsync(Add);
        await SnapshotAsync();
        _faults.Reading = _ => Block();

        await _group[3].Start();
        await UntilBlockedAsync();

        await _group.SeeHeartbeatsAsync();
        _released.SetResult();
        await _group.UntilAsync(static nodes => nodes[2].LastApplied == nodes[0].LastApplied, TimeSpan.Zero);
    }

    [Fact]
    public async Task Heartbeats_and_writes_continue_while_the_grain_storage_is_blocked_by_a_snapshot()
    {
        await StartAsync(SiloWithManualTime.Options, StateMachineRegistry.KeyValue);
        BlockStorage("write", "raft-snapshot");

        await _group[1].TakeSnapshot();
        await UntilBlockedAsync();

        await _group.SeeHeartbeatsAsync();
        Assert.Equal(ProposalOutcome.Applied, await ProposeAsync(KeyValueCommand.Set("k", "1")));
    }

    [Fact]
    public async Task Heartbeats_continue_while_the_grain_storage_is_blocked_by_large_entries()
    {
        await StartAsync(SiloWithManualTime.Options, StateMachineRegistry.KeyValue);
        await _group[2].Pause();
        await _group[3].Pause();
        BlockStorage("write", "raft-segment");
        ReadOnlyMemory<byte> large = KeyValueCommand.Set("k", $"\"{new string('x', 400_000)}\"");

        Task<ProposalReplies> written = _group[1].Propose(new ProposalBatch([large, large, large]));
        await UntilBlockedAsync();
        silo.Storing = null;
        BlockedCount.Writing = null;
        await _group[2].Resume();
        await _group[3].Resume();

        await _group.SeeHeartbeatsAsync();
        Assert.All((await written).Replies, static reply => Assert.Equal(ProposalOutcome.Applied, reply.Outcome));
    }

    [Fact]
    public async Task A_node_answers_while_it_reads_its_disk()
    {
        await StartAsync(SiloWithManualTime.Options, StateMachineRegistry.KeyValue);
        BlockStorage("read", "raft-snapshot");

        Task restarted = _group[3].Restart();
        await UntilBlockedAsync();

        Assert.Equal(0, (await _group.StatusAsync())[2].LastIndex);
        _released.SetResult();
        await restarted;
    }

    private async Task StartAsync(RaftOptions options, string machine = SiloWithManualTime.TallyName)
    {
        _group = await silo.CreateAsync(options, machine);
        await _group.ElectAsync();
    }

    private async Task<ProposalOutcome> ProposeAsync(ReadOnlyMemory<byte> command) =>
        (await _group[1].Propose(new ProposalBatch([command]))).Replies[0].Outcome;

    private async Task SnapshotAsync()
    {
        await _group[1].TakeSnapshot();
        await _group.UntilAsync(static nodes => nodes[0].SnapshotIndex > 0, TimeSpan.Zero);
    }

    private Task<NodeStatus[]> UntilBlockedAsync() => _group.UntilAsync(_ => _blocked.Task.IsCompleted, TimeSpan.FromMilliseconds(10));

    private void BlockStorage(string blockedCall, string prefix) => silo.Storing = (call, record) =>
    {
        if (call == blockedCall && record.StartsWith(prefix, StringComparison.Ordinal))
        {
            Block();
        }
    };

    private void Block()
    {
        _blocked.TrySetResult();
        _released.Task.Wait();
    }
}
