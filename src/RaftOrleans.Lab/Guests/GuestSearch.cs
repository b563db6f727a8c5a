using System.Diagnostics;
using System.Runtime.Versioning;

namespace RaftOrleans.Lab;

/// <summary>Searches seeds for a run that breaks a program of the user, as <see cref="SwarmSearch"/> does for the nodes of this project.</summary>
/// <param name="pool">The program.</param>
[UnsupportedOSPlatform("browser")]
internal sealed class GuestSearch(NodePool pool)
{
    /// <summary>How much later than its programs this process may learn of an interrupt.</summary>
    private static readonly TimeSpan InterruptTime = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a failing run may be made smaller. The steps of programs take real time.</summary>
    private static readonly TimeSpan ShrinkTime = TimeSpan.FromSeconds(30);

    /// <summary>Searches.</summary>
    /// <exception cref="LabException">The program cannot be started.</exception>
    public SwarmReport Run(SwarmSearchOptions options, Action<SwarmProgress>? progress = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        pool.Check();
        return SwarmSearch.Run(options, seed => Try(options.GuestPlanOf(seed), cancellation), progress, cancellation);
    }

    /// <summary>
    /// Makes a run twice, compares, and makes it smaller if it fails. The result has what the nodes answer, so it can be looked at without
    /// them.
    /// </summary>
    /// <param name="maxRuns">Most runs to try; 0 leaves it as it is.</param>
    /// <returns>The run, the standard error of the nodes, and the first answer that differs where the program does not repeat it.</returns>
    public GuestExplanation Examine(SearchPlan plan, int maxRuns, Action<int, SearchPlan>? progress = null)
    {
        ArgumentNullException.ThrowIfNull(plan);
        (GuestExplanation first, bool isRepeatable) = Repeat(plan);
        if (!isRepeatable || maxRuns == 0 || first.Run.Violation is null)
        {
            return first;
        }

        try
        {
            return Repeat(Shrink(first.Run.Plan, maxRuns, progress)).Explanation;
        }
        catch (OperationCanceledException)
        {
            // The user keeps the failure, although it is not smaller.
            return first;
        }
    }

    private SearchPlan Shrink(SearchPlan plan, int maxRuns, Action<int, SearchPlan>? progress)
    {
        long begin = Stopwatch.GetTimestamp();
        return Shrinker.Shrink(plan, null, maxRuns, progress, (smaller, _) =>
        {
            // Groups that are too small for such nodes count as sound, and so does all that comes too late.
            bool isTried = smaller.Nodes >= SearchPlan.FewestGuests && Stopwatch.GetElapsedTime(begin) < ShrinkTime;
            return isTried ? Execute(smaller) : new SearchResult(smaller, [], [], 0, 0, 0, TimeSpan.Zero, 0, IsHistoryJudged: true);
        });
    }

    /// <summary>Both runs get new processes, which remember nothing of other runs.</summary>
    private (GuestExplanation Explanation, bool IsRepeatable) Repeat(SearchPlan plan)
    {
        (GuestRecorder answers, GuestRecorder again) = (new GuestRecorder(keepsInputs: true), new GuestRecorder(keepsInputs: true));
        (SearchResult result, StandardErrorLog errors, bool isOver) =
            pool.Use(programs => (Execute(plan, programs, answers), programs.ReadStandardError(), programs.Time!.IsOver), isNew: true);

        // A run that real time has ended would end elsewhere, which is not the program's nondeterminism.
        bool isCompared = !isOver && RunsToItsEnd(plan, again);
        FailingRun run = FailingRun.Of(result, null) with { Guest = answers.End(pool.Name) };
        GuestDifference? difference = isCompared ? answers.CompareWith(again) : null;
        return (new GuestExplanation(run, difference, errors), isCompared && difference is null);
    }

    private bool RunsToItsEnd(SearchPlan plan, GuestRecorder answers)
    {
        try
        {
            return !pool.Use(programs => (Execute(plan, programs, answers), programs.Time!.IsOver), isNew: true).IsOver;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Makes a run of the search, or gives null where an interrupt has spoilt it: a terminal sends that to the programs, too, and ends them.</summary>
    private SearchResult? Try(SearchPlan plan, CancellationToken cancellation)
    {
        try
        {
            SearchResult result = Execute(plan);
            bool hasFailed = result.Violations is [{ Property: SafetyProperty.NodeIntegrity }, ..];
            return hasFailed && cancellation.WaitHandle.WaitOne(InterruptTime) ? null : result;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private SearchResult Execute(SearchPlan plan) => pool.Use(programs => Execute(plan, programs, recorder: null));

    /// <param name="recorder">Keeps what the nodes answer, which can be much; or null.</param>
    private static SearchResult Execute(SearchPlan plan, NodePrograms programs, GuestRecorder? recorder) => SearchRun.Execute(
        plan,
        null,
        new SearchObserver(),
        new KeyValueWorkload(guest: node => recorder?.Watch(node, programs.Of("", node)) ?? programs.Of("", node)));
}

/// <summary>A run of a user's program, with the evidence for debugging it.</summary>
/// <param name="Difference">The first answer that differed when the run was repeated, or null.</param>
/// <param name="StandardError">What the nodes wrote during <paramref name="Run"/>.</param>
internal sealed record GuestExplanation(FailingRun Run, GuestDifference? Difference, StandardErrorLog StandardError);
