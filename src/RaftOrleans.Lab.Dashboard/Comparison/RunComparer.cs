namespace RaftOrleans.Lab.Dashboard;

/// <summary>Runs a scenario, or the run of a world, twice: as it is, and with other options or another seed.</summary>
internal sealed class RunComparer(StateMachineRegistry machines)
{
    private const int MostAtOnce = 2;

    /// <summary>With more writes by hand, single entries are not worth a line.</summary>
    private const int ManyWrites = 50;

    private readonly Places _places = new(MostAtOnce);

    /// <summary>Longest run that is compared: both runs are in memory with all their steps, and a browser simulates slowly.</summary>
    public static long MostEvents => OperatingSystem.IsBrowser() ? 20_000 : 300_000;

    /// <param name="cancellation">Ends the comparison, which makes room for others.</param>
    /// <exception cref="LabException">An option is out of its range, or the host compares other runs already.</exception>
    public Task<RunComparison> CompareAsync(Scenario scenario, RunVariant variant, CancellationToken cancellation = default)
    {
        Scenario other = variant.ApplyTo(scenario);
        return RunAsync(async breaks => (await PlayAsync(scenario, breaks), await PlayAsync(other, breaks)), cancellation);
    }

    /// <param name="cancellation">Ends the comparison, which makes room for others.</param>
    /// <exception cref="LabException">As above, or the run is too long, or began with a search.</exception>
    public Task<RunComparison> CompareAsync(RunRecording run, string group, RunVariant variant, CancellationToken cancellation = default)
    {
        if (run.Search is not null || run.Events > MostEvents)
        {
            throw new LabException(LabFailure.Unsupported, run.Search is not null ? ComparisonTexts.OfSearch : ComparisonTexts.TooLong(MostEvents));
        }

        bool isBusy = run.Commands.Count(static one => one.Command is WorldCommand.Propose) > ManyWrites;
        return RunAsync(
            async breaks =>
            {
                RunRecording other = await variant.ApplyToAsync(run, machines, breaks);
                return (await ComparedRun.OfAsync(run, group, machines, isBusy, breaks),
                    await ComparedRun.OfAsync(other, group, machines, isBusy, breaks));
            },
            cancellation);
    }

    private async ValueTask<ComparedRun> PlayAsync(Scenario scenario, Breaks breaks)
    {
        RecordedScenario played = await RecordedScenario.MakeAsync(scenario, scenario.Seed, breaks);
        bool isBusy = scenario.Workload is not null;
        ComparedRun run = await ComparedRun.OfAsync(played.Run, GroupSpecification.DefaultName, machines, isBusy, breaks);
        return run with { Result = played.Result };
    }

    /// <summary>Compares two runs, in slices where a page shares the thread.</summary>
    /// <param name="record">Makes both runs.</param>
    private async Task<RunComparison> RunAsync(
        Func<Breaks, ValueTask<(ComparedRun Left, ComparedRun Right)>> record, CancellationToken cancellation)
    {
        using IDisposable place = _places.Take(ComparisonTexts.TooMany(MostAtOnce));
        return await OwnThread.RunWithBreaksAsync(async () =>
        {
            Breaks breaks = Breaks.ForThisProgram(cancellation);
            (ComparedRun left, ComparedRun right) = await record(breaks);
            return await RunComparison.OfAsync(left, right, breaks);
        });
    }
}
