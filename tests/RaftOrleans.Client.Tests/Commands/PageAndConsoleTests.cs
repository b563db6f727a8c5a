using System.Text.Json;
using System.Text.RegularExpressions;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;
using Variants;

namespace RaftOrleans.Client.Tests;

/// <summary>The Search page gives the verdicts of the console.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Long)]
public sealed partial class PageAndConsoleTests : IDisposable
{
    private static readonly string Library = typeof(FlexibleQuorums).Assembly.Location;

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public static TheoryData<string> Bugs => [.. BrokenRule.All.Select(static rule => rule.Name)];

    public static TheoryData<string> Variants =>
    [
        "standard",
        "quorum-sizes:commit=3",
        .. typeof(FlexibleQuorums).Assembly.GetExportedTypes().Where(static type => type.IsSubclassOf(typeof(Consensus.RaftVariant)))
            .Select(static type => ((Consensus.RaftVariant)Activator.CreateInstance(type)!).Name),
    ];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [MemberData(nameof(Bugs))]
    public async Task The_finding_of_a_bug_and_the_lights_of_its_run_name_what_the_console_names(string bug)
    {
        SavedRuns runs = new();
        SearchFinding finding = (await new KnownFindings(runs, new KeptFiles()).FindAsync(BrokenRule.Find(bug)!))!;
        string file = Path.Combine(_folder, finding.File.Name);
        await File.WriteAllTextAsync(file, await finding.File.MakeAsync());
        await using OpenedWorld world = await new RunOpener(runs, new StateMachineRegistry()).OpenAsync(finding.Address);
        GroupActivity lights = new GroupActivities(world.Lab, TimeProvider.System).Of("default");

        await lights.LookAsync(withStates: false);

        JsonElement console = (await Raft.RunAsync(new RunOptions(null), ["replay", file, "--json"])).EndsWith(1).Json;
        string? property = console.GetProperty("violations")[0].GetProperty("property").GetString();
        Assert.Equal(property, $"{finding.Violation.Property}");
        Assert.Contains(lights.Latest.Checks, check => $"{check.Property}" == property && check.State == CheckState.Violated);
        double seconds = console.GetProperty("violations")[0].GetProperty("at_seconds").GetDouble();
        Assert.Equal([seconds, seconds], [finding.Violation.Time.TotalSeconds, finding.Lesson.Moments[^1].Time.TotalSeconds]);
        string told = Flat((await Raft.RunAsync(new RunOptions(null), ["replay", file])).EndsWith(1).Out);
        Assert.Contains(FormattableString.Invariant($"violates {property} at {seconds:F6} s"), told, StringComparison.Ordinal);
        Assert.All(SearchStory.Of(finding.Run).Mishaps.TakeLast(1), one => Assert.Contains(one.Words, told, StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Variants))]
    public async Task A_search_of_a_variant_has_the_verdict_and_the_sums_of_its_printed_command(string variant)
    {
        (await Raft.RunAsync(new RunOptions(null), ["fuzz", "--list-faults", "--variants", Library])).Succeeds();
        SearchForm form = new() { Variant = variant == "standard" ? null : variant, Runs = 3, Nodes = "4" };

        SearchSummary page = SearchSummary.Search(form, cores: 1, static _ => { }, CancellationToken.None);

        string[] printed = [.. form.ToCommand().Split(' ').Skip(1).Select(static word => word.Trim('"'))];
        Assert.Equal(form.Variant is not null, printed.Contains(Library));
        Raft console = await Raft.RunAsync(new RunOptions(null), [.. printed, "--cores", "1", "--out", _folder]);
        console.EndsWith(page.Verdict switch
        {
            SearchVerdict.Holds => ExitCode.Done,
            SearchVerdict.Violated => ExitCode.Failed,
            _ => ExitCode.Unknown,
        });

        Assert.All(
            page.Lines.Append(page.Conclusion),
            line => Assert.Contains(WithoutSpeed(line), WithoutSpeed(console.Out), StringComparison.Ordinal));
    }

    /// <summary>A variant with unsafe quorums runs the scenario that shows them, and any other a built-in one.</summary>
    [Theory]
    [MemberData(nameof(Variants))]
    public async Task The_lights_at_the_end_of_a_variant_s_run_are_the_verdict_of_the_console(string variant)
    {
        (await Raft.RunAsync(new RunOptions(null), ["fuzz", "--list-faults", "--variants", Library])).Succeeds();
        SearchForm form = new() { Variant = variant == "standard" ? null : variant, Runs = 1, Nodes = "4" };
        string? harmful = SearchSummary.Search(form, cores: 1, static _ => { }, CancellationToken.None).Scenario;
        string text = harmful ?? "{ group: { nodes: 4 }, steps: [wait: 2s, crash: n1, wait: 2s], expect: [safety: holds] }";
        string file = Path.Combine(_folder, "run.yaml");
        await File.WriteAllTextAsync(file, text);
        SavedRuns runs = new();
        RunAddress address = new(null, runs.SaveScenario(text), null, TimeSpan.Zero) { Variant = variant };
        await using OpenedWorld world = await new RunOpener(runs, new StateMachineRegistry()).OpenAsync(address);
        await world.Lab.VisitAsync(world.Lesson!.Moments[^1].Point);
        GroupActivity lights = new GroupActivities(world.Lab, TimeProvider.System).Of("default");

        await lights.LookAsync(withStates: false);

        Raft console = await Raft.RunAsync(
            new RunOptions(null), ["scenario", "run", file, "--variants", Library, "--variant", variant, "--json"]);
        console.EndsWith(harmful is null ? ExitCode.Done : ExitCode.Failed);
        string? property = harmful is null ? null : console.Json.GetProperty("violation").GetProperty("property").GetString();
        Assert.Equal(property, lights.Latest.FirstViolation?.Property.ToString());
        Assert.Contains(lights.Latest.Checks, static check => check.State == CheckState.Holds);
    }

    /// <summary>Only the figures of the wall clock differ from run to run.</summary>
    private static string WithoutSpeed(string text) => Speed().Replace(Flat(text), "#");

    [GeneratedRegex("[0-9,.]+(?= (s: |runs/s|times real time|messages/s))", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Speed();

    /// <summary>The console wraps long lines.</summary>
    private static string Flat(string text) =>
        string.Join(' ', text.Split((char[])[' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
}
