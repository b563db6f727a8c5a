using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Three simulated nodes get another build of their application, while both builds send.</summary>
[Tier(Tier.Gate)]
public sealed class ContractRolloutTests
{
    private const string Group = "till";

    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(2);

    private Func<IStateMachine> _build = static () => new TypedMachine<Old.Till>();

    [Fact]
    public void A_refused_build_changes_nothing_and_the_old_nodes_serve_on() => Run(async (lab, group) =>
    {
        TypedGroup<Old.Till> old = Connect<Old.Till>(lab);
        await old.SendAsync(new Old.Pay(7, [1]));
        await Assert.ThrowsAsync<LabException>(() => DeployAsync<Retyped.Till>(lab, group, 1));
        NodeStatus refused = (await group.GetStatusAsync()).Nodes[0];

        const string change = "Pay.Cents, stored as 'cents', was Int32 and is now String";
        Assert.Equal((NodeHealth.Crashed, NodeStop.NewerVersion), (refused.Health, refused.Stop));
        Assert.Contains(change, refused.Failure, StringComparison.Ordinal);
        TypedGroup<Retyped.Till> next = Connect<Retyped.Till>(lab);
        VersionSurvey survey = await next.Versions.UpdateAsync(mayBegin: true, CancellationToken.None);
        Assert.Equal(1, survey.Agreed!.Revision);
        Assert.Contains(change, (await Assert.ThrowsAsync<RaftCommandException>(() => next.SendAsync(new Retyped.Pay("ten", [])))).Message, StringComparison.Ordinal);
        Assert.Equal(14, await old.SendAsync(new Old.Pay(7, [])));

        Assert.Equal(NodeHealth.Running, (await DeployAsync<Old.Till>(lab, group, 1)).Health);
        await group.CrashAsync(NodeId.Of(2));
        Assert.Equal(21, await old.SendAsync(new Old.Pay(7, [])));
    });

    [Fact]
    public void Without_the_check_of_its_commands_a_refused_build_stops_the_old_nodes() => Run(async (lab, group) =>
    {
        await Connect<Old.Till>(lab).SendAsync(new Old.Pay(7, []));

        await Assert.ThrowsAsync<TimeoutException>(() => Connect<Retyped.Till>(lab, new SendsAnything()).SendAsync(new Retyped.Pay("ten", [])));
        Assert.Contains((await group.GetStatusAsync()).Nodes, static node => node.Stop == NodeStop.NewerVersion);
    });

    [Fact]
    public void A_value_that_needs_a_wider_type_waits_for_all_nodes() => Run(async (lab, group) =>
    {
        await Connect<Old.Till>(lab).SendAsync(new Old.Pay(7, []));
        await DeployAsync<Wide.Till>(lab, group, 1);
        TypedGroup<Wide.Till> wide = Connect<Wide.Till>(lab);
        Wide.Pay[] large = [new(1L << 40, []), new(0, [null]), new(0, []) { Taxes = { [1L << 40] = 1 } }, new(0, []) { Taxes = { [1] = 0.5m } }];

        Assert.Equal(14, await wide.SendAsync(new Wide.Pay(7, [1]) { Taxes = { [1] = 2 } }));
        foreach (Wide.Pay command in large)
        {
            RaftCommandException refusal = await Assert.ThrowsAsync<RaftCommandException>(() => wide.SendAsync(command));
            Assert.Matches("the value of Pay.* does not fit the type Int32, which some nodes still have; update the application on all silos first", refusal.Message);
        }

        await DeployAsync<Wide.Till>(lab, group, 2);
        await DeployAsync<Wide.Till>(lab, group, 3);
        foreach (Wide.Pay command in large)
        {
            Assert.Equal(14 + (1L << 40), await wide.SendAsync(command));
        }
    });

    [Fact]
    public void A_collection_that_the_old_nodes_would_change_waits_for_all_nodes() => Run(async (lab, group) =>
    {
        await RollOutAsync<Sorted.Till>(lab, group);
        await Connect<Sorted.Till>(lab).SendAsync(new Sorted.Pay([2, 1]));
        await DeployAsync<Unsorted.Till>(lab, group, 1);
        TypedGroup<Unsorted.Till> till = Connect<Unsorted.Till>(lab);

        Assert.Equal("1234", await till.SendAsync(new Unsorted.Pay([3, 4])));
        foreach (int[] coins in (int[][])[[6, 5], [5, 5]])
        {
            RaftCommandException refusal = await Assert.ThrowsAsync<RaftCommandException>(() => till.SendAsync(new Unsorted.Pay(coins)));
            Assert.EndsWith("update the application on all silos first", refusal.Message, StringComparison.Ordinal);
        }

        await DeployAsync<Unsorted.Till>(lab, group, 2);
        await DeployAsync<Unsorted.Till>(lab, group, 3);
        Assert.Equal("1234655", await till.SendAsync(new Unsorted.Pay([6, 5, 5])));
    });

    [Fact]
    public void A_group_whose_entries_are_too_small_for_its_contract_serves_without_it() => Run(
        static async (lab, _) =>
        {
            TypedGroup<Old.Till> till = Connect<Old.Till>(lab);

            Assert.Equal(7, await till.SendAsync(new Old.Pay(7, [])));
            Assert.EndsWith("raise MaxCommandBytes", till.Versions.ContractGap, StringComparison.Ordinal);
        },
        new RaftOptions { MaxCommandBytes = 300 });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_hotfix_after_a_rollback_reaches_old_and_new_nodes(bool hasSnapshots) => Run(
        async (lab, group) =>
        {
            await WidenAsync(lab, group, hasSnapshots);
            await RollOutAsync<Old.Till>(lab, group);
            await RollOutAsync<Hotfix.Till>(lab, group);

            Assert.Equal(NodeHealth.Running, (await JoinAsync<Hotfix.Till>(lab, group)).Health);
            Assert.Equal(14, await Connect<Hotfix.Till>(lab).SendAsync(new Old.Pay(7, [])));
        },
        new RaftOptions { SnapshotTrailing = 0 });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_the_rollback_a_new_node_with_the_hotfix_stops(bool hasSnapshots) => Run(
        async (lab, group) =>
        {
            await WidenAsync(lab, group, hasSnapshots);

            NodeStatus joined = await JoinAsync<Hotfix.Till>(lab, group);

            Assert.Equal(NodeStop.NewerVersion, joined.Stop);
            Assert.Contains("was Int64 and is now Int32", joined.Failure, StringComparison.Ordinal);
            Assert.Equal(14, await Connect<Old.Till>(lab).SendAsync(new Old.Pay(7, [])));
        },
        new RaftOptions { SnapshotTrailing = 0 });

    private static TypedGroup<TState> Connect<TState>(SimulatedLab lab, ContractRules? rules = null)
        where TState : class, new()
    {
        SimulatedProcess process = new(lab.World, number: typeof(TState).DeclaringType!.Name.Length, lab.After);
        SimulatedTransport transport = new(process, Group, () => lab.Groups.GetValueOrDefault(Group), lab);
        return new TypedGroup<TState>(new GroupClient(Group, transport, process, new ClientOptions()), rules: rules);
    }

    private void Run(Func<SimulatedLab, ILabGroup, Task> test, RaftOptions? options = null)
    {
        StateMachineDefinition machine = TypedMachine.Define<Old.Till>() with { Create = () => _build() };
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 1, StateMachines = new StateMachineRegistry().Register(machine) }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = Group, Nodes = 3, StateMachine = machine.Name, Options = options ?? new RaftOptions() });
            await lab.DelayAsync(Settle);
            await test(lab, lab.Group(Group));
        });
    }

    private async Task<NodeStatus> DeployAsync<TState>(SimulatedLab lab, ILabGroup group, int node)
        where TState : class, new()
    {
        await lab.DelayAsync(Settle);
        if ((await group.GetStatusAsync()).Nodes[node - 1].Health == NodeHealth.Running)
        {
            await group.CrashAsync(NodeId.Of(node));
        }

        _build = static () => new TypedMachine<TState>();
        await group.RestartAsync(NodeId.Of(node));
        await lab.DelayAsync(Settle);
        return (await group.GetStatusAsync()).Nodes[node - 1];
    }

    private async Task WidenAsync(SimulatedLab lab, ILabGroup group, bool takesSnapshots)
    {
        await Connect<Old.Till>(lab).SendAsync(new Old.Pay(7, []));
        await RollOutAsync<Wide.Till>(lab, group);
        for (int node = 1; takesSnapshots && node <= 3; node++)
        {
            await group.TakeSnapshotAsync(NodeId.Of(node));
        }
    }

    private async Task RollOutAsync<TState>(SimulatedLab lab, ILabGroup group)
        where TState : class, new()
    {
        TypedGroup<TState> sender = Connect<TState>(lab);
        for (int node = 1; node <= 3; node++)
        {
            Assert.Equal(NodeHealth.Running, (await DeployAsync<TState>(lab, group, node)).Health);
            await sender.Versions.UpdateAsync(mayBegin: false, CancellationToken.None);
        }

        await lab.DelayAsync(Settle);
    }

    private async Task<NodeStatus> JoinAsync<TState>(SimulatedLab lab, ILabGroup group)
        where TState : class, new()
    {
        _build = static () => new TypedMachine<TState>();
        NodeId added = await group.AddNodeAsync();
        await group.RequestAsync(new MembershipRequest(new MembershipChange { Learners = [added] }));
        await lab.DelayAsync(Settle);
        return (await group.GetStatusAsync()).Nodes.Single(node => node.Id == added);
    }

    private sealed class SendsAnything : ContractRules
    {
        public override bool ChecksCommands => false;
    }

    private static class Old
    {
        public sealed record Pay(int Cents, List<int> Tips) : ICommand<long>
        {
            public Dictionary<int, int> Taxes { get; } = [];
        }

        public sealed class Till : IApply<Pay, long>
        {
            public long Sum { get; private set; }

            public long Apply(Pay command, long index) => Sum += command.Cents;
        }
    }

    private static class Wide
    {
        public sealed record Pay(long Cents, List<int?> Tips) : ICommand<long>
        {
            public Dictionary<long, decimal> Taxes { get; } = [];
        }

        public sealed class Till : IApply<Pay, long>
        {
            public long Sum { get; private set; }

            public long Apply(Pay command, long index) => Sum += command.Cents;
        }
    }

    private static class Sorted
    {
        public sealed record Pay(SortedSet<int> Coins) : ICommand<string>;

        public sealed class Till : IApply<Pay, string>
        {
            public string Coins { get; private set; } = "";

            public string Apply(Pay command, long index) => Coins += string.Concat(command.Coins);
        }
    }

    private static class Unsorted
    {
        public sealed record Pay(IEnumerable<int> Coins) : ICommand<string>;

        public sealed class Till : IApply<Pay, string>
        {
            public string Coins { get; private set; } = "";

            public string Apply(Pay command, long index) => Coins += string.Concat(command.Coins);
        }
    }

    private static class Hotfix
    {
        public sealed class Till : IApply<Old.Pay, long>
        {
            public long Sum { get; private set; }

            public string? Note { get; set; }

            public long Apply(Old.Pay command, long index) => Sum += command.Cents;
        }
    }

    private static class Retyped
    {
        public sealed record Pay(string Cents, List<int> Tips) : ICommand<long>
        {
            public Dictionary<int, int> Taxes { get; } = [];
        }

        public sealed class Till : IApply<Pay, long>
        {
            public long Sum { get; private set; }

            public long Apply(Pay command, long index) => Sum += command.Cents.Length;
        }
    }
}
