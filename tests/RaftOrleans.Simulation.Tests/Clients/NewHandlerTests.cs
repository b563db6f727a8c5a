using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using static RaftOrleans.Library.Search.HandlerRun;

namespace RaftOrleans.Simulation.Tests;

/// <summary>A group has taken ten payments of 10 with a fee of 2. Its nodes are killed, and get another build.</summary>
public sealed class NewHandlerTests
{
    private const string Group = "till";

    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(11);

    private Func<IStateMachine> _build = static () => new TypedMachine<Cheap.Till>();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Another_fee_is_refused_and_the_earlier_build_finds_its_data(int nodes) => Run(nodes, async (lab, group, till) =>
    {
        NodeStatus[] refused = [.. (await DeployAsync<Dear.Till>(lab, group)).Where(static node => node.Health == NodeHealth.Crashed)];

        Assert.True(2 * refused.Length > nodes);
        Assert.All(refused, static node => Assert.Equal(NodeStop.NewerVersion, node.Stop));
        Assert.Matches("would change the past.*value of '.*Sum'.*run the earlier build", refused[0].Failure);
        await Assert.ThrowsAsync<TimeoutException>(() => till.AskAsync(new Balance()));

        await DeployAsync<Cheap.Till>(lab, group);
        Assert.Equal(120, await till.AskAsync(new Balance()));
    });

    [Fact]
    public void A_replay_that_takes_many_turns_records_no_digest_of_its_own()
    {
        OwnPast past = new(savesEachDigest: false, lastReplayed: 100);
        CopyDigest right = new(Index: 100, Build: 1, -1, 0, [new CopyPart("Sum", 120)]);
        past.Note(new LogEntry(101, 1, default, EntryKind.NoOp, RecordedDigest.Encode(right)), applied: 0);

        Assert.False(past.Lacks(right with { Index = 5, Parts = [new CopyPart("Sum", 15)] }));
        past.Check(right);
        Assert.False(past.Lacks(right with { Index = 5, Parts = [new CopyPart("Sum", 12)] }));
        Assert.True(past.Lacks(right with { Index = 102, Parts = [new CopyPart("Sum", 132)] }));
    }

    [Fact]
    public void A_kill_soon_after_a_snapshot_leaves_a_digest_behind_it() => Run(1, async (lab, group, till) =>
    {
        await GroupOptions.ChangeAsync(
            group,
            [new(nameof(RaftOptions.SnapshotEntries), "30"), new(nameof(RaftOptions.CompareInterval), "1h")],
            CancellationToken.None);
        for (int payment = 0; payment < 30; payment++)
        {
            await till.SendAsync(new Pay(10));
        }

        Assert.Equal(NodeStop.NewerVersion, Assert.Single(await DeployAsync<Dear.Till>(lab, group)).Stop);
    });

    [Fact]
    public void A_group_that_has_stopped_for_its_copies_gives_no_answer_after_a_restart() => Run(3, async (lab, group, till) =>
    {
        await GroupOptions.ChangeAsync(group, [new(nameof(RaftOptions.StopWhenCopiesDiffer), "true")], CancellationToken.None);
        await DeployAsync<Erratic.Till>(lab, group);
        await till.SendAsync(new Pay(10));
        await till.SendAsync(new Pay(Erratic.Cents));
        await lab.DelayAsync(Settle);
        Assert.All((await group.GetStatusAsync()).Nodes, static node => Assert.Equal(NodeHealth.Crashed, node.Health));

        Task[] calls = [till.AskAsync(new Balance()), till.SendAsync(new Pay(10))];
        Assert.All(await DeployAsync<Erratic.Till>(lab, group), static node => Assert.Matches("differ in '.*Sum'", node.Failure));

        await Assert.ThrowsAsync<TimeoutException>(() => calls[0]);
        await Assert.ThrowsAsync<TimeoutException>(() => calls[1]);
    });

    [Fact]
    public void A_majority_answers_after_a_kill_without_waiting_for_the_digest_of_a_silent_member() => Run(3, async (lab, group, till) =>
    {
        await GroupOptions.ChangeAsync(group, [new(nameof(RaftOptions.StopWhenCopiesDiffer), "true")], CancellationToken.None);
        await till.SendAsync(new Pay(10));
        await till.SendAsync(new Pay(10));
        await Task.WhenAll(Enumerable.Range(1, 3).Select(node => group.CrashAsync(NodeId.Of(node))));
        await Task.WhenAll(Enumerable.Range(1, 2).Select(node => group.RestartAsync(NodeId.Of(node))));

        Task<long> sum = till.AskAsync(new Balance());
        await lab.DelayAsync(TimeSpan.FromSeconds(4));

        Assert.True(sum.IsCompleted);
        Assert.Equal(144, await sum);
    });

    [Fact]
    public void A_node_that_has_lost_the_commands_of_its_replay_leads_again() => Run(3, async (lab, group, till) =>
    {
        await GroupOptions.ChangeAsync(group, [new(nameof(RaftOptions.StopWhenCopiesDiffer), "true")], CancellationToken.None);
        NodeId first = (await group.GetStatusAsync()).Leader;
        await group.PartitionAsync([[first]]);
        ReadOnlyMemory<byte> payment = TypedModel<Cheap.Till>.Instance.Encode(new Pay(10));
        Task[] lost = [.. Enumerable.Range(0, 30).Select(_ => group.ProposeAsync(payment, first))];
        await lab.DelayAsync(Settle);
        await group.CrashAsync(first);
        await group.HealAsync();
        await group.RestartAsync(first);
        await lab.DelayAsync(Settle);

        await group.RequestAsync(new TransferRequest(first));

        Assert.Equal(first, (await group.GetStatusAsync()).Leader);
        Assert.Equal(132, await till.SendAsync(new Pay(10)));
        Assert.All(lost, static call => Assert.True(call.IsCompleted));
    });

    [Fact]
    public void A_handler_that_changes_no_stored_result_starts() => Run(3, async (lab, group, till) =>
    {
        Assert.All(await DeployAsync<Tidied.Till>(lab, group), static node => Assert.Equal(NodeHealth.Running, node.Health));
        Assert.Equal(132, await till.SendAsync(new Pay(10)));
    });

    [Fact]
    public void A_group_that_does_not_compare_takes_the_new_result() => Run(3, async (lab, group, till) =>
    {
        await DeployAsync<Dear.Till>(lab, group);
        await GroupOptions.ChangeAsync(group, [new(nameof(RaftOptions.CompareInterval), "0s")], CancellationToken.None);

        await DeployAsync<Dear.Till>(lab, group);

        Assert.Equal(150, await till.AskAsync(new Balance()));
    });

    /// <summary>A paused leader finds the member's first answer beside a read, which needs a heartbeat before that snapshot.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_new_member_with_another_fee_starts_from_a_snapshot(bool pauses, bool compacts) => Run(3, async (lab, group, till) =>
    {
        NodeId leader = (await group.GetStatusAsync()).Leader;
        if (compacts)
        {
            await GroupOptions.ChangeAsync(group, [new(nameof(RaftOptions.SnapshotTrailing), "0")], CancellationToken.None);
            await group.TakeSnapshotAsync(leader);
        }

        await till.SendAsync(new Pay(10));
        _build = static () => new TypedMachine<Dear.Till>();
        NodeId added = await group.AddNodeAsync();
        await group.PauseAsync(added);
        await group.RequestAsync(new MembershipRequest(new MembershipChange { Learners = [added] }));
        await lab.DelayAsync(LibraryDefaults.Options.HeartbeatInterval);
        if (pauses)
        {
            await group.PauseAsync(leader);
        }

        await group.ResumeAsync(added);
        if (pauses)
        {
            Task<long> read = SumAsync(group, leader, ReadConsistency.Linearizable);
            await lab.DelayAsync(LibraryDefaults.Options.HeartbeatInterval);
            await group.ResumeAsync(leader);
            await read;
        }

        await lab.DelayAsync(Settle);

        Assert.Equal(132, await SumAsync(group, added));
        Assert.All((await group.GetStatusAsync()).Nodes, static node => Assert.Equal(NodeHealth.Running, node.Health));
    });

    [Fact]
    public void A_follower_that_lags_at_its_stop_first_gets_the_acknowledged_commands() => Run(3, async (lab, group, till) =>
    {
        NodeId leader = (await group.GetStatusAsync()).Leader;
        SimulatedNode follower = lab.Groups[Group].Nodes.First(node => node.Id != leader);
        await till.SendAsync(new Pay(10));
        await group.PartitionAsync([[follower.Id]]);
        await till.SendAsync(new Pay(10));
        lab.Groups[Group].Heal();

        while (follower.SavePast(waitsForCommit: true) is null)
        {
            await lab.DelayAsync(TimeSpan.FromMilliseconds(10));
        }

        await group.CrashAsync(follower.Id);
        _build = static () => new TypedMachine<Dear.Till>();
        await group.RestartAsync(follower.Id);
        await lab.DelayAsync(Settle);

        Assert.Equal(144, await SumAsync(group, follower.Id));
    });

    [Fact]
    public void A_node_that_was_down_gets_a_snapshot_although_the_others_still_have_its_commands() => Run(3, async (lab, group, till) =>
    {
        NodeId leader = (await group.GetStatusAsync()).Leader;
        NodeId[] nodes = [.. lab.Groups[Group].Nodes.Select(static node => node.Id).OrderBy(node => node == leader)];
        await group.TakeSnapshotAsync(nodes[0]);
        await group.CrashAsync(nodes[0]);
        await till.SendAsync(new Pay(10));
        await lab.DelayAsync(Settle);
        await Task.WhenAll(nodes[1..].Select(node => group.TakeSnapshotAsync(node)));
        await lab.DelayAsync(Settle);

        Assert.All(await DeployAsync<Dear.Till>(lab, group), static node => Assert.Equal(NodeHealth.Running, node.Health));
        Assert.Equal(132, await SumAsync(group, nodes[0]));
    });

    [Fact]
    public void An_idle_group_records_no_further_digest() => Run(3, async (lab, group, _) =>
    {
        long last = (await group.GetStatusAsync()).Nodes[0].LastIndex;

        await lab.DelayAsync(3 * Settle);

        Assert.Equal(last, (await group.GetStatusAsync()).Nodes[0].LastIndex);
    });

    private static async Task<long> SumAsync(ILabGroup group, NodeId node, ReadConsistency consistency = ReadConsistency.Stale)
    {
        TypedModel<Cheap.Till> model = TypedModel<Cheap.Till>.Instance;
        return model.ReadAnswer<long>((await group.ReadAsync(model.Encode(new Balance()), consistency, node)).Result);
    }

    private void Run(int nodes, Func<SimulatedLab, ILabGroup, TypedGroup<Cheap.Till>, Task> test)
    {
        StateMachineDefinition machine = TypedMachine.Define<Cheap.Till>() with { Create = () => _build() };
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 1, StateMachines = new StateMachineRegistry().Register(machine) }, async lab =>
        {
            await lab.CreateGroupAsync(
                new() { Name = Group, Nodes = nodes, StateMachine = machine.Name, Options = LibraryDefaults.Options });
            SimulatedProcess process = new(lab.World, number: 1, lab.After);
            SimulatedTransport transport = new(process, Group, () => lab.Groups.GetValueOrDefault(Group), lab);
            TypedGroup<Cheap.Till> till = new(new GroupClient(Group, transport, process, new ClientOptions()));
            for (int payment = 0; payment < 10; payment++)
            {
                await till.SendAsync(new Pay(10));
            }

            await lab.DelayAsync(Settle);
            await test(lab, lab.Group(Group), till);
        });
    }

    private async Task<IReadOnlyList<NodeStatus>> DeployAsync<TState>(SimulatedLab lab, ILabGroup group)
        where TState : class, new()
    {
        IReadOnlyList<NodeStatus> nodes = (await group.GetStatusAsync()).Nodes;
        foreach (NodeStatus node in nodes.Where(static node => node.Health == NodeHealth.Running))
        {
            await group.CrashAsync(node.Id);
        }

        _build = static () => new TypedMachine<TState>();
        foreach (NodeStatus node in nodes)
        {
            await group.RestartAsync(node.Id);
        }

        await lab.DelayAsync(Settle);
        return (await group.GetStatusAsync()).Nodes;
    }

    /// <summary>One amount gets another fee whenever it is applied.</summary>
    private static class Erratic
    {
        public const int Cents = 13;

        private static int _fee;

        public sealed class Till : Takings, IApply<Pay, long>
        {
            public long Apply(Pay command, long index) => Sum += command.Cents + (command.Cents == Cents ? ++_fee : Cheap.Fee);
        }
    }

    private static class Tidied
    {
        public sealed class Till : Takings, IApply<Pay, long>
        {
            public long Apply(Pay command, long index) => Sum += command.Cents > 0 ? command.Cents + Cheap.Fee : 0;
        }
    }
}
