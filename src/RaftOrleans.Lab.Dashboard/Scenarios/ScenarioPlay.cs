using System.Collections.Immutable;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>A run of a scenario.</summary>
/// <param name="world"><see cref="ScenarioPlays.Simulated"/> or <see cref="ScenarioPlays.Orleans"/>.</param>
/// <param name="isOff">Whether the scenario runs without what makes it hold.</param>
internal sealed class ScenarioPlay(Scenario scenario, string world, long seed, bool isOff) : Play(Longest)
{
    /// <summary>Roughly, with its message and its state.</summary>
    private const int BytesPerStep = 400;

    /// <summary>By the wall clock; far beyond what any scenario needs.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);

    private ImmutableList<TimelineEntry> _timeline = [];

    public Scenario Scenario { get; } = scenario;

    public string World { get; } = world;

    public long Seed { get; } = seed;

    public bool IsOff { get; } = isOff;

    /// <inheritdoc cref="RunAddress.Variant"/>
    public string? Variant { get; init; }

    /// <summary>What was done so far, in order.</summary>
    public IReadOnlyList<TimelineEntry> Timeline => _timeline;

    /// <summary>How many steps and expectations there are.</summary>
    public int Length => Scenario.Steps.Count + Scenario.Expectations.Count;

    /// <summary>Null while the scenario runs, and after a stop.</summary>
    public ScenarioResult? Result { get; private set; }

    /// <summary>Null without a result.</summary>
    public KeptFile? Report { get; private set; }

    /// <summary>The address of the moment after a step; null before the end of the run, and in a world without a past.</summary>
    public RunAddress? At(TimelineEntry step) => Result is not null && World == ScenarioPlays.Simulated && step.Done is { } done
        ? new RunAddress(null, Scenario.Name, Seed, null) { IsOff = IsOff, Variant = Variant }.At(done)
        : null;

    internal async Task PlayAsync(ILab host, KeptFiles files)
    {
        ScenarioResult result = World == ScenarioPlays.Simulated
            ? await OwnThread.RunWithBreaksAsync(SimulateAsync)
            : await new LiveScenario(host, Scenario, Options(host is ITracingLab)) { Repeating = _ => _timeline = [] }.RunAsync(Stopped);
        Report = files.Keep($"{Scenario.Name}-{Seed}.html", (long)result.Trace.Count * BytesPerStep, () => ReportOf(result));
        Result = result;
    }

    private ScenarioRunOptions Options(bool recordsAll) => new()
    {
        Seed = Seed,
        RecordsAll = recordsAll,
        Narrate = entry =>
        {
            Stopped.ThrowIfCancellationRequested();
            _timeline = _timeline.Add(entry);
        },
    };

    private async Task<ScenarioResult> SimulateAsync()
    {
        ScenarioResult? result = null;
        await SimulatedLab.RunAsync(new SimulatedLabOptions { Seed = Seed }, async lab =>
        {
            // The group has the same name as in runs that are opened from a link, and stays for them.
            result = await ScenarioRunner.RunAsync(lab, Scenario, Options(true) with { Group = GroupSpecification.DefaultName, KeepGroup = true }, Stopped);
        });
        return result!;
    }

    private string ReportOf(ScenarioResult result)
    {
        string off = IsOff ? " --off" : "";
        string on = World == ScenarioPlays.Simulated ? "" : " --on host";
        string variant = Variant is null ? "" : $" --variant {ShellWord.Quoted(Variant)}";
        string file = VariantsOption.For(Scenario.Group.Options.Variant);
        string command = $"raft scenario run {Scenario.Name} --seed {Seed}{off}{on}{variant}{file}";
        return new RunReport(RunEvidence.Of(result, Scenario, [command])).ToHtml();
    }
}

internal sealed class ScenarioPlays(ILab host, KeptFiles files)
{
    public const string Simulated = "simulated";

    /// <summary>The world in real time, where the host has it.</summary>
    public const string Orleans = "orleans";

    /// <summary>Most runs at once, of all browsers together.</summary>
    public const int MostAtOnce = 2;

    private readonly Places _places = new(MostAtOnce);

    public string HostWorld => host.Capabilities.World;

    /// <summary>Starts a run, in a world of its own or as a group of its own in the world of the host.</summary>
    /// <param name="isOff">Whether to run it without what makes it hold.</param>
    /// <param name="variant">As <c>--variant</c> takes it; null for that of the file.</param>
    /// <exception cref="LabException">Too many run already, or the scenario cannot be changed so.</exception>
    public ScenarioPlay Start(Scenario scenario, string world, long seed, bool isOff = false, string? variant = null)
    {
        Scenario changed = ScenarioChanges.Choose(scenario, isOff, variant);
        IDisposable place = TakePlace();
        ScenarioPlay play = new(changed, world, seed, isOff) { Variant = variant };
        _ = play.RunAsync(place, () => play.PlayAsync(host, files));
        return play;
    }

    internal IDisposable TakePlace() => _places.Take(ScenarioTexts.TooMany(MostAtOnce));
}

/// <summary>The latest scenario of one browser. All its pages show it, and it ends when the browser leaves.</summary>
internal sealed class ScenarioDesk(ScenarioPlays plays) : IDisposable
{
    /// <summary>Null before the first.</summary>
    public ScenarioPlay? Play { get; private set; }

    /// <summary>Stops the scenario that runs and starts another.</summary>
    /// <exception cref="LabException">Too many run already.</exception>
    public void Start(Scenario scenario, string world, long seed, bool isOff, string? variant = null)
    {
        Play?.Stop();
        Play = plays.Start(scenario, world, seed, isOff, variant);
    }

    public void Dispose() => Play?.Stop();
}
