using RaftOrleans.Consensus;
using RaftOrleans.Lab.Tests.Studies;

namespace RaftOrleans.Lab.Tests.Scenarios;

public sealed class UnansweredCallTests
{
    [Theory]
    [InlineData("set: { key: x, value: 1, open: C }", "n1 crashed before it answered, so the command may have been applied")]
    [InlineData("set: { key: x, value: 1, via: n1, open: C }", "n1 crashed before it answered, so the command may have been applied")]
    [InlineData("get: { key: x, via: n1, open: C }", "n1 crashed before it answered the read")]
    [InlineData("members: { remove: n3, open: C }", "the outcome of the change is unknown, because n1 crashed before it answered")]
    public void A_call_that_ends_by_a_crash_is_not_told_as_a_timeout(string call, string found)
    {
        ScenarioResult result = Run("group: { preset: paper }", $"isolate: n1, {call}, wait: 10ms, crash: n1, answer: C");

        Assert.StartsWith(found, result.Expectations.Single(static one => one.Verdict == ScenarioVerdict.Broken).Found);
    }

    [Fact]
    public void A_broken_write_has_one_but_and_names_the_quorum_that_is_missing()
    {
        string variant = SizedQuorums.Load(3, 5);

        TimelineEntry write = Run($"group: {{ nodes: 5, variant: {variant} }}", "crash: n5, set: { key: x, value: 1, timeout: 100ms }")
            .Timeline.Single(static step => step.Verdict == ScenarioVerdict.Broken);

        Assert.EndsWith(", but the command got no answer, and may have been applied or may still be applied.", write.Telling!.Sentence);
        Assert.Contains($"not a quorum of the variant '{variant}' to commit", write.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void An_event_from_before_the_run_began_is_at_its_zero()
    {
        LabEvent election = LabEvents.Of(new TraceEvent(
            TraceKind.RoleChanged, TimeSpan.FromTicks(1), new(1), 1, Role.Leader, new(1), 0, ""));

        Assert.StartsWith("  0.000 s", Assert.Single(FailureScene.EventLines([election], TimeSpan.FromTicks(9), 1)));
    }

    private static ScenarioResult Run(string head, string steps) =>
        ScenarioRunner.RunSimulated(Measured.File(head, $"transfer: n1, wait: 100ms, {steps}"));
}
