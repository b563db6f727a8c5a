namespace RaftOrleans.Consensus;

/// <content>
/// Applying committed entries: in <see cref="Collect"/>, or by the host while it has the state (<see cref="StateLender"/>).
/// </content>
public partial class RaftNode
{
    /// <summary>Entries after which no further one is applied in the same call or loan.</summary>
    internal const int MaxAppliedAtOnce = 10_000;

    /// <summary>Bytes of commands after which no further entry is applied in the same call.</summary>
    private const long MaxBytesAppliedAtOnce = 16 << 20;

    /// <summary>Whether another thread may be using the state machine.</summary>
    internal bool IsStateLent => _lender.Loan is not null;

    /// <summary>
    /// Leaves all work on the state to the host, which must then run each <see cref="NodeOutput.Loan"/> and call <see cref="ReturnState"/>.
    /// The built-in stores stay with the node: they freeze, and each of their commands and queries takes a bounded time unless it reads the
    /// disk.
    /// </summary>
    internal void LendState() => _lender.IsOn = !_state.IsBuiltIn || !_state.IsFreezable || _state.Home is not null;

    /// <summary>Reports that the loan has run. The next <see cref="Collect"/> takes its results.</summary>
    internal void ReturnState(TimeSpan now)
    {
        Advance(now);
        _lender.NoteReturned();
    }

    /// <inheritdoc cref="StateScheduler.TryWriteState"/>
    internal Snapshot? TryWriteState() => _scheduler.TryWriteState();

    /// <summary>Applies committed entries, but only so many at once that a node with a long log stays responsive.</summary>
    private protected void ApplyCommitted(NodeOutput output)
    {
        _copies?.CompareAfterNewKinds();
        long bytes = 0;
        while (LastApplied < CommitIndex && output.Applied.Count < MaxAppliedAtOnce && bytes < MaxBytesAppliedAtOnce)
        {
            LogEntry entry = _log[_rules.NextToApply(LastApplied, CommitIndex)];
            OnApplied(entry, _state.Apply(entry), output);
            bytes += entry.Command.Length;
            _copies?.TakeDigestIfAsked();
        }

        _hasMoreToApply = LastApplied < CommitIndex;
    }

    private void TakeStateBack(NodeOutput output)
    {
        switch (_lender.TakeBack())
        {
            case HandlerLoan handlers:
                TakeResults(handlers, output);
                ProposeAgain(_possibleRepetitions);
                break;
            case WholeStateLoan whole:
                _scheduler.OnReturned(whole);
                break;
        }

        // An output lists its applied entries as coming after its installed snapshot.
        if (_scheduler.CanInstall && output.Applied.Count == 0)
        {
            _receiver.Install(_receiver.Installing!);
        }
    }

    private void TakeResults(HandlerLoan loan, NodeOutput output)
    {
        for (int i = 0; i < loan.Results.Count; i++)
        {
            LogEntry entry = loan.Entries.Span[i];
            _lender.NoteApplied(entry);
            OnApplied(entry, loan.Results[i], output);
        }

        _standby.AddBacklog(loan.Results.Count > 0 ? loan.Took : TimeSpan.Zero);
        foreach (QueryResult answer in loan.Answers)
        {
            _answerer.AnswerRead(_lender.TakeAnswered(), answer);
        }
    }

    private void OnApplied(LogEntry entry, AppliedResult result, NodeOutput output)
    {
        Invariant(entry.Index == LastApplied + 1);
        LastApplied = entry.Index;
        HasCaughtUp |= entry.Term == Term && entry.Index >= _firstHeard.Commit;
        _past?.Own.NoteApplied(entry);
        _growth.NoteApplied(entry);
        _receiver.NoteApplied();
        _proposals.Applied(entry, result, Leader, _proposalAnswers);
        output.Applied.Add(entry);
        if (entry.Kind == EntryKind.Membership)
        {
            UseMembership();
        }
    }

    /// <summary>An objection of the state machine is final once the node has applied all that it found committed.</summary>
    private void StopIfObjectionStands()
    {
        if (_state.Machine is IPreviewsLog { Objection: { } objection } && !IsStateLent && _log.TermAt(LastApplied) == Term
            && (Role == Role.Leader || (_firstHeard.Term == Term && LastApplied >= _firstHeard.Commit)))
        {
            throw new NewerVersionException(objection);
        }
    }
}
