using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Cluster;

/// <summary>Where a control puts nodes without data. A silo is a letter, which is a capital if the silo has the group's class.</summary>
public sealed class FirstHomesTests
{
    private const string Machine = "Tally";

    [Theory]
    [InlineData("ABC", 3, "ABC")]
    [InlineData("ABc", 3, "ABC")]
    [InlineData("aBcDE", 3, "BDE")]
    [InlineData("ABc", 5, "AABBC")]
    [InlineData("ABc", 4, "AABB")]
    [InlineData("ABc", 2, "AB")]
    [InlineData("Abc", 1, "A")]
    public async Task No_silo_gets_the_majority_of_a_new_group(string silos, int nodes, string homes)
    {
        Surroundings cluster = new(silos);

        await cluster.Control.CreateAsync(Group(nodes));

        Assert.Equal(homes, cluster.Homes);
    }

    [Theory]
    [InlineData("Abc", 3, Machine, "register it on the silos 'B', 'C'")]
    [InlineData("Abcde", 5, Machine, "register it on the silos 'B', 'C', 'D', 'E'")]
    [InlineData("Abc", 2, Machine, "register it on the silos 'B', 'C'")]
    [InlineData("AB", 3, Machine, "start another silo that holds nodes")]
    [InlineData("ab", 3, StateMachineRegistry.Documents, "start another silo that holds nodes")]
    [InlineData("a", 5, StateMachineRegistry.Locks, "start another silo that holds nodes")]
    public async Task A_creation_or_restore_with_too_few_silos_stores_nothing(string silos, int nodes, string machine, string remedy)
    {
        Surroundings cluster = new(silos);
        GroupSpecification group = Group(nodes) with { StateMachine = machine };

        LabException created = await Assert.ThrowsAsync<LabException>(() => cluster.Control.CreateAsync(group));
        LabException restored = await Assert.ThrowsAsync<LabException>(() => cluster.RestoreAsync(group));

        Assert.Equal((LabFailure.Unavailable, created.Message), (restored.Reason, restored.Message));
        Assert.Contains(remedy, created.Message, StringComparison.Ordinal);
        Assert.False(cluster.Control.Record.Exists);
    }

    [Theory]
    [InlineData("A", "AAA")]
    [InlineData("Abc", "AAA")]
    [InlineData("ABc", "AAB")]
    public async Task A_cluster_that_wants_fewer_than_three_silos_uses_those_with_the_class(string silos, string homes)
    {
        Surroundings cluster = new(silos) { KeepsSpread = false };

        await cluster.Control.CreateAsync(Group(3));

        Assert.Equal(homes, cluster.Homes);
    }

    [Fact]
    public async Task A_group_waits_for_a_third_silo_with_its_class_while_a_silo_of_the_last_release_runs()
    {
        Surroundings cluster = new("ABc") { Earlier = 'c' };
        await Assert.ThrowsAsync<LabException>(() => cluster.Control.CreateAsync(Group(3)));

        cluster.Silos = "ABcD";
        await cluster.Control.CreateAsync(Group(3));

        Assert.Equal("ABD", cluster.Homes);
    }

    [Theory]
    [InlineData(Machine)]
    [InlineData(StateMachineRegistry.Documents)]
    public async Task A_minority_of_a_new_group_waits_for_a_silo_that_is_away(string machine)
    {
        Surroundings cluster = new("A") { Away = ["C", "D"] };
        await Assert.ThrowsAsync<LabException>(() => cluster.Control.CreateAsync(Group(3) with { StateMachine = machine }));

        cluster.Silos = "AB";
        await cluster.Control.CreateAsync(Group(3) with { StateMachine = machine });

        Assert.Matches("^AB[CD]$", cluster.Homes);
    }

    [Fact]
    public async Task A_temporary_group_uses_only_silos_that_run()
    {
        Surroundings cluster = new("AB") { Away = ["C"] };

        await cluster.Control.CreateAsync(Group(3) with { IsTemporary = true });

        Assert.Equal("AAB", cluster.Homes);
    }

    [Fact]
    public async Task A_group_that_grows_gives_no_silo_the_majority()
    {
        Surroundings cluster = new("ABc");
        await cluster.Control.CreateAsync(Group(1));

        await cluster.Control.AddNodeAsync();
        await cluster.Control.AddNodeAsync();

        Assert.Equal("ABC", cluster.Homes);
    }

    [Theory]
    [InlineData("BC", "ABC")]
    [InlineData("aBC", "ABC")]
    [InlineData("BCD", "BCD")]
    [InlineData("aBCD", "BCD")]
    public async Task A_restore_moves_a_node_that_cannot_run_only_to_a_free_silo_and_seeds_one_that_runs(string silos, string homes)
    {
        Surroundings cluster = new("ABC");
        await cluster.Control.CreateAsync(Group(3));
        cluster.Silos = silos;

        for (int restores = 0; restores < 3; restores++)
        {
            RestoreMark mark = await cluster.RestoreAsync(Group(3));

            Assert.Equal(homes, cluster.Homes);
            Assert.NotEqual("A", cluster.Control.Record.Homes[mark.Seed.Number]);
        }
    }

    [Theory]
    [InlineData("A")]
    [InlineData("Abc")]
    public async Task A_restore_leaves_a_group_alone_whose_majority_cannot_run(string silos)
    {
        Surroundings cluster = new("ABC");
        await cluster.Control.CreateAsync(Group(3));
        (GroupRecord before, cluster.Silos) = (cluster.Control.Record, silos);

        await Assert.ThrowsAsync<LabException>(() => cluster.RestoreAsync(Group(3)));

        Assert.Same(before, cluster.Control.Record);
    }

    [Theory]
    [InlineData("BC", "ABC")]
    [InlineData("BCD", "BCD")]
    public async Task A_wiped_node_leaves_a_lost_silo_only_for_a_free_one(string silos, string homes)
    {
        Surroundings cluster = new("ABC");
        await cluster.Control.CreateAsync(Group(3));
        cluster.Silos = silos;
        NodeId lost = NodeId.Of(cluster.Control.Record.Homes.Single(static home => home.Value == "A").Key);

        await cluster.Control.RenewAsync(lost, isReplaced: false, static record => record);

        Assert.Equal(homes, cluster.Homes);
    }

    [Theory]
    [InlineData("ABC", true, "ABC")]
    [InlineData("BCD", true, "BCD")]
    [InlineData("BC", false, "BBC")]
    [InlineData("BC", true, null)]
    public async Task An_operator_replaces_a_node_only_if_a_running_silo_can_take_it(string silos, bool keepsSpread, string? homes)
    {
        Surroundings cluster = new("ABC") { KeepsSpread = keepsSpread };
        await cluster.Control.CreateAsync(Group(3));
        (GroupRecord before, cluster.Silos) = (cluster.Control.Record, silos);
        NodeId node = NodeId.Of(before.Homes.Single(static home => home.Value == "A").Key);

        Task replacing = cluster.Control.RenewAsync(node, isReplaced: true, static record => record);

        if (homes is null)
        {
            Assert.Contains("its silo 'A' is down", (await Assert.ThrowsAsync<LabException>(() => replacing)).Message, StringComparison.Ordinal);
            Assert.Same(before, cluster.Control.Record);
            return;
        }

        await replacing;
        Assert.Equal(homes, cluster.Homes);
    }

    [Fact]
    public async Task A_restore_gives_up_a_seed_whose_silo_is_lost_although_no_silo_is_free()
    {
        Surroundings cluster = new("ABC") { HasEmptyNodes = true };
        await cluster.Control.CreateAsync(Group(3));
        RestoreOrder order = new(Group(3), Guid.Empty, Guid.NewGuid(), cluster.Control.Standing!.Identity);
        NodeId lost = (await cluster.Control.BeginRestoreAsync(order)).Seed;
        cluster.Away = [cluster.Control.Record.Homes[lost.Number]];
        cluster.Silos = cluster.Silos.Replace(cluster.Away[0], "", StringComparison.Ordinal);

        RestoreMark again = await cluster.Control.BeginRestoreAsync(order);

        Assert.Contains(cluster.Control.Record.Homes[again.Seed.Number], cluster.ActiveSilos);
    }

    private static GroupSpecification Group(int nodes) => new() { Name = "tally", Nodes = nodes, StateMachine = Machine };

    /// <summary>Silos whose nodes do nothing.</summary>
    private sealed class Surroundings(string silos) : IControlProcess
    {
        private long _identity;

        public GroupControl Control => field ??= new GroupControl("tally", new GroupRecord(), this, KeeperRules.Correct);

        public string Silos { get; set; } = silos;

        public bool KeepsSpread { get; init; } = true;

        public string[] Away { get; set; } = [];

        /// <summary>Whether the nodes of running silos answer, each with an empty disk.</summary>
        public bool HasEmptyNodes { get; init; }

        /// <summary>The silo that runs 0.6.0.</summary>
        public char? Earlier { get; init; }

        public string Homes => string.Concat(Control.Record.Homes.Values.Order(StringComparer.Ordinal));

        public TimeProvider Time => TimeProvider.System;

        public bool HasHomes => true;

        public IReadOnlyList<string> ActiveSilos => [.. Silos.Select(NameOf)];

        public Task<RestoreMark> RestoreAsync(GroupSpecification group) =>
            Control.BeginRestoreAsync(new RestoreOrder(group, Guid.Empty, Guid.NewGuid(), Control.Standing?.Identity));

        public Task<HostList> FindHostsAsync() =>
            Task.FromResult(new HostList(ActiveSilos, Silos.Select(TraitsOf)) { KeepsSpread = KeepsSpread, Away = Away });

        public Task<bool> IsInMaintenanceAsync() => Task.FromResult(false);

        public long NewIdentity() => ++_identity;

        public Task StoreAsync(GroupRecord record) => Task.CompletedTask;

        public Task VerifyRecordAsync() => Task.CompletedTask;

        public Task<string?> FindDiskAsync(NodeId node) => Task.FromResult<string?>(null);

        public Task<bool> DropDiskAsync(FormerMember former) => Task.FromResult(false);

        public Task<NodeStatus?> GetStatusAsync(NodeId node) => Task.FromResult(
            HasEmptyNodes && ActiveSilos.Contains(Control.Record.Homes[node.Number])
                ? new NodeStatus { Id = Control.Record.Current(node.Number), Health = NodeHealth.Running, Membership = Membership.None }
                : null);

        public Task<bool> WakeNodesAsync() => Task.FromResult(false);

        public Task StartAsync(NodeId node) => Task.CompletedTask;

        public Task RenewAsync(NodeId node) => Task.CompletedTask;

        public Task RequestAsync(NodeId leader, LeaderRequest request) => Task.CompletedTask;

        public void Log(Urgency urgency, string message)
        {
        }

        private static string NameOf(char silo) => $"{char.ToUpperInvariant(silo)}";

        private SiloTraits TraitsOf(char silo) => new(NameOf(silo))
        {
            Machines = char.IsUpper(silo) ? [Machine] : [],
            KeepsSpread = silo == Earlier ? null : KeepsSpread,
        };
    }
}
