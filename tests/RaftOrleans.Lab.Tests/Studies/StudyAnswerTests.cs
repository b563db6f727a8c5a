using static RaftOrleans.Lab.Tests.Studies.Measured;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>A study begins with the measure that its file is about.</summary>
public sealed class StudyAnswerTests
{
    [Theory]
    [InlineData("workload: { rate: 20 }", "crash: leader", "outage")]
    [InlineData("seed: 1", "crash: leader", "time without a leader")]
    [InlineData("workload: { rate: 20 }", "wait: 1s", "write latency")]
    [InlineData("workload: { rate: 20 }", "transfer: n1, measure, wait: 1s", "write latency")]
    [InlineData("workload: { think: 0 }", "wait: 1s", "throughput")]
    [InlineData("workload: { rate: 20 }", "failures: { mttf: 9s, mttr: 1s }", "availability")]
    public void The_steps_decide_the_subject(string head, string steps, string noun) =>
        Assert.Equal(noun, StudyAnswer.SubjectsOf(File(head, steps))[0].Noun);

    /// <summary>A write takes one round trip and two syncs, which is twice the delay and at most 6 ms.</summary>
    [Fact]
    public void The_answer_names_the_lowest_and_the_highest_variant() => Assert.Matches(
        @"^In the simulator, the write latency ranges from 2[0-6](\.\d)? ms \(delay 10ms\) to 8[0-6](\.\d)? ms \(delay 40ms\)\.$",
        StudyAnswer.Of(Study(File("seed: 1", "when: { logs: equal }, set: { key: x, value: 1 }"), runs: 6, "delay=40ms,10ms")));

    [Fact]
    public void Without_intervals_the_answer_claims_no_difference()
    {
        StudySummary study = Study(File("seed: 1", "when: { logs: equal }, set: { key: x, value: 1 }"), runs: 5, "delay=40ms,10ms");

        Assert.Empty(study.Differing);
        Assert.EndsWith(
            "may be chance, because an interval needs 6 measured runs of each variant.", StudyAnswer.Of(study), StringComparison.Ordinal);
    }

    [Fact]
    public void A_share_is_named_as_it_was_typed() =>
        Assert.Equal(["loss=0", "loss=100%"], Variation.Parse("loss=0,100%", [])!.Levels.Select(static level => $"{level[0]}"));

    [Fact]
    public void A_subject_stays_in_the_table_although_it_does_not_differ()
    {
        StudySummary study = Study(File("seed: 1", "set: { key: x, value: 1 }"), runs: 1, "snapshotEntries=1000,2000");

        Assert.EndsWith(", with no clear difference between the variants.", StudyAnswer.Of(study), StringComparison.Ordinal);
        Assert.Equal("write latency (ms)", study.Table().First()[0]);
    }

    [Fact]
    public void An_outage_without_an_end_is_not_given_as_a_plain_number() => Assert.EndsWith(
        ", but it had not ended at the last step of 1 run.",
        StudyAnswer.Of(Study(File("workload: { rate: 20 }", "crash: leader, wait: 1s"), runs: 1, "nodes=2")),
        StringComparison.Ordinal);

    [Fact]
    public void Variants_with_other_verdicts_are_named_and_no_range_lies_between_equal_values()
    {
        Scenario file = ScenarioFile.Parse(
            """
            parameters: { who: n1 }
            group:
              nodes: 5
              preset: paper
              options: { electionTimeoutMin: 30m, electionTimeoutMax: 1h }
              logs: { n1: [1, 1, 2], n2: [1, 1, 2, 3], n3: [1, 1, 2, 2], n4: [1], n5: [1, 1, 1, 1, 1] }
            steps: [{ campaign: $who }, { wait: 100ms }, { expect: { leader: $who }, within: 0s }]
            """,
            "who.yaml");

        Assert.Equal(
            "The scenario holds in the runs with who=n1 and who=n2, but fails in all runs with who=n4 and who=n5. "
            + "In the simulator, the time without a leader has no end (who n4 and who n5); the other variants have no such measure.",
            StudyAnswer.Of(Study(file, runs: 1, "who=n1,n2,n4,n5")));
    }

    [Fact]
    public void Where_the_subject_is_the_same_the_answer_names_the_measures_that_differ() => Assert.Matches(
        @"no clear difference between the variants\. They differ in .*the number of messages",
        StudyAnswer.Of(Study(File("network: { delay: 20ms }", "when: { logs: equal }, set: { key: x, value: 1 }"), runs: 6, "nodes=3,5")));

    [Fact]
    public void The_answer_does_not_hide_broken_runs() => Assert.EndsWith(
        ", but the scenario does not hold in 2 runs.",
        StudyAnswer.Of(Study(File("seed: 1", "set: { key: x, value: 1 }, { expect: { leader: none }, within: 0s }"), runs: 2)),
        StringComparison.Ordinal);
}
