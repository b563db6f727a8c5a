namespace RaftOrleans.Consensus;

/// <summary>Keeps a build with other handlers from changing the past of a typed group. <see cref="OwnPast"/> has what it knows.</summary>
internal sealed class PastGuard
{
    private readonly INodeInside _node;
    private readonly CopyComparer _copies;

    /// <param name="savesEachDigest">See <see cref="RaftNode.IsCodeEdited"/>.</param>
    public PastGuard(INodeInside node, CopyComparer copies, bool savesEachDigest)
    {
        (_node, _copies) = (node, copies);
        Own = new OwnPast(savesEachDigest, lastReplayed: FindLastCommand()) { FirstSnapshot = node.SnapshotIndex };
        if (FindLast(RecordedDigest.IsIn) is { } entry)
        {
            Own.Note(entry, node.LastApplied + 1);
        }
    }

    public OwnPast Own { get; }

    public bool WantsSnapshot => Own.WantsSnapshot(_node.SnapshotIndex, _node.LastApplied);

    /// <summary>Whether a leader must compare what it has replayed before it answers. The group may have stopped for that state.</summary>
    public bool IsReplayInDoubt => !Own.IsReplayCompared && _node.Role == Role.Leader && _node.Peers.Length > 0 && _copies.IsOn
        && _node.Options.StopWhenCopiesDiffer;

    /// <summary>Takes no further commands, and works towards a snapshot of those in the log. A stopping host repeats the call.</summary>
    /// <param name="waitsForCommit">Whether uncommitted commands still count. They may have been acknowledged by the leader.</param>
    /// <returns>Whether the host has got a snapshot that covers those commands; null until that is decided.</returns>
    public bool? Save(bool waitsForCommit)
    {
        if (_node.Role == Role.Leader && !_node.IsAsleep)
        {
            // The followers must learn of the last commit before this node is gone.
            _node.IsHeartbeatDue = true;
        }

        if (waitsForCommit && Own.StopIndex is null && !TryCatchUpForStop())
        {
            return null;
        }

        long last = Own.StopIndex ??= FindLastCommand();
        Own.StopFloor = waitsForCommit ? last : Math.Min(last, _node.CommitIndex);
        if (_node.SnapshotIndex < Own.StopFloor)
        {
            bool isStuck = _node.CannotTakeSnapshot || (!waitsForCommit && Own.Awaited?.Index > _node.CommitIndex);
            return isStuck ? false : null;
        }

        Own.StopTicket ??= _node.Tickets.Log;
        return _node.Tickets.Durable < Own.StopTicket ? null : _node.SnapshotIndex >= last;
    }

    /// <summary>Takes the leader's answer, if it is that to the question of a stopping follower.</summary>
    public void NoteReadIndex(ReadIndexReply reply)
    {
        if (reply.IsGranted && reply.Request == Own.StopQuestion.Request)
        {
            Own.StopQuestion = Own.StopQuestion with { Commit = reply.ReadIndex };
        }
    }

    public void AskForRecordedDigest()
    {
        if (Own.Awaited is not { } awaited)
        {
            return;
        }

        if (_node.Options.CompareInterval == TimeSpan.Zero)
        {
            Own.Check(CopyDigest.Missed(awaited.Index));
        }
        else
        {
            _copies.AskOwnCopy(awaited.Index);
        }
    }

    /// <summary>Leader: compares its replay at once, whatever that costs. Callers do not wait for silent members.</summary>
    public void CompareReplay()
    {
        if (!IsReplayInDoubt || !_node.HasCommittedInTerm)
        {
            return;
        }

        Membership members = _node.Membership;
        if (_copies.Rounds.Open.LastOrDefault(round => round.Index >= Own.LastReplayed) is not { } covering)
        {
            _copies.Open(_node.CommitIndex);
            _node.IsHeartbeatDue = true;
        }
        else if (covering.Of(members) is var digests && HasOwnMajority(digests) && CopyVerdicts.Compare(members, digests) is null)
        {
            Own.NoteCompared(covering.Index);
        }
    }

    /// <summary>Leader: appends a digest on which a majority agrees.</summary>
    public void Record(List<(NodeId Node, CopyDigest Digest)> equal)
    {
        if (_node.IsTransferring || !HasOwnMajority(equal))
        {
            return;
        }

        CopyDigest own = equal.Find(one => one.Node == _node.Id).Digest;
        if (Own.Lacks(own))
        {
            _node.Wake();
            Own.Note(_node.AppendNoOp(RecordedDigest.Encode(own)), applied: long.MaxValue);
        }
    }

    /// <summary>Leader: an empty member gets a snapshot of all commands so far, because it may run other handlers.</summary>
    /// <returns>Whether the member must wait until the leader has taken that snapshot.</returns>
    public bool LacksFirstSnapshotFor(Progress peer)
    {
        long floor = peer.SnapshotFloor ??= Own.LastCommand;
        bool lacks = _node.SnapshotIndex < floor && !_node.CannotTakeSnapshot;
        if (lacks)
        {
            Own.WantSnapshot(floor);
        }

        return lacks;
    }

    /// <summary>Follower: asks what is committed. A command that it lacks at its stop would meet the handlers of its next build.</summary>
    /// <returns>Whether it has those commands, or has nobody to ask.</returns>
    private bool TryCatchUpForStop()
    {
        NodeId leader = _node.Leader;
        if (_node.Role != Role.Follower || leader.IsNone || _node.PresenceOf(leader) == ServerPresence.Absent)
        {
            return true;
        }

        if (Own.StopQuestion.Leader != leader)
        {
            Own.StopQuestion = (leader, _node.AskForCommitIndex(), null);
        }

        return _node.CommitIndex >= Own.StopQuestion.Commit;
    }

    private bool HasOwnMajority(List<(NodeId Node, CopyDigest Digest)> digests)
    {
        NodeId[] compared = [.. digests.Where(static one => !one.Digest.Parts.IsEmpty).Select(static one => one.Node)];
        return compared.Contains(_node.Id) && CopyVerdicts.IsMajority(_node.Membership, compared);
    }

    private long FindLastCommand() => FindLast(static entry => OwnPast.IsCommand(entry.Kind))?.Index ?? 0;

    /// <summary>Searches the entries after the snapshot.</summary>
    private LogEntry? FindLast(Func<LogEntry, bool> matches)
    {
        for (long index = _node.Log.LastIndex; index > _node.SnapshotIndex; index--)
        {
            if (matches(_node.Log[index]))
            {
                return _node.Log[index];
            }
        }

        return null;
    }
}
