using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>The narrator counts by the quorums of a variant.</summary>
public sealed class VariantStoryTests
{
    private static readonly Membership Four = Membership.Of(Enumerable.Range(1, 4).Select(NodeId.Of));

    public VariantStoryTests()
    {
        new HalfCommits().Register();
        new HeavyFirst().Register();
    }

    [Theory]
    [InlineData(null, "3 of 4 voters", "3 of 4 voters")]
    [InlineData("half-commits", "3 of 4 voters", "2 of 4 voters")]
    [InlineData("heavy-first", "a quorum of 4 voters, such as n1 and n2", "a quorum of 4 voters, such as n1 and n2")]
    [InlineData("not-loaded", "a quorum of 4 voters", "a quorum of 4 voters")]
    public void A_quorum_is_told_as_a_count_only_if_it_is_one(string? variant, string toElect, string toCommit) =>
        Assert.Equal((toElect, toCommit), (Quorum.ToElect(Four, variant).Needed, Quorum.ToCommit(Four, variant).Needed));

    [Theory]
    [InlineData("standard", "No. n1 and n2 are left")]
    [InlineData("heavy-first", "Yes. n1 and n2 are left")]
    public void A_lesson_answers_by_the_quorums_of_its_group(string variant, string answer)
    {
        Scenario scenario = ScenarioFile.Parse(
            $$"""
            group: { nodes: 4, variant: {{variant}} }
            steps: [{ when: { leader: agreed } }, { transfer: n1 }, { wait: 1s }, { crash: [n3, n4] }, { wait: 1s }, { restart: all }]
            """,
            "own.yaml");

        Lesson lesson = Lesson.Of(scenario, ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { RecordsAll = true }));

        string[] lines = [.. lesson.Moments.SelectMany(static moment => moment.Lines).Select(static line => line.Words)];
        Assert.Contains(lesson.Moments, moment => moment.Answer?.StartsWith(answer, StringComparison.Ordinal) == true);
        Assert.Equal(variant == "standard", lines.Any(static line => line.Contains("majority", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_scenario_runs_the_chosen_variant_and_so_do_the_links_of_its_steps()
    {
        await using SimulatedLab host = SimulatedLab.Start();
        Scenario scenario = ScenarioLibrary.Shipped.Load("split-leader-in-minority");
        ScenarioPlay play = new ScenarioPlays(host, new KeptFiles()).Start(scenario, ScenarioPlays.Simulated, 1, variant: "half-commits");
        await Deadlines.UntilAsync("the end of the run", () => !play.IsRunning);
        Dictionary<string, string?> link = new(play.At(play.Timeline[0])!.ToParameters());

        await using OpenedWorld world = await new RunOpener(new(), new()).OpenAsync(RunAddress.From(link.GetValueOrDefault));

        Assert.Contains("--variant half-commits", await play.Report!.MakeAsync(), StringComparison.Ordinal);
        Assert.Equal("half-commits", (await world.Lab.Group("default").GetStatusAsync()).Variant);
    }

    private sealed class HalfCommits : RaftVariant
    {
        public override string Name => "half-commits";

        public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => 2 * nodes.Count >= voters.Count;
    }

    private sealed class HeavyFirst : RaftVariant
    {
        public override string Name => "heavy-first";

        public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => 2 * Weight(nodes) > Weight(voters);

        public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => Elects(nodes, voters);

        private static int Weight(IReadOnlyList<NodeId> nodes) => nodes.Sum(static node => node.Number == 1 ? 2 : 1);
    }
}
