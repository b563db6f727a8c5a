using System.Runtime.ExceptionServices;

namespace RaftOrleans.Simulation;

/// <summary>Tests a state with handlers in simulated groups whose nodes crash, lose messages, and fail in other ways. Any test framework will do.</summary>
public static class RaftSimulation
{
    /// <summary>How many runs may be tried to make a failing one smaller.</summary>
    private const int ShrinkRuns = 300;

    /// <summary>Runs a group for each seed, with its own faults, timeouts and clients, and checks what the clients are told.</summary>
    /// <remarks>
    /// The answers must be linearizable. All nodes must give the same answers, also after they restart from a snapshot. After the last fault the
    /// group must serve every client again. <paramref name="next"/> and <paramref name="invariant"/> are called by several threads at once, so they
    /// must not share anything.
    /// </remarks>
    /// <typeparam name="TState">The class with the state and its handlers, as for a typed group.</typeparam>
    /// <param name="seeds">How many runs; 1 or more.</param>
    /// <param name="next">Chooses the next command or query of a client, by the random numbers that it gets and nothing else.</param>
    /// <param name="faults">The kinds of faults. <see cref="FaultKinds.All"/> draws some of them for each seed.</param>
    /// <param name="clients">How many clients; 1 to 1,000.</param>
    /// <param name="invariant">What must hold after every command, or null.</param>
    /// <param name="firstSeed">The first seed; the others follow. A failure names its seed.</param>
    /// <param name="broken">A known bug of Raft nodes to run with, or null: a test that cannot find it does not see much.</param>
    /// <param name="traces">The directory for the files of a failing run; null for that of temporary files.</param>
    /// <exception cref="RaftSimulationException">A run has failed. The message has the two facts that conflict.</exception>
    /// <exception cref="InvalidOperationException">The class cannot be replicated; the message gives each reason with its remedy.</exception>
    public static void Check<TState>(
        int seeds,
        Func<Random, object> next,
        FaultKinds faults = FaultKinds.All,
        int clients = 4,
        Func<TState, bool>? invariant = null,
        long firstSeed = 1,
        BrokenRule? broken = null,
        string? traces = null)
        where TState : class, new()
    {
        ArgumentNullException.ThrowIfNull(next);
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(clients, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(clients, 1_000);
        string name = TypedMachine.Define<TState>().Name;
        if (Search(firstSeed, seeds, seed => Execute(PlanOf(seed, faults) with { Clients = clients }, broken)) is not [var failure, ..])
        {
            return;
        }

        List<TraceStep> steps = [];
        StateRecorder recorder = new();
        SearchPlan smallest = Shrink(failure.Plan, broken, Execute);
        SearchResult run = SearchRun.Execute(smallest, broken, new SearchObserver { Steps = steps.Add }, NewWorkload(recorder));
        throw FailureFiles.Write(traces ?? Path.GetTempPath(), failure, FailingRun.Of(run, broken) with { State = recorder.End(name) }, steps);

        Workload NewWorkload(StateRecorder? recorder = null) => new StateWorkload<TState>(next, invariant, recorder);

        SearchResult Execute(SearchPlan plan, BrokenRule? rule) => SearchRun.Execute(plan, rule, new SearchObserver(), NewWorkload());
    }

    /// <summary>Runs <c>async</c> code with typed groups for each seed, in simulated time, while nodes and networks fail.</summary>
    /// <remarks>
    /// An exception of the code, such as that of an assertion, fails the seed. Faults happen for the first 1 to 5 seconds of simulated time, and
    /// then all is healed. Several seeds run at once, each on one thread, so the code must not share anything between them.
    /// </remarks>
    /// <param name="seeds">How many runs; 1 or more.</param>
    /// <param name="test">The code. It must wait for groups and simulated time only.</param>
    /// <param name="faults">The kinds of faults. <see cref="FaultKinds.All"/> draws some of them for each seed.</param>
    /// <param name="firstSeed">The first seed; the others follow. A failure names its seed.</param>
    /// <param name="broken">A known bug of Raft nodes to run with, or null.</param>
    /// <param name="traces">The directory for the traces of a failing run; null for that of temporary files.</param>
    /// <exception cref="RaftSimulationException">A run has failed. The inner exception is that of the code.</exception>
    public static void Run(
        int seeds,
        Func<TestWorld, Task> test,
        FaultKinds faults = FaultKinds.All,
        long firstSeed = 1,
        BrokenRule? broken = null,
        string? traces = null)
    {
        ArgumentNullException.ThrowIfNull(test);
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        if (Search(firstSeed, seeds, seed => TestRun.Execute(PlanOf(seed, faults), broken, test).Result) is not [var failure, ..])
        {
            return;
        }

        // A run that waits for something outside of the world takes long, and may not repeat.
        if (failure is { Violations: [], Thrown: OutsideWorldException outside })
        {
            throw new RaftSimulationException(failure.Plan.Seed, "", $"seed {failure.Plan.Seed}: {outside.Message}");
        }

        // The test chooses nodes and load, so only faults and options can be fewer.
        SearchPlan smallest = Shrink(failure.Plan with { Clients = 1, Keys = 1, Sessions = 0, Nodes = 1 }, broken, Repeat);
        throw FailureFiles.Write(traces ?? Path.GetTempPath(), failure, TestRun.Execute(smallest, broken, test, isTraced: true));

        SearchResult Repeat(SearchPlan plan, BrokenRule? rule)
        {
            // Another kind of exception is another failure.
            SearchResult result = TestRun.Execute(plan, rule, test).Result;
            return failure.Failure!.IsLike(result.Failure) ? result : result with { Violations = [], Thrown = null };
        }
    }

    /// <returns>The smallest run that fails like the given one, which is that itself if it does not fail again.</returns>
    private static SearchPlan Shrink(SearchPlan plan, BrokenRule? broken, Func<SearchPlan, BrokenRule?, SearchResult> execute)
    {
        try
        {
            return Shrinker.Shrink(plan, broken, ShrinkRuns, null, execute);
        }
        catch (ArgumentException)
        {
            return plan with { Schedule = plan.DrawSchedule() };
        }
    }

    private static SearchPlan PlanOf(long seed, FaultKinds faults)
    {
        SearchPlan drawn = SearchPlan.Draw(seed);
        return faults == FaultKinds.All ? drawn : drawn.WithFaults(faults);
    }

    private static IReadOnlyList<SearchResult> Search(long firstSeed, int seeds, Func<long, SearchResult> execute)
    {
        try
        {
            return SwarmSearch.Run(new SwarmSearchOptions { FirstSeed = firstSeed, Runs = seeds }, execute).Failures;
        }
        catch (AggregateException mistakes)
        {
            // The code of the test has thrown, on one thread or on several.
            ExceptionDispatchInfo.Throw(mistakes.InnerExceptions[0]);
            throw;
        }
    }
}

/// <summary>A simulated run of <see cref="RaftSimulation"/> has failed.</summary>
public sealed class RaftSimulationException : Exception
{
    /// <summary>Creates the exception for a failed run.</summary>
    public RaftSimulationException(long seed, string trace, string message)
        : this(seed, trace, message, null)
    {
    }

    internal RaftSimulationException(long seed, string trace, string message, Exception? cause)
        : base(message, cause) => (Seed, Trace) = (seed, trace);

    /// <summary>The seed that repeats it.</summary>
    public long Seed { get; }

    /// <summary>The file with every step of the smallest run that fails in the same way, for <c>raft diagram</c>; empty if there is none.</summary>
    public string Trace { get; }

    /// <summary>
    /// The file of this run for <c>raft open</c> and the dashboard, and if it is one of <see cref="RaftSimulation.Check"/> for <c>raft replay</c>;
    /// null if it is too large for a file.
    /// </summary>
    public string? Run { get; init; }
}
