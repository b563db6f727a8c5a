namespace RaftOrleans.Lab.Tests;

/// <summary>Stalls and stops, in virtual time.</summary>
[Tier(Tier.Gate)]
public sealed class InterruptedRunTests
{
    private static readonly Scenario Returning = ScenarioLibrary.Shipped.Load("returning-follower-prevote");
    private static readonly Scenario Off = ScenarioChanges.Apply(Returning, isOff: true, []);
    private static readonly ScenarioResult Failed = ScenarioRunner.RunSimulated(Off) with { World = "orleans" };
    private static readonly Interruption Early = new(TimeSpan.Zero, TimeSpan.FromMilliseconds(900));

    [Fact]
    public void A_stall_or_a_stop_before_a_failure_leaves_the_run_without_a_verdict()
    {
        Assert.StartsWith("the machine stalled for 900 ms before ", Judge(Returning, Failed, Early).Undecided, StringComparison.Ordinal);
        Assert.StartsWith("the run waited for 0.9 s at a stop", StallJudge.Judge(Returning, Failed, [], [Early], default).Undecided, StringComparison.Ordinal);
        Assert.Contains("virtual time ran on", StallJudge.Judge(Returning, Failed with { World = "simulated" }, [], [], default).Undecided, StringComparison.Ordinal);
    }

    [Fact]
    public void A_short_stall_and_a_later_one_excuse_nothing()
    {
        Assert.Null(Judge(Returning, Failed, Early with { Length = TimeSpan.FromMilliseconds(40) }).Undecided);
        Assert.Null(Judge(Returning, Failed, Early with { From = Failed.Duration }).Undecided);
    }

    [Fact]
    public void A_failure_that_the_simulator_shows_too_stays_a_failure_and_the_stall_is_reported() =>
        Assert.True(Judge(Off, Failed, Early) is { Undecided: null, StallMs: 900 });

    [Fact]
    public void No_stall_excuses_a_violation_of_safety()
    {
        Scenario lying = ScenarioLibrary.Shipped.Load("lying-fsync");
        ScenarioStep safe = new() { Action = new ScenarioAction.Expect(new ScenarioFact.IsSafe()) };
        ScenarioResult lost = ScenarioRunner.RunSimulated(lying with { Expectations = [safe] }) with { Violation = null };

        Assert.True(Judge(Returning, lost, Early) is { Held: false, Undecided: null });
    }

    [Fact]
    public void At_a_stop_the_clients_pause_and_the_time_does_not_count() => SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
    {
        ScenarioRunOptions options = new() { AtStop = (_, cancellation) => lab.DelayAsync(TimeSpan.FromSeconds(20), cancellation) };

        ScenarioResult result = await ScenarioRunner.RunAsync(lab, ScenarioLibrary.Shipped.Load("leader-crash"), options);

        Assert.True(result.Held, result.ToJson());
        Assert.InRange(result.Duration.TotalSeconds, 100, 110);
        Assert.InRange(result.Operations.All, 50, 1_000);
    });

    private static ScenarioResult Judge(Scenario scenario, ScenarioResult result, Interruption stall) => StallJudge.Judge(scenario, result, [stall], [], default);
}
