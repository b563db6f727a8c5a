using System.Text.RegularExpressions;
using RaftOrleans.Lab.Tests.Studies;

namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>Steps take a region for its nodes. n1 to n3 are in us, n4 and n5 in eu, and n6 in asia.</summary>
public sealed class RegionStepTests
{
    private const string Head = "group: { nodes: 6 }, network: { regions: [us, us, us, eu, eu, asia], "
        + "delays: { us: { eu: 5ms, asia: 5ms }, eu: { asia: 5ms } } }";

    [Theory]
    [InlineData("crash: eu", 4, 5)]
    [InlineData("crash: [asia, eu]", 6, 4, 5)]
    [InlineData("crash: n4, crash: eu", 5)]
    [InlineData("crash: n4, restart: eu", 4)]
    [InlineData("addNode: N, pause: us", 1, 2, 3, 7)]
    [InlineData("pick: { eu: n1 }, crash: eu", 1)]
    [InlineData("pick: { far: eu }, crash: far", 4, 5)]
    [InlineData("pause: asia", 6)]
    public void A_fault_meets_the_nodes_of_the_region(string steps, params int[] nodes) =>
        Assert.Equal(nodes, Regex.Matches(Run(steps).Timeline[^2].What, @"\bn(\d)\b").Select(static node => node.Groups[1].Value[0] - '0'));

    [Fact]
    public void A_side_keeps_its_crashed_node_and_facts_take_regions() => Assert.All(
        Run("""
            transfer: n1, crash: n2, partition: [[us, asia], eu], restart: n2, set: { key: x, value: 1 },
            expect: { value: { key: x, is: 1, of: [us, asia] } }, expect: { value: { key: x, absent: true, of: eu } },
            transfer: asia, crash: eu, expect: { process: { of: eu, is: crashed } }, expect: { voters: [us, eu, asia] }
            """).Expectations,
        static one => Assert.Equal(ScenarioVerdict.Held, one.Verdict));

    [Theory]
    [InlineData("transfer: eu", "is 'eu', which may be several nodes")]
    [InlineData("crash: asai", "asia")]
    public void A_wrong_region_is_named(string step, string error) =>
        Assert.Contains(error, Assert.Throws<ScenarioFormatException>(() => Measured.File(Head, step)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("eu", FaultCoverage.Covered)]
    [InlineData("us", FaultCoverage.Beyond)]
    internal void The_model_counts_each_corrupt_disk_of_a_region(string region, FaultCoverage coverage) =>
        Assert.Equal(coverage, Measured.File(Head, $"disk: {{ node: {region}, corrupt: true }}").Model[ScenarioFault.Corruption]);

    private static ScenarioResult Run(string steps) => ScenarioRunner.RunSimulated(Measured.File(Head, steps));
}
