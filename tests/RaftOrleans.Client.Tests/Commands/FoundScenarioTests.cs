using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.Client.Tests;

/// <summary>The searches write their failure as a short scenario, which fails on grains too.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Gate)]
public sealed class FoundScenarioTests(GrainHost host) : IDisposable
{
    /// <summary>The known runs that need a torn write, drifting clocks, a slow state, or a check of the search alone.</summary>
    private static readonly int[] WithoutFile = [28, 31, 43, 44, 45];

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public static TheoryData<int> Bugs => [.. BrokenRule.All.Select(static bug => bug.Number).Except(WithoutFile)];

    private string Found => Path.Combine(_folder, "found.yaml");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("fuzz --break 9", 9)]
    [InlineData("fuzz --break 14", 14)]
    [InlineData("explore --break 29", 29)]
    [InlineData("explore --break 3 --slow-disks", 3)]
    public async Task A_search_writes_a_file_from_which_no_step_can_go(string command, int bug)
    {
        (await RunAsync(command, "--scenario", Found)).EndsWith(1);

        string[] lines = await File.ReadAllLinesAsync(Found);
        await RequireFailureInBothWorldsAsync(bug);
        Assert.Contains(lines[2..5], static line => line.StartsWith("#   ", StringComparison.Ordinal) && line.Contains("but"));
        Assert.Contains(lines, static line => line.Contains("  # n", StringComparison.Ordinal));
        for (int step = Array.IndexOf(lines, "steps:") + 1; lines[step] != "expect:"; step++)
        {
            Scenario shorter = ScenarioFile.Parse(string.Join('\n', lines.Where((_, line) => line != step)), Found);
            Assert.True(ScenarioRunner.RunSimulated(ScenarioFile.WithBrokenRule(shorter, $"{bug}")).Held, lines[step]);
        }
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Bugs))]
    public async Task The_known_run_of_a_bug_gives_a_file(int bug)
    {
        (await RunAsync("shrink", await KnownRunAsync(bug), "--scenario", Found)).Succeeds();

        await RequireFailureInBothWorldsAsync(bug);
    }

    [Fact]
    public async Task The_file_of_a_stuck_group_keeps_only_the_options_that_it_needs()
    {
        (await RunAsync("shrink", await KnownRunAsync(30), "--scenario", Found)).Succeeds();

        Assert.Equal(PaperPreset.PlainElections with { PreVote = true }, ScenarioFile.Load(Found).Group.Options);
    }

    [Fact]
    public async Task The_file_of_a_stuck_group_has_the_faults_of_its_run_and_no_others()
    {
        (await RunAsync("shrink", await KnownRunAsync(35), "--scenario", Found)).Succeeds();
        string stalled = await File.ReadAllTextAsync(Found);
        File.Delete(Found);
        (await RunAsync("shrink", await KnownRunAsync(30), "--scenario", Found)).Succeeds();

        Assert.Contains("stall: true", stalled, StringComparison.Ordinal);
        Assert.Contains(
            "Liveness is violated. Expected: the read of 'progress' is answered\n#   but ", stalled, StringComparison.Ordinal);
        Assert.DoesNotContain("crash", stalled, StringComparison.Ordinal);
        Assert.Empty(ScenarioFile.Load(Found).Steps.SelectMany(static step => step.Action!.Faults));
    }

    [Theory]
    [InlineData(44, "a state that is slow to write")]
    [InlineData(43, "the checks of a scenario do not notice it")]
    public async Task A_failure_without_a_file_gets_its_reason(int bug, string reason)
    {
        (await RunAsync("shrink", await KnownRunAsync(bug), "--scenario", Found)).EndsWith(1).Says(reason);

        Assert.False(File.Exists(Found));
    }

    [Fact]
    public async Task A_node_that_keeps_an_entry_of_its_own_gives_a_file()
    {
        (await RunAsync("fuzz --break 29 --seed 7300", "--scenario", Found)).EndsWith(1);

        await RequireFailureInBothWorldsAsync(29);
    }

    [Fact]
    public async Task A_search_prints_its_sums() => Assert.Matches(
        @"the nodes used \d+ terms and [\d,]+ messages with [\d,]+ bytes of data, refused \d+ appends and failed \d+ transfers?",
        (await RunAsync("fuzz --runs 3")).Succeeds().Out);

    [Fact]
    public async Task A_failing_search_names_the_option() =>
        Assert.Matches("raft shrink \\S+ --scenario", (await RunAsync("fuzz --break 4")).EndsWith(1).Out);

    [Fact]
    public async Task A_file_that_can_only_fail_in_the_simulator_says_so()
    {
        string output = (await RunAsync("explore --break 6 --slow-disks", "--scenario", Found)).Out;

        Assert.Contains("lies in the simulator's disk", output, StringComparison.Ordinal);
        Assert.DoesNotContain("RunScenarioAsync", output, StringComparison.Ordinal);
        Assert.Equal(["simulated"], ScenarioFile.Load(Found).Worlds);
    }

    [Fact]
    public async Task A_file_that_fails_on_grains_is_recommended_as_a_test() => Assert.Contains(
        "RunScenarioAsync(\"found.yaml\")", (await RunAsync("explore --break 29", "--scenario", Found)).Out, StringComparison.Ordinal);

    [Fact]
    public async Task A_file_that_exists_is_kept_and_a_missing_folder_is_named()
    {
        await File.WriteAllTextAsync(Found, "mine");

        (await RunAsync("fuzz --break 4", "--scenario", Found)).EndsWith(2).Says("already exists");

        (await RunAsync("fuzz --break 4", "--scenario", Path.Combine(_folder, "no", "found.yaml"))).EndsWith(2).Says("there is no folder");
        Assert.Equal("mine", await File.ReadAllTextAsync(Found));
    }

    [Fact]
    public async Task A_run_of_another_version_and_a_run_that_holds_give_no_file()
    {
        string other = await KnownRunAsync(4, static run => run with { EventHash = "0000000000000000" });
        (await RunAsync("shrink", other, "--scenario", Found)).EndsWith(2).Says("another version");

        string sound = await KnownRunAsync(4, static run => FailingRun.Of(SearchRun.Execute(run.Plan), null));
        (await RunAsync("shrink", sound, "--scenario", Found)).EndsWith(1).Says("violates nothing");

        (await RunAsync("fuzz --runs 2", "--scenario", Found)).Succeeds();
        Assert.False(File.Exists(Found));
    }

    [Fact]
    public void An_interruption_keeps_the_smallest_file_so_far()
    {
        FailingRun run = KnownRuns.Find(BrokenRule.Find("11")!)!;
        SketchTarget target = new(run.Violation!.Property, run.Rule) { PlainOptions = PaperPreset.PlainElections };
        using CancellationTokenSource interrupt = new();

        FoundScenario? early =
            new ScenarioFinder(target, steps => (steps < 100 ? interrupt.Cancel : (Action?)null)?.Invoke(), interrupt.Token)
            .Find(run.Plan);
        FoundScenario? whole = new ScenarioFinder(target, null, CancellationToken.None).Find(run.Plan);

        Assert.True(early!.File.Steps.Count > whole!.File.Steps.Count);
        Assert.Null(early.File.Try(out _));
    }

    private async Task RequireFailureInBothWorldsAsync(int bug)
    {
        Scenario repaired = ScenarioFile.Load(Found);
        Scenario broken = ScenarioFile.WithBrokenRule(repaired, $"{bug}");
        ScenarioResult simulated = ScenarioRunner.RunSimulated(broken);
        Assert.False(simulated.Held);
        Assert.True(ScenarioRunner.RunSimulated(repaired).Held);
        Assert.Equal(BrokenRule.Find($"{bug}")!.NeedsSimulator, repaired.Worlds is ["simulated"]);
        if (repaired.Worlds.Contains("orleans"))
        {
            Assert.True((await new LiveScenario(host.Lab, repaired, new()).RunAsync(default)).Held);
            ScenarioResult grains = await new LiveScenario(host.Lab, broken, new()).RunAsync(default);
            Assert.Equal(simulated.Violation?.Property, grains.Violation?.Property);
            Assert.Equal(simulated.Timeline.Select(static one => one.Report?.Effect), grains.Timeline.Select(one => one.Report?.Effect));
            Assert.Equal(simulated.Expectations.Select(static one => one.Verdict), grains.Expectations.Select(static one => one.Verdict));
        }
    }

    private async Task<string> KnownRunAsync(int bug, Func<FailingRun, FailingRun>? change = null)
    {
        FailingRun run = KnownRuns.Find(BrokenRule.Find($"{bug}")!)!;
        string file = Path.Combine(_folder, "run.json");
        await File.WriteAllTextAsync(file, (change?.Invoke(run) ?? run).ToJson());
        return file;
    }

    private Task<Raft> RunAsync(string command, params string[] more) =>
        Raft.RunAsync(
            new RunOptions(null), [.. command.Split(' '), .. more, .. command.StartsWith('e') ? [] : (string[])["--out", _folder]]);
}
