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

    /// <summary>Why there is no file, if there is none.</summary>
    public FileObstacle Obstacle { get; private set; }

    /// <summary>What the smallest run of the search has, and a file by hand cannot have.</summary>
    public IReadOnlyList<string> Unsayable { get; private set; } = [];

    private int Shortest => _best?.File.Length ?? int.MaxValue;

    /// <param name="plans">The plans of a failing run of the search, the smallest first.</param>
    /// <returns>Null if no file shows the failure.</returns>
    public FoundScenario? Find(params SearchPlan[] plans) => Find(plans, target.OtherSeeds);

    /// <summary>The same without other seeds, for a search that has further failures.</summary>
    public FoundScenario? FindInRun(SearchPlan plan) => Find([plan], otherSeeds: 0);

    /// <param name="way">A way that the exhaustive search has found.</param>
    /// <returns>Null if no file shows the failure.</returns>
    public FoundScenario? Find(Sketch way) => Keep(() => Shrink([(way, null)]));

    private FoundScenario? Find(SearchPlan[] plans, int otherSeeds) => Keep(() =>
    {
        Unsayable = [.. UnsayableIn(plans[0])];
        Shrink(SketchSources.Of(plans, otherSeeds, target, cancellation));
    });

    private IEnumerable<string> UnsayableIn(SearchPlan plan)
    {
        (bool Has, string Words)[] parts =
        [
            (plan.StateTime > TimeSpan.Zero, "a state that is slow to write"),
            (plan.HasLogs || plan.Faults.HasFlag(FaultKinds.UnsyncedLoss), "writes that a crash may tear"),
            ((plan.Faults & (FaultKinds.BitRot | FaultKinds.QuorumBitRot)) != FaultKinds.None, "a damaged disk"),
            (target.NeedsEnding && plan.Faults.HasFlag(FaultKinds.Clocks), "clocks that keep drifting"),
            (plan.Options.SleepAfter > TimeSpan.Zero, "hosts that let the group sleep"),
        ];
        return parts.Where(static part => part.Has).Select(static part => part.Words);
    }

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

    private FoundFile FileOf(SketchRun run, long? seed) => new(target, run.Done.Nodes, run.Done.Options, MoveSteps.Of(run.Steps))
    {
        Seed = seed,
        Ending = run.Ending is { } ending ? EndingSteps.Of(ending, ending.Overrun) : [],
    };

    /// <summary>Removes lines, nodes and options from the file itself, until none can go.</summary>
    private void Shorten(FoundFile file)
    {
        // An ending is fair only to its own steps, group and options.
        for (FoundFile? before = Try(file) is null || target.NeedsEnding ? file : null; !ReferenceEquals(before, file);)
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
        if (file.Nodes < target.FewestNodes)
        {
            return null;
        }

        if (file.Try(out ScenarioResult? result) is { } obstacle)
        {
            Obstacle = (FileObstacle)Math.Max((int)Obstacle, (int)obstacle);
            return null;
        }

        if (file.Length <= Shortest)
        {
            _best = new FoundScenario(file, result!);
        }

        progress?.Invoke(file.Length);
        return file;
    }
}

/// <param name="Result">The failing run of the file.</param>
internal sealed record FoundScenario(FoundFile File, ScenarioResult Result)
{
    /// <summary>The property and the two facts that conflict, as lines of text.</summary>
    public string[] Conflict => Result switch
    {
        { Violation: { } violation } when File.FailedInEnding(Result) is null => violation.Words.Split('\n'),
        _ => Describe(Result.Expectations.First(static one => one.Verdict == ScenarioVerdict.Broken)).Split('\n'),
    };

    private string Describe(ExpectationResult broken) =>
        $"{File.Target.Property} is violated. Expected: {broken.Expected}\nbut {broken.Found}";
}
