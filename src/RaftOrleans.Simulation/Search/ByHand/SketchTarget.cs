namespace RaftOrleans.Simulation;

/// <summary>The failure that a sketch has to show, and the nodes that have it.</summary>
/// <param name="Bug">The planted bug, without which the sketch must hold; or null.</param>
internal record SketchTarget(SafetyProperty Property, BrokenRule? Bug)
{
    /// <summary>The options that a file states most briefly.</summary>
    public required RaftOptions PlainOptions { get; init; }

    public virtual int FewestNodes => 1;

    /// <summary>How many moves the shrinking of one sketch may make in all. It counts moves and not time, so that it repeats.</summary>
    public virtual long MoveBudget => 6_000_000;

    /// <summary>How many other seeds may be searched for a failure that is easier to repeat.</summary>
    public virtual int OtherSeeds => 1_000;

    /// <summary>Makes one run with the user's nodes, or with null for those of this project.</summary>
    public virtual T WithNodes<T>(Func<GuestNodes?, T> run) => run(null);

    /// <summary>Whether the built-in node is free of the failure, and can show that a sketch asks nothing impossible.</summary>
    public virtual bool HasControl => Bug is not null || PlainOptions.Variant is not null;

    /// <summary>Whether a sketch needs a <see cref="SketchEnding"/> to show the failure.</summary>
    public bool NeedsEnding => Property is SafetyProperty.Liveness or SafetyProperty.Cost;

    /// <param name="events">Gets the number of events that the run has had besides its moves.</param>
    /// <returns>The run if it shows the failure; otherwise null.</returns>
    public SketchRun? Try(Sketch sketch, Action<long> events)
    {
        (SketchRun run, SafetyProperty? violated) = WithNodes(guests =>
        {
            SketchRun made = new(sketch, Bug, guests);
            return (made, made.FindViolation(Property));
        });
        events(run.Events);
        return violated == Property && (!HasControl || PassesAsStandard(run.Done)) ? run : null;
    }

    private bool PassesAsStandard(Sketch sketch)
    {
        SketchRun run = new(sketch with { Options = sketch.Options with { Variant = null } }, null, null);
        return run.FindViolation(Property) is null;
    }
}
