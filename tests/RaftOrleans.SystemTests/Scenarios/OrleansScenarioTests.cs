using System.Collections.Concurrent;
using RaftOrleans.Client;
using RaftOrleans.Lab;

namespace RaftOrleans.SystemTests;

/// <summary>Nothing else runs meanwhile: real time is only as good as the machine.</summary>
[CollectionDefinition(nameof(OrleansScenarioTests), DisableParallelization = true)]
public sealed class OrleansScenarioDefinition : ICollectionFixture<ScenarioSiloFixture>;

/// <summary>One silo for all scenarios, each of which deletes its group.</summary>
public sealed class ScenarioSiloFixture : IAsyncLifetime
{
    private ScenarioSilo _silo = null!;

    /// <summary>The silo of the scenarios.</summary>
    public ILab Lab => _silo.Lab;

    public async Task InitializeAsync() => _silo = await ScenarioSilo.StartAsync(CancellationToken.None);

    public Task DisposeAsync() => _silo.DisposeAsync().AsTask();
}

/// <summary>The built-in scenarios also hold on a silo in real time, run as the console runs them.</summary>
[Collection(nameof(OrleansScenarioTests))]
[Tier(Tier.Long)]
public sealed class OrleansScenarioTests(ScenarioSiloFixture silo)
{
    /// <summary>A scenario mostly waits for its timeouts, so several run at once.</summary>
    private static readonly ParallelOptions Together = new() { MaxDegreeOfParallelism = 5 };

    [Fact]
    public async Task Every_scenario_that_can_run_on_a_silo_holds_there()
    {
        ConcurrentQueue<ScenarioResult> results = new();
        await Parallel.ForEachAsync(
            ScenarioLibrary.Shipped.LoadAll().Where(static scenario => scenario.Worlds.Contains("orleans")),
            Together,
            async (scenario, stop) => results.Enqueue(await new LiveScenario(silo.Lab, scenario, new ScenarioRunOptions()).RunAsync(stop)));

        Assert.All(results, static result => Assert.True(result.Held, result.ToJson()));
        Assert.Equal(ScenarioLibrary.Shipped.LoadAll().Count - 2, results.Count);
        Assert.Equal(["orleans"], results.Select(static result => result.World).Distinct());
        Assert.Empty(await silo.Lab.GetGroupsAsync());
    }

    [Fact]
    public async Task An_exact_scenario_fails_without_its_rule_as_in_the_simulator()
    {
        Scenario[] exact = [.. ScenarioLibrary.Shipped.LoadAll().Where(static one => one is { SaysExact: true, Off: not null })];
        Assert.Equal(10, exact.Length);
        foreach (Scenario off in exact.Select(static one => ScenarioChanges.Apply(one, isOff: true, [])))
        {
            ScenarioResult result = await new LiveScenario(silo.Lab, off, new ScenarioRunOptions()).RunAsync(CancellationToken.None);

            Assert.Equal(
                (off.Name, false, null, ScenarioRunner.RunSimulated(off).Violation?.Property),
                (off.Name, result.Held, result.Undecided, result.Violation?.Property));
        }
    }

    [Fact]
    public async Task Delayed_messages_need_no_timer_of_a_node_and_the_run_is_measured()
    {
        Scenario scenario = ScenarioFile.Parse(
            """
            group: { options: { electionTimeoutMin: 1h, electionTimeoutMax: 1h, heartbeatInterval: 30m } }
            network: { delay: 20ms }
            steps:
              - campaign: { node: n1, forced: true }
              - { when: { leader: agreed }, heal: all }
              - { set: { key: x, value: 1 }, repeat: 5 }
              - { when: { log: { each: all, atLeast: 6 } }, isolate: n1 }
              - wait: 100ms
              - campaign: { node: n2, forced: true }
              - when: { leader: n2 }
            """,
            "delayed.yaml");

        ScenarioResult result = await new LiveScenario(silo.Lab, scenario, new ScenarioRunOptions()).RunAsync(CancellationToken.None);

        // A busy machine can only make these times longer.
        Assert.True(result.Held, result.ToJson());
        Assert.InRange(result.Measures!.WriteP50Ms!.Value, 39, result.DurationMs / 3);
        Assert.InRange(result.Measures.ElectionMs!.Value, 139, result.DurationMs - 200);
        Assert.InRange(result.Measures.Messages, 30, 100);
        Assert.Equal(2, result.Measures.Elections);
    }

    [Fact]
    public async Task Clients_at_a_rate_cross_the_regions_also_after_a_heal()
    {
        Scenario scenario = ScenarioFile.Parse(
            """
            group: { options: { electionTimeoutMin: 1h, electionTimeoutMax: 1h, heartbeatInterval: 30m, diskStallTimeout: 0 } }
            network: { regions: [us, us, eu], delays: { us: { eu: 40ms } } }
            workload: { rate: 50, reads: 50%, region: eu, timeout: 1m }
            steps:
              - campaign: { node: n1, forced: true }
              - when: { leader: agreed }
              - crash: n2
              - heal
              - measure
              - { disk: { node: n3, stall: true }, for: 1s }
            """,
            "regions.yaml");

        ScenarioResult result = await new LiveScenario(silo.Lab, scenario, new ScenarioRunOptions()).RunAsync(CancellationToken.None);

        // A busy machine can only make these times longer.
        Assert.True(result.Held, result.ToJson());
        Assert.InRange(result.Measures!.ReadP50Ms!.Value, 159, result.DurationMs);
        Assert.InRange(result.Measures.WriteP99Ms!.Value, 800, result.DurationMs);
        Assert.InRange(result.Measures.OutageMs!.Value, 400, result.DurationMs);
        Assert.Equal((0, 0), (result.Measures.Failed, result.Measures.Elections));
        Assert.True(result.Measures.SendLagMs > 0 && result.Measures.TimerLagMs > 0, result.ToJson());
    }

    [Fact]
    public async Task No_timer_fires_during_a_stop()
    {
        Scenario scenario = ScenarioFile.Parse(
            """
            { name: held, title: t, lesson: l, model: { partition: covered }, group: { options: { preVote: false } },
              steps: [{ isolate: all }, { mark: after, stop: look, say: s }], expect: [{ term: { since: after, atLeast: 1 } }] }
            """,
            "held.yaml");
        ScenarioRunOptions options = new()
        {
            AtStop = async (_, cancellation) =>
            {
                long before = await TermsAsync();
                await silo.Lab.DelayAsync(scenario.Group.Options.ElectionTimeoutMax * 4, cancellation);

                // A timer that was due before the stop may still fire. Running clocks would begin nine elections or more.
                Assert.InRange(await TermsAsync() - before, 0, 3);
            },
        };

        Assert.True((await new LiveScenario(silo.Lab, scenario, options).RunAsync(CancellationToken.None)).Held);

        async Task<long> TermsAsync() => (await silo.Lab.Group((await silo.Lab.GetGroupsAsync()).Single()).GetStatusAsync()).Nodes.Sum(static node => node.Term);
    }

    [Fact]
    public async Task Requests_for_the_simulated_world_are_rejected_with_the_reason()
    {
        ILab lab = silo.Lab;
        GroupSpecification broken = new() { Name = "broken", BrokenRule = "2" };
        GroupSpecification logs = new() { Name = "logs", Logs = new Dictionary<int, IReadOnlyList<long>> { [1] = [1] } };

        foreach (GroupSpecification group in (GroupSpecification[])[broken, logs])
        {
            LabException failure = await Assert.ThrowsAsync<LabException>(() => lab.CreateGroupAsync(group));
            Assert.Equal(LabFailure.Unsupported, failure.Reason);
            Assert.StartsWith("only the simulated world can ", failure.Message, StringComparison.Ordinal);
        }

        LabException scenario = await Assert.ThrowsAsync<LabException>(() => ScenarioRunner.RunAsync(lab, ScenarioLibrary.Shipped.Load("lying-fsync")));
        Assert.Equal("lying-fsync runs in the simulated world only, and this is the orleans one", scenario.Message);
        Assert.Empty(await lab.GetGroupsAsync());
    }

    [Fact]
    public async Task The_console_runs_one_on_a_silo_of_its_own()
    {
        Raft raft = await Raft.RunAsync(new RunOptions("http://127.0.0.1:1"), "scenario", "run", "no-quorum", "--on", "orleans", "--json");

        Assert.Equal("orleans", raft.Json.GetProperty("world").GetString());
        raft.EndsWith(ExitCode.Done);
    }
}
