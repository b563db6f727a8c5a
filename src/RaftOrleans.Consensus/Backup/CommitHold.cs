namespace RaftOrleans.Consensus;

/// <summary>
/// A leader's part in a backup. It holds its commit index for a moment, while it still appends and replicates. No client can see an entry
/// that is not committed, so groups that hold at the same time have one moment in common.
/// </summary>
internal sealed class CommitHold(INodeInside node)
{
    private TimeSpan _until = TimeSpan.MinValue;
    private bool _areEntriesWaiting;

    public TimeSpan Deadline => _areEntriesWaiting ? _until : TimeSpan.MaxValue;

    /// <summary>Commits nothing until <see cref="Release"/>, or until a time has passed. A second hold does not prolong the first.</summary>
    /// <returns>The last committed entry; null unless the node leads and has committed an entry of its term.</returns>
    public LogPosition? Begin(TimeSpan time, TimeSpan now)
    {
        node.Advance(now);
        EndIfDue();
        if (node.Role != Role.Leader || node.PositionOf(node.CommitIndex).Term != node.Term)
        {
            return null;
        }

        _until = node.Now < _until ? _until : node.Now + time;
        return new LogPosition(node.CommitIndex, node.Term);
    }

    /// <summary>Ends a hold, and opens the round that <see cref="HasLedThrough"/> asks for.</summary>
    /// <returns>The state at the hold, by reference; null if the node does not lead that term any more.</returns>
    public HeldState? Release(LogPosition? held, TimeSpan now)
    {
        node.Advance(now);
        HeldState? state = null;
        if (held is { } last && node.Role == Role.Leader && node.Term == last.Term && last.Index >= node.SnapshotIndex)
        {
            node.Wake();
            long round = node.OpenRound();
            state = new HeldState(GroupImage.Of(node.Snapshot, node.Log, last.Index), node.CommitIndex != last.Index, node.Term, round);
        }

        _until = TimeSpan.MinValue;
        EndIfDue();
        return state;
    }

    /// <summary>Whether no other leader can have committed anything during a hold; null until a quorum has answered.</summary>
    public bool? HasLedThrough(HeldState hold) => node.Role != Role.Leader || node.Term != hold.Term ? false
        : node.AcknowledgedRound >= hold.Round ? true
        : null;

    /// <summary>The leader asks before it commits. After a yes, the end of the hold lets it try again.</summary>
    public bool HoldsBack()
    {
        bool holds = node.Now < _until;
        _areEntriesWaiting |= holds;
        return holds;
    }

    public void EndIfDue()
    {
        if (_areEntriesWaiting && node.Now >= _until)
        {
            _areEntriesWaiting = false;
            if (node.Role == Role.Leader)
            {
                node.AdvanceCommit();
            }
        }
    }
}

/// <summary>What a leader had committed when a hold began.</summary>
/// <param name="HasAdvanced">Whether the hold has run out, and the leader has committed more since.</param>
internal sealed record HeldState(GroupImage Image, bool HasAdvanced, long Term, long Round);
