using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The picture of a lesson marks what its sentences name.</summary>
[Tier(Tier.Gate)]
public sealed class LessonSpotlightTests
{
    /// <summary>An entry is written as its node and its index.</summary>
    [Theory]
    [InlineData("figure-8", "Is \"tea\" committed?", "n1 n2 n3", "n1:3 n2:3 n3:3", "")]
    [InlineData("figure-8", "sends it to n2", "n1 n2", "n1:3", "n1>n2")]
    [InlineData("figure-8", "entry of its own at index 3, where", "n1 n5", "n1:3 n2:3 n5:3", "")]
    [InlineData("figure-8", "has replaced \"tea\" on n3", "n3 n5", "n1:3 n2:3", "")]
    [InlineData("figure-8", "ended with entry 3 of term 2", "n1 n3 n4 n5", "n3:3 n5:3", "")]
    [InlineData("figure-8-broken", "(d) Yes. The last entry", "n3 n4 n5", "n3:3 n4:2 n5:3", "")]
    public async Task A_sentence_marks_its_nodes_entries_and_messages(string scenario, string words, string nodes, string entries, string messages)
    {
        await using OpenedWorld world = await OpenAsync(scenario);
        LessonMoment moment = world.Lesson!.Moments.First(moment => moment.Sayings[0].Contains(words, StringComparison.Ordinal));
        Spotlight spotlight = await SpotlightAsync(world, moment with { Lines = [] });
        Assert.Equal(nodes, string.Join(' ', spotlight.Nodes.Order()));
        Assert.Equal(entries, string.Join(' ', spotlight.Entries.Order().Select(static cell => $"{cell.Node}:{cell.Index}")));
        Assert.Equal(messages, string.Join(' ', spotlight.Messages.Select(static message => $"{message.From}>{message.To}")));
    }

    [Fact]
    public async Task The_line_about_a_candidate_marks_its_requests_to_all_other_nodes()
    {
        await using OpenedWorld world = await OpenAsync("leader-crash");
        LessonMoment moment = world.Lesson!.Moments.First(static moment => moment.Lines.Any(IsCandidacy));
        Spotlight spotlight = await SpotlightAsync(world, moment with { Lines = [moment.Lines.First(IsCandidacy)] });
        NodeId candidate = Assert.Single(spotlight.Nodes);
        Assert.Equal(
            world.Lesson.Nodes.Where(node => node != candidate).Select(node => new NamedMessage(candidate, node, ClusterTexts.AsksForVote)),
            spotlight.Messages);

        static bool IsCandidacy(LessonLine line) => line.Words.EndsWith("asks the others for their votes.", StringComparison.Ordinal);
    }

    [Fact]
    public void A_name_is_no_part_of_a_longer_one()
    {
        Spotlight spotlight = new() { Phrases = ["n1", "tea"] };
        Assert.Equal(["Tea", "n1"], spotlight.Split("Tea, instead of n10 and n1.2, is on n1.").Where(static part => part.IsName).Select(static part => part.Text));
    }

    /// <summary>Colours mean terms and conflicts in the logs.</summary>
    [Fact]
    public void No_scenario_writes_the_name_of_a_colour() => Assert.All(
        ScenarioLibrary.Shipped.Files, static file => Assert.DoesNotMatch(@"value: (red|green|blue|orange|yellow)\b", File.ReadAllText(file)));

    private static Task<OpenedWorld> OpenAsync(string scenario) =>
        new RunOpener(new SavedRuns(), new StateMachineRegistry()).OpenAsync(new RunAddress(null, scenario, null, null));

    private static async Task<Spotlight> SpotlightAsync(OpenedWorld world, LessonMoment moment)
    {
        await world.Lab.VisitAsync(moment.Point);
        ILabGroup group = world.Lab.Group(GroupSpecification.DefaultName);
        GroupSample sample = new(1, await group.GetStatusAsync(), await group.GetNetworkAsync(), null, [], [])
        {
            UnderWay = [.. (await world.Lab.Stepping.GetPendingAsync()).Where(static step => !step.IsLost)],
        };
        return LessonSpotlight.Of(moment, sample, await new LogReader(group).ReadAsync(sample.Status, 1, 5));
    }
}
