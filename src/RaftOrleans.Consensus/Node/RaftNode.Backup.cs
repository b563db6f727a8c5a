namespace RaftOrleans.Consensus;

/// <content>
/// A leader's part in a backup. It holds its commit index for a moment, while it still appends and replicates. No client can see an entry that is not
/// committed, so groups that hold at the same time have one moment in common.
/// </content>
public partial class RaftNode
{
    private TimeSpan HoldDeadline => _isCommitHeldBack ? _holdsCommitUntil : TimeSpan.MaxValue;

    /// <summary>Commits nothing until <see cref="ReleaseCommit"/>, or until a time has passed. A second hold does not prolong the first.</summary>
    /// <returns>The last committed entry; null unless the node leads and has committed an entry of its term.</returns>
    internal LogPosition? HoldCommit(TimeSpan time, TimeSpan now)
    {
        Advance(now);
        EndHoldIfDue();
        if (Role != Role.Leader || PositionOf(CommitIndex).Term != Term)
        {
            return null;
        }

        _holdsCommitUntil = _now < _holdsCommitUntil ? _holdsCommitUntil : _now + time;
        return new LogPosition(CommitIndex, Term);
    }

    /// <summary>Ends a hold, and opens the round that <see cref="HasLedThrough"/> asks for.</summary>
    /// <returns>The state at the hold, by reference; null if the node does not lead that term any more.</returns>
    internal HeldState? ReleaseCommit(LogPosition? held, TimeSpan now)
    {
        Advance(now);
        HeldState? state = null;
        if (held is { } last && Role == Role.Leader && Term == last.Term && last.Index >= SnapshotIndex)
        {
            Wake();
            OpenRound();
            state = new HeldState(GroupImage.Of(_snapshot, _log, last.Index), HasAdvanced: CommitIndex != last.Index, Term, _round);
        }

        _holdsCommitUntil = TimeSpan.MinValue;
        EndHoldIfDue();
        return state;
    }

    /// <summary>Whether no other leader can have committed anything during a hold; null until a quorum has answered.</summary>
    internal bool? HasLedThrough(HeldState hold) => Role != Role.Leader || Term != hold.Term ? false
        : _quorums.Reached(_round, static peer => peer.AcknowledgedRound) >= hold.Round ? true
        : null;

    private void EndHoldIfDue()
    {
        if (_isCommitHeldBack && _now >= _holdsCommitUntil)
        {
            _isCommitHeldBack = false;
            if (Role == Role.Leader)
            {
                AdvanceCommit();
            }
        }
    }
}

/// <summary>What a leader had committed when a hold began.</summary>
/// <param name="HasAdvanced">Whether the hold has run out, and the leader has committed more since.</param>
internal sealed record HeldState(GroupImage Image, bool HasAdvanced, long Term, long Round);
