using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

public sealed class ScenarioFileTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    [Fact]
    [Tier(Tier.Gate)]
    public Task A_follower_catches_up() => RaftTestCluster.RunScenarioAsync("follower-crash.yaml");

    [Fact]
    [Tier(Tier.Gate)]
    public Task The_nodes_keep_CommittedOnQuorum() => RaftTestCluster.RunScenarioAsync("found.yaml");

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_file_of_the_search_fails_once_its_bug_is_planted()
    {
        string found = await File.ReadAllTextAsync(Path.Combine(RepositoryTop.Find(), "tests", "RaftOrleans.Testing.Tests", "found.yaml"));
        await File.WriteAllTextAsync(_file, found.Replace("# rules:", "rules:", StringComparison.Ordinal));

        Assert.Contains("CommittedOnQuorum", (await Record.ExceptionAsync(() => RaftTestCluster.RunScenarioAsync(_file))).Message);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_built_in_scenario_that_needs_the_simulator_runs_there() =>
        Assert.Equal("simulated", (await RaftTestCluster.RunScenarioAsync("lying-fsync")).World);

    [Fact]
    [Tier(Tier.Gate)]
    public async Task An_exact_scenario_is_the_same_run_on_one_silo_and_on_three()
    {
        ScenarioResult one = await RaftTestCluster.RunScenarioAsync("figure-8-broken");
        ScenarioResult three = await RaftTestCluster.RunScenarioAsync("figure-8-broken", silos: 3);

        Assert.Equal(("orleans", "LeaderCompleteness"), (three.World, $"{three.Violation?.Property}"));
        Assert.Equal(
            one.Timeline.Select(static step => (step.Time, step.Found)), three.Timeline.Select(static step => (step.Time, step.Found)));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task An_exact_run_refuses_a_second_activation_before_it_starts()
    {
        await File.WriteAllTextAsync(_file, "{ name: twice, exact: true, steps: [{ duplicate: n1 }] }");

        Assert.Equal(LabFailure.Invalid, (await Assert.ThrowsAsync<LabException>(() => RaftTestCluster.RunScenarioAsync(_file))).Reason);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_state_that_polling_misses_gets_a_hint_and_an_exact_run_finds_it()
    {
        await File.WriteAllTextAsync(_file, """
            name: brief
            group: { nodes: 5 }
            steps:
              - repeat: 30
                steps:
                  - when: { leader: agreed }
                  - { when: { logs: equal }, mark: start }
                  - set: { key: x, value: 1, background: true }
                  - { when: { copies: { entry: start+1, exactly: 2 } }, within: 200ms }

            """);

        Assert.Contains("add 'exact: true'", (await Record.ExceptionAsync(() => RaftTestCluster.RunScenarioAsync(_file))).Message);
        await File.AppendAllTextAsync(_file, "exact: true");
        Assert.Equal("orleans", (await RaftTestCluster.RunScenarioAsync(_file)).World);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_scenario_that_does_not_hold_fails_the_test_with_its_line_and_its_steps()
    {
        await WriteAsync("value: { key: x, is: 1 }, within: 100ms");

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(() => RaftTestCluster.RunScenarioAsync(_file));

        Assert.Matches(@"(?s)^wrong does not hold.*expectation 1 \(line 5\).*Steps:.* leads in term", failure.Message);
    }

    [Fact]
    public async Task An_invalid_file_and_a_missing_one_are_named()
    {
        await WriteAsync("leeder: any");

        Assert.Equal(5, (await Assert.ThrowsAsync<ScenarioFormatException>(() => RaftTestCluster.RunScenarioAsync(_file))).Errors[0].Line);
        Assert.Equal("gone.yaml", (await Assert.ThrowsAsync<FileNotFoundException>(() => RaftTestCluster.RunScenarioAsync("gone.yaml"))).FileName);
    }

    public void Dispose() => File.Delete(_file);

    private Task WriteAsync(string expectation) =>
        File.WriteAllTextAsync(_file, $"name: wrong\ntitle: t\nlesson: l\nsteps: [{{ when: {{ leader: any }} }}]\nexpect: [{{ {expectation} }}]\n");
}
