using System.Diagnostics;

namespace RaftOrleans.Simulation;

/// <summary>
/// Visits every state that the real node can come to within bounds, in order of the distance from the start. So the first way to a
/// violation is a shortest one.
/// </summary>
internal sealed class ExhaustiveSearch
{
    /// <summary>How many states a thread takes at once.</summary>
    private const int Share = 256;

    /// <summary>How many states the search for a broken rule may take to find the shortest way of all.</summary>
    private const long StatesForShortest = 500_000;

    private readonly ExplorationBounds _bounds;
    private readonly Action<ExplorationProgress>? _progress;
    private readonly CancellationToken _cancellation;
    private readonly Stopwatch _watch;
    private readonly ExploredGroup _group;
    private readonly VisitedStates _visited = new();
    private readonly Lock _lock = new();

    /// <summary>The state before a violation; of several, that with the lowest fingerprint.</summary>
    private uint? _lastBefore;

    private ReachedBounds _reached;

    private ExhaustiveSearch(
        ExplorationBounds bounds, Stopwatch watch, Action<ExplorationProgress>? progress, CancellationToken cancellation)
    {
        _watch = watch;
        _bounds = bounds;
        _progress = progress;
        _cancellation = cancellation;
        _group = new ExploredGroup(bounds);
    }

    /// <summary>Searches.</summary>
    /// <param name="progress">Told during and after each step, by one thread at a time.</param>
    /// <param name="cancellation">Ends the search early.</param>
    public static ExplorationReport Run(
        ExplorationBounds bounds, Action<ExplorationProgress>? progress = null, CancellationToken cancellation = default)
    {
        Stopwatch watch = Stopwatch.StartNew();
        Queue<ExplorationBounds> attempts = new(AttemptsOf(bounds));
        ExplorationDoubt? doubt = null;
        while (true)
        {
            ExplorationBounds attempt = attempts.Dequeue();
            ExplorationReport report = new ExhaustiveSearch(attempt, watch, progress, cancellation).Run();
            doubt = report.Doubt ?? doubt;
            if (report.Doubt is { Shortcut: not SearchShortcut.Content and var wrong })
            {
                attempts = new(
                    [wrong == SearchShortcut.Detours ? attempt with { IsThorough = true } : attempt with { MergesRenamed = false }]);
            }

            bool isOpen = report.Ending switch
            {
                ExplorationEnding.Violation => report.Way is null,
                ExplorationEnding.Exhausted => bounds.Broken is not null && attempt.SkipsDetours,
                ExplorationEnding.TooManyStates => bounds.Broken is not null,
                ExplorationEnding.Inconclusive => true,
                _ => false,
            };
            if (!isOpen || attempts.Count == 0)
            {
                return report with { Doubt = doubt };
            }

            // The states of two attempts together could take more memory than there is.
            GC.Collect();
        }
    }

    /// <summary>
    /// A node with a broken rule may need a detour to violate a property, and the shortest way may have one. Ways that are too long to be
    /// found with all detours may be found without.
    /// </summary>
    private static IEnumerable<ExplorationBounds> AttemptsOf(ExplorationBounds bounds)
    {
        ExplorationBounds thorough = bounds with { IsThorough = true };
        return !bounds.SkipsDetours ? [bounds]
            : bounds.Broken is null ? [bounds, thorough]
            : [thorough with { MaxStates = Math.Min(bounds.MaxStates, StatesForShortest) }, bounds, thorough];
    }

    private ExplorationReport Run()
    {
        GroupState start = _group.Start();
        _visited.Add(_group.FingerprintOf(start), null, out start.Number);
        GroupState[] level = [start];
        int steps = 0;
        while (level.Length > 0 && _lastBefore is null && !IsCutShort)
        {
            _visited.BeginLevel();
            level = Next(level, steps);
            steps++;
            _progress?.Invoke(Progress());
        }

        ExplorationEnding ending = _lastBefore is not null ? ExplorationEnding.Violation
            : level.Length == 0 ? ExplorationEnding.Exhausted
            : _cancellation.IsCancellationRequested ? ExplorationEnding.Interrupted
            : ExplorationEnding.TooManyStates;
        ExplorationDoubt? doubt = null;
        if (ending == ExplorationEnding.Exhausted)
        {
            doubt = _group.FindDoubt(_cancellation);
            if (doubt is not null)
            {
                ending = ExplorationEnding.Inconclusive;
            }
            else if (_cancellation.IsCancellationRequested)
            {
                ending = ExplorationEnding.Interrupted;
            }
        }

        ExploredWay? way = _lastBefore is { } last ? WayTo(start, last) : null;
        return new ExplorationReport(_bounds, Progress(), _reached, ending, way) { Doubt = doubt };

        ExplorationProgress Progress() => new(steps, _visited.Count, level.Length, _watch.Elapsed);
    }

    private bool IsCutShort => _cancellation.IsCancellationRequested || _visited.Count >= _bounds.MaxStates;

    /// <summary>All new states that are one step further away.</summary>
    private GroupState[] Next(GroupState[] level, int steps)
    {
        int taken = 0;
        List<GroupState> all = [];
        int threads = Math.Min(_bounds.Cores, (level.Length + Share - 1) / Share);
        Parallel.For(0, threads, new ParallelOptions { MaxDegreeOfParallelism = threads }, _ =>
        {
            List<GroupState> found = [];
            ReachedBounds reached = default;
            while (!IsCutShort && Interlocked.Add(ref taken, Share) - Share is var first && first < level.Length)
            {
                foreach (ref readonly GroupState state in level.AsSpan(first, Math.Min(Share, level.Length - first)))
                {
                    Expand(state, found);
                    reached = reached.And(_group.ReachedBy(state));
                }

                // One step of a large search takes minutes.
                lock (_lock)
                {
                    _progress?.Invoke(new ExplorationProgress(steps, _visited.Count, Math.Max(0, level.Length - taken), _watch.Elapsed));
                }
            }

            lock (_lock)
            {
                all.AddRange(found);
                _reached = _reached.And(reached);
            }
        });

        // What was not continued still waits.
        return taken < level.Length ? [.. all, .. level.AsSpan(taken)] : [.. all];
    }

    private void Expand(GroupState state, List<GroupState> found)
    {
        uint number = state.Number;
        _group.Next(state, wantsSteps: false, (next, violation, _) =>
        {
            if (violation is not null)
            {
                lock (_lock)
                {
                    _lastBefore = _lastBefore is { } other && _visited[other] < _visited[number] ? other : number;
                }

                return;
            }

            if (_visited.Add(_group.FingerprintOf(next), number, out next.Number))
            {
                found.Add(next);
            }
        });
    }

    /// <summary>Goes the way again that leads to a violation. The visited states only tell fingerprints.</summary>
    private ExploredWay? WayTo(GroupState start, uint last)
    {
        Stack<UInt128> fingerprints = new();
        for (uint? number = last; number is { } known; number = _visited.Before(known))
        {
            fingerprints.Push(_visited[known]);
        }

        List<NodeStep> way = [];
        GroupState state = start;
        fingerprints.Pop();
        bool isAtEnd = false;
        while (!isAtEnd)
        {
            isAtEnd = !fingerprints.TryPop(out UInt128 wanted);
            GroupState? following = null;
            _group.Next(state, wantsSteps: true, (next, violation, steps) =>
            {
                bool isWanted = isAtEnd ? violation is not null : violation is null && _group.FingerprintOf(next) == wanted;
                if (following is null && isWanted)
                {
                    following = next;
                    way.AddRange(steps!);
                }
            });
            state = following!.Value;
        }

        return ExploredWay.Of(_bounds, _group.Nodes, way);
    }
}
