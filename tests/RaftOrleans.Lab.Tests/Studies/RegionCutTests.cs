using static RaftOrleans.Lab.Tests.Studies.Measured;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>Clients share the cuts and delays of their region.</summary>
[Tier(Tier.Gate)]
public sealed class RegionCutTests
{
    private const string Head = "group: { nodes: 5 }, network: { delay: 2ms, regions: [a, a, a, b, b], "
        + "delays: { a: { b: 10ms, c: 5ms }, b: { a: 20ms, c: 5ms } } }";

    private const string Between = "from: [n1, n2, n3], to: [n4, n5]";

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("region: b", "partition: [[n4, n5]]", 0.6)]
    [InlineData("region: b", $"cut: {{ {Between}, oneWay: true }}", 0.6)]
    [InlineData("region: b", $"clog: {{ {Between} }}", 0.6)]
    [InlineData("region: b", $"link: {{ {Between}, drop: 100% }}", 0.6)]
    [InlineData("region: b, via: nearest, reads: 1", "partition: [[n4, n5]]", 0.6)]
    [InlineData("region: [a, b]", "partition: [[n4, n5]]", 0.8)]
    [InlineData("region: a", "partition: [[n4, n5]]", 1)]
    [InlineData("region: c", "partition: [[n4, n5]]", 1)]
    [InlineData("region: b, consistency: stale, reads: 1", "partition: [[n4, n5]]", 1)]
    [InlineData("region: b", "isolate: n4", 1)]
    [InlineData("region: b", "crash: [n4, n5]", 1)]
    [InlineData("region: b", $"cut: {{ {Between}, messages: Entries }}", 1)]
    public void A_fault_of_four_in_ten_seconds(string workload, string fault, double availability) => Assert.Equal(
        availability,
        Once($"{Head}, workload: {{ rate: 50, {workload} }}", $"transfer: n1, measure, {{ {fault}, for: 4s }}, wait: 6s")
            .Availability!.Value,
        tolerance: availability == 1 ? 0 : 0.04);

    [Theory]
    [InlineData("addNode: N", 80)]
    [InlineData("addNode: N, members: { learn: N }", 2)]
    [InlineData("addNode: N, members: { add: N }, wait: 1s, members: { remove: N, joint: true }", 80)]
    [InlineData("addNode: N, members: { learn: N }, wipe: N, restart: n4", 80)]
    [InlineData("addNode: N, members: { learn: N }, wipe: N, restart: n4, members: { learn: n4, remove: N }", 2)]
    public void The_nearest_node_is_a_member_of_the_moment(string steps, int ms)
    {
        const string head = "network: { delay: 1ms, regions: [a, a, a, b], delays: { a: { b: 40ms } } }, "
            + "workload: { rate: 50, region: b, consistency: stale }";

        Assert.Equal(ms, Once(head, $"{steps}, measure, wait: 1s").ReadP50Ms);
    }

    [Theory]
    [InlineData("b", "transfer: n1", 20 + 4 + 10)]
    [InlineData("b", "transfer: n4", 2 + 20 + 10 + 2)]
    [InlineData("b", "transfer: n1, cut: { from: n1, to: [n4, n5] }, wait: 3s", 20 + 2 + 4 + 2 + 10)]
    [InlineData("c", "transfer: n1", 5 + 4 + 5)]
    public void A_write_takes_each_direction_and_each_detour(string region, string steps, int ms) => Assert.InRange(
        Once($"{Head}, workload: {{ rate: 50, region: {region} }}", $"{steps}, measure, wait: 2s").WriteP50Ms!.Value, ms, ms + 1);
}
