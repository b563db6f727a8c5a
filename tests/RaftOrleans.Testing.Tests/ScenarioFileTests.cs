using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

public sealed class ScenarioFileTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    [Fact]
    public Task A_follower_catches_up() => RaftTestCluster.RunScenarioAsync("follower-crash.yaml");

    [Fact]
    public async Task A_built_in_scenario_that_needs_the_simulator_runs_there() =>
        Assert.Equal("simulated", (await RaftTestCluster.RunScenarioAsync("figure-8")).World);

    [Fact]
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
