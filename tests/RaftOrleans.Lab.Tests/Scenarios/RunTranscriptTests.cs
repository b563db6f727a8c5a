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
            "n2 crashes.",
            "A client asks the group to set x = 1. The write was applied at index 2.",
            "As expected, n1 leads in term 1.",
        ],
        Tell(Plain + Elect + "- mark: m\n- wait: 1ms\n- pick: { F: n2 }\n- crash: F\n- set: { key: x, value: 1 }\n- expect: { leader: n1 }")
            .SkipLast(1));

    [Theory]
    [InlineData("", new[] { "Watch n2.", "n2 crashes." })]
    [InlineData("narrated: true\n", new[] { "Watch n2." })]
    public void Only_in_a_narrated_file_does_a_comment_stand_for_its_step(string head, string[] told) =>
        Assert.Equal(told, Tell(head + "steps: [{ crash: n2, as: F, say: Watch F. }]").Take(told.Length));

    [Theory]
    [InlineData("L2", "L2's log, L'ancien, L21 and 'L2'", "n2's log, L'ancien, L21 and 'L2'")]
    [InlineData("hub", "The hub crashes.", "The hub crashes. (hub is n2.)")]
    [InlineData("A", "A crashes.", "A crashes. (A is n2.)")]
    public void A_name_that_is_a_word_too_stays_in_the_text_and_gets_a_key(string name, string say, string told) =>
        Assert.Equal(told, Tell($"narrated: true\nsteps: [{{ crash: n2, as: {name}, say: \"{say}\" }}]")[0]);

    [Theory]
    [InlineData("F", "that n2 is the leader, but")]
    [InlineData("hub", "that hub is the leader (hub is n2), but")]
    public void A_broken_expectation_says_which_node_it_means(string name, string told) =>
        Assert.Contains(
            Tell($"steps: [{{ crash: n2, as: {name} }}, {{ expect: {{ leader: {name} }}, within: 0s }}]"), line => line.Contains(told));

    [Fact]
    public void Copies_of_an_entry_are_counted_with_its_term() => Assert.Contains(
        "As expected, entry 2 of term 2 is stored on n1 and n3.",
        Tell("group: { logs: { n1: [1, 2], n2: [1, 1], n3: [1, 2] } }\nsteps: [expect: { copies: { entry: '2', exactly: 2 } }]"));

    [Fact]
    public void A_stop_shows_the_logs_between_its_question_and_its_answer() => Assert.Equal(
        [
            "",
            "Which?",
            "                 index   1  2",
            "  n1  leader    term 1   1]*1",
            "  n2  crashed   term 1   1",
            "  n3  follower  term 1   1]",
            "  *: not on the node's disk yet",
            $"  {LogRows.Legend}",
            "That.",
        ],
        Tell(Plain + Elect + "- crash: n2\n- isolate: n3\n- set: { key: x, value: 1, background: true }\n"
            + "- { when: { copies: { entry: '2', exactly: 1 } }, stop: s, ask: Which?, say: That. }")
            .SkipWhile(static line => line != "").Take(9));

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
