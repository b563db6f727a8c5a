using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>
/// All rules that Raft's safety relies on, each in one small method. The node asks here and makes no such decision elsewhere, so this page
/// explains why Raft is safe. 'Paper' is Ongaro and Ousterhout, 'In Search of an Understandable Consensus Algorithm (Extended Version)';
/// 'dissertation' is Ongaro, 'Consensus: Bridging Theory and Practice'.
/// </summary>
/// <remarks>The methods are virtual so that the laboratory can break one at a time. Never override one for another reason.</remarks>
public class SafetyRules
{
    /// <summary>The correct rules.</summary>
    public static SafetyRules Standard { get; } = new();

    // ---- Quorums ----------------------------------------------------------------------------------------------------

    /// <summary>How many of these voters decide. Any two quorums overlap, so decisions cannot conflict (paper, section 5.2).</summary>
    public virtual int Quorum(int voters) => (voters / 2) + 1;

    /// <summary>
    /// The sets of voters that decide. A joint membership has two, and a decision needs a quorum of each: one alone could decide something
    /// that the other does not know (paper, section 6). Learners decide nothing (dissertation, section 4.2.1).
    /// </summary>
    public virtual IReadOnlyList<ImmutableArray<NodeId>> DecidingSets(Membership membership) =>
        membership.IsEmpty ? [] : membership.IsJoint ? [membership.Voters, membership.Outgoing] : [membership.Voters];

    /// <summary>
    /// Whether a node counts itself in a set of voters: only if it is one. A leader that is being removed leads without a vote until its
    /// removal is committed (paper, section 6; dissertation, section 4.2.2).
    /// </summary>
    public virtual bool CountsItself(ImmutableArray<NodeId> voters, NodeId self) => voters.Contains(self);

    /// <summary>How much of a leader's own log counts: what is on its disk, perhaps the only one (dissertation, section 10.2.1).</summary>
    /// <param name="durableIndex">Index up to which its log would survive a crash.</param>
    public virtual long CountsOfOwnLog(long durableIndex, long lastIndex) => durableIndex;

    // ---- Elections --------------------------------------------------------------------------------------------------

    /// <summary>
    /// Whether a candidate's log is at least as up to date as the voter's: the later last term wins, and with equal terms the longer log.
    /// Together with the quorum this ensures that a leader holds every committed entry (paper, section 5.4.1).
    /// </summary>
    public virtual bool IsUpToDate(LogPosition candidate, LogPosition voter) =>
        candidate.Term > voter.Term || (candidate.Term == voter.Term && candidate.Index >= voter.Index);

    /// <summary>
    /// Whether a node may give its vote: once per term, first come first served, to an up-to-date log (paper, sections 5.2, 5.4.1). The
    /// candidate must be a node: a voter could not remember a vote for none and would vote again.
    /// </summary>
    /// <param name="voter">The voter's term and vote.</param>
    /// <param name="term">The term of the election, not lower than the voter's.</param>
    public virtual bool MayGrantVote(HardState voter, LogPosition voterLog, long term, NodeId candidate, LogPosition candidateLog) =>
        candidate.IsMember && (term > voter.Term || voter.VotedFor.IsNone || voter.VotedFor == candidate)
        && IsUpToDate(candidateLog, voterLog);

    /// <summary>
    /// Whether a voter would vote in a term that a candidate only asks about (PreVote, dissertation, section 9.6). This promises nothing,
    /// so an earlier vote does not matter; the term must be one in which the node could still vote.
    /// </summary>
    public virtual bool WouldGrantVote(HardState voter, LogPosition voterLog, long term, LogPosition candidateLog) =>
        term > voter.Term && IsUpToDate(candidateLog, voterLog);

    /// <summary>The vote of a node that enters a term: none in a new one, its own if only its role changes (paper, section 5.2).</summary>
    public virtual NodeId VoteOnEntering(long term, HardState current) => term == current.Term ? current.VotedFor : NodeId.None;

    /// <summary>
    /// Whether a node may stand for election: only a voter (dissertation, section 4.2.1), or one that was a voter until an entry that is
    /// not known to be committed. That node may be the only one that holds this entry, and then no other can be elected (dissertation,
    /// section 4.2.2).
    /// </summary>
    /// <param name="possible">The last membership known to be committed, and all later ones.</param>
    public virtual bool MayStand(ReadOnlySpan<Membership> possible, NodeId self)
    {
        foreach (Membership membership in possible)
        {
            if (membership.IsVoter(self))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a vote counts. It may arrive several times, because requests are repeated and messages duplicated, but counts once (paper,
    /// section 5.2: each server votes for at most one candidate in a term).
    /// </summary>
    public virtual bool CountsVote(bool hasVotedBefore) => !hasVotedBefore;

    /// <summary>
    /// Whether a candidate has won: a quorum voted for it, and its own vote would survive a crash. Otherwise it could lead, crash, forget,
    /// and lead again in the same term with other entries (paper, section 5.2; dissertation, section 3.8).
    /// </summary>
    /// <param name="votes">The votes received, the candidate's own included.</param>
    public virtual bool HasWon(int votes, int voters, bool isOwnVoteDurable) => isOwnVoteDurable && votes >= Quorum(voters);

    // ---- Durability -------------------------------------------------------------------------------------------------

    /// <summary>
    /// Whether a message may leave. What it promises (a vote, stored entries, a term) must be on the disk first, and so must the term of a
    /// vote request (paper, figure 2: 'updated on stable storage before responding'; dissertation, section 3.8).
    /// </summary>
    /// <param name="waitsFor">The write that the message waits for; 0 for none.</param>
    /// <param name="durable">The last write that is durable, with all writes before it.</param>
    public virtual bool MayLeave(Message message, long waitsFor, long durable) => waitsFor <= durable;

    /// <summary>The durable index after a truncation. No earlier write has stored the entries that will replace the removed ones.</summary>
    public virtual long DurableAfterTruncation(long durableIndex, long truncatedFrom) => Math.Min(durableIndex, truncatedFrom - 1);

    /// <summary>The same for a write under way up to <c>lastIndex</c>: others may replace its entries before it completes.</summary>
    public virtual long CompletesAfterTruncation(long lastIndex, long truncatedFrom) => Math.Min(lastIndex, truncatedFrom - 1);

    // ---- Replication ------------------------------------------------------------------------------------------------

    /// <summary>Whether a log equals the leader's up to an entry: it holds the same index and term (paper, section 5.3).</summary>
    public virtual bool Matches(RaftLog log, LogPosition previous) => log.Holds(previous);

    /// <summary>
    /// Whether a leader's entry replaces the follower's entry at the same index, and all after it: only if the terms differ. A message may
    /// be late, and entries acknowledged since then must stay (paper, section 5.3; figure 2, AppendEntries 3).
    /// </summary>
    public virtual bool MustTruncate(long existingTerm, long newTerm) => existingTerm != newTerm;

    /// <summary>Whether a suffix may be removed: never a committed entry (Leader Completeness, paper, section 5.4.3).</summary>
    public virtual bool MayTruncate(long from, long commitIndex) => from > commitIndex;

    /// <summary>
    /// A follower's new commit index: the leader's, but only as far as this message has shown the logs to be equal. After that the follower
    /// may hold entries of an earlier leader (paper, figure 2, AppendEntries 5).
    /// </summary>
    /// <param name="verified">The last index that this message has shown to be equal.</param>
    /// <param name="lastIndex">The end of the follower's log.</param>
    public virtual long FollowerCommit(long leaderCommit, long verified, long lastIndex) => Math.Min(leaderCommit, verified);

    /// <summary>
    /// Whether a node may append a proposal: only a leader, and only in the term in which it was elected. Another node may lead a higher
    /// term that it has learned of, and put another entry there (paper, section 5.3).
    /// </summary>
    /// <param name="hasLed">Whether it has led any term since it started.</param>
    public virtual bool MayAppendOwn(bool leads, bool hasLed) => leads;

    /// <summary>
    /// Whether entries may leave for the followers: at once, even while the leader's own disk writes them, because sending promises nothing
    /// (dissertation, section 10.2.1). So a leader's slow disk delays no one as long as a quorum of others is fast.
    /// </summary>
    public virtual bool MaySend(long index, long durableIndex) => true;

    /// <summary>Whether a reply counts for the leader: only in its own term. It may refer to another log (paper, section 5.1).</summary>
    public virtual bool CountsReply(long replyTerm, long currentTerm) => replyTerm == currentTerm;

    // ---- Snapshots --------------------------------------------------------------------------------------------------

    /// <summary>
    /// Whether an append starts before the first entry that this log still holds. The compacted entries are committed, and every later
    /// leader holds them, so they match without a check. Their terms are no longer known and must not be guessed (paper, section 7).
    /// </summary>
    public virtual bool IsCovered(RaftLog log, LogPosition previous) => previous.Index >= 0 && previous.Index < log.Base.Index;

    /// <summary>
    /// Whether the log after a snapshot's last entry stays: only if the log holds that entry, because then the rest is the leader's.
    /// Otherwise the rest belongs to another history and must go too (paper, figure 13, steps 6 and 7).
    /// </summary>
    public virtual bool KeepsLogAfter(RaftLog log, LogPosition snapshotEnd) => log.Holds(snapshotEnd);

    /// <summary>
    /// The term of the last compacted entry. The node must remember it, because the next entry can only be appended where this one matches
    /// (paper, section 7, 'last included term').
    /// </summary>
    public virtual long TermOfCompacted(LogPosition position) => position.Term;

    // ---- Membership -------------------------------------------------------------------------------------------------

    /// <summary>
    /// Whether a membership is in force as soon as the log holds it, committed or not. If it had to be applied first, a node could stand
    /// for election with a membership that others left long ago (paper, section 6).
    /// </summary>
    public virtual bool CountsMembershipWhenAppended() => true;

    /// <summary>
    /// Whether a leader may start a membership change. The previous membership must be committed, so that quorums of neighbouring
    /// memberships overlap (dissertation, section 4.1). An entry of the leader's own term must be committed, too, so that no change of an
    /// earlier leader is still under way (Ongaro's correction to section 4.1, 2015).
    /// </summary>
    /// <param name="isSettled">Whether the membership in force is committed and not joint.</param>
    public virtual bool MayChangeMembership(bool isSettled, bool hasCommittedInTerm) => isSettled && hasCommittedInTerm;

    /// <summary>Whether a joint membership may be left: once committed, so that no node can decide without it (paper, section 6).</summary>
    public virtual bool MayLeaveJoint(long jointIndex, long commitIndex) => jointIndex <= commitIndex;

    /// <summary>
    /// Whether a membership is taken back with its entry. It was in force from its appending on, so it must not stay when the entry is
    /// truncated (paper, section 6; dissertation, section 4.1).
    /// </summary>
    public virtual bool RollsBackMembership() => true;

    // ---- Commitment -------------------------------------------------------------------------------------------------

    /// <summary>
    /// Whether a leader may commit an entry that a quorum holds: only an entry of its own term, which also commits all entries before it.
    /// An entry of an earlier term may still be overwritten although a majority holds it (paper, section 5.4.2, figure 8).
    /// </summary>
    public virtual bool MayCommit(long entryTerm, long currentTerm) => entryTerm == currentTerm;

    /// <summary>The next entry to apply: the one after the last, however much is committed (paper, section 5.3: in log order).</summary>
    public virtual long NextToApply(long lastApplied, long commitIndex) => lastApplied + 1;

    // ---- Reads ------------------------------------------------------------------------------------------------------

    /// <summary>
    /// Whether a leader's commit index can serve as the index of a read: once an entry of its own term is committed. Before that, the
    /// leader may not know everything that its predecessors committed (dissertation, section 6.4, step 1).
    /// </summary>
    /// <param name="committedTerm">The term of the entry at the leader's commit index.</param>
    public virtual bool KnowsCommitIndex(long committedTerm, long currentTerm) => committedTerm == currentTerm;

    /// <summary>
    /// Whether a read is confirmed: a quorum acknowledged a message that was sent after the read had arrived, so no later leader can have
    /// answered a write before that (dissertation, section 6.4, step 3).
    /// </summary>
    /// <param name="readRound">The confirmation round of the read.</param>
    /// <param name="confirmedRound">The latest round that a quorum has acknowledged.</param>
    public virtual bool IsReadConfirmed(long readRound, long confirmedRound) => confirmedRound >= readRound;

    /// <summary>
    /// Whether a follower's read needs no round: a quorum was still in the leader's term after the read had arrived. A later leader needs
    /// a vote from that quorum, so it has answered no write before the read. The follower and the leader are two such witnesses.
    /// </summary>
    /// <param name="witnesses">How many voters of one deciding set have shown that term.</param>
    internal virtual bool IsTermConfirmed(int witnesses, int voters) => witnesses >= Quorum(voters);

    /// <summary>
    /// Whether a node has the membership as of a read's index. A follower counts witnesses only if both it and the leader have. The
    /// quorums of an older or newer membership need not overlap with those that elect the next leader.
    /// </summary>
    internal virtual bool HasMembershipOf(long readIndex, long membershipIndex, long commitIndex) =>
        membershipIndex <= readIndex && readIndex <= commitIndex;

    /// <summary>
    /// When a lease begins: when the acknowledged message was sent. The voter's promise starts when it receives the message, which may be
    /// long before the leader receives the acknowledgement (dissertation, section 6.4.1).
    /// </summary>
    /// <param name="sentAt">When the round was sent, by the leader's clock.</param>
    /// <param name="confirmedAt">When the leader learned that a quorum has acknowledged it.</param>
    public virtual TimeSpan LeaseBegin(TimeSpan sentAt, TimeSpan confirmedAt) => sentAt;

    /// <summary>
    /// Whether a leader may answer a read from its lease, without asking others. Voters that acknowledged a message promise to vote for no
    /// one for the shortest election timeout after they received it. That is at the earliest when the message was sent, and clocks may
    /// differ in speed (dissertation, section 6.4.1). A leadership transfer makes voters break the promise, so it ends all leases.
    /// </summary>
    /// <param name="begin">When the lease began, by the leader's clock (<see cref="LeaseBegin"/>).</param>
    /// <param name="promise">How long voters keep their promise, by their own clocks.</param>
    /// <param name="driftBound">How much faster one clock may run than another.</param>
    /// <param name="hasTransferred">Whether this leader has told another node to stand for election.</param>
    public virtual bool HoldsLease(TimeSpan now, TimeSpan begin, TimeSpan promise, double driftBound, bool hasTransferred) =>
        !hasTransferred && now < begin + (promise / driftBound);

    /// <summary>
    /// Whether a voter still keeps the promise that leases rely on. For a while after it has heard from a leader, or may have before it
    /// restarted, it ignores candidates and does not stand itself (dissertation, section 6.4.1).
    /// </summary>
    /// <param name="end">When the promise ends, by the voter's clock.</param>
    public virtual bool KeepsPromise(TimeSpan now, TimeSpan end) => now < end;

    /// <summary>
    /// Whether a read may be answered from the state: once everything is applied that was committed when the read arrived (dissertation,
    /// section 6.4, step 4).
    /// </summary>
    public virtual bool MayAnswerRead(long readIndex, long lastApplied) => readIndex <= lastApplied;

    // ---- Sessions ---------------------------------------------------------------------------------------------------

    /// <summary>Whether a session's command was applied before. It then gets its first answer again (dissertation, section 6.3).</summary>
    public virtual bool IsDuplicate(bool isAnswerKnown) => isAnswerKnown;

    /// <summary>Whether a command reopens an unknown session: never. It may have been applied (dissertation, section 6.3).</summary>
    public virtual bool MayReopenSession() => false;

    /// <summary>Whether a snapshot contains the sessions, which keep commands from being repeated (dissertation, section 6.3).</summary>
    public virtual bool SnapshotHoldsSessions() => true;

    /// <summary>
    /// The timestamp of a leader's first entry: the latest one in its log. Its own clock may be ahead, which would end sessions early, or
    /// behind, which would keep them. Without sessions it may catch up with that clock, so that timestamps still tell the time.
    /// </summary>
    internal virtual TimeSpan FirstTimestamp(TimeSpan latest, TimeSpan ownClock, bool hasSessions) =>
        hasSessions || latest > ownClock ? latest : ownClock;

    /// <summary>The maximum number of sessions. The search lowers it to reach it.</summary>
    internal virtual int MaxSessions() => ClientSessions.MaxSessions;

    /// <summary>Whether a session beyond the maximum is refused where sessions hold something. Closing another one would give its locks two holders.</summary>
    internal virtual bool RefusesSessionAtLimit() => true;

    // ---- Not safety, but the liveness that elections need ------------------------------------------------------------

    /// <summary>
    /// The term in the answer to a PreVote. A yes carries the requested term, because the voter's own is not the candidate's next one. A no
    /// carries the voter's own, so that a candidate that is behind learns it (dissertation, section 9.6).
    /// </summary>
    public virtual long PreVoteAnswerTerm(bool isGranted, long asked, long own) => isGranted ? asked : own;

    /// <summary>
    /// Whether reads wait during a leadership transfer, like proposals, because confirming them would delay it. Answering them would be
    /// safe: a quorum confirms each read after its arrival, and a transfer ends all leases (dissertation, section 3.10).
    /// </summary>
    public virtual bool HoldsReads(bool isHandingOver) => isHandingOver;

    /// <summary>Whether a leader with a stalled disk steps down. Its heartbeats would keep better nodes from standing.</summary>
    /// <param name="isDiskStalled">Whether the disk has not finished a write for <see cref="RaftOptions.DiskStallTimeout"/>.</param>
    public virtual bool MustMakeRoom(bool isDiskStalled) => isDiskStalled;

    /// <summary>
    /// Whether a leader may send data again that may be lost: only while that costs little. The follower's disk may be full, or the data
    /// may still be on its way through a narrow link.
    /// </summary>
    /// <param name="sentBefore">The bytes that it has sent since the follower last made progress.</param>
    internal virtual bool MaySendAgain(long bytes, long sentBefore) => bytes <= Retries.MaxProbeBytes && sentBefore + bytes <= Retries.FreeBytes;

    /// <summary>Whether a silent follower gets heartbeats beside the pieces of a snapshot. It answers no pieces while it reads the snapshot.</summary>
    internal virtual bool SendsHeartbeatsBesidePieces() => true;

    /// <summary>Whether a leader with its state on the disk keeps the entries that a follower needs after its snapshot.</summary>
    internal virtual bool HoldsLogForFollowers() => true;

    /// <summary>Whether an election gets more time while the disk is too slow to store the votes within an election timeout.</summary>
    internal virtual bool WaitsForSlowVotes() => true;

    /// <summary>Whether a follower stands as soon as voters listen, if its host knows that the leader is gone.</summary>
    internal virtual bool HurriesWithoutLeader() => true;

    /// <summary>Whether <see cref="RaftOptions.FollowerReads"/> has an effect.</summary>
    internal virtual bool HasFollowerReads() => true;

    /// <summary>Whether the rejection of a message from an earlier term confirms no round. Otherwise a read can be stale.</summary>
    internal virtual bool IgnoresOldRounds() => true;

    /// <summary>
    /// Whether answering a candidate restarts the voter's own election timer: only if the vote is given (paper, section 5.2, figure 2,
    /// 'Rules for Servers'). Otherwise a candidate that cannot win would keep others from standing.
    /// </summary>
    public virtual bool ResetsElectionTimer(bool isPreVote, bool isGranted) => isGranted && !isPreVote;
}
