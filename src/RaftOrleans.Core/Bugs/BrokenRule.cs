using System.Globalization;
using static RaftOrleans.Verification.SafetyProperty;

namespace RaftOrleans.Simulation;

/// <summary>A known bug of Raft implementations, as one rule of the node or one duty of its host that is broken.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Broken">The bug in one sentence.</param>
/// <param name="Oracles">The properties that can turn red.</param>
public sealed record BrokenRule(int Number, string Name, string Broken, IReadOnlyList<SafetyProperty> Oracles)
{
    /// <summary>The section of the paper or the dissertation with the rule, as <c>paper 5.4.2</c>; empty for a bug that is not in the table.</summary>
    public string Section { get; init; } = "";

    /// <summary>The node's rules, with the bug where it is one of the node.</summary>
    public SafetyRules Rules { get; init; } = SafetyRules.Standard;

    /// <summary>The host's duties, with the bug where it is one of the host.</summary>
    public HostDuties Host { get; init; } = HostDuties.Standard;

    /// <summary>Whether it lies in a disk, a link or a repair of the simulator. The real ones have no switch for a bug.</summary>
    internal bool NeedsSimulator => SimulatedPart is not null;

    /// <summary>The part of the simulator in which it lies; null if grains can have it.</summary>
    internal string? SimulatedPart =>
        !Host.WritesTermWithLog() ? "disk, which can write a part of a change"
        : !Host.FencesEarlierLives() ? "disk, which can finish a write after a crash"
        : !Host.RefusesDamagedLog() ? "disk, which can cut a damaged log"
        : !Host.PacesLinks() ? "links, which can be narrow"
        : !Host.LeavesStateToLog() ? "host, which can change a copy of the state"
        : null;

    /// <summary>All that there are, by number.</summary>
    public static IReadOnlyList<BrokenRule> All { get; } =
    [
        new(1, "change-before-own-commit", "a leader changes the membership before it has committed an entry from its own term",
            [ElectionSafety, CommittedOnQuorum, LeaderCompleteness]) { Section = "dissertation 4.1", Rules = new ChangesBeforeOwnCommit() },
        new(2, "commit-earlier-term", "a leader commits entries from an earlier term by counting replicas (figure 8)",
            [CommittedOnQuorum, LeaderCompleteness]) { Section = "paper 5.4.2", Rules = new CommitsEarlierTerms() },
        new(3, "vote-not-durable", "a node sends its vote before storing it, and forgets it after a restart",
            [ElectionSafety, Monotonicity]) { Section = "dissertation 3.8", Rules = new VotesBeforeDurable() },
        new(4, "append-not-durable", "a follower acknowledges entries before they are durable",
            [CommittedOnQuorum]) { Section = "dissertation 3.8", Rules = new AcknowledgesBeforeDurable() },
        new(5, "own-write-not-durable", "a leader counts its own entries before they are durable, so a single node answers immediately",
            [CommittedOnQuorum]) { Section = "dissertation 10.2.1", Rules = new CountsUnwritten() },
        new(6, "log-before-term", "a node writes log entries to disk before their term",
            [Monotonicity, CommittedOnQuorum, LeaderCompleteness]) { Section = "dissertation 3.8", Host = new WritesLogBeforeTerm() },
        new(7, "late-completion", "a disk write that completes late counts for the entries that replaced its own",
            [CommittedOnQuorum]) { Section = "dissertation 3.8", Rules = new CompletesWhatWasTruncated() },
        new(8, "durable-not-lowered", "a node does not lower its durable index when it truncates its log",
            [CommittedOnQuorum]) { Section = "dissertation 3.8", Rules = new StaysDurable() },
        new(9, "follower-commits-unverified", "a follower commits up to the end of its log instead of the last verified entry",
            [StateMachineSafety, CommittedOnQuorum]) { Section = "paper 5.3", Rules = new CommitsUnverified() },
        new(10, "always-truncate", "a follower truncates its log on every append, even without a conflict",
            [CommittedOnQuorum, LeaderCompleteness]) { Section = "paper 5.3", Rules = new AlwaysTruncates() },
        new(11, "up-to-date-by-index", "a voter compares logs by last index only and ignores the last term",
            [LeaderCompleteness]) { Section = "paper 5.4.1", Rules = new ComparesIndexOnly() },
        new(12, "quorum-too-small", "a quorum is n/2",
            [ElectionSafety, CommittedOnQuorum, Linearizability]) { Section = "paper 5.2", Rules = new HalfIsQuorum() },
        new(13, "learners-counted", "learners count towards a quorum",
            [CommittedOnQuorum, Linearizability]) { Section = "dissertation 4.2.1", Rules = new CountsLearners() },
        new(14, "read-before-own-commit", "a new leader serves reads before it has committed an entry from its own term",
            [Linearizability]) { Section = "dissertation 6.4", Rules = new ReadsBeforeOwnCommit() },
        new(15, "read-confirmed-too-early", "a leader confirms a read with acknowledgements of messages sent before the read",
            [Linearizability]) { Section = "dissertation 6.4", Rules = new ConfirmsReadsTooEarly() },
        new(16, "read-unconfirmed", "a leader serves reads without confirming its leadership",
            [Linearizability]) { Section = "dissertation 6.4", Rules = new ReadsUnconfirmed() },
        new(17, "lease-from-receipt", "a lease starts when the acknowledgement arrives, and ignores clock drift",
            [Linearizability]) { Section = "dissertation 6.4.1", Rules = new LeasesFromReceipt() },
        new(18, "lease-survives-transfer", "a leader keeps its lease during a leadership transfer",
            [Linearizability]) { Section = "dissertation 6.4.1", Rules = new LeasesAfterTransfer() },
        new(19, "no-duplicate-suppression", "a retried session command is applied twice",
            [Linearizability, StateMachineSafety]) { Section = "dissertation 6.3", Rules = new AppliesAgain() },
        new(20, "campaigns-with-old-membership", "a membership takes effect only when applied, so a node campaigns with the old one",
            [ElectionSafety, CommittedOnQuorum, LeaderCompleteness, Liveness]) { Section = "paper 6", Rules = new CountsMembershipWhenApplied() },
        new(21, "membership-not-rolled-back", "a membership stays in effect after its entry is truncated",
            [ElectionSafety, CommittedOnQuorum, LeaderCompleteness, Liveness]) { Section = "dissertation 4.1", Rules = new KeepsTruncatedMembership() },
        new(22, "joint-left-early", "a leader leaves a joint membership before it is committed",
            [CommittedOnQuorum, LeaderCompleteness, ElectionSafety]) { Section = "paper 6", Rules = new LeavesJointEarly() },
        new(23, "wiped-node-keeps-its-name", "a wiped node returns under its old name",
            [Monotonicity, CommittedOnQuorum, LeaderCompleteness, ElectionSafety]) { Section = "dissertation 3.8", Host = new KeepsNameOfWiped() },
        new(24, "conflicting-log-kept", "a follower keeps a conflicting log when it installs a snapshot",
            [StateMachineSafety, LogMatching, CommittedOnQuorum]) { Section = "paper 7", Rules = new KeepsConflictingLog() },
        new(25, "state-ahead-of-log", "a follower keeps a log that ends before its new snapshot, which leaves a gap",
            [Monotonicity, StateMachineSafety, NodeIntegrity]) { Section = "paper 7", Rules = new KeepsShortLog() },
        new(26, "compacted-term-forgotten", "a compacted previous entry gets term 0, which matches any term",
            [LogMatching, CommittedOnQuorum, LeaderCompleteness, StateMachineSafety]) { Section = "paper 7", Rules = new ForgetsCompactedTerm() },
        new(27, "apply-skips", "a node skips an entry when several committed entries are waiting to be applied",
            [StateMachineSafety, Monotonicity]) { Section = "paper 5.3", Rules = new SkipsEntries() },
        new(28, "old-acknowledgement-counts", "a leader counts an acknowledgement from before the log was truncated",
            [CommittedOnQuorum, LeaderCompleteness, Liveness]) { Section = "paper 5.1", Rules = new CountsOldReplies() },
        new(29, "deposed-leader-appends", "a deposed leader appends entries with the term it has just learned",
            [LogMatching, CommittedOnQuorum, LeaderCompleteness]) { Section = "paper 5.3", Rules = new AppendsWhenDeposed() },
        new(30, "prevote-answers-own-term", "a granted PreVote carries the voter's term instead of the requested one",
            [Liveness]) { Section = "dissertation 9.6", Rules = new AnswersPreVoteWithOwnTerm() },
        new(31, "refusal-resets-timer", "a rejected vote or a PreVote resets the election timer",
            [Liveness]) { Section = "paper 5.2", Rules = new ResetsTimerAlways() },
        new(32, "vote-forgotten-in-term", "a node forgets its vote when it steps down within a term",
            [Monotonicity, ElectionSafety]) { Section = "paper 5.2", Rules = new ForgetsItsVote() },
        new(33, "vote-counted-twice", "a candidate counts the same vote twice",
            [ElectionSafety, LeaderCompleteness, CommittedOnQuorum]) { Section = "paper 5.2", Rules = new CountsVotesTwice() },
        new(34, "removed-leader-counts-itself", "a leader that is being removed counts itself towards a quorum",
            [CommittedOnQuorum, LeaderCompleteness]) { Section = "dissertation 4.2.2", Rules = new CountsItselfAlways() },
        new(35, "stuck-disk-leads", "a leader waits for its stalled disk but keeps sending heartbeats",
            [Liveness]) { Section = "dissertation 10.2.1", Rules = new LeadsWithStuckDisk() },
        new(36, "same-seed", "all nodes generate their timeouts from the same seed",
            [Liveness]) { Section = "paper 5.2", Host = new SeedsAlike() },
        new(37, "sync-counts-later-writes", "a sync also counts for writes that arrived while it was running",
            [CommittedOnQuorum, Monotonicity, LeaderCompleteness]) { Section = "dissertation 3.8", Host = new ReportsUnsynced() },
        new(38, "answer-to-another-caller", "the host hands out answers in call order, so they reach the wrong callers",
            [Linearizability]) { Section = "dissertation 6.3", Host = new AnswersInOrder() },
        new(39, "timer-lost", "a timer that fires before its deadline is never set again",
            [Liveness]) { Section = "paper 5.2", Host = new LosesTimers() },
        new(40, "batch-sent-in-part", "the host sends only the first message of each batch",
            [Liveness]) { Section = "paper 5.3", Host = new SendsFirstOnly() },
        new(41, "earlier-life-not-fenced", "a write from before a restart reaches the disk after the new process has read it",
            [Monotonicity, ElectionSafety, CommittedOnQuorum, LeaderCompleteness]) { Section = "dissertation 3.8", Host = new LetsEarlierLivesWrite() },
        new(42, "failed-write-repeated", "the host retries a failed write and treats the lost data as written",
            [CommittedOnQuorum, Monotonicity, LeaderCompleteness]) { Section = "dissertation 3.8", Host = new ContinuesAfterFailedWrite() },
        new(43, "copy-differs", "one node's state changes without a log entry",
            [StateMachineSafety]) { Section = "paper 2", Host = new ChangesOneCopy() },
        new(44, "snapshot-in-turn", "a leader writes a large state between its other steps, and sends no heartbeats meanwhile",
            [Liveness]) { Section = "dissertation 5.1.1", Host = new WorksOnStateInTurns() },
        new(45, "time-from-own-clock", "a new leader stamps entries with its own clock, so sessions end early or late",
            [Monotonicity]) { Section = "dissertation 6.3", Rules = new StampsOwnClock() },
        new(46, "read-confirmed-by-two", "a follower and its leader confirm a read alone, even if they are not a quorum",
            [Linearizability]) { Section = "dissertation 6.4", Rules = new ConfirmsReadsInPairs() },
    ];

    /// <summary>Finds one by its number, or by its name in any case.</summary>
    public static BrokenRule? Find(string numberOrName) => All.FirstOrDefault(
        rule => rule.Name.Equals(numberOrName, StringComparison.OrdinalIgnoreCase)
            || rule.Number.ToString(CultureInfo.InvariantCulture) == numberOrName);
}

/// <summary>The duties of a host, on which a node's safety and liveness depend. The laboratory can override one at a time.</summary>
public class HostDuties
{
    /// <summary>The duties as they should be done.</summary>
    public static HostDuties Standard { get; } = new();

    /// <summary>
    /// Whether a term is durable before the entries written with it; else a node could follow a leader it voted out (3.8).
    /// </summary>
    public virtual bool WritesTermWithLog() => true;

    /// <summary>Whether a server that lost its disk returns as another member, since it forgot its promises (dissertation, 3.8).</summary>
    public virtual bool RenamesWiped() => true;

    /// <summary>Whether each node has its own seed for timeouts. With a common one every vote is split (paper, section 5.2).</summary>
    public virtual bool SeedsApart() => true;

    /// <summary>Whether a process stops after a failed write. A second sync may succeed although the first one lost its data.</summary>
    public virtual bool StopsWhenWriteFails() => true;

    /// <summary>Whether a sync counts for the writes alone that the disk had when it began.</summary>
    public virtual bool ReportsOnlySynced() => true;

    /// <summary>Whether each answer goes to the caller who asked.</summary>
    public virtual bool AnswersByNumber() => true;

    /// <summary>Whether a timer is set again that ran out before its deadline, because the deadline had moved meanwhile.</summary>
    public virtual bool SetsTimersAgain() => true;

    /// <summary>Whether all messages are sent that a node wants sent together.</summary>
    public virtual bool SendsAll() => true;

    /// <summary>Whether a process keeps writes of its earlier lives from its disk once it has read it.</summary>
    public virtual bool FencesEarlierLives() => true;

    /// <summary>Whether only committed commands change a state machine, so that all copies stay equal (paper, section 2).</summary>
    public virtual bool LeavesStateToLog() => true;

    /// <summary>Whether snapshots, digests and handlers run beside the node, so that they delay no heartbeat (dissertation, 5.1.1).</summary>
    public virtual bool KeepsStateWorkOutOfTurns() => true;

    /// <summary>Whether a process refuses to start from a corrupt log. Unlike a torn end, a corrupt record may be acknowledged.</summary>
    public virtual bool RefusesDamagedLog() => true;

    /// <summary>Whether bulk data waits in front of a narrow link, so that heartbeats do not wait behind it (<see cref="LinkEnd"/>).</summary>
    internal virtual bool PacesLinks() => true;
}
