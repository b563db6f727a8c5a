namespace RaftOrleans.Consensus;

/// <summary>Decides which work has the state of a node next, and hands finished work to the part that has asked for it.</summary>
internal sealed class StateScheduler(
    IStateOwner node, StateLender lender, StandbyKeeper standby, Compactor compactor, SnapshotSender sender, SnapshotReceiver receiver)
{
    /// <summary>Whether a leader's snapshot has been read, and can replace the state now.</summary>
    public bool CanInstall => lender.Loan is null && receiver.Installing is { IsWaitingForState: true };

    /// <summary>The entry after which a digest of the state is wanted next.</summary>
    private long NextDigest => node.Copies?.NextAsked ?? long.MaxValue;

    /// <summary>Lends the state for the most urgent work, if there is any.</summary>
    public void LendIfNeeded()
    {
        lender.CountUnapplied();
        node.Copies?.CompareAfterNewKinds();
        if (CanInstall || node.Copies?.Halt is not null)
        {
            return;
        }

        standby.KeepIfLarge(node.HasHelpfulHost);
        node.Copies?.TakeDigestIfAsked();
        if (lender.Loan is null && receiver.Installing is { } received && !node.State.IsFreezable)
        {
            receiver.LendToInstall(received);
        }

        if (standby.Exists ? !standby.IsTaken(NextDigest) : lender.Loan is null)
        {
            compactor.TakeSnapshotIfDue();
        }

        standby.CatchUp(NextDigest);
        if (lender.Loan is null && !standby.IsAwaited(NextDigest) && !compactor.WaitsForSave && lender.HasWorkForHandlers)
        {
            lender.LendToHandlers(NextDigest);
        }
    }

    /// <inheritdoc cref="INodeInside.TryHandOut"/>
    public bool TryHandOut(StateToHash work)
    {
        if (!work.IsFrozen && lender.IsOn)
        {
            lender.Lend(work);
            return true;
        }

        if (work.IsFrozen && node.HasHelpfulHost && (lender.IsOn || work.Snapshot.EstimatedBytes >= OwnCopy.LargeState))
        {
            node.HandOut(work);
            return true;
        }

        return false;
    }

    /// <summary>Takes the result of work that has had the whole state.</summary>
    public void OnReturned(WholeStateLoan loan)
    {
        switch (loan.Job)
        {
            case SnapshotToTake taken:
                compactor.OnTaken(taken, loan.Took);
                break;
            case SnapshotToInstall read:
                receiver.Install(read);
                break;
            case StateToHash hashed:
                node.Copies!.OnHashed(hashed, loan.Took);
                break;
        }
    }

    /// <summary>Takes the result of work that the host has done in its background.</summary>
    public void OnDone(SnapshotWork work)
    {
        if (work is SnapshotToSend { Part: { } all })
        {
            sender.OnBytesMade(all, transfer => transfer.Pager is null && transfer.Snapshot == work.Snapshot);
        }
        else if (work is PageToSend page)
        {
            sender.OnBytesMade(page.Part, transfer => transfer == page.Transfer);
        }
        else if (work == receiver.Incoming?.Storing)
        {
            receiver.OnStored(receiver.Incoming, receiver.Incoming.Storing);
        }
        else if (work == receiver.Installing)
        {
            receiver.OnRead(receiver.Installing);
        }
        else if (work == compactor.Taking)
        {
            compactor.OnTaken(compactor.Taking);
        }
        else if (work is StateToHash hashed)
        {
            node.Copies!.OnHashed(hashed, TimeSpan.Zero);
        }
        else if (work is StandbyWork ofStandby)
        {
            OnStandbyWorked(ofStandby);
        }
    }

    /// <summary>
    /// The applied state as a snapshot, to keep as evidence; null if it cannot be written. The node and all its work must have ended.
    /// </summary>
    public Snapshot? TryWriteState()
    {
        if (lender.Loan is { HasFailed: true } or WholeStateLoan { Job: SnapshotToInstall })
        {
            return null;
        }

        try
        {
            Snapshot frozen = standby.Compared is { } compared
                ? node.SnapshotAt(compared.Applied, compared.State!.Freeze())
                : node.SnapshotAt(
                    node.LastApplied + (lender.Loan is HandlerLoan handlers ? handlers.Results.Count : 0), node.State.Freeze());
            return node.State.IsBuiltIn ? frozen : frozen.With(frozen.ToBytes());
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Snapshots and digests also count if the node has removed their standby meanwhile.</summary>
    private void OnStandbyWorked(StandbyWork work)
    {
        standby.End(work);
        switch (work)
        {
            case { Failure: not null, Job: SnapshotToTake }:
                compactor.TakeAgain();
                break;
            case { Failure: null, Job: SnapshotToTake taken }:
                compactor.OnTaken(taken, node.Now - work.Began);
                break;
            case { Failure: null, Job: StateToHash hashed }:
                node.Copies!.OnHashed(hashed, node.Now - work.Began);
                break;
        }
    }
}
