using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Placement;
using Orleans.Storage;
using Orleans.TestingHost;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>Which silo a node is on, when silos come, go, and are told to stop.</summary>
[Tier(Tier.Gate)]
public class PlacementTests
{
    private const string Shared = "shared";

    [Fact]
    public async Task Nodes_that_share_a_silo_move_when_others_have_come()
    {
        await using RaftCluster cluster = await StartAsync(1, NodePlacement.Spread);
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);
        await group.SetAsync("k", 1);

        await cluster.Host.StartSilosAsync(2);

        await group.UntilAsync(
            status => status.Leader.IsMember && status.Nodes.All(node => node.Health == NodeHealth.Running)
                && status.Nodes.Select(node => node.Silo).Distinct().Count() == 3,
            "each node runs on a silo of its own");
        Assert.Equal("1", await group.GetAsync("k"));
    }

    [Fact]
    public async Task Nodes_spread_again_after_a_silo_that_was_lost_and_back_before_anybody_looked()
    {
        await using RaftCluster cluster = await StartAsync(3, NodePlacement.Spread, wakeInterval: TimeSpan.FromHours(1));

        // The test host gives the next silo the name of the last one. The control, which sees that all is well with three silos, must stay.
        InProcessSiloHandle lost = cluster.Host.Silos[^1];
        TestGroup group;
        IControlGrain control;
        do
        {
            group = await TestGroup.CreateAsync(cluster.Lab);
            control = cluster.Grains.GetControl(group.Name);
        }
        while (lost.SiloAddress.Equals(await cluster.Grains.GetGrain<IManagementGrain>(0).GetActivationAddress(control)));

        await SpreadAsync(cluster, group, "each node runs on a silo of its own");
        await cluster.Host.KillSiloAsync(lost);
        await group.UntilAsync(
            status => status.Nodes.All(node => node.Health == NodeHealth.Running && node.Silo != lost.Name), "its node runs elsewhere");
        Assert.Equal(lost.Name, (await cluster.Host.StartAdditionalSiloAsync()).Name);

        await SpreadAsync(cluster, group, "each node runs on a silo of its own again");
    }

    [Fact]
    public async Task A_node_that_was_put_elsewhere_by_a_silo_that_did_not_know_its_place_yet_moves_there()
    {
        Stray stray = new();
        await using RaftCluster cluster = await StartAsync(3, NodePlacement.Spread, TimeSpan.FromHours(1), stray);
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);
        await SpreadAsync(cluster, group, "each node runs on a silo of its own");

        stray.IsNext = true;
        await cluster.Grains.GetNode(group.Name, NodeId.Of(1)).Move();
        await group.UntilAsync(
            status => status.Nodes.All(node => node.Health == NodeHealth.Running) && status.Nodes.Select(node => node.Silo).Distinct().Count() == 2,
            "two nodes share a silo");

        await SpreadAsync(cluster, group, "each node runs on a silo of its own again");
    }

    [Fact]
    public async Task A_node_at_home_is_down_with_its_silo_and_comes_back_with_it()
    {
        await using RaftCluster cluster = await StartAsync(3, NodePlacement.Home);
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);
        await group.SetAsync("k", 1);
        GroupStatus before = await group.ConvergedAsync();
        Assert.Equal(3, before.Nodes.Select(node => node.Silo).Distinct().Count());

        InProcessSiloHandle lost = cluster.Host.Silos[^1];
        NodeId node = before.Nodes.Single(node => node.Silo == lost.Name).Id;
        await cluster.Host.KillSiloAsync(lost);
        GroupStatus without = await group.UntilAsync(
            status => status.Leader.IsMember && status.Leader != node && status.Node(node).Health == NodeHealth.Unreachable,
            $"{node} is down and another node leads");
        await group.SetAsync("k", 2);
        Assert.Equal(lost.Name, without.Node(node).Silo);
        Assert.All(without.Nodes, other => Assert.Equal(before.Node(other.Id).Silo, other.Silo));

        // The test host gives the next silo the name that has become free.
        Assert.Equal(lost.Name, (await cluster.Host.StartAdditionalSiloAsync()).Name);
        GroupStatus after = await group.UntilAsync(
            status => status.Nodes.All(node => node.Health == NodeHealth.Running), $"{node} is back");
        Assert.Equal(lost.Name, after.Node(node).Silo);
    }

    [Fact]
    public async Task A_node_at_home_that_a_caller_has_put_elsewhere_meanwhile_comes_back_with_its_silo()
    {
        Stray stray = new();
        await using RaftCluster cluster = await StartAsync(3, NodePlacement.Home, stray: stray);
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);
        GroupStatus before = await group.ConvergedAsync();
        InProcessSiloHandle lost = cluster.Host.Silos[^1];
        NodeId node = before.Nodes.Single(node => node.Silo == lost.Name).Id;

        await cluster.Host.KillSiloAsync(lost);
        await group.UntilAsync(status => status.Node(node).Health == NodeHealth.Unreachable, $"{node} is down");
        stray.IsNext = true;
        await group.UntilAsync(
            _ =>
            {
                cluster.Grains.GetNode(group.Name, node).GetStatus().Ignore();
                return !stray.IsNext;
            },
            $"{node} has been put on another silo");

        Assert.Equal(lost.Name, (await cluster.Host.StartAdditionalSiloAsync()).Name);
        GroupStatus after = await group.UntilAsync(status => status.Nodes.All(node => node.Health == NodeHealth.Running), $"{node} is back");
        Assert.Equal(lost.Name, after.Node(node).Silo);
    }

    [Fact]
    public async Task A_silo_that_is_told_to_stop_hands_the_leadership_over_first()
    {
        await using RaftCluster cluster = await StartAsync(3, NodePlacement.Spread);
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);

        // From now on no follower notices within the test that a leader is gone.
        await group.Lab.ChangeOptionsAsync(TestGroup.Options with
        {
            ElectionTimeoutMin = TestGroup.Patience * 4,
            ElectionTimeoutMax = TestGroup.Patience * 5,
        });
        await group.SetAsync("k", 1);
        GroupStatus before = await group.ConvergedAsync();
        InProcessSiloHandle stopped = cluster.Host.Silos.Single(silo => silo.Name == before.Node(before.Leader).Silo);
        OrleansLab lab = cluster.Host.Silos.First(silo => silo != stopped).ServiceProvider.GetRequiredService<OrleansLab>();

        await cluster.Host.StopSiloAsync(stopped);

        TestGroup same = TestGroup.Of(lab, group.Name);
        GroupStatus after = await same.UntilAsync(
            status => status.Leader.IsMember && status.Leader != before.Leader, "another node leads");
        Assert.Equal(before.Node(before.Leader).Term + 1, after.Node(after.Leader).Term);
        await same.SetAsync("k", 2);
    }

    /// <summary>Wakes the control until the nodes are on three silos.</summary>
    private static async Task SpreadAsync(RaftCluster cluster, TestGroup group, string what)
    {
        bool isSpread = await cluster.Lab.WaitUntilAsync(
            async () =>
            {
                await cluster.Grains.GetControl(group.Name).Wake();
                GroupStatus status = await group.Lab.GetStatusAsync();
                return status.Nodes.All(node => node.Health == NodeHealth.Running)
                    && status.Nodes.Select(node => node.Silo).Distinct().Count() == 3;
            },
            TestGroup.Patience);
        Assert.True(isSpread, $"waited {TestGroup.Patience.TotalSeconds} s until {what}");
    }

    private static Task<RaftCluster> StartAsync(int silos, NodePlacement placement, TimeSpan? wakeInterval = null, Stray? stray = null)
    {
        FaultyStorage storage = new();
        return RaftCluster.StartAsync(
            silos,
            options =>
            {
                options.StorageProvider = Shared;
                options.Placement = placement;
                options.WakeInterval = wakeInterval ?? TimeSpan.FromMilliseconds(500);
            },
            silo =>
            {
                silo.Services.AddKeyedSingleton<IGrainStorage>(Shared, storage);
                if (stray is not null)
                {
                    silo.Services.AddKeyedSingleton<IPlacementDirector>(
                        typeof(NodePlacementStrategy),
                        (services, _) => new StrayDirector(ActivatorUtilities.CreateInstance<NodePlacementDirector>(services), stray));
                }
            });
    }

    /// <summary>Whether the next node that is put somewhere goes astray.</summary>
    private sealed class Stray
    {
        public bool IsNext { get; set; }
    }

    /// <summary>Puts nodes where they belong, but for those that go astray.</summary>
    private sealed class StrayDirector(NodePlacementDirector director, Stray stray) : IPlacementDirector
    {
        public async Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
        {
            if (!stray.IsNext)
            {
                return await director.OnAddActivation(strategy, target, context);
            }

            SiloAddress? place = null;
            try
            {
                place = await director.OnAddActivation(strategy, target, context);
            }
            catch (SiloUnavailableException)
            {
                // Its own silo is lost.
            }

            stray.IsNext = false;
            return context.GetCompatibleSilos(target).First(silo => !silo.Equals(place));
        }
    }
}
