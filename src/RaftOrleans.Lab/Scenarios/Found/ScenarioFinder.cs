namespace RaftOrleans.Lab;

/// <summary>Turns a failure of a search into the shortest scenario file that it finds. Every result has failed from its own text.</summary>
/// <param name="progress">Gets the number of steps of each smaller candidate.</param>
/// <param name="cancellation">Ends the work; the result is then the smallest file so far.</param>
internal sealed class ScenarioFinder(SketchTarget target, Action<int>? progress, CancellationToken cancellation)
{
    /// <summary>A longer file is worth a look at the next source.</summary>
    private const int ShortEnough = 30;

    /// <summary>How many sources are shrunk at most, and how many are tried.</summary>
    private const int MostShrunk = 4, MostTried = 40;

    private FoundScenario? _best;

    private int Shortest => _best?.File.Steps.Count ?? int.MaxValue;

    /// <param name="plans">The plans of a failing run of the search, the smallest first.</param>
    /// <returns>Null if no file shows the failure.</returns>
    public FoundScenario? Find(params SearchPlan[] plans) => Keep(target.Property == SafetyProperty.Liveness
        ? () => FindStuck(plans[0])
        : () => Shrink(SketchSources.Of(plans, target, cancellation)));

    /// <param name="way">A way that the exhaustive search has found.</param>
    /// <returns>Null if no file shows the failure.</returns>
    public FoundScenario? Find(Sketch way) => Keep(() => Shrink([(way, null)]));

    private FoundScenario? Keep(Action work)
    {
        try
        {
            work();
        }
        catch (OperationCanceledException)
        {
            // The interrupt has ended the user's programs.
        }

        return _best;
    }

    private void Shrink(IEnumerable<(Sketch Sketch, long? Seed)> sources)
    {
        int shrunk = 0;
        foreach ((Sketch sketch, long? seed) in sources.Take(MostTried))
        {
            if (SketchShrinker.Shrink(sketch, target, run => Note(run, seed), cancellation) is not { } smallest)
            {
                continue;
            }

            Shorten(FileOf(smallest, seed));
            if (Shortest <= ShortEnough || ++shrunk == MostShrunk || cancellation.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Makes a file now and then, because a user's program cannot run any more after an interrupt.</summary>
    private void Note(SketchRun run, long? seed)
    {
        int moves = run.Done.Moves.Count;
        progress?.Invoke(moves);
        if (moves < Math.Min(Scenario.MaxSteps, Shortest) / 2)
        {
            Try(FileOf(run, seed));
        }
    }

    private FoundFile FileOf(SketchRun run, long? seed) =>
        new(target, run.Done.Nodes, run.Done.Options, MoveSteps.Of(run.Steps)) { Seed = seed };

    /// <summary>Looks for a file in which the group of a stuck run, with its lasting fault, makes no progress.</summary>
    private void FindStuck(SearchPlan plan)
    {
        string[] steps = plan.HasStuckDisk
            ? ["when: { leader: any }", "disk: { node: leader, stall: true }", "set: { key: x, value: 1, background: true }", "wait: 5s"]
            : ["set: { key: x, value: 1 }", "expect: { logs: equal }", "crash: leader", "restart: crashed", "set: { key: x, value: 2 }"];
        IEnumerable<int> sizes = Enumerable.Range(1, plan.Nodes).Where(nodes => nodes >= target.FewestNodes);
        foreach (RaftOptions options in (RaftOptions[])[target.PlainOptions, RaftOptions.Default, plan.Options])
        {
            foreach (int nodes in sizes.TakeWhile(_ => _best is null && !cancellation.IsCancellationRequested))
            {
                Shorten(new FoundFile(target, nodes, options, steps) { Seed = plan.Seed });
            }
        }
    }

    /// <summary>Removes lines, nodes and options from the file itself, until none can go.</summary>
    private void Shorten(FoundFile file)
    {
        for (FoundFile? before = Try(file) is null ? file : null; !ReferenceEquals(before, file);)
        {
            before = file;
            for (int place = file.Steps.Count - 1; place >= 0 && !cancellation.IsCancellationRequested; place--)
            {
                file = Try(file with { Steps = [.. file.Steps.Where((_, other) => other != place)] }) ?? file;
            }

            file = Try(file with { Nodes = file.Nodes - 1 }) ?? file;
            FoundFile shortest = file;
            file = SketchChanges.Plainer(file.Options, target.PlainOptions).TakeWhile(_ => !cancellation.IsCancellationRequested)
                .Select(options => Try(shortest with { Options = options })).FirstOrDefault(static plainer => plainer is not null) ?? file;
        }
    }

    /// <returns>The file if it shows the failure; otherwise null.</returns>
    private FoundFile? Try(FoundFile file)
    {
        if (file.Nodes < target.FewestNodes || file.Try() is not { } result)
        {
            return null;
        }

        _best = file.Steps.Count <= Shortest ? new FoundScenario(file, result) : _best;
        progress?.Invoke(file.Steps.Count);
        return file;
    }
}

/// <param name="Result">The failing run of the file.</param>
internal sealed record FoundScenario(FoundFile File, ScenarioResult Result);
