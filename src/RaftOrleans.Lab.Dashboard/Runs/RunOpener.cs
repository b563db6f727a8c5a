namespace RaftOrleans.Lab.Dashboard;

/// <summary>Opens the runs of addresses as worlds.</summary>
internal sealed class RunOpener(SavedRuns runs, StateMachineRegistry machines)
{
    /// <summary>The names of the scenarios that come with the program.</summary>
    public static IReadOnlyList<string> Scenarios { get; } =
        [.. ScenarioLibrary.Shipped.Files.Select(static file => Path.GetFileNameWithoutExtension(file))];

    /// <summary>Slow enough to read the texts of a scenario: most take a few seconds.</summary>
    private const double PlayingSpeed = 0.1;

    /// <summary>Farthest moment of a link after the end of its run: the host must simulate that time first.</summary>
    private static readonly TimeSpan Beyond = TimeSpan.FromMinutes(10);

    /// <summary>Opens a run at its moment and stops time. A scenario without a moment or a stop plays from its beginning.</summary>
    /// <param name="cancellation">Ends the opening of a run that is no longer wanted.</param>
    /// <exception cref="LabException">There is no such run or moment, or the run cannot be opened.</exception>
    public Task<OpenedWorld> OpenAsync(RunAddress address, CancellationToken cancellation = default) => Task.Run(
        () => address.Run is { } text ? OpenRunAsync(runs.Load(text), address, cancellation) : OpenScenarioAsync(address, cancellation),
        cancellation);

    /// <summary>Takes an opened run to the moment of another address.</summary>
    /// <exception cref="LabException">The run has no such moment.</exception>
    internal static async Task GoToAsync(OpenedWorld world, RunAddress address)
    {
        RunAddress moment = Resolve(address, world.Lesson, (await world.Lab.Clock.GetStatusAsync()).End);
        if (moment.Point is { } point)
        {
            await world.Lab.VisitAsync(point);
            await RequireAsync(world.Lab, point);
        }
        else if (moment.Time is { } time)
        {
            await world.Lab.Stepping.RewindAsync(time);
        }
    }

    private async Task<OpenedWorld> OpenRunAsync(RunRecording saved, RunAddress address, CancellationToken cancellation)
    {
        // After a user's command, the lesson of a search would tell another run.
        Lesson? found = saved.Search is { } search ? Lesson.Of(SearchStory.Of(search)) : null;
        Lesson? lesson = saved.Commands is [] ? found : null;
        SimulatedLab lab = await OpenAtAsync(saved, Resolve(address, lesson, saved.Time), cancellation);
        if (found?.Violation is { } verdict)
        {
            await lab.KnowVerdictAsync(verdict);
        }

        return lesson?.Moments is [.., var last]
            ? new OpenedWorld(lab, last.Sayings[0], [new RunCaption(last.Time, last.Lines[^1].Words)]) { Lesson = lesson }
            : new OpenedWorld(lab, RunTexts.Copy(saved.Seed), []);
    }

    private async Task<OpenedWorld> OpenScenarioAsync(RunAddress address, CancellationToken cancellation)
    {
        Scenario changed = ScenarioChanges.Choose(Load(address.Scenario!), address.IsOff, address.Variant);
        (RunRecording run, Scenario scenario, ScenarioResult result) = await PlayAsync(changed, address.Seed, cancellation);
        Lesson lesson = Lesson.Of(scenario, result);
        RunAddress moment = Resolve(address, lesson, run.Time);
        SimulatedLab lab = await OpenAtAsync(run, moment with { Time = moment.Time ?? TimeSpan.Zero }, cancellation);
        await lab.Clock.SetSpeedAsync(PlayingSpeed, CancellationToken.None);
        if (moment.Time is null)
        {
            await lab.Clock.ResumeAsync(CancellationToken.None);
        }

        IEnumerable<RunCaption> captions = result.Timeline
            .Where(static entry => entry.Say is not null)
            .GroupBy(static entry => entry.Time)
            .Select(said => new RunCaption(result.Began + said.Key, string.Join(' ', said.Select(static entry => entry.Say))));
        return new OpenedWorld(lab, scenario.Title, [.. captions]) { Lesson = lesson };
    }

    private async Task<SimulatedLab> OpenAtAsync(RunRecording run, RunAddress moment, CancellationToken cancellation)
    {
        if (moment.Point is not { } point)
        {
            return await SimulatedLab.OpenAsync(run, moment.Time, machines, cancellation);
        }

        SimulatedLab lab = await SimulatedLab.OpenAtAsync(run, point, machines, cancellation);
        try
        {
            await RequireAsync(lab, point);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Replaces the stop of an address by its moment.</summary>
    /// <exception cref="LabException">There is no such stop, or the moment is too far beyond the end.</exception>
    private static RunAddress Resolve(RunAddress address, Lesson? lesson, TimeSpan end)
    {
        if (address.StopIn(lesson) is not { } stop)
        {
            return address.Time > end + Beyond ? throw new LabException(LabFailure.Invalid, RunTexts.TooFar(end, Beyond)) : address;
        }

        LessonMoment moment = lesson?.PlaceOf(stop) is { } place
            ? lesson.Moments[place]
            : throw new LabException(LabFailure.NotFound, RunTexts.NoStop(stop, lesson));
        return address.At(moment.Point);
    }

    private static async Task RequireAsync(SimulatedLab lab, RunPoint wanted)
    {
        if ((await lab.Clock.GetStatusAsync()).Point is var found && found != wanted)
        {
            throw new LabException(LabFailure.NotFound, RunTexts.NoPoint(wanted, found));
        }
    }

    /// <exception cref="LabException">The scenario cannot be a lesson.</exception>
    internal static Task<RecordedScenario> PlayAsync(Scenario scenario, long? seed, CancellationToken cancellation) => scenario.Worlds.Contains(ScenarioPlays.Simulated)
        ? RecordedScenario.MakeAsync(scenario, seed ?? scenario.Seed, Breaks.ForThisProgram(cancellation), isLesson: true).AsTask()
        : throw new LabException(LabFailure.Unsupported, RunTexts.NeedsOrleans(scenario.Name));

    /// <summary>A link does not hold the name of its file, which is the title of a scenario without one.</summary>
    private static Scenario WithTitle(Scenario linked) =>
        linked.Title == RunTexts.LinkedScenario.Replace(' ', '-') ? linked with { Title = RunTexts.Untitled(linked.Group.Nodes) } : linked;

    /// <summary>An address holds a scenario or names a built-in one. It must not name files.</summary>
    private Scenario Load(string text) =>
        runs.LoadScenario(text) is { } source ? WithTitle(ScenarioFile.Parse(source, RunTexts.LinkedScenario))
        : Scenarios.Contains(text) ? ScenarioLibrary.Shipped.Load(text)
        : throw new LabException(LabFailure.NotFound, RunTexts.NoScenario(text));
}

/// <summary>A run that was opened from an address, as a world of its own.</summary>
internal sealed record OpenedWorld(SimulatedLab Lab, string Title, IReadOnlyList<RunCaption> Captions) : IAsyncDisposable
{
    /// <summary>Null unless the run is one of a scenario or of the search.</summary>
    public Lesson? Lesson { get; init; }

    public ValueTask DisposeAsync() => Lab.DisposeAsync();
}

/// <summary>A text that is shown from a moment on.</summary>
internal sealed record RunCaption(TimeSpan Time, string Words);
