namespace RaftOrleans.Consensus;

/// <content>
/// Lending the state. The node cannot know how long a handler of an application takes, and a state that cannot be frozen must not change while it is
/// written. So the node lends its state to the host for one piece of work at a time. Meanwhile it votes, replicates, commits and sends heartbeats;
/// only answers wait.
/// </content>
public partial class RaftNode
{
    /// <summary>Maximum of queries that wait for the state machine. Further ones time out at once.</summary>
    private const int MaxWaitingQueries = 10_000;

    /// <summary>Maximum of queries in one loan.</summary>
    private const int MaxQueriesAtOnce = 1_000;

    /// <summary>After a snapshot the next one waits this many times as long as it took, so commands have the state most of the time.</summary>
    private const int RestPerSnapshot = 3;

    /// <summary>A follower applies its entries when so many, or so many bytes, have gathered.</summary>
    private const int EntriesWorthALoan = 256;
    private const int BytesWorthALoan = 256 << 10;

    /// <summary>Whether another thread may be using the state machine.</summary>
    internal bool IsStateLent => _loan is not null;

    /// <summary>The last entry that the state may have reached when it comes back.</summary>
    private long AppliedAtMost => LastApplied + (_loan is HandlerLoan handlers ? handlers.Entries.Length : 0);

    /// <summary>
    /// Whether committed entries may wait for more. A loan costs two changes of threads, and no caller waits for a follower that has no queries.
    /// The next heartbeat ends the wait. A follower that ignores entries may get them again instead of one.
    /// </summary>
    private bool MayGatherEntries => Role == Role.Follower && _queries.Count == 0 && LastApplied >= _commitAtHeartbeat
        && CommitIndex - LastApplied < EntriesWorthALoan && _unappliedBytes < BytesWorthALoan && !IsTooFarBehind;

    /// <summary>A stale read gets no answer from a replay that may still be refused.</summary>
    private bool HasQueries => _queries.Count > 0 && (_past?.Own.Awaited is null || HasCaughtUp || CommitIndex == SnapshotIndex);

    /// <summary>
    /// Leaves all work on the state to the host, which must then run each <see cref="NodeOutput.Loan"/> and call <see cref="ReturnState"/>. The built-in
    /// stores stay with the node: they freeze, and each of their commands and queries takes a bounded time unless it reads the disk.
    /// </summary>
    internal void LendState() => _lends = !_state.IsBuiltIn || !_state.IsFreezable || _state.Home is not null;

    /// <summary>Reports that the loan has run. The next <see cref="Collect"/> takes its results.</summary>
    internal void ReturnState(TimeSpan now)
    {
        Advance(now);
        _isLoanOver = true;
    }

    /// <summary>The applied state as a snapshot, to keep as evidence; null if it cannot be written. The node and all its work must have ended.</summary>
    internal Snapshot? TryWriteState()
    {
        if (_loan is { HasFailed: true } or WholeStateLoan { Job: SnapshotToInstall })
        {
            return null;
        }

        try
        {
            Snapshot frozen = _standby.Compared is { } standby
                ? SnapshotAt(standby.Applied, standby.State!.Freeze())
                : SnapshotAt(LastApplied + (_loan is HandlerLoan handlers ? handlers.Results.Count : 0), _state.Freeze());
            return _state.IsBuiltIn ? frozen : frozen.With(frozen.ToBytes());
        }
        catch (Exception)
        {
            return null;
        }
    }

    private void Lend(StateLoan loan)
    {
        _state.IsChanging = loan is HandlerLoan { Entries.IsEmpty: false };
        _loan = _newLoan = loan;
    }

    private void Lend(SnapshotWork work) =>
        Lend(new WholeStateLoan(work) { Bytes = Math.Max(work.Snapshot.EstimatedBytes, (_snapshot?.EstimatedBytes ?? 0) + _bytesSinceSnapshot) });

    private void TakeStateBack(NodeOutput output)
    {
        CountUnapplied();
        if (_isLoanOver && _loan is { } loan)
        {
            loan.ThrowIfFailed();
            (_loan, _isLoanOver, _state.IsChanging) = (null, false, false);
            switch (loan)
            {
                case HandlerLoan handlers:
                    TakeResults(handlers, output);
                    ProposeAgain(_possibleRepetitions);
                    break;
                case WholeStateLoan { Job: SnapshotToTake taken }:
                    _restUntil = _now + (loan.Took * RestPerSnapshot);
                    OnTaken(taken);
                    break;
                case WholeStateLoan { Job: SnapshotToInstall read }:
                    Install(read);
                    break;
                case WholeStateLoan { Job: StateToHash hashed }:
                    _copies!.OnHashed(hashed, loan.Took);
                    break;
            }
        }

        // An output lists its applied entries as coming after its installed snapshot.
        if (_loan is null && _installing is { IsWaitingForState: true } && output.Applied.Count == 0)
        {
            Install(_installing);
        }
    }

    /// <summary>Snapshots and digests also count if the node has removed their standby meanwhile.</summary>
    private void OnStandbyWorked(StandbyWork work)
    {
        _standby.End(work);
        switch (work)
        {
            case { Failure: not null, Job: SnapshotToTake }:
                (_taking, _isSnapshotWanted) = (null, true);
                break;
            case { Failure: null, Job: SnapshotToTake taken }:
                _restUntil = _now + ((_now - work.Began) * RestPerSnapshot);
                OnTaken(taken);
                break;
            case { Failure: null, Job: StateToHash hashed }:
                _copies!.OnHashed(hashed, _now - work.Began);
                break;
        }
    }

    private void TakeResults(HandlerLoan loan, NodeOutput output)
    {
        for (int i = 0; i < loan.Results.Count; i++)
        {
            LogEntry entry = loan.Entries.Span[i];
            _unappliedBytes -= entry.Command.Length;
            OnApplied(entry, loan.Results[i], output);
        }

        _standby.AddBacklog(loan.Results.Count > 0 ? loan.Took : TimeSpan.Zero);
        foreach (QueryResult answer in loan.Answers)
        {
            AnswerRead(_queries.Dequeue().Read, answer);
        }
    }

    /// <summary>Lends the state for the most urgent work, if there is any.</summary>
    private void LendStateIfNeeded()
    {
        CountUnapplied();
        QueueConfirmedReads();
        _copies?.CompareAfterNewKinds();
        _hasMoreToApply = _loan is null && _installing is { IsWaitingForState: true };
        if (_hasMoreToApply || Halt is not null)
        {
            return;
        }

        _standby.KeepIfLarge(_hasHelpfulHost);
        _copies?.TakeDigestIfAsked();
        if (_loan is null && _installing is { } received && !_state.IsFreezable)
        {
            LendToInstall(received);
        }

        if (_standby.Exists ? !_standby.IsTaken(NextDigest) : _loan is null)
        {
            TakeSnapshotIfDue();
        }

        _standby.CatchUp(NextDigest);
        if (_loan is null && !_standby.IsAwaited(NextDigest) && !WaitsForSave && !MayGatherEntries
            && (LastApplied < CommitIndex || HasQueries))
        {
            LendToHandlers();
        }
    }

    /// <summary>Reading replaces such a state for good, so the node checks now whether it still needs the snapshot.</summary>
    private void LendToInstall(SnapshotToInstall work)
    {
        if (work.Snapshot.Last.Index > CommitIndex)
        {
            Lend(work);
            return;
        }

        _installing = null;
        AnswerInstalled(work.Piece);
    }

    /// <summary>The loan ends at the next entry after which a digest is wanted.</summary>
    private void LendToHandlers()
    {
        long count = Math.Min(CommitIndex, NextDigest) - LastApplied;
        ReadOnlyMemory<LogEntry> entries = count > 0 ? _log.Slice(LastApplied + 1, (int)Math.Min(count, MaxAppliedAtOnce)) : default;
        WaitingQuery[] queries = [];
        if (HasQueries)
        {
            queries = _queries.Count <= MaxQueriesAtOnce ? _queries.ToArray() : [.. _queries.Take(MaxQueriesAtOnce)];
        }

        Lend(new HandlerLoan(_state, LastApplied, entries, queries, _options.HeartbeatInterval));
    }

    /// <summary>A read whose entry is committed no longer depends on other nodes, so it waits without a timeout.</summary>
    private void QueueConfirmedReads()
    {
        int kept = 0;
        for (int i = 0; i < _confirmedReads.Count; i++)
        {
            PendingRead read = _confirmedReads[i];
            if (read.Index <= CommitIndex)
            {
                QueueQuery(read);
            }
            else
            {
                _confirmedReads[kept++] = read;
            }
        }

        _confirmedReads.RemoveRange(kept, _confirmedReads.Count - kept);
    }

    private void QueueQuery(PendingRead read)
    {
        if (_queries.Count < MaxWaitingQueries)
        {
            _queries.Enqueue(new WaitingQuery(read.Number, read.Query, read.Index));
        }
        else
        {
            RefuseRead(read, ReadOutcome.TimedOut, "too many queries wait for the state machine");
        }
    }

    /// <summary>A leader counts these bytes like uncommitted ones. Otherwise it would commit faster than it applies, until its memory is full.</summary>
    private void CountUnapplied()
    {
        for (_countedIndex = Math.Max(_countedIndex, LastApplied); _countedIndex < CommitIndex; _countedIndex++)
        {
            _unappliedBytes += _log[_countedIndex + 1].Command.Length;
        }
    }
}
