namespace RaftOrleans.Core;

/// <summary>Bounds what all clients of a process send while they search for their leaders. Thread-safe.</summary>
/// <remarks>After a restart or a split, thousands search at once. Their calls would starve the nodes that they wait for.</remarks>
/// <param name="slowdown">Gives the <see cref="RaftNode.Slowdown"/> of this process; null if it has no nodes.</param>
internal sealed class SearchBudget(Func<int>? slowdown = null)
{
    /// <summary>So many clients may wait for the answers of a round.</summary>
    public const int MaxRounds = 32;

    /// <summary>So many clients search without a pause, which keeps a usual failover short.</summary>
    public const int Few = 16;

    /// <summary>With more groups in trouble, their controls are not asked for the reasons. Each would call all its nodes.</summary>
    public const int MaxExplained = 100;

    private const int MaxSurveys = 16;

    /// <summary>Together, the clients settle at 100 rounds a second.</summary>
    private static readonly TimeSpan PausePerClient = TimeSpan.FromMilliseconds(10);

    private int _searching;

    public AsyncGate Rounds { get; } = new(MaxRounds);

    /// <summary>For questions to all nodes of a group and its control, which are repeated unless most answers come in time.</summary>
    public AsyncGate Surveys { get; } = new(MaxSurveys);

    /// <summary>The number of clients whose calls wait for a leader.</summary>
    public int Searching => Volatile.Read(ref _searching);

    /// <summary>For the questions that explain a timeout.</summary>
    public AsyncGate Explanations { get; } = new(MaxSurveys);

    /// <summary>Under overload, a missing answer is more likely late than lost.</summary>
    public int Slowdown => slowdown?.Invoke() ?? 1;

    public void Join() => Interlocked.Increment(ref _searching);

    public void Leave() => Interlocked.Decrement(ref _searching);

    /// <summary>A new search hardly pauses, so groups that have long been without a majority do not delay the others.</summary>
    public TimeSpan PauseAfter(TimeSpan searched) =>
        TimeSpan.FromTicks(Math.Min(searched.Ticks / 2, PausePerClient.Ticks * Math.Max(0, Searching - Few)));
}
