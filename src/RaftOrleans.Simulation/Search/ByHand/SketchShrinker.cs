namespace RaftOrleans.Simulation;

/// <summary>
/// Removes moves, nodes and options from a sketch while it shows the same failure (delta debugging). Each candidate is run.
/// </summary>
internal sealed class SketchShrinker
{
    /// <summary>Up to this length, every two moves and every stretch are tried too.</summary>
    private const int Short = 100;

    private readonly SketchTarget _target;
    private readonly Action<SketchRun> _progress;
    private readonly CancellationToken _cancellation;
    private SketchRun _run;
    private long _movesMade;

    private SketchShrinker(SketchRun run, SketchTarget target, Action<SketchRun> progress, CancellationToken cancellation) =>
        (_run, _target, _progress, _cancellation) = (run, target, progress, cancellation);

    private Sketch Best => _run.Done;

    private IReadOnlyList<Move> Moves => Best.Moves;

    private bool IsOver => _movesMade > _target.MoveBudget || _cancellation.IsCancellationRequested;

    /// <param name="progress">Gets the run of each smaller sketch.</param>
    /// <param name="cancellation">Ends the work; the result is then the smallest so far.</param>
    /// <returns>The run of the smallest sketch; null if the given one does not show the failure.</returns>
    public static SketchRun? Shrink(Sketch sketch, SketchTarget target, Action<SketchRun> progress, CancellationToken cancellation)
    {
        IEnumerable<SketchRun?> runs = SketchChanges.FormsOf(sketch, target).Select(form => target.Try(form, static _ => { }));
        if (runs.FirstOrDefault(static run => run is not null) is not { } first)
        {
            return null;
        }

        SketchShrinker shrinker = new(first, target, progress, cancellation);
        while (shrinker.Simplify() | shrinker.RemoveStretches() || shrinker.RemoveAnyStretch() || shrinker.RemovePairs())
        {
        }

        return shrinker._run;
    }

    /// <summary>Tries the changes that concern the whole sketch.</summary>
    private bool Simplify()
    {
        bool isSmaller = false;
        while (SketchChanges.Of(Best, _target).Any(changed => Try(changed, mayKeepLength: true)))
        {
            isSmaller = true;
        }

        return isSmaller;
    }

    /// <summary>
    /// Leaves out half of the moves, then quarters, and so on. It stops early after a great success, which opens new ones.
    /// </summary>
    private bool RemoveStretches()
    {
        int before = Moves.Count;
        for (int length = before / 2; length >= 1 && Moves.Count > before / 2; length = length == 1 ? 0 : Math.Max(1, length * 2 / 3))
        {
            for (int end = Moves.Count; end > 0 && !IsOver; end = Math.Min(end - length, Moves.Count))
            {
                TryWithout(place => place >= end - length && place < end);
            }
        }

        return Moves.Count < before;
    }

    private bool RemoveAnyStretch() => Moves.Count <= 3 * Short && Places(Moves.Count <= Short ? Short : 12)
        .Any(ends => TryWithout(place => place >= ends.First && place <= ends.Last));

    private bool RemovePairs() =>
        Moves.Count <= Short && Places(Short).Any(ends => TryWithout(place => place == ends.First || place == ends.Last));

    /// <summary>All pairs of places up to a distance, the nearest first.</summary>
    private IEnumerable<(int First, int Last)> Places(int distance) => Enumerable.Range(1, distance)
        .SelectMany(apart => Enumerable.Range(0, Math.Max(0, Moves.Count - apart)).Select(first => (first, first + apart)));

    private bool TryWithout(Func<int, bool> isLeftOut) =>
        !IsOver && Try(Best with { Moves = [.. Moves.Where((_, place) => !isLeftOut(place))] }, mayKeepLength: false);

    private bool Try(Sketch sketch, bool mayKeepLength)
    {
        // A run costs about as much before its first move as ten moves do.
        _movesMade += sketch.Moves.Count + 10;
        if (IsOver || _target.Try(sketch, events => _movesMade += events) is not { } run
            || run.Done.Moves.Count >= Moves.Count + (mayKeepLength ? 1 : 0))
        {
            return false;
        }

        bool isChanged = !mayKeepLength || SketchChanges.WeightOf(run.Done, _target) < SketchChanges.WeightOf(Best, _target);
        _run = isChanged ? run : _run;
        _progress(_run);
        return isChanged;
    }
}
