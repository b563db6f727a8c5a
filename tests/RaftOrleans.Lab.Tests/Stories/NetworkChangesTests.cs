using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Tests;

public sealed class NetworkChangesTests
{
    [Theory]
    [InlineData("heal", "all links are restored")]
    [InlineData("isolate n2", "n2 is cut off from the other nodes")]
    [InlineData("partition n1,n3", "n1 and n3 are cut off from the other nodes")]
    [InlineData("partition n1 | n2,n3", "the network is partitioned (n1 | n2,n3)")]
    [InlineData("n1: link to n2 clogged", "the link from n1 to n2 is clogged")]
    [InlineData("n1: link to n2: drop 0.5, delay 5ms", "the link from n1 to n2 is disturbed (drop 0.5, delay 5ms)")]
    [InlineData("n1: link to n2: no faults", "the link from n1 to n2 is no longer disturbed")]
    [InlineData("something new", "the network changes (something new)")]
    public void A_recorded_change_becomes_a_clause(string recorded, string clause) =>
        Assert.Equal(clause, Narrator.Network(Step(recorded)));

    [Fact]
    public void Links_share_a_clause_only_while_no_other_change_comes_between_them()
    {
        string[] recorded =
            ["n1: link to n2 cut", "n1: link to n3 cut", "heal", "n1: link to n4 cut", "n2: link to n4 cut", "n2: link to n1 restored"];

        Assert.Equal(
            [
                "the links from n1 to n2 and n3 are cut",
                "all links are restored",
                "the link from n1 to n4 is cut",
                "the link from n2 to n4 is cut",
                "the link from n2 to n1 is restored",
            ],
            Narrator.Network(recorded.Select(Step)));
    }

    private static TraceStep Step(string recorded) =>
        new() { Time = TimeSpan.Zero, Node = NodeId.None, Event = TraceEvents.Network, Why = recorded };
}
