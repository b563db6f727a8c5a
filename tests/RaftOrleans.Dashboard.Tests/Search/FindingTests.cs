using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>What is shown of known bugs.</summary>
[Tier(Tier.Gate)]
public sealed class FindingTests
{
    private readonly SavedRuns _runs = new();

    [Theory]
    [InlineData("up-to-date-by-index")]
    [InlineData("read-before-own-commit")]
    [InlineData("same-seed")]
    public async Task The_smallest_run_of_a_bug_is_told_and_its_world_is_entered_when_it_is_to_be_seen(string bug)
    {
        SearchFinding finding = (await new KnownFindings(_runs, new KeptFiles()).FindAsync(BrokenRule.Find(bug)!))!;
        Assert.Contains(finding.Violation.Property, BrokenRule.Find(bug)!.Oracles);
        Assert.StartsWith(ChecksTexts.Name(finding.Violation.Property), finding.Lesson.Moments[^1].Lines[^1].Words, StringComparison.Ordinal);

        await using OpenedWorld world = await new RunOpener(_runs, new StateMachineRegistry()).OpenAsync(finding.Address);
        ClockStatus clock = await world.Lab.Clock.GetStatusAsync();
        Assert.Equal((finding.Violation.Time, true), (clock.Now, clock.IsPaused));
        Assert.Equal(finding.Address.Point, clock.Point);
        IReadOnlyList<PropertyCheck> lights = await new SafetyWatch(world.Lab.Group("default")).LookAsync();
        Assert.Contains(lights, light => light.Property == finding.Violation.Property && light.State == CheckState.Violated);
        if (finding.Violation.Property == SafetyProperty.LeaderCompleteness)
        {
            ILabGroup group = world.Lab.Group("default");
            Assert.Equal([finding.Violation], await group.GetViolationsAsync());

            // And it is to be read how it came to that.
            List<LabEventKind> kinds = [];
            await foreach (LabEvent told in group.EventsAsync(follow: false))
            {
                kinds.Add(told.Kind);
            }

            Assert.Contains(LabEventKind.Violation, kinds);
            Assert.InRange(kinds.Count, 20, 1_000);
        }
    }

    [Fact]
    public async Task A_group_that_takes_the_name_of_the_found_one_does_not_take_its_verdict()
    {
        SearchFinding finding = (await new KnownFindings(_runs, new KeptFiles()).FindAsync(BrokenRule.Find("read-confirmed-too-early")!))!;
        await using OpenedWorld world = await new RunOpener(_runs, new StateMachineRegistry()).OpenAsync(finding.Address);
        ILabGroup group = world.Lab.Group("default");
        Assert.Equal([finding.Violation], await group.GetViolationsAsync());

        await world.Lab.DeleteGroupAsync("default");
        await world.Lab.CreateGroupAsync(new GroupSpecification { Name = "default" });

        Assert.Empty(await group.GetViolationsAsync());
    }
}
