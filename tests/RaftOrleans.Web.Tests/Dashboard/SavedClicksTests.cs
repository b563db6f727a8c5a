using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

[Tier(Tier.Gate)]
public sealed class SavedClicksTests
{
    [Fact]
    public async Task The_actions_of_the_dashboard_are_saved()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        TimeProvider time = TimeProvider.System;
        using DashboardState state = new(lab, new GroupWatches(lab, time), new GroupActivities(lab, time), new FakeAddress(""));

        ProposalAnswer written = await state.Group.ProposeAsync(KeyValueCommand.Set("x", "1"));
        await state.Group.CrashAsync(written.Leader);
        await new GroupActions(state, new PageMessages()).BringBackAsync();

        Assert.Matches("(?s)set: { key: x.*crash: leader(?!.*heal).*restart: L", (await ScenarioSaver.SaveAsync(lab, "default")).Text);
    }
}
