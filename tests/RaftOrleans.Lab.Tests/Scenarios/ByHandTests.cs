using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>A file can say what a test of a held group can.</summary>
public sealed class ByHandTests
{
    private const string Elects = "fire: n1, deliver: { from: n1, to: n2 }, deliver: { from: n2, to: n1 }";
    private const string Leads = "campaign: n1, when: { commit: { each: all, exactly: 1 } }";

    [Fact]
    public void A_run_by_hand_takes_no_time_and_tells_what_each_step_changes()
    {
        ScenarioResult result = Hold($"byHand: true, steps: [{Elects}]");

        Assert.Equal(TimeSpan.Zero, result.Duration);
        Assert.Equal(
            ["n1 starts an election for term 1", "n2 votes for n1 in term 1", "n1 becomes leader of term 1 and appends entry 1 of term 1"],
            result.Timeline.Take(3).Select(static step => step.Report!.Effect));
    }

    [Theory]
    [InlineData("[1]", "n2 appends entries 2 to 3 of terms 2 and 3")]
    [InlineData("[1, 1]", "n2 replaces entry 2 of term 1 with entries 2 to 3 of terms 2 and 3")]
    [InlineData("[1, 1, 1]", "n2 replaces entries 2 to 3 of term 1 with entries 2 to 3 of terms 2 and 3")]
    public void A_repair_tells_the_entries_that_go_and_those_that_come(string log, string told)
    {
        Scenario scenario = ScenarioFile.Parse(
            $"{{ byHand: true, group: {{ preset: paper, logs: {{ n1: [1, 2], n2: {log}, n3: [1, 2] }} }}, steps: [{Elects}, "
            + "deliver: { from: n1, to: n2 }, deliver: { from: n2, to: n1 }, deliver: { from: n1, to: n2 }] }",
            "file.yaml");

        Assert.Equal(told, ScenarioRunner.RunSimulated(scenario).Timeline[5].Report!.Effect);
    }

    [Theory]
    [InlineData("from: n1, to: all", "messages from n1 to n2 and n3 are lost")]
    [InlineData("from: all, to: n1", "messages from n2 and n3 to n1 are lost")]
    public void A_cut_names_no_link_of_a_node_to_itself(string ends, string told) =>
        Assert.Equal(told, Hold($"byHand: true, steps: [cut: {{ {ends}, oneWay: true }}]").Timeline[0].Report!.Deed);

    [Theory]
    [InlineData("byHand: true", "deliver: { from: n2, kind: Entries }", "no Entries from n2 is in flight")]
    [InlineData("byHand: true", "fire: n1, deliver: { to: n2 }", "name its sender with 'from'")]
    [InlineData("byHand: true", "sync: n2", "n2 has nothing to write")]
    [InlineData("byHand: true", "crash: n2, fire: n2", "n2 does not run")]
    [InlineData("seed: 2", "{ drop: { kind: TimeoutNow }, within: 1s }", "no TimeoutNow was in flight within 1s")]
    public void A_step_without_its_event_is_skipped_with_a_hint(string top, string steps, string hint) =>
        Assert.Contains(Hold($"{top}, steps: [{steps}]").Timeline, step => step.Hint?.Contains(hint, StringComparison.Ordinal) == true);

    [Theory]
    [InlineData("", 1)]
    [InlineData(", which: first", 1)]
    [InlineData(", which: 2", 2)]
    [InlineData(", which: last", 3)]
    public void Messages_count_in_the_order_of_their_arrival(string which, int term) => Hold(
        $"byHand: true, steps: [{{ repeat: 3, steps: [campaign: n1, sync: n1] }}, deliver: {{ to: n2{which} }}], "
        + $"expect: [{{ term: {{ of: n2, exactly: {term} }}, within: 0 }}]");

    [Theory]
    [InlineData("vote: { of: [n1, n2], is: n1 }", true)]
    [InlineData("vote: { of: n3, is: none }", true)]
    [InlineData("vote: { of: n3, is: n1 }", false)]
    [InlineData("vote: { of: n2, is: none }", false)]
    [InlineData("membership: { of: all, voters: [n1, n2, n3], joint: false }", true)]
    [InlineData("membership: { of: n1, voters: [n1, n2] }", false)]
    public void A_fact_gives_the_vote_or_the_membership_of_a_node(string fact, bool holds) =>
        Assert.Equal(holds, Run($"byHand: true, steps: [{Elects}], expect: [{{ {fact}, within: 0 }}]").Held);

    [Fact]
    public void A_membership_counts_on_the_leader_before_a_follower_has_it() => Hold(
        $"steps: [{Leads}, members: {{ learn: n3, open: M }}, drop: {{ to: n2, kind: Entries }}, "
        + "{ expect: { membership: { of: n1, voters: [n1, n2], learners: n3 } }, within: 0 }, "
        + "{ expect: { membership: { of: n2, voters: all } }, within: 0 }, answer: M]");

    [Theory]
    [InlineData("get: { key: x, via: n1, open: C }, set: { key: x, value: 1 }", "answer: { of: C, absent: true }", true)]
    [InlineData("get: { key: x, via: n1, open: C }, set: { key: x, value: 1 }", "answer: { of: C, value: 1 }", false)]
    [InlineData("isolate: n1, get: { key: x, via: n1, open: C }", "answer: { of: C, unanswered: true }", true)]
    [InlineData("set: { key: x, value: 1, via: n1, open: C }, crash: n1", "answer: { of: C, outcome: unknown }", true)]
    [InlineData("set: { key: x, value: 1, via: n1, open: C }, crash: n1", "answer: C", false)]
    [InlineData("cas: { key: x, from: 1, value: 2, open: C }", "answer: { of: C, swapped: false }", true)]
    [InlineData("transfer: { node: n2, open: C }", "answer: C, expect: { leader: n2 }", true)]
    [InlineData("transfer: { node: n2, via: n3, open: C }", "answer: { of: C, outcome: notLeader }", true)]
    [InlineData("openSession: { name: S, open: C }", "answer: C, set: { key: x, value: 1, session: S, sequence: 1 }", true)]
    public void A_later_step_expects_the_outcome_of_an_open_call(string call, string answer, bool holds) =>
        Assert.Equal(holds, Run($"exact: true, steps: [{Leads}, {call}, {answer}]").Held);

    [Fact]
    public void A_call_stays_open_in_a_run_that_is_not_exact_too() =>
        Assert.False(Hold($"steps: [{Leads}, get: {{ key: x, open: R }}, answer: {{ of: R, absent: true }}]").Exact);

    [Theory]
    [InlineData("answer: W", "no earlier call has as its name")]
    [InlineData("get: { key: x, open: R, value: 1 }", "expect that in 'answer'")]
    [InlineData("get: { key: x, open: R }, answer: { of: R, outcome: applied }", "does not go with the call 'R'")]
    [InlineData("set: { key: x, value: 1, open: W }, answer: { of: W, outcome: refused }", "this call cannot have")]
    [InlineData("get: { key: x, open: R }, get: { key: y, open: R }", "an earlier call has already")]
    [InlineData("deliver: { from: n4 }", "only 3 nodes")]
    public void A_mistake_is_named_before_the_run(string steps, string error) =>
        Assert.Contains(error, Assert.Throws<ScenarioFormatException>(() => Run($"steps: [{steps}]")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_skipped_step_does_not_say_that_it_has_happened() => Assert.Equal(
        ["n1 times out.", null, null],
        Hold("byHand: true, steps: [{ fire: n1, say: n1 times out. }, { deliver: { from: n3 }, say: It arrives. }, { sync: n1, say: It won. }]")
            .Timeline.Take(3).Select(static step => step.Say));

    [Fact]
    public void A_call_that_is_still_open_is_no_answer() => Assert.Contains(
        "the answers to 1 operation are",
        Hold($"byHand: true, steps: [{Leads}, set: {{ key: x, value: 1 }}, get: {{ key: x, open: R }}], expect: [history: linearizable]")
            .Expectations.Single(static one => one.Expected.Contains("linearizable", StringComparison.Ordinal)).Found,
        StringComparison.Ordinal);

    [Fact]
    public void A_fault_with_a_time_is_not_skipped() =>
        Assert.NotNull(Run("byHand: true, steps: [crash: n1, { crash: n1, for: 1s }]").Stopped);

    [Fact]
    public void The_preset_turns_five_options_off_unless_the_file_sets_them_and_a_log_may_be_empty()
    {
        GroupSpecification group = ScenarioFile.Parse(
            "{ group: { preset: paper, options: { preVote: true }, logs: { n1: [1], n3: [] } }, steps: [heal] }", "file.yaml").Group;

        RaftOptions plain = RaftOptions.Default with { CheckQuorum = false, LeaderStickiness = false, Leases = false, FollowerReads = false };
        Assert.Equal(plain, group.Options);
        Assert.Empty(group.Logs![3]);
    }

    [Fact]
    public async Task The_recording_of_an_exact_run_repeats_it()
    {
        Scenario scenario =
            Parse($"steps: [{Leads}, set: {{ key: x, value: 1, open: W }}, drop: {{ to: n2 }}, cut: {{ from: n1, to: all }}, "
            + "fire: n2, heal, wipe: n3, wait: 1s]");
        RunRecording? recording = null;
        SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
        {
            await ScenarioRunner.RunAsync(lab, scenario, new ScenarioRunOptions { KeepGroup = true });
            recording = await lab.GetRecordingAsync();
        });

        await using SimulatedLab opened = await SimulatedLab.OpenAsync(RunRecording.Parse(recording!.ToJson()));

        Assert.Equal(recording.EventHash, (await opened.GetRecordingAsync()).EventHash);
    }

    private static Scenario Parse(string text) => ScenarioFile.Parse($"{{ group: {{ preset: paper }}, {text} }}", "file.yaml");

    private static ScenarioResult Run(string text) => ScenarioRunner.RunSimulated(Parse(text));

    private static ScenarioResult Hold(string text)
    {
        ScenarioResult result = Run(text);
        Assert.True(result.Held, string.Join('\n', result.Expectations));
        return result;
    }
}
