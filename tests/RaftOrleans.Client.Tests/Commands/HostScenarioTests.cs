using System.Text.Json;

namespace RaftOrleans.Client.Tests;

/// <summary>The options of a scenario on the host, through the real API.</summary>
[Tier(Tier.Gate)]
public sealed class HostScenarioTests : IAsyncLifetime, IDisposable
{
    private const string Text = """
        name: mine
        title: "[b]Größe[/]"
        lesson: A follower returns.
        model: { partition: covered }
        off: { options: { preVote: false } }
        steps:
          - { when: { leader: agreed }, mark: before }
          - { isolate: follower, stop: cut, ask: "Will its term rise?", say: "It will not." }
          - wait: 1s
          - set: { key: x, value: 1 }
        expect:
          - term: { since: before, atMost: 0 }
        """;

    private readonly TemporaryDirectory _directory = new();
    private SimulatedHost _host = null!;

    private string Mine => Path.Combine(_directory.Path, "mine.yaml");

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(Mine, Text, System.Text.Encoding.Unicode);
        _host = await SimulatedHost.StartAsync();

        // The default of a host. A faster world would also shorten the timeouts of the steps.
        await _host.Lab.Clock.SetSpeedAsync(1);
    }

    public Task DisposeAsync() => _host.DisposeAsync().AsTask();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task An_explicit_server_means_the_host_unless_on_says_otherwise()
    {
        string url = _host.Options.Url!;

        Assert.Equal(
            ["mine: [b]Größe[/]", $"running 3 nodes in the simulator of the host at {url}, with seed 1"],
            (await RunAsync("--server", url)).Succeeds().Lines.Take(2));
        Assert.Equal(["default"], await _host.Lab.GetGroupsAsync());
        Assert.StartsWith(
            "running 3 nodes in the simulator,",
            (await RunAsync("--server", url, "--on", "simulated")).EndsWith(0).Says("--server").Lines[1],
            StringComparison.Ordinal);
        Assert.Contains("to run it on the silo host, add --on host", (await RunAsync("--keep")).EndsWith(0).Says("--keep").Lines);
    }

    [Theory]
    [InlineData("--off")]
    [InlineData("--set", "preVote=false")]
    public async Task A_change_reaches_the_host(params string[] change) =>
        (await RunAsync(["--on", "host", .. change])).EndsWith(ExitCode.Failed).Says("mine does not hold", $"{Mine}:12");

    [Fact]
    public async Task The_document_and_the_report_are_complete_and_a_kept_group_takes_commands()
    {
        JsonElement result = (await RunAsync("--on", "host", "--json", "--keep", "--report", _directory.Path)).Succeeds().Json;

        Assert.InRange(result.GetProperty("timeline")[2].GetProperty("time_ms").GetDouble(), 1_000, result.GetProperty("duration_ms").GetDouble());
        Assert.Equal(["1"], (await _host.RaftAsync($"get x --group {result.GetProperty("kept_group")}")).Lines);
        Assert.Matches($"(?s)--server {_host.Options.Url}.*What clients saw.*Logs at the end.*Messages", await File.ReadAllTextAsync(Path.Combine(_directory.Path, "mine-1.html")));
    }

    [Theory]
    [InlineData("host")]
    [InlineData("simulated")]
    public async Task A_stop_asks_its_question_once_and_before_its_step(string place)
    {
        Raft raft = (await RunAsync("--on", place, "--step")).Succeeds();

        Assert.Matches(@" leads in term .*\nstop 1 of 1: Will its term rise\? \[Enter\]\n.* s  It will not\.\n.* is cut off ", raft.Out);
    }

    [Fact]
    public async Task The_menu_runs_on_the_host_and_continues_after_a_scenario_that_needs_the_simulator()
    {
        RunOptions options = _host.Options with { Input = "figure-8\nleader-crash\n" };

        Raft raft = (await Raft.RunAsync(options, "menu", "--on", "host")).EndsWith(0).Says("figure-8 needs the simulator", "--on simulated");

        Assert.Contains("/?view=cluster&group=scenario-leader-crash-", raft.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("menu")]
    [InlineData("scenario", "run", "leader-crash")]
    public async Task A_missing_host_is_an_error_with_the_remedy(params string[] command)
    {
        Raft raft = await Raft.RunAsync(new RunOptions(null), [.. command, "--server", $"http://127.0.0.1:{TestPorts.Take(1)[0]}"]);

        Assert.Empty(raft.EndsWith(ExitCode.Unavailable).Says("no server at", "start one with").Out);
    }

    [Fact]
    public async Task The_demo_crashes_a_leader_of_its_own_group_on_the_host()
    {
        Raft told = (await Raft.RunAsync(_host.Options, "demo")).Succeeds();
        JsonElement result = (await Raft.RunAsync(_host.Options, "demo", "--json")).Succeeds().Json;

        Assert.Contains("of the host", told.Lines[1], StringComparison.Ordinal);
        Assert.Contains("leader-crash holds", told.Out, StringComparison.Ordinal);
        Assert.True(result.GetProperty("held").GetBoolean());
        Assert.Equal(["default"], await _host.Lab.GetGroupsAsync());
    }

    [Fact]
    public async Task What_the_host_cannot_run_is_refused_with_the_remedy()
    {
        (await RunAsync("--on", "host", "--break", "11")).EndsWith(ExitCode.Usage).Says(
            "needs the simulator", "--on simulated");
        (await Raft.RunAsync(_host.Options, "scenario", "run", "second-activation", "--on", "host")).EndsWith(ExitCode.Failed).Says("without --world simulated");
        await _host.RaftAsync("pause-world");
        (await RunAsync("--on", "host")).EndsWith(ExitCode.Failed).Says("raft resume-world");
        await File.WriteAllTextAsync(Mine, $"{Text}\n# {new string('ö', 900_000)}");
        (await RunAsync("--on", "host")).EndsWith(ExitCode.Usage).Says("too large for the host", "Http:MaxBodyBytes");
        Assert.Equal(["default"], await _host.Lab.GetGroupsAsync());
    }

    private Task<Raft> RunAsync(params string[] options) => Raft.RunAsync(_host.Options, ["scenario", "run", Mine, .. options]);
}
