using System.Runtime.ExceptionServices;

namespace RaftOrleans.Consensus;

/// <summary>Work that has the replicated state to itself. The host runs it beside the node, which does not touch the state meanwhile.</summary>
internal abstract class StateLoan
{
    private ExceptionDispatchInfo? _failure;

    /// <summary>About how many bytes the work handles; 0 if that is unknown.</summary>
    public long Bytes { get; init; }

    /// <summary>How long the work took.</summary>
    public TimeSpan Took { get; private set; }

    /// <summary>A snapshot that the node will write after the work, or null. A host that has already stored it saves time then.</summary>
    public virtual Snapshot? ToStore => null;

    public bool HasFailed => _failure is not null;

    /// <summary>Does the work. Any thread may call it, once. It does not throw: the node does, when it takes the state back.</summary>
    /// <param name="clock">Measures the time that the work takes, from any origin.</param>
    public void Run(Func<TimeSpan> clock)
    {
        TimeSpan began = clock();
        try
        {
            Work(clock, began);
        }
        catch (Exception error)
        {
            _failure = ExceptionDispatchInfo.Capture(error);
        }

        Took = clock() - began;
    }

    public void ThrowIfFailed() => _failure?.Throw();

    protected abstract void Work(Func<TimeSpan> clock, TimeSpan began);
}

/// <summary>Writes, hashes or replaces a whole state that cannot be frozen.</summary>
internal sealed class WholeStateLoan(SnapshotWork work) : StateLoan
{
    public SnapshotWork Job => work;

    public override Snapshot? ToStore => work.WillBeWritten && !HasFailed ? work.Snapshot : null;

    protected override void Work(Func<TimeSpan> clock, TimeSpan began) => work.Run();
}

/// <summary>Applies entries and then answers queries. It does at least one of each that is possible, and more while its time lasts.</summary>
/// <param name="applied">The last entry that was applied before.</param>
/// <param name="timeLimit">The time for the entries, and again for the queries. Callers get their answers only when the loan ends.</param>
internal sealed class HandlerLoan(
    ReplicatedState state, long applied, ReadOnlyMemory<LogEntry> entries, WaitingQuery[] queries, TimeSpan timeLimit) : StateLoan
{
    public ReadOnlyMemory<LogEntry> Entries => entries;

    /// <summary>The results of the first entries.</summary>
    public List<AppliedResult> Results { get; } = new(entries.Length);

    /// <summary>The answers to the first queries.</summary>
    public List<QueryResult> Answers { get; } = new(queries.Length);

    protected override void Work(Func<TimeSpan> clock, TimeSpan began)
    {
        foreach (LogEntry entry in entries.Span)
        {
            if (Results.Count > 0 && clock() - began >= timeLimit)
            {
                break;
            }

            Results.Add(state.Apply(entry));
        }

        TimeSpan asked = queries.Length > 1 ? clock() : began;
        for (int i = 0; i < queries.Length && queries[i].Index <= applied + Results.Count; i++)
        {
            // Clients repeat a query that takes long.
            bool isRepeated = i > 0 && queries[i].Query.Span.SequenceEqual(queries[i - 1].Query.Span);
            if (i > 0 && !isRepeated && clock() - asked >= timeLimit)
            {
                break;
            }

            Answers.Add(isRepeated ? Answers[^1] : state.Query(queries[i].Query));
        }
    }
}

/// <summary>A read that waits only for the state machine.</summary>
/// <param name="Read">The host's number for the read.</param>
/// <param name="Index">The entry that must be applied first; it is committed.</param>
internal readonly record struct WaitingQuery(long Read, ReadOnlyMemory<byte> Query, long Index);

/// <summary>A state machine whose <see cref="IStateMachine.Describe"/> may run while another thread has its state.</summary>
internal interface IDescribesWhileLent : IStateMachine;
