namespace RaftOrleans.Consensus;

/// <summary>
/// A node cannot know how long a handler of an application takes, and a state that cannot be frozen must not change while it is written.
/// So the node lends its state to the host for one piece of work at a time. Meanwhile it votes, replicates, commits and sends heartbeats;
/// only answers wait.
/// </summary>
internal sealed class StateLender(IStateOwner node, LogGrowth growth)
{
    /// <summary>Maximum of queries that wait for the state machine. Further ones time out at once.</summary>
    private const int MaxWaitingQueries = 10_000;

    /// <summary>Maximum of queries in one loan.</summary>
    private const int MaxQueriesAtOnce = 1_000;

    /// <summary>A follower applies its entries when so many, or so many bytes, have gathered.</summary>
    private const int EntriesWorthALoan = 256;
    private const int BytesWorthALoan = 256 << 10;

    private readonly Queue<WaitingQuery> _queries = new(); // they wait for the state machine, in order
    private StateLoan? _newLoan; // the host has not got it yet
    private bool _isLoanOver; // whether the host has reported its end
    private long _countedIndex;

    /// <summary>Whether the host does all work on the state.</summary>
    public bool IsOn { get; set; }

    /// <summary>The work that has the state now.</summary>
    public StateLoan? Loan { get; private set; }

    /// <summary>Bytes of committed commands that wait for the state machine, as of the last <see cref="CountUnapplied"/>.</summary>
    public long UnappliedBytes { get; private set; }

    /// <summary>The commit index after the last message without entries.</summary>
    public long CommitAtHeartbeat { get; set; }

    /// <summary>The last entry that the state may have reached when it comes back.</summary>
    public long AppliedAtMost => node.LastApplied + (Loan is HandlerLoan handlers ? handlers.Entries.Length : 0);

    /// <summary>
    /// Whether a follower ignores new entries, because its disk is slower than those of the others. The leader sends them again.
    /// </summary>
    public bool IsTooFarBehind => node.State.Home is not null && UnappliedBytes > node.Options.MaxUncommittedBytes;

    /// <summary>Whether entries or queries wait, and are worth a loan now.</summary>
    public bool HasWorkForHandlers => !MayGatherEntries && (node.LastApplied < node.CommitIndex || HasQueries);

    /// <summary>
    /// Whether committed entries may wait for more. A loan costs two changes of threads, and no caller waits for a follower that has no
    /// queries. The next heartbeat ends the wait. A follower that ignores entries may get them again instead of one.
    /// </summary>
    private bool MayGatherEntries => node.Role == Role.Follower && _queries.Count == 0 && node.LastApplied >= CommitAtHeartbeat
        && node.CommitIndex - node.LastApplied < EntriesWorthALoan && UnappliedBytes < BytesWorthALoan && !IsTooFarBehind;

    /// <summary>A stale read gets no answer from a replay that may still be refused.</summary>
    private bool HasQueries =>
        _queries.Count > 0 && (node.Copies?.Past?.Own.Awaited is null || node.HasCaughtUp || node.CommitIndex == node.SnapshotIndex);

    public void Lend(SnapshotWork work) => Lend(new WholeStateLoan(work)
    {
        Bytes = Math.Max(work.Snapshot.EstimatedBytes, (node.Snapshot?.EstimatedBytes ?? 0) + growth.CommandBytes),
    });

    /// <summary>The loan ends at the next entry after which a digest is wanted.</summary>
    public void LendToHandlers(long nextDigest)
    {
        long count = Math.Min(node.CommitIndex, nextDigest) - node.LastApplied;
        ReadOnlyMemory<LogEntry> entries = count > 0
            ? node.Log.Slice(node.LastApplied + 1, (int)Math.Min(count, RaftNode.MaxAppliedAtOnce))
            : default;
        WaitingQuery[] queries = [];
        if (HasQueries)
        {
            queries = _queries.Count <= MaxQueriesAtOnce ? _queries.ToArray() : [.. _queries.Take(MaxQueriesAtOnce)];
        }

        Lend(new HandlerLoan(node.State, node.LastApplied, entries, queries, node.Options.HeartbeatInterval));
    }

    /// <summary>The loan that the host is to run next, once.</summary>
    public StateLoan? TakeNewLoan()
    {
        (StateLoan? loan, _newLoan) = (_newLoan, null);
        return loan;
    }

    public void NoteReturned() => _isLoanOver = true;

    /// <summary>The loan that has ended, once; otherwise null. It throws what the loan has thrown.</summary>
    public StateLoan? TakeBack()
    {
        CountUnapplied();
        if (!_isLoanOver || Loan is not { } loan)
        {
            return null;
        }

        loan.ThrowIfFailed();
        (Loan, _isLoanOver, node.State.IsChanging) = (null, false, false);
        return loan;
    }

    public void NoteApplied(LogEntry entry) => UnappliedBytes -= entry.Command.Length;

    public void NoteInstalled() => (UnappliedBytes, _countedIndex) = (0, 0);

    /// <returns>False if too many queries wait.</returns>
    public bool TryQueue(WaitingQuery query)
    {
        if (_queries.Count >= MaxWaitingQueries)
        {
            return false;
        }

        _queries.Enqueue(query);
        return true;
    }

    /// <summary>Removes the first query, which a loan has answered, and returns the number of its read.</summary>
    public long TakeAnswered() => _queries.Dequeue().Read;

    /// <summary>
    /// A leader counts these bytes like uncommitted ones. Otherwise it would commit faster than it applies, until its memory is full.
    /// </summary>
    public void CountUnapplied()
    {
        for (_countedIndex = Math.Max(_countedIndex, node.LastApplied); _countedIndex < node.CommitIndex; _countedIndex++)
        {
            UnappliedBytes += node.Log[_countedIndex + 1].Command.Length;
        }
    }

    private void Lend(StateLoan loan)
    {
        node.State.IsChanging = loan is HandlerLoan { Entries.IsEmpty: false };
        Loan = _newLoan = loan;
    }
}
