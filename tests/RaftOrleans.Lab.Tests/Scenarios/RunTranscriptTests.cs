namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>The lines in which the console and a failed test tell a run.</summary>
public sealed class RunTranscriptTests
{
    private const string Plain = "group: { options: { electionTimeoutMin: 30m, electionTimeoutMax: 1h } }\n";
    private const string Elect = "steps:\n- campaign: { node: n1, forced: true }\n- when: { commit: { each: all, exactly: 1 } }\n";

    [Fact]
    public void A_file_without_text_is_told_without_its_bookkeeping() => Assert.Equal(
        [
            "n1 is told to start an election.",
            "The commit index is 1 for n1, 1 for n2 and 1 for n3.",
            "n2 (F) crashes.",
            "A client asks the group to set x = 1. The write was applied at index 2.",
            "As expected, n1 leads in term 1.",
        ],
        Tell(Plain + Elect + "- mark: m\n- wait: 1ms\n- pick: { F: n2 }\n- crash: F\n- set: { key: x, value: 1 }\n- expect: { leader: n1 }")
            .SkipLast(1));

    [Theory]
    [InlineData("", new[] { "Watch F.", "n2 (F) crashes." })]
    [InlineData("narrated: true\n", new[] { "Watch F. (F is n2.)" })]
    public void Only_in_a_narrated_file_does_a_comment_stand_for_its_step(string head, string[] told) =>
        Assert.Equal(told, Tell(head + "steps: [{ crash: n2, as: F, say: Watch F. }]").Take(told.Length));

    [Fact]
    public void A_stop_shows_the_logs_between_its_question_and_its_answer() => Assert.Equal(
        [
            "",
            "Which?",
            "                 index   1  2",
            "  n1  leader    term 1   1] 1",
            "  n2  crashed   term 1   1",
            "  n3  follower  term 1   1]",
            $"  {LogRows.Legend}",
            "That.",
        ],
        Tell(Plain + Elect + "- crash: n2\n- isolate: n3\n- set: { key: x, value: 1, background: true }\n"
            + "- { when: { copies: { entry: '2', exactly: 1 } }, stop: s, ask: Which?, say: That. }")
            .SkipWhile(static line => line != "").Take(8));

    [Fact]
    public void The_first_failure_shows_the_events_and_the_state()
    {
        string[] lines = Tell(Plain + Elect + "- crash: n1\n- { expect: { leader: n1 }, within: 0s, repeat: 2 }");

        Assert.Equal(2, lines.Count(static line => line.StartsWith("BROKEN: Expected that n1 is the leader", StringComparison.Ordinal)));
        Assert.Single(lines, static line => line.Contains(" s  n1 is the leader in term 1", StringComparison.Ordinal));
        Assert.Single(lines, static line => line.StartsWith("  n1  crashed   term 1   1", StringComparison.Ordinal));
    }

    [Fact]
    public void A_read_that_times_out_blames_no_node()
    {
        string[] lines = Tell(Plain + Elect + "- cut: { from: n1, to: n3, oneWay: true, messages: Entries }\n- set: { key: x, value: 1 }\n"
            + "- get: { key: x, via: n3, timeout: 200ms, unanswered: true }");

        Assert.Contains("A client asks n3 to read 'x'. The read was not answered in time.", lines);
    }

    [Fact]
    public void An_unanswered_write_is_not_called_failed() => Assert.Contains(
        "at least half of the writes were unanswered or refused",
        MeasureSentences.Of(new() { HasFailedWrites = true }, 0, isByTime: false));

    private static string[] Tell(string file)
    {
        ScenarioResult result = ScenarioRunner.RunSimulated(ScenarioFile.Parse(file, "test.yaml"), new() { Narrate = static _ => { } });
        RunTranscript transcript = new();
        return [.. result.Timeline.SelectMany(entry => transcript.Of(entry)).Select(static line => line.Text)];
    }
}
