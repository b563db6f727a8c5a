using System.Text.Json;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Web.Dashboard;
using Variants;

namespace RaftOrleans.Client.Tests;

/// <summary>The Search page gives the verdicts of the console.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Long)]
public sealed class PageAndConsoleTests : IDisposable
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
        Assert.Equal(finding.Violation.Time, finding.Lesson.Moments[^1].Time);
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

        // Only the line with the speed differs from run to run.
        Assert.All(
            page.Lines.Where(static line => !line.Contains("runs/s", StringComparison.Ordinal)).Append(page.Conclusion),
            line => Assert.Contains(Flat(line), Flat(console.Out), StringComparison.Ordinal));
    }

    /// <summary>The console wraps long lines.</summary>
    private static string Flat(string text) =>
        string.Join(' ', text.Split((char[])[' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
}
