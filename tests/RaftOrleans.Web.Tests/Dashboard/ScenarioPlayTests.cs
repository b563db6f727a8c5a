using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Scenarios as the dashboard lists and runs them.</summary>
[Tier(Tier.Gate)]
public sealed class ScenarioPlayTests
{
    [Fact]
    public async Task An_entry_knows_its_number_its_sections_and_where_it_cannot_run()
    {
        IReadOnlyList<ScenarioEntry> book = await ScenarioBook.ReadAsync();
        ScenarioEntry figure = book.Single(entry => entry.Scenario.Name == "figure-8");
        Assert.Equal("7a", figure.Number);
        Assert.Equal(["paper 5.4.2"], figure.Sections);
        Assert.True(figure.Matches("7"));
        Assert.True(figure.Matches("5.4.2"));
        Assert.True(figure.Matches("earlier TERM"));
        Assert.False(figure.Matches("earlier frozen"));
        Assert.Null(figure.WhyNot("simulated", "orleans"));
        Assert.Null(figure.WhyNot("orleans", "orleans"));
        Assert.NotNull(book.Single(entry => entry.Scenario.Name == "lying-fsync").WhyNot("orleans", "orleans"));

        ScenarioEntry silo = book.Single(entry => entry.Scenario.Name == "silo-loses-records");
        Assert.NotNull(silo.WhyNot("simulated", "orleans"));
        Assert.NotNull(silo.WhyNot("orleans", "simulated"));
        Assert.Null(silo.WhyNot("orleans", "orleans"));
    }

    [Fact]
    public async Task The_list_begins_with_the_first_lecture() => Assert.Equal(
        ["leader-crash", "split-leader-in-minority", "figure-7", "figure-8", "figure-8-broken", "returning-follower-plain"],
        (await ScenarioBook.ReadAsync()).Take(6).Select(static entry => entry.Scenario.Name));

    [Theory]
    [InlineData("leader-crash", "in real time")]
    [InlineData("figure-8", "in virtual time")]
    public void The_card_says_in_which_time_a_scenario_runs_on_Orleans(string name, string time) =>
        Assert.Contains(time, ScenarioTexts.HintOf(ScenarioPlays.Orleans, ScenarioLibrary.Shipped.Load(name)), StringComparison.Ordinal);

    [Fact]
    public async Task Only_a_few_run_at_once_and_one_that_is_stopped_makes_room()
    {
        // In the world of the host, which is live here, so that they take a while.
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.Clock.PauseAsync();
        ScenarioPlays plays = new(lab, new KeptFiles());
        Scenario scenario = ScenarioLibrary.Shipped.Load("leader-crash");
        List<ScenarioPlay> running = [.. Enumerable.Range(0, ScenarioPlays.MostAtOnce).Select(_ => plays.Start(scenario, ScenarioPlays.Orleans, 1))];
        LabException refused = Assert.Throws<LabException>(() => plays.Start(scenario, ScenarioPlays.Simulated, 1));
        Assert.Equal(LabFailure.Conflict, refused.Reason);
        Assert.All(running, static play => Assert.True(play.IsRunning));

        // Whoever has one of them may begin another in its place at once.
        running[0].Stop();
        running[0] = plays.Start(scenario, ScenarioPlays.Orleans, 2);

        running.ForEach(static play => play.Stop());
        await Deadlines.UntilAsync("both to end", () => running.TrueForAll(static play => !play.IsRunning));
        await lab.Clock.ResumeAsync();
        await Deadlines.UntilAsync("their groups to go", async () => (await lab.GetGroupsAsync()).Count == 0);

        ScenarioPlay last = plays.Start(scenario, ScenarioPlays.Simulated, 1);
        await Deadlines.UntilAsync("the result", () => last.Result is not null);
        Assert.True(last.Result!.Held);
        Assert.Equal(last.Result.Timeline, last.Timeline);
    }
}
