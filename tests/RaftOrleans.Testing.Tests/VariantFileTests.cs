using Variants;

namespace RaftOrleans.Testing.Tests;

/// <summary>A variant of Raft runs on TestingHost.</summary>
[Tier(Tier.Gate)]
public sealed class VariantFileTests
{
    [Fact]
    public async Task Disjoint_quorums_lose_a_committed_entry()
    {
        new DisjointQuorums().Register();

        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(() => RaftTestCluster.RunScenarioAsync("disjoint.yaml"));

        Assert.Contains("can elect without it", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_held_group_runs_the_variant_of_its_options()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync();

        RaftTestGroup group = await cluster.CreateHeldGroupAsync(nodes: 4, options: new FlexibleQuorums().ApplyTo);

        Assert.Equal("flexible-quorums", (await cluster.Lab.Group(group.Name).GetStatusAsync()).Variant);
    }
}
