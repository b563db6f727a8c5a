using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>A silo with its nodes' disks in files ends, and another begins on the same directory.</summary>
[Tier(Tier.Gate)]
public sealed class FileRestartTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private int _starts;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task All_groups_are_there_again_with_members_incarnations_options_and_data()
    {
        RaftOptions changed = TestGroup.Options with { SnapshotEntries = 77 };
        await using (RaftCluster cluster = await StartAsync())
        {
            TestGroup kept = await CreateAsync(cluster, "kept", 3);
            await CreateAsync(cluster, "counter", 1, StateMachineRegistry.Counter);
            await CreateAsync(cluster, "deleted", 1);
            await kept.SetAsync("x", 1);
            await kept.Lab.ChangeOptionsAsync(changed);
            NodeId wiped = await kept.FollowerAsync();
            await kept.Lab.WipeAsync(wiped);
            await kept.Lab.RestartAsync(wiped);
            await kept.SetAsync("x", 2);
            await cluster.Lab.DeleteGroupAsync("deleted");
        }

        await using (RaftCluster cluster = await StartAsync())
        {
            Assert.Equal(["counter", "kept"], await cluster.Lab.GetGroupsAsync());
            TestGroup kept = TestGroup.Of(cluster.Lab, "kept");
            await kept.LeaderAsync();
            GroupStatus status = await kept.Lab.GetStatusAsync();

            Assert.Equal("2", await kept.GetAsync("x"));
            Assert.Equal(changed, await kept.Lab.GetOptionsAsync());
            Assert.Equal([0, 0, 1], status.Nodes.Select(node => node.Id.Incarnation).Order());
            Assert.All(status.Nodes, node => Assert.Equal("start 2", node.Silo));
            Assert.Equal(StateMachineRegistry.Counter, await cluster.Lab.Group("counter").GetStateMachineAsync());
        }
    }

    /// <summary>Orleans gives a silo without a configured name another one with each start.</summary>
    private Task<RaftCluster> StartAsync() => RaftCluster.StartAsync(1, configureSilo: silo =>
    {
        silo.Services.PostConfigure<SiloOptions>(options => options.SiloName = $"start {++_starts}");
        silo.AddRaftFiles(WriteAheadLog.Open(_directory.Path));
    });

    private static async Task<TestGroup> CreateAsync(
        RaftCluster cluster, string name, int nodes, string machine = StateMachineRegistry.KeyValue)
    {
        await cluster.Lab.CreateGroupAsync(
            new GroupSpecification { Name = name, Nodes = nodes, Options = TestGroup.Options, StateMachine = machine });
        TestGroup group = TestGroup.Of(cluster.Lab, name);
        await group.LeaderAsync();
        return group;
    }
}
