using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

public class MaelstromFaultTests
{
    private static readonly MaelstromOptions Options = new() { Command = [], Time = TimeSpan.FromMinutes(10), Faults = MaelstromFaults.Kinds, Nodes = 5 };

    [Fact]
    public void The_same_seed_plans_the_same_faults()
    {
        Assert.Equal(MaelstromFaults.Plan(Options), MaelstromFaults.Plan(Options));
        Assert.NotEqual(MaelstromFaults.Plan(Options), MaelstromFaults.Plan(Options with { Seed = 2 }));
    }

    [Fact]
    public void Every_kind_of_fault_comes_and_ends_before_it_comes_again()
    {
        IReadOnlyList<PlannedMaelstromFault> plan = MaelstromFaults.Plan(Options);

        Assert.Equal(MaelstromFaults.Kinds, plan.Aggregate(FaultKinds.None, (kinds, fault) => kinds | fault.Kind));
        Assert.All(plan, fault => Assert.InRange(fault.Until, fault.From, Options.Time));
        Assert.All(plan.GroupBy(fault => fault.Kind), kind =>
            Assert.All(kind.Zip(kind.Skip(1)), pair => Assert.True(pair.First.Until <= pair.Second.From)));
    }

    [Fact]
    public void A_single_node_has_no_links_that_could_fail() => Assert.All(
        MaelstromFaults.Plan(Options with { Nodes = 1 }), fault => Assert.True(fault.Kind is FaultKinds.Crashes or FaultKinds.Pauses));

    [Fact]
    public void Most_faults_are_about_the_node_that_served_last()
    {
        MaelstromFault[] pauses = [.. MaelstromFaults.Plan(Options with { Faults = FaultKinds.Pauses, Time = MaelstromOptions.MaxTime })
            .Select(fault => MaelstromFaults.Draw(fault, Options, NodeId.Of(4)))];

        Assert.InRange(pauses.Count(fault => fault.Nodes.Single() == NodeId.Of(4)) / (double)pauses.Length, 0.65, 0.85);
    }

    [Fact]
    public void A_fault_says_what_it_does()
    {
        string[] words = [.. MaelstromFaults.Plan(Options).Select(fault => MaelstromFaults.Draw(fault, Options, null).Words)];

        Assert.Contains("all nodes crash", words);
        Assert.Contains("n2 is frozen", words);
        Assert.Contains("partition ring around n3", words);
        Assert.Contains(words, word => word.StartsWith("no message from n", StringComparison.Ordinal));
        Assert.Contains(words, word => word.StartsWith("all links: drop 0.", StringComparison.Ordinal));
    }
}
