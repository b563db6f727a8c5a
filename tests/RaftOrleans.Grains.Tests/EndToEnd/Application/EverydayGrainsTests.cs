namespace RaftOrleans.Grains.Tests.Application;

/// <summary>An application names its grains as it likes.</summary>
[Collection(nameof(OneSilo))]
[Tier(Tier.Gate)]
public sealed class EverydayGrainsTests(OneSilo silo)
{
    [Theory]
    [InlineData("echo")]
    [InlineData("control")]
    [InlineData("eventfeed")]
    [InlineData("groupdirectory")]
    [InlineData("raftnode")]
    public async Task Grains_with_everyday_names_work_beside_raft_groups(string type)
    {
        IEverydayGrain grain = silo.Cluster.Grains.GetGrain(GrainId.Create(type, "mine")).AsReference<IEverydayGrain>();

        Assert.Equal(type, await grain.NameAsync());

        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1);
        await group.SetAsync("k", 1);
    }
}
