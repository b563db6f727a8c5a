using System.Collections.Immutable;

namespace RaftOrleans.Core;

/// <summary>Up-to-date compares only the index.</summary>
internal sealed class ComparesIndexOnly : SafetyRules
{
    public override bool IsUpToDate(LogPosition candidate, LogPosition voter) => candidate.Index >= voter.Index;
}

/// <summary>A quorum is n/2.</summary>
internal sealed class HalfIsQuorum : SafetyRules
{
    public override int Quorum(int voters) => Math.Max(1, voters / 2);
}

/// <summary>The vote is cleared whenever the node becomes a follower.</summary>
internal sealed class ForgetsItsVote : SafetyRules
{
    public override NodeId VoteOnEntering(long term, HardState current) => NodeId.None;
}

/// <summary>A vote that comes again counts again.</summary>
internal sealed class CountsVotesTwice : SafetyRules
{
    public override bool CountsVote(bool hasVotedBefore) => true;
}

/// <summary>A grant of a PreVote carries the voter's term, which the candidate does not take for an answer.</summary>
internal sealed class AnswersPreVoteWithOwnTerm : SafetyRules
{
    public override long PreVoteAnswerTerm(bool isGranted, long asked, long own) => own;
}

/// <summary>Every request for a vote puts the voter's own election off.</summary>
internal sealed class ResetsTimerAlways : SafetyRules
{
    public override bool ResetsElectionTimer(bool isPreVote, bool isGranted) => true;
}

/// <summary>All nodes stand for election at the same moments.</summary>
internal sealed class SeedsAlike : HostDuties
{
    public override bool SeedsApart() => false;
}

/// <summary>A leader commits every entry that a quorum holds, of any term.</summary>
internal sealed class CommitsEarlierTerms : SafetyRules
{
    public override bool MayCommit(long entryTerm, long currentTerm) => true;
}

/// <summary>A follower commits what it has, verified or not.</summary>
internal sealed class CommitsUnverified : SafetyRules
{
    public override long FollowerCommit(long leaderCommit, long verified, long lastIndex) => Math.Min(leaderCommit, lastIndex);
}

/// <summary>Every append removes what stands at its indexes and after.</summary>
internal sealed class AlwaysTruncates : SafetyRules
{
    public override bool MustTruncate(long existingTerm, long newTerm) => true;

    public override bool MayTruncate(long from, long commitIndex) => true;
}

/// <summary>An acknowledgement counts, whenever it was given.</summary>
internal sealed class CountsOldReplies : SafetyRules
{
    public override bool CountsReply(long replyTerm, long currentTerm) => true;
}

/// <summary>A deposed leader continues to accept proposals, with the term it knows.</summary>
internal sealed class AppendsWhenDeposed : SafetyRules
{
    public override bool MayAppendOwn(bool leads, bool hasLed) => leads || hasLed;
}

/// <summary>A node skips the first entry when three or more committed ones wait.</summary>
internal sealed class SkipsEntries : SafetyRules
{
    public override long NextToApply(long lastApplied, long commitIndex) => commitIndex - lastApplied > 2 ? lastApplied + 2 : lastApplied + 1;
}

/// <summary>A snapshot leaves a log that holds another entry at its end.</summary>
internal sealed class KeepsConflictingLog : SafetyRules
{
    public override bool KeepsLogAfter(RaftLog log, LogPosition snapshotEnd) => log.LastIndex >= snapshotEnd.Index;
}

/// <summary>A snapshot leaves a log that ends before it.</summary>
internal sealed class KeepsShortLog : SafetyRules
{
    public override bool KeepsLogAfter(RaftLog log, LogPosition snapshotEnd) =>
        log.LastIndex < snapshotEnd.Index || base.KeepsLogAfter(log, snapshotEnd);
}

/// <summary>The term of the last compacted entry is not known any more, and an entry of no known term matches any.</summary>
internal sealed class ForgetsCompactedTerm : SafetyRules
{
    public override long TermOfCompacted(LogPosition position) => 0;

    public override bool Matches(RaftLog log, LogPosition previous) => base.Matches(log, previous)
        || (previous is { Index: > 0, Term: 0 } && previous.Index >= log.Base.Index && previous.Index <= log.LastIndex);
}

/// <summary>A session's command is applied however often it comes.</summary>
internal sealed class AppliesAgain : SafetyRules
{
    public override bool IsDuplicate(bool isAnswerKnown) => false;
}

/// <summary>A vote leaves at once.</summary>
internal sealed class VotesBeforeDurable : SafetyRules
{
    public override bool MayLeave(Message message, long waitsFor, long durable) =>
        message is RequestVoteReply || base.MayLeave(message, waitsFor, durable);
}

/// <summary>An acknowledgement leaves at once.</summary>
internal sealed class AcknowledgesBeforeDurable : SafetyRules
{
    public override bool MayLeave(Message message, long waitsFor, long durable) =>
        message is AppendEntriesReply || base.MayLeave(message, waitsFor, durable);
}

/// <summary>A leader counts what it has not written.</summary>
internal sealed class CountsUnwritten : SafetyRules
{
    public override long CountsOfOwnLog(long durableIndex, long lastIndex) => lastIndex;
}

/// <summary>A node counts an index as durable although a new entry has replaced the old one.</summary>
internal sealed class StaysDurable : SafetyRules
{
    public override long DurableAfterTruncation(long durableIndex, long truncatedFrom) => durableIndex;
}

/// <summary>A write makes its indexes durable, whatever stands there when it completes.</summary>
internal sealed class CompletesWhatWasTruncated : SafetyRules
{
    public override long CompletesAfterTruncation(long lastIndex, long truncatedFrom) => lastIndex;
}

/// <summary>Entries leave only when the leader's disk holds them, and the leader stays when its disk does not get on.</summary>
internal sealed class LeadsWithStuckDisk : SafetyRules
{
    public override bool MaySend(long index, long durableIndex) => index <= durableIndex;

    public override bool MustMakeRoom(bool isDiskStalled) => false;
}

/// <summary>A term that is written with entries reaches the disk after them.</summary>
internal sealed class WritesLogBeforeTerm : HostDuties
{
    public override bool WritesTermWithLog() => false;
}

/// <summary>A wiped node is taken for the one it was.</summary>
internal sealed class KeepsNameOfWiped : HostDuties
{
    public override bool RenamesWiped() => false;
}

/// <summary>A new leader changes the membership at once.</summary>
internal sealed class ChangesBeforeOwnCommit : SafetyRules
{
    public override bool MayChangeMembership(bool isSettled, bool hasCommittedInTerm) => isSettled;
}

/// <summary>Learners decide like voters.</summary>
internal sealed class CountsLearners : SafetyRules
{
    public override IReadOnlyList<ImmutableArray<NodeId>> DecidingSets(Membership membership) =>
    [
        .. base.DecidingSets(membership).Select(
            voters => voters.AddRange(membership.Learners.Concat(membership.Joining).Except(voters))),
    ];
}

/// <summary>A node follows the membership that it has applied, and knows nothing of the later ones in its log.</summary>
internal sealed class CountsMembershipWhenApplied : SafetyRules
{
    public override bool CountsMembershipWhenAppended() => false;
}

/// <summary>A membership outlives its entry.</summary>
internal sealed class KeepsTruncatedMembership : SafetyRules
{
    public override bool RollsBackMembership() => false;
}

/// <summary>A joint membership is left as soon as it is appended.</summary>
internal sealed class LeavesJointEarly : SafetyRules
{
    public override bool MayLeaveJoint(long jointIndex, long commitIndex) => true;
}

/// <summary>A leader counts itself in sets of voters to which it does not belong.</summary>
internal sealed class CountsItselfAlways : SafetyRules
{
    public override bool CountsItself(ImmutableArray<NodeId> voters, NodeId self) => true;
}

/// <summary>A new leader's commit index serves reads at once.</summary>
internal sealed class ReadsBeforeOwnCommit : SafetyRules
{
    public override bool KnowsCommitIndex(long committedTerm, long currentTerm) => true;
}

/// <summary>Acknowledgements of the round before count.</summary>
internal sealed class ConfirmsReadsTooEarly : SafetyRules
{
    public override bool IsReadConfirmed(long readRound, long confirmedRound) => confirmedRound >= readRound - 1;
}

/// <summary>A read needs no acknowledgement.</summary>
internal sealed class ReadsUnconfirmed : SafetyRules
{
    public override bool IsReadConfirmed(long readRound, long confirmedRound) => true;
}

/// <summary>The rule for three voters is applied to any number.</summary>
internal sealed class ConfirmsReadsInPairs : SafetyRules
{
    internal override bool IsTermConfirmed(int witnesses, int voters) => witnesses >= Math.Min(2, voters);
}

/// <summary>A lease begins when the leader hears of it, and all clocks are taken to run alike.</summary>
internal sealed class LeasesFromReceipt : SafetyRules
{
    public override TimeSpan LeaseBegin(TimeSpan sentAt, TimeSpan confirmedAt) => confirmedAt;

    public override bool HoldsLease(TimeSpan now, TimeSpan begin, TimeSpan promise, double driftBound, bool hasTransferred) =>
        base.HoldsLease(now, begin, promise, 1, hasTransferred);
}

/// <summary>A leader counts on its lease, and answers from it, although it has told another to stand for election.</summary>
internal sealed class LeasesAfterTransfer : SafetyRules
{
    public override bool HoldsReads(bool isHandingOver) => false;

    public override bool HoldsLease(TimeSpan now, TimeSpan begin, TimeSpan promise, double driftBound, bool hasTransferred) =>
        base.HoldsLease(now, begin, promise, driftBound, hasTransferred: false);
}

/// <summary>A sync counts for all writes that the disk has when it ends.</summary>
internal sealed class ReportsUnsynced : HostDuties
{
    public override bool ReportsOnlySynced() => false;
}

/// <summary>The first caller gets the first answer.</summary>
internal sealed class AnswersInOrder : HostDuties
{
    public override bool AnswersByNumber() => false;
}

/// <summary>A timer counts as set until its deadline is reached.</summary>
internal sealed class LosesTimers : HostDuties
{
    public override bool SetsTimersAgain() => false;
}

/// <summary>One message leaves at a time, and the others are forgotten.</summary>
internal sealed class SendsFirstOnly : HostDuties
{
    public override bool SendsAll() => false;
}

/// <summary>What is under way to the disk when a process ends may arrive later.</summary>
internal sealed class LetsEarlierLivesWrite : HostDuties
{
    public override bool FencesEarlierLives() => false;
}

/// <summary>The next sync succeeds, so all is taken for written.</summary>
internal sealed class ContinuesAfterFailedWrite : HostDuties
{
    public override bool StopsWhenWriteFails() => false;
}

/// <summary>One node writes a key of its own into its copy.</summary>
internal sealed class ChangesOneCopy : HostDuties
{
    public override bool LeavesStateToLog() => false;
}

/// <summary>A node does the work on its state itself.</summary>
internal sealed class WorksOnStateInTurns : HostDuties
{
    public override bool KeepsStateWorkOutOfTurns() => false;
}
