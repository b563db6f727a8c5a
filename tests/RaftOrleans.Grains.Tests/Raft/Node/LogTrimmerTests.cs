using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Silos;

[Tier(Tier.Gate)]
public class LogTrimmerTests
{
    [Fact]
    public async Task A_sleeping_group_on_a_crowded_silo_drops_its_log_and_keeps_its_state()
    {
        await using RaftCluster cluster = await RaftCluster.StartAsync(1);
        TestGroup[] others = await TestGroup.CrowdAsync(cluster.Lab);
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);
        for (int value = 1; value <= LogTrimmer.LeastEntries; value++)
        {
            await group.SetAsync("k", value);
        }

        await group.UntilAsync(
            static status => status.Nodes.All(static node => node.IsAsleep && node.FirstIndex > LogTrimmer.LeastEntries), "all logs are trimmed");

        Assert.All((await others[0].Lab.GetStatusAsync()).Nodes, static node => Assert.Equal(1, node.FirstIndex));
        await Task.WhenAll(Enumerable.Range(1, 3).Select(number => group.Lab.RestartAsync(NodeId.Of(number))));
        Assert.Equal($"{LogTrimmer.LeastEntries}", await group.GetAsync("k"));
    }
}
