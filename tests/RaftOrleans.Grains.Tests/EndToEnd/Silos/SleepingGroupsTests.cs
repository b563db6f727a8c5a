using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Silos;

[Collection(nameof(ThreeSilos))]
[Tier(Tier.Gate)]
public class SleepingGroupsTests(ThreeSilos silos)
{
    [Theory]
    [InlineData("crash")]
    [InlineData("pause")]
    [InlineData("isolate")]
    public async Task A_sleeping_group_replaces_its_leader_without_a_call(string fault)
    {
        await using TestGroup group = await TestGroup.CreateAsync(silos.Cluster.Lab);
        await group.SetAsync("k", 1);
        NodeId leader = (await AsleepAsync(group)).Leader;

        await (fault switch
        {
            "crash" => group.Lab.CrashAsync(leader),
            "pause" => group.Lab.PauseAsync(leader),
            _ => group.Lab.PartitionAsync([[leader]]),
        });
        await group.LeaderAsync(otherThan: leader);
        await (fault switch
        {
            "crash" => group.Lab.RestartAsync(leader),
            "pause" => group.Lab.ResumeAsync(leader),
            _ => group.Lab.HealAsync(),
        });

        await AsleepAsync(group);
        Assert.Equal("1", await group.GetAsync("k"));
    }

    [Fact]
    public async Task A_group_wakes_for_a_user_who_reads_its_events()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silos.Cluster.Lab);
        await AsleepAsync(group);

        Assert.NotEmpty(await group.Lab.EventsAsync(follow: false).ToListAsync());

        await group.UntilAsync(static status => !status.Nodes.Any(static node => node.IsAsleep), "all nodes are awake");
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Groups_sleep_without_a_lost_silo_and_give_it_leaders_when_it_is_back()
    {
        const int groups = 45;
        FaultyStorage storage = new();
        await using RaftCluster cluster = await RaftCluster.StartAsync(
            3,
            static options => (options.StorageProvider, options.Placement) = ("shared", NodePlacement.Home),
            silo => silo.Services.AddKeyedSingleton<IGrainStorage>("shared", storage));
        for (int group = 0; group < groups; group++)
        {
            await cluster.Lab.CreateGroupAsync(new GroupSpecification { Name = $"g{group}", Options = TestGroup.Options });
        }

        await AllAsleepAsync(3);
        await cluster.Host.KillSiloAsync(cluster.Host.Silos[^1]);
        await AllAsleepAsync(2);
        await cluster.Host.StartAdditionalSiloAsync();
        await AllAsleepAsync(3);

        async Task AllAsleepAsync(int living)
        {
            IReadOnlyList<LeaderCount> counts = [];
            Assert.True(await cluster.Lab.WaitUntilAsync(AreEvenAsync, TestGroup.Patience * 3), string.Join(", ", counts));

            async Task<bool> AreEvenAsync()
            {
                try
                {
                    counts = await cluster.Lab.CountLeadersAsync();
                }
                catch (LabException)
                {
                    // The list of groups was on the lost silo.
                    return false;
                }

                return counts.Count == living && counts.Sum(static silo => silo.Asleep) == groups
                    && counts.Max(static silo => silo.Leaders) - counts.Min(static silo => silo.Leaders) <= LeaderBalancer.Tolerance;
            }
        }
    }

    private static Task<GroupStatus> AsleepAsync(TestGroup group) =>
        group.UntilAsync(static status => status.Leader.IsMember && status.Nodes.All(static node => node.IsAsleep), "all nodes sleep");
}
