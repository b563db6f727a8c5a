using RaftOrleans.Lab.Tests.Studies;

namespace RaftOrleans.Lab.Tests.Scenarios;

public sealed class JoiningVoterTests
{
    [Fact]
    public void A_group_survives_the_loss_of_its_leader_right_after_it_has_added_a_voter()
    {
        ScenarioResult result = Run(
            "{ crash: follower, as: D }, addNode: N, members: { remove: D }, members: { add: N }, "
            + "crash: leader, set: { key: x, value: 1 }");

        Assert.True(result.Held, string.Join('\n', result.Expectations));
        Assert.Equal("the change was applied", result.Timeline[4].Found);
    }

    [Theory]
    [InlineData("crash: N, members: { add: N }", "the leader cannot reach it")]
    [InlineData("disk: { node: N, stall: true }, members: { add: N, timeout: 200ms }", "raise this step's 'timeout'")]
    [InlineData("members: { add: N, open: A }, answer: A", null)]
    public void A_step_that_ends_before_the_promotion_says_so(string steps, string? hint)
    {
        TimelineEntry step = Run($"addNode: N, {steps}").Timeline[3];

        Assert.Equal(ScenarioVerdict.Held, step.Verdict);
        Assert.StartsWith("the change was applied (n4 is still joining", step.Found, StringComparison.Ordinal);
        Assert.Contains(hint ?? "", step.Hint ?? "", StringComparison.Ordinal);
    }

    private static ScenarioResult Run(string steps) => ScenarioRunner.RunSimulated(Measured.File("seed: 1", steps));
}
