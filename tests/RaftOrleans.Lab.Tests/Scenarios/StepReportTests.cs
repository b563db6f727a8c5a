namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>Steps do what they say, and say what they did.</summary>
public sealed class StepReportTests
{
    private const string FollowerBehind =
        "when: { leader: agreed }, when: { logs: equal }, { isolate: follower, as: F }, { set: { key: x, value: 1 }, repeat: 2 }, wait: 1s";

    [Theory]
    [InlineData("crash: leader", true)]
    [InlineData("crash: n1, campaign: n1", false)]
    public void Only_a_step_that_needs_a_leader_is_advised_to_wait_for_one(string steps, bool hasHint) =>
        Assert.Equal((ScenarioVerdict.Broken, hasHint), (Last(steps).Verdict, Last(steps).Hint is not null));

    [Fact]
    public void Of_checks_the_highest_node_and_hints_at_each()
    {
        TimelineEntry entry = Last($"{FollowerBehind}, expect: {{ applied: {{ of: all, exactly: 3 }} }}");

        Assert.Equal((ScenarioVerdict.Held, "the highest applied index of all nodes is exactly 3"), (entry.Verdict, entry.What));
        Assert.Matches(@"1 for n\d.*'each'", entry.Hint);
    }

    [Theory]
    [InlineData("wait: 0", ScenarioVerdict.Broken, "1 for n3")]
    [InlineData("reconnect: F", ScenarioVerdict.Held, "3 for n3")]
    public void Each_checks_and_names_every_node(string step, ScenarioVerdict verdict, string found)
    {
        TimelineEntry entry = Last($"{FollowerBehind}, {step}, expect: {{ applied: {{ each: all, exactly: 3 }} }}");

        Assert.Equal((verdict, null), (entry.Verdict, entry.Hint));
        Assert.Contains(found, entry.Found, StringComparison.Ordinal);
        Assert.Matches("n1.*n2.*n3", entry.Found);
    }

    [Theory]
    [InlineData("isolate: n1, isolate: n2", "cut n1 <-> n3", true)]
    [InlineData("isolate: n1, { isolate: n2, add: false }", "cut n1 <-> n3", false)]
    [InlineData("isolate: n1, { isolate: n2, add: true }", null, false)]
    [InlineData("cut: { from: 1, to: 2 }, partition: [n3]", "cut n1 <-> n2", false)]
    [InlineData("link: { from: 1, to: 2, delay: 5ms }, link: { from: 1, to: 2, drop: 0.1 }", "delay 5ms on n1 <-> n2", true)]
    [InlineData("link: { from: 1, to: 2, delay: 5ms }, link: { from: 1, to: 2, delay: 9ms }", "delay 5ms on n1 <-> n2", false)]
    [InlineData("disk: { node: 1, stall: true }, disk: { node: 1, latency: 1ms }", "disk of n1: stalls", true)]
    [InlineData("clock: { node: 1, drift: 5% }, clock: { node: 1, offset: 1s }", "clock of n1: runs 5 % fast", true)]
    [InlineData("link: { from: all, to: all, drop: 0.1 }, heal", "drop 0.1 on all links", false)]
    public void A_step_names_the_faults_that_it_ends(string steps, string? ended, bool hasHint)
    {
        TimelineEntry entry = Last(steps);

        Assert.Equal((ended, hasHint), (entry.Ended, entry.Hint is not null));
    }

    [Theory]
    [InlineData("isolate: n1, { isolate: n2, add: true }", "partition n1 | n2 | n3")]
    [InlineData("isolate: n1, { partition: [n2], add: true }", "partition n1 | n2 | n3")]
    [InlineData("isolate: n1, { partition: { shape: isolated, around: n2 }, add: true }", "partition n1 | n2 | n3")]
    [InlineData("isolate: [n1, n2], reconnect: n1", "partition n1,n3 | n2")]
    [InlineData("isolate: n1, mend: { from: n1, to: n2 }", "cut n1 <-> n3")]
    [InlineData("link: { from: all, to: all, delay: 5ms }, isolate: n1, reconnect: n1", "delay 5ms on all links")]
    [InlineData("link: { from: 1, to: 2, delay: 5ms }, { link: { from: 1, to: 2, drop: 1 }, add: true }", "drop 1, delay 5ms on n1 <-> n2")]
    [InlineData("link: { from: 1, to: 2, delay: 5ms }, { link: { from: all, to: all, drop: 1 }, for: 1s }", "delay 5ms on n1 <-> n2")]
    [InlineData("isolate: n1, { isolate: n2, for: 1s }", "partition n1 | n2,n3")]
    [InlineData("disk: { node: 1, stall: true }, { disk: { node: all, latency: 1ms }, for: 1s }", "disk of n1: stalls")]
    [InlineData("{ cut: { from: 1, to: 2 }, for: 1s, steps: [cut: { from: 1, to: 3 }] }", "cut n1 <-> n3")]
    [InlineData("{ crash: n1, for: 1s, steps: [{ pause: n2, for: 2s }] }", "")]
    [InlineData("{ clog: { from: all, to: all }, for: 1s }, { slow: { node: all, step: 1ms }, for: 1s }", "")]
    [InlineData("{ clock: { node: 1, drift: 5% }, for: 1s }, { crash: n1, repeat: 0 }", "")]
    [InlineData("when: { leader: agreed }, crash: followers, restart: crashed", "")]
    [InlineData("pick: { followers: n1, crashed: n2 }, pause: followers, crash: crashed", "n1 is paused; n2 is crashed")]
    public void These_faults_are_in_force_afterwards(string steps, string faults) =>
        SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        ScenarioResult result = await ScenarioRunner.RunAsync(lab, Read(steps), new ScenarioRunOptions { Group = "g", KeepGroup = true });

        Assert.True(result.Held, result.Stopped);
        ILabGroup group = lab.Group("g");
        Assert.Equal(faults, string.Join("; ", FaultsInForce.Of(await group.GetStatusAsync(), await group.GetNetworkAsync())));
    });

    [Fact]
    public void A_repeated_fault_lasts_its_time_in_every_round()
    {
        Scenario scenario = Read("{ repeat: 3, steps: [{ crash: random, as: N, for: 300ms, steps: [wait: 100ms] }, wait: 200ms] }");

        ScenarioResult result = ScenarioRunner.RunSimulated(scenario);

        Assert.Equal([0, 500, 1_000], TimesOf("crash"));
        Assert.Equal([300, 800, 1_300], TimesOf("end 'crash"));
        Assert.Equal(result.Duration, scenario.EarliestEnds().Last().End);

        IEnumerable<double> TimesOf(string what) =>
            result.Timeline.Where(entry => entry.What.StartsWith(what, StringComparison.Ordinal)).Select(static entry => entry.TimeMs);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("expect: [leader: any]", false)]
    [InlineData("expect: [leader: any]\nlesson: Disks lie.\nmodel: { lyingDisk: beyond }", true)]
    public void Safety_is_checked_unasked_and_fails_every_run_but_a_lesson_beyond_the_model(string rest, bool holds)
    {
        const string lostWrite = "when: { leader: agreed }, disk: { node: all, lie: true, unsynced: everything }, "
            + "set: { key: x, value: 1 }, crash: all, restart: all, set: { key: x, value: 2 }";

        ScenarioResult result = ScenarioRunner.RunSimulated(Read(lostWrite, rest));

        Assert.NotNull(result.Violation);
        Assert.Equal((holds, "safety", holds), (result.Held, result.Timeline[^1].Place, result.Timeline[^1].Hint is not null));
    }

    [Fact]
    public void A_step_before_the_first_election_gets_a_hint() =>
        Assert.Contains("when: { leader: agreed }", Last("crash: leader").Hint, StringComparison.Ordinal);

    private static Scenario Read(string steps, string rest = "") => ScenarioFile.Parse($"steps: [{steps}]\n{rest}", "test.yaml");

    private static TimelineEntry Last(string steps) =>
        ScenarioRunner.RunSimulated(Read(steps)).Timeline.Last(static entry => entry.Place != "safety");
}
