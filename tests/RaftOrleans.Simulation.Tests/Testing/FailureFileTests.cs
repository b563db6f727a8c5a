using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests.Testing;

/// <summary>Failing runs of a class are files that repeat the run without the class.</summary>
[Tier(Tier.Gate)]
public sealed class FailureFileTests : IDisposable
{
    private readonly string _files = Directory.CreateTempSubdirectory("runs-").FullName;

    public void Dispose() => Directory.Delete(_files, recursive: true);

    [Fact]
    public void A_failing_run_is_repeated_from_its_file_with_its_two_facts()
    {
        RaftSimulationException failure = Fail<Hall>(hall => hall.Sold.Count < 5);
        FailingRun run = FailingRun.Parse(File.ReadAllText(failure.Run!));
        SearchResult again = run.Repeat();

        Assert.Equal(run.EventHash, FailingRun.HashText(again.EventHash));
        Violation violation = Assert.Single(again.Violations);
        Assert.Contains(violation.Fact, failure.Message, StringComparison.Ordinal);
        Assert.Equal("the invariant does not hold since then", violation.Conflict);
    }

    /// <summary>Snapshots travel in pieces whose number depends on the state, and contain the answers of sessions.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public void Every_run_repeats_exactly_without_the_class()
    {
        int seeds = LongTests.Count(6, 25);
        Assert.DoesNotContain(Enumerable.Range(1, seeds), static seed => !IsRepeated<Hall>(seed, Any));
        Assert.DoesNotContain(Enumerable.Range(1, seeds), static seed => !IsRepeated<ForgetfulHall>(seed, Reservation));
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("\"Answer\":", "\"Answer\": null, \"Old\":", "Old")]
    [InlineData("\"Numbers\": ", "\"Numbers\": -", "random numbers")]
    [InlineData("\"After\": ", "\"After\": 9", "does not follow from the one before")]
    public void An_edited_file_is_rejected_with_the_reason(string text, string edited, string reason)
    {
        string file = File.ReadAllText(Fail<Hall>(hall => hall.Sold.Count < 5).Run!);

        LabException refused = Assert.Throws<LabException>(() => FailingRun.Parse(file.Replace(text, edited, StringComparison.Ordinal)));

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    private static object Any(Random random) => random.Next(3) == 0 ? new WhatIsSold() : Reservation(random);

    private static Reserve Reservation(Random random) => new($"s{random.Next(40)}", $"c{random.Next()}");

    private static bool IsRepeated<TState>(long seed, Func<Random, object> next)
        where TState : class, new()
    {
        StateRecorder recorder = new();
        SearchResult result = SearchRun.Execute(SearchPlan.Draw(seed), null, new SearchObserver(), new StateWorkload<TState>(next, null, recorder));
        FailingRun run = FailingRun.Of(result, null) with { State = recorder.End("Hall") };
        return run.EventHash == FailingRun.HashText(FailingRun.Parse(run.ToJson()).Repeat().EventHash);
    }

    private RaftSimulationException Fail<TState>(Func<TState, bool> invariant, long firstSeed = 1)
        where TState : class, new() =>
        Assert.Throws<RaftSimulationException>(() => RaftSimulation.Check(50, Any, invariant: invariant, firstSeed: firstSeed, traces: _files));
}
