namespace RaftOrleans.Consensus;

/// <content>What a leader knows about the health of the copies: which ones lag, and which follower has forgotten what it acknowledged.</content>
public partial class RaftNode
{
    /// <summary>A copy is behind if it lacks a committed entry of this age, or has been silent for this long.</summary>
    internal static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(3);

    /// <summary>A follower that has not answered for this time has more than a pause.</summary>
    private static readonly TimeSpan AwayAfter = TimeSpan.FromSeconds(10);

    /// <summary>Whether a leader looks for followers that have forgotten entries. A host that can replace them turns this on.</summary>
    internal bool ChecksMemory { get; set; }

    /// <summary>Whether its disk has matched a leader's log since it started. Until then it may be an older copy that no leader has noticed.</summary>
    internal bool HasMatched => DurableIndex >= _firstMatch;

    /// <summary>The last membership that is known to be committed, if a later one is in force; otherwise null.</summary>
    internal Membership? EarlierMembership => MembershipIndex > CommitIndex ? _memberships.At(CommitIndex).Membership : null;

    /// <summary>Whether this node leads, and its own disk is behind.</summary>
    internal bool IsDiskBehind => Role == Role.Leader && Lags(DurableIndex);

    /// <summary>Leader: whether a member cannot stand in for a lost one at once.</summary>
    internal bool IsBehind(NodeId member) => FindPeer(member) is not { MatchIndex: > 0 } peer || Lags(peer.MatchIndex)
        || PresenceOf(member) == ServerPresence.Absent || (!IsAsleep && _now - peer.LastContact >= Slowed(MaxLag));

    /// <summary>Whether this node leads, and knows that the node with a number does not run. Any thread may ask.</summary>
    internal bool IsAway(int number) => Role == Role.Leader && Array.Exists(_peers, peer => peer.Id.Number == number
        && (PresenceOf(peer.Id) == ServerPresence.Absent || (!IsAsleep && _now - peer.LastContact >= AwayAfter)));

    /// <summary>Leader: whether a member has lost entries that it had acknowledged in this leadership.</summary>
    internal bool HasForgotten(NodeId member) => FindPeer(member) is { HasForgotten: true };

    /// <summary>A planted bug can leave the commit index beyond the log, and the status must still answer then.</summary>
    private bool Lags(long durable) => durable < Math.Min(CommitIndex, _log.LastIndex)
        && (durable < _log.Base.Index || LogTime - _log[durable + 1].Timestamp >= Slowed(MaxLag));

    /// <summary>
    /// A refusal of an acknowledged entry may be a late answer from before the acknowledgement. So the leader opens a round, and a refusal in that round is
    /// proof. The follower then gets its entries again, because one more failure could lose them until it is replaced.
    /// </summary>
    private void CheckMemory(Progress peer, AppendEntriesReply refusal)
    {
        // Without a hint, the refusal is about the term or the form of a message.
        long missing = refusal.Conflict.Term == 0 ? refusal.Conflict.Index : refusal.Index;
        if (!ChecksMemory || refusal.Conflict.Index == 0 || missing > peer.MatchIndex)
        {
            return;
        }

        Wake();
        if (refusal.Round >= peer.Suspicion.Round && missing <= peer.Suspicion.Acknowledged)
        {
            peer.Forgot(missing);
        }
        else if (missing > peer.Suspicion.Acknowledged)
        {
            OpenRound();
            peer.Suspicion = (_round, peer.MatchIndex);
        }
    }
}
