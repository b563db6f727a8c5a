namespace RaftOrleans.Simulation;

/// <summary>Shrinks a failing run while the same property fails (delta debugging; Zeller and Hildebrandt, 2002).</summary>
/// <remarks>With a broken rule the run shrinks only while the real node passes it: a group of one with a stuck disk always fails.</remarks>
internal sealed class Shrinker
{
    private readonly BrokenRule? _broken;
    private readonly int _maxRuns;
    private readonly Func<SearchPlan, BrokenRule?, SearchResult> _execute;
    private readonly bool _realNodePasses;
    private SearchPlan _plan;
    private RunFailure _failure;

    private Shrinker(
        SearchPlan plan, BrokenRule? broken, RunFailure failure, int maxRuns, Func<SearchPlan, BrokenRule?, SearchResult> execute)
    {
        _execute = execute;
        _plan = plan;
        _broken = broken;
        _failure = failure;
        _maxRuns = maxRuns;
        _realNodePasses = broken is not null && PassesInRealNode(plan);
    }

    /// <summary>Called after each run with the number of runs so far and the smallest plan so far.</summary>
    private Action<int, SearchPlan>? Progress { get; init; }

    /// <summary>Runs made so far.</summary>
    private int Runs { get; set; }

    private bool IsOver => Runs >= _maxRuns;

    /// <summary>Shrinks a run.</summary>
    /// <param name="broken">The broken rule, or null for the real node.</param>
    /// <param name="maxRuns">Most runs to try; 1 or more.</param>
    /// <param name="progress">Called after each run with the number of runs so far and the smallest plan so far.</param>
    /// <returns>The smallest run found that violates the property which the given one violates first.</returns>
    /// <exception cref="ArgumentException">The run does not fail.</exception>
    public static SearchPlan Shrink(SearchPlan plan, BrokenRule? broken, int maxRuns = 1_000, Action<int, SearchPlan>? progress = null) =>
        Shrink(plan, broken, maxRuns, progress, static (smaller, rule) => SearchRun.Execute(smaller, rule));

    /// <summary>Shrinks a run with another state and load.</summary>
    /// <param name="execute">Makes a run.</param>
    internal static SearchPlan Shrink(
        SearchPlan plan, BrokenRule? broken, int maxRuns, Action<int, SearchPlan>? progress, Func<SearchPlan, BrokenRule?, SearchResult> execute)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxRuns, 1);
        plan = plan with { Schedule = plan.Schedule ?? plan.DrawSchedule() };
        SearchResult result = execute(plan, broken);
        if (result.Failure is not { } failure)
        {
            throw new ArgumentException($"the run of seed {plan.Seed} violates nothing", nameof(plan));
        }

        Shrinker shrinker = new(plan, broken, failure, maxRuns, execute) { Progress = progress };
        shrinker.Shrink();
        return shrinker._plan;
    }

    private void Shrink()
    {
        bool isSmaller = true;
        while (isSmaller && !IsOver)
        {
            isSmaller = CutTime() | TakeAwayKinds() | TakeAwayMoves() | TakeAwayFaults() | TakeAwayNodes() | TakeAwayLoad() | Simplify();
        }
    }

    /// <summary>Faults end just after the violation, where it comes while they happen.</summary>
    private bool CutTime()
    {
        TimeSpan end = _failure.Time + TimeSpan.FromMilliseconds(1);
        return end < _plan.FaultTime
            && Try(_plan with { FaultTime = end, Schedule = [.. _plan.Schedule!.Where(fault => fault.At <= end)] });
    }

    private bool TakeAwayKinds()
    {
        bool isSmaller = false;
        foreach (FaultKinds kind in FaultCatalog.All.Select(fault => fault.Kind))
        {
            if (_plan.Faults.HasFlag(kind))
            {
                isSmaller |= Try(_plan with
                {
                    Faults = _plan.Faults & ~kind,
                    HasStuckDisk = _plan.HasStuckDisk && kind != FaultKinds.Disks,
                    Schedule = [.. _plan.Schedule!.Where(fault => fault.Kind != kind)],
                });
            }
        }

        return isSmaller;
    }

    private bool TakeAwayMoves() => Enum.GetValues<SearchMoves>().Where(move => (_plan.Moves & move) != SearchMoves.None)
        .Any(move => Try(_plan with { Moves = _plan.Moves & ~move }));

    /// <summary>Leaves out runs of faults: half of them, then quarters, down to single ones.</summary>
    private bool TakeAwayFaults()
    {
        bool isSmaller = false;
        for (int length = Math.Max(1, _plan.Schedule!.Count / 2); length >= 1; length /= 2)
        {
            for (int start = 0; start < _plan.Schedule!.Count && !IsOver;)
            {
                IReadOnlyList<PlannedFault> schedule = _plan.Schedule;
                PlannedFault[] rest = [.. schedule.Take(start), .. schedule.Skip(start + length)];
                if (Try(_plan with { Schedule = rest }))
                {
                    isSmaller = true;
                }
                else
                {
                    start += length;
                }
            }
        }

        return isSmaller;
    }

    private bool TakeAwayNodes() => Enumerable.Range(1, _plan.Nodes - 1).Any(nodes =>
        Try(_plan with { Nodes = nodes, HasStuckDisk = _plan.HasStuckDisk && SearchPlan.MayHaveStuckDisk(nodes, _plan.Faults) }));

    private bool TakeAwayLoad() =>
        (_plan.Clients > 1 && Try(_plan with { Clients = _plan.Clients - 1 }))
        | (_plan.Keys > 1 && Try(_plan with { Keys = 1 }))
        | (_plan.Sessions > 0 && Try(_plan with { Sessions = 0 }))
        | (_plan.LeaseReads > 0 && Try(_plan with { LeaseReads = 0, Options = _plan.Options with { Leases = false } }))
        | (_plan.ThinkTime < TimeSpan.FromMilliseconds(200) && Try(_plan with { ThinkTime = _plan.ThinkTime * 2 }));

    /// <summary>Sets options to their defaults where the run still fails, so that the remaining ones explain the failure.</summary>
    private bool Simplify()
    {
        RaftOptions plain = RaftOptions.Default;
        return (_plan.HasLogs && Try(_plan with { HasLogs = false }))
            | (_plan.StateTime > TimeSpan.Zero && Try(_plan with { StateTime = TimeSpan.Zero }))
            | TryOptions(options => options with { PreVote = false })
            | TryOptions(options => options with { CheckQuorum = false })
            | TryOptions(options => options.Leases ? options : options with { LeaderStickiness = false })
            | TryOptions(options => options with
            {
                MaxEntriesPerMessage = plain.MaxEntriesPerMessage,
                MaxInflightMessages = plain.MaxInflightMessages,
                MaxInflightBytes = plain.MaxInflightBytes,
                MaxUncommittedBytes = plain.MaxUncommittedBytes,
            })
            | TryOptions(options => options with { SnapshotEntries = 0, SnapshotBytes = 0 })
            | TryOptions(options => options with { SnapshotChunkBytes = plain.SnapshotChunkBytes, SnapshotBytesPerSecond = 0 });
    }

    private bool TryOptions(Func<RaftOptions, RaftOptions> change)
    {
        RaftOptions options = change(_plan.Options);
        return options != _plan.Options && Try(_plan with { Options = options });
    }

    private bool PassesInRealNode(SearchPlan plan) => _execute(plan, null).Failure is null;

    private bool Try(SearchPlan plan)
    {
        if (IsOver)
        {
            return false;
        }

        Runs++;
        RunFailure? failure = _execute(plan, _broken).Failure;
        bool fails = _failure.IsLike(failure) && (!_realNodePasses || PassesInRealNode(plan));
        (_plan, _failure) = fails ? (plan, failure!) : (_plan, _failure);
        Progress?.Invoke(Runs, _plan);
        return fails;
    }
}
