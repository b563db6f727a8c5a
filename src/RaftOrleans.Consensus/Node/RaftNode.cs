using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

/// <summary>
/// One server of a Raft group as a deterministic state machine. It has no clock, no threads, no I/O, and no randomness but its seed: the
/// same inputs give the same outputs.
/// </summary>
/// <remarks>
/// <para>The host has these duties:</para>
/// <list type="number">
/// <item>Call one method at a time. After one or more inputs call <see cref="Collect"/> and carry out its output.</item>
/// <item>Send <see cref="NodeOutput.Messages"/>. The network may lose, duplicate, delay and reorder them, but not change them.</item>
/// <item>Carry out each <see cref="NodeOutput.Write"/> in ticket order, and call <see cref="StorageCompleted"/> once it would survive a
/// crash. Send messages meanwhile: the node itself holds back those that must wait.</item>
/// <item>If the state may be large, call <see cref="LeaveSnapshotWorkToHost"/> and do <see cref="NodeOutput.SnapshotWork"/>.</item>
/// <item>Call <see cref="Tick"/> at <see cref="NextDeadline"/> or later. Time never goes back.</item>
/// <item>If idle groups are to be silent, watch the other servers and call <see cref="Watch"/>.</item>
/// <item>After a crash create a new node from the disk, with another seed. Answer the callers that still wait with
/// <see cref="ProposalOutcome.Unknown"/>.</item>
/// <item>Time out callers as you see fit. The node answers each proposal and read at most once, and never answers a proposal whose fate
/// stays open.</item>
/// </list>
/// <para>An input such as <see cref="Receive"/> changes the state and notes what is to be done. <see cref="Collect"/> then applies what is
/// committed, opens a confirmation round for new reads, sends entries, makes one write of all changes, and releases the messages whose
/// writes are durable. So all inputs between two calls of Collect share one write and one message per follower.</para>
/// </remarks>
public partial class RaftNode
{
    /// <summary>
    /// The highest term that a node accepts in a message. A group that raised its term a million times a second would need a hundred
    /// thousand years to reach it. Without the limit, one hand-made message could name the last 64-bit term, and no election could follow.
    /// </summary>
    public const long MaxTerm = 1L << 62;

    /// <summary>The same limit for messages from outside the group. It is lower, so that they cannot use up the group's terms.</summary>
    public const long MaxOutsideTerm = MaxTerm / 2;

    /// <summary>A node that has more messages to send is in a loop, which would take all memory.</summary>
    private const int MaxWaitingMessages = 1 << 20;

    /// <summary>The purpose for which <see cref="_lastReadRequest"/> is derived from the seed.</summary>
    private const ulong ReadRequests = 1;

    // ---- Fixed when the node starts ---------------------------------------------------------------------------------
    private readonly SafetyRules _rules;
    private readonly DeterministicRandom _random; // for election timeouts
    private readonly Membership _founders; // the group's first members, which stand in no log entry
    private bool _hasHelpfulHost; // whether the host does the snapshot work

    // ---- Persistent state (paper, figure 2) -------------------------------------------------------------------------
    // Invariant: the term never falls, and a vote stands until the term rises.
    // Invariant: _log.Base <= _snapshot.Last <= LastApplied <= CommitIndex <= _log.LastIndex.
    private readonly RaftLog _log = new();
    private HardState _hardState; // term and vote
    private Snapshot? _snapshot; // the latest one; it stands for the entries before the log
    private readonly StorageQueue _storage; // which of this is on the disk, and which writes are under way

    // ---- Volatile state; also Role, Leader, CommitIndex and LastApplied ---------------------------------------------
    // Invariant: entries are applied in their order, each once.
    private RaftOptions _options;
    private readonly ReplicatedState _state; // the state machine and the client sessions, as of LastApplied
    private TimeSpan _now; // the latest time that came with an input
    private TimeSpan _started;
    private TimeSpan _leaderContact = TimeSpan.MinValue; // when a leader was last heard
    private (long Term, long Commit) _firstHeard; // what the leader of a term had committed when it was first heard
    private long _firstMatch = long.MaxValue; // the last committed entry that its log had when it first matched a leader's
    private TimeSpan _electionDeadline;
    private (TimeSpan SetAt, TimeSpan Timeout) _electionTimer;
    private int _elections; // started since it last knew a leader
    private (TimeSpan Last, TimeSpan BeforeLast) _writeTimes; // two, so that a single stall does not count as a slow disk

    // ---- Candidate --------------------------------------------------------------------------------------------------
    // Invariant: a candidate has voted for itself, and knows no leader.
    private readonly Ballot _ballot; // who has voted for it
    private TimeSpan _voteRetryDeadline = TimeSpan.MaxValue;
    private bool _isCampaignForced; // whether voters must listen although they hear a leader

    // ---- Leader -----------------------------------------------------------------------------------------------------
    // Invariant: a leader's own vote is durable, and its log ends in its term.
    // Invariant: each peer has MatchIndex < NextIndex <= _log.LastIndex + 1, and AcknowledgedRound <= _round.
    private TimeSpan _heartbeatDeadline;
    private bool _isHeartbeatDue;
    private long _ledTerm; // the last term that it has led since it started; 0 for none
    private (TimeSpan Log, TimeSpan Own) _ledSince; // when that term began, in the time of the log and on its own clock
    private long _uncommittedBytes;
    private long _round; // the latest confirmation round; followers acknowledge rounds, which confirms reads and leases
    private readonly Queue<(long Round, TimeSpan OpenedAt)> _roundTimes = new(); // rounds that no quorum has acknowledged yet
    private (long Round, TimeSpan Begin) _confirmedRound; // the last one that a quorum has acknowledged; the lease counts from it
    private PendingTransfer? _transfer; // the hand-over of the leadership that is under way
    private bool _hasTransferred; // whether voters may have been told to break the promise that leases rest on

    // ---- Sleep; also IsAsleep ---------------------------------------------------------------------------------------
    private IReadOnlyList<ServerPresence>? _presence; // what the host knows of the servers; null while it does not watch them
    private TimeSpan _activeAt; // when the group last had something to do
    private long _sleepRound; // the round of the last heartbeat; on a leader 0 while it offers no sleep
    private (long Term, long Request) _doubt; // the term whose leader may have restarted, and the last read request before that news

    // ---- Membership -------------------------------------------------------------------------------------------------
    private readonly MembershipHistory _memberships; // those in the log
    private Progress[] _peers = []; // the other members, and what a leader knows of each
    private Quorums _quorums = null!; // the sets of voters that decide
    private readonly CheckedVariant? _variant; // changes some decisions, for an experiment
    private readonly VariantAdvisor? _advisor; // null unless that variant looks at the node

    // ---- Parts that work on the state and its snapshots -------------------------------------------------------------
    private readonly LogGrowth _growth;
    private readonly StateLender _lender;
    private readonly Compactor _compactor;
    private readonly SnapshotSender _sender;
    private readonly SnapshotReceiver _receiver;
    private readonly StateScheduler _scheduler;

    // ---- Parts that are not Raft, with their own state --------------------------------------------------------------
    private readonly StandbyKeeper _standby;
    private CopyComparer? _copies; // null where the host does not compare
    private PastGuard? _past; // null unless it compares a typed group
    private CommitHold? _hold; // null until a backup asks

    // ---- Waiting callers --------------------------------------------------------------------------------------------
    // Invariant: reads wait for a round only on a leader.
    private readonly PendingProposals _proposals = new();
    private readonly Queue<HeldProposal> _heldProposals = new(); // they wait until the leadership is handed over
    private readonly Queue<HeldProposal> _possibleRepetitions = new(); // they wait until the sessions can be read
    private long _heldBytes;
    private readonly Queue<PendingRead> _newReads = new(); // leader: no round was opened for them yet
    private readonly Queue<PendingRead> _unconfirmedReads = new(); // leader: their rounds are under way, in order
    private readonly List<PendingRead> _readsToForward = []; // follower: the leader was not asked yet
    private readonly Queue<(long Request, PendingRead Read)> _forwardedReads = new(); // follower: the leader was asked
    private readonly ReadAnswerer _answerer; // has the reads that wait for the state machine

    // Follower: number of the latest request to the leader. The first number is random, because an answer from before a crash must not
    // match a request after it: its index is older than the read.
    private long _lastReadRequest;

    // Follower: when _freshIndex is applied, the state holds everything that was answered before _freshAsOf.
    private TimeSpan _freshAsOf = TimeSpan.MinValue;
    private long _freshIndex;
    private long _heardCommit; // follower: the commit index in the leader's latest message

    // ---- New since the last call of Collect -------------------------------------------------------------------------
    private readonly Outbox _outbox; // also holds messages that wait for a write
    private readonly List<(long, ProposalAnswer)> _proposalAnswers = [];
    private readonly List<SnapshotWork> _snapshotWork = [];
    private readonly List<TraceEvent> _trace = [];
    private Snapshot? _installed; // a leader's snapshot that has replaced the state
    private bool _hasMoreToApply; // whether the last call of Collect left committed entries for the next

    /// <summary>Starts a node as a follower, with the state of its disk.</summary>
    /// <param name="id">The node.</param>
    /// <param name="founders">
    /// The group's first members: the same for each of them, at every start. <see cref="Membership.None"/> for a node that was added later:
    /// it waits until a leader contacts it.
    /// </param>
    /// <param name="options">The options; <see cref="ChangeOptions"/> changes them.</param>
    /// <param name="state">The content of the disk.</param>
    /// <param name="machine">An empty state machine. The node applies the snapshot and all committed entries to it.</param>
    /// <param name="seed">The seed for election timeouts and request numbers. It must differ between nodes and between starts.</param>
    /// <param name="now">The time on a monotonic clock, since any origin.</param>
    /// <param name="rules">The safety rules. Pass others only to show what a rule is for.</param>
    /// <exception cref="ArgumentException">Founders or options are invalid, or the log has gaps.</exception>
    /// <exception cref="InvalidDataException">The snapshot belongs to another state machine.</exception>
    /// <exception cref="FormatException">The snapshot is malformed.</exception>
    public RaftNode(
        NodeId id,
        Membership founders,
        RaftOptions options,
        PersistentState state,
        IStateMachine machine,
        ulong seed,
        TimeSpan now,
        SafetyRules? rules = null)
    {
        ArgumentNullException.ThrowIfNull(founders);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(state);
        if (founders != Membership.None && (founders.Validate() is not null || !founders.Contains(id)))
        {
            throw new ArgumentException($"founders are {founders}: {founders.Validate() ?? $"{id} must be among them"}", nameof(founders));
        }

        if (options.Validate() is [var error, ..])
        {
            throw new ArgumentException(error, nameof(options));
        }

        Id = id;
        _options = options;
        _rules = rules ?? SafetyRules.Standard;
        _variant = KnownVariants.Find(options.Variant);
        _advisor = _variant is { SeesNodes: true } ? new VariantAdvisor(this, _variant, now) : null;
        LaterRules = _rules;
        _random = new DeterministicRandom(seed);
        _state = new ReplicatedState(machine, _rules);
        _ballot = new Ballot(_rules);
        _standby = new StandbyKeeper(this, _rules);
        _now = now;
        _started = now;
        _activeAt = now;
        MayHavePromised = state.HardState.Term > 0;
        _hardState = state.HardState;
        _log.ResetTo(state.LogBase);
        foreach (LogEntry entry in state.Entries)
        {
            _log.Append(entry);
        }

        _storage = new StorageQueue(_log, _rules);
        _outbox = new Outbox(_rules);
        _growth = new LogGrowth(this);
        _lender = new StateLender(this, _growth);
        _answerer = new ReadAnswerer(this, _lender, _rules);
        _sender = new SnapshotSender(this, _growth, _rules);
        _receiver = new SnapshotReceiver(this, _storage, _lender);
        _compactor = new Compactor(this, _growth, _lender, _standby, _sender);
        _scheduler = new StateScheduler(this, _lender, _standby, _compactor, _sender, _receiver);
        _founders = founders;
        _memberships = new MembershipHistory(founders, 0);
        Restore(state.Snapshot);
        PreviewLog(state.Entries);
        _lastReadRequest = (long)(DeterministicRandom.Derive(seed, ReadRequests) >> 2);
        ResetElectionTimer();
    }

    /// <summary>The node's identity.</summary>
    public NodeId Id { get; }

    /// <summary>The node's role.</summary>
    public Role Role { get; private set; }

    /// <summary>The leader of the current term, as far as the node knows.</summary>
    public NodeId Leader { get; private protected set; }

    /// <summary>Index of the last entry known to be committed; never goes back while the node runs.</summary>
    public long CommitIndex { get; private protected set; }

    /// <summary>Index of the last applied entry; at most <see cref="CommitIndex"/>.</summary>
    public long LastApplied { get; private set; }

    /// <summary>Whether it has applied all that the group had committed before the node started. Any thread may ask.</summary>
    internal bool HasCaughtUp { get; private set; }

    /// <summary>Whether it is a voter that follows a leader and has caught up. Any thread may ask.</summary>
    internal bool IsReadyVoter => Role == Role.Follower && Leader.IsMember && HasCaughtUp && _quorums.Membership.IsVoter(Id);

    /// <summary>Whether <see cref="NodeOutput.Trace"/> is filled.</summary>
    public bool IsTracing { get; set; }

    /// <summary>Where the node asks for the rules that earlier releases lacked. The simulator replaces them to repeat a run of those.</summary>
    internal SafetyRules LaterRules { get; set; }

    /// <summary>What a leader knows of the other members, for checks from outside.</summary>
    internal ReadOnlySpan<Progress> Peers => _peers;

    /// <summary>Whether a broken invariant throws. The simulator and held grains check them in any build.</summary>
    internal bool ChecksInvariants { get; set; } = IsDebugBuild;

    internal static bool IsDebugBuild { get; }
#if DEBUG
        = true;
#endif

    /// <summary>The current term; never goes back.</summary>
    public long Term => _hardState.Term;

    /// <summary>The candidate that got the node's vote in this term.</summary>
    public NodeId VotedFor => _hardState.VotedFor;

    /// <summary>The log. Only the node may change it.</summary>
    public RaftLog Log => _log;

    /// <summary>Index up to which the log would survive a crash.</summary>
    public long DurableIndex => _storage.DurableIndex;

    /// <summary>The latest snapshot, or null.</summary>
    public Snapshot? Snapshot => _snapshot;

    /// <summary>The membership in force: the last one in the log, committed or not (paper, section 6).</summary>
    public Membership Membership => CountingMembership.Membership;

    /// <summary>Index of the entry that holds <see cref="Membership"/>; 0 for the founders.</summary>
    public long MembershipIndex => CountingMembership.Index;

    /// <summary>Whether this node votes.</summary>
    public bool IsVoter => Membership.IsVoter(Id);

    /// <summary>The state machine. Only the node may change it.</summary>
    public IStateMachine StateMachine => _state.Machine;

    /// <summary>The number of client sessions.</summary>
    public int Sessions => _state.Sessions;

    /// <summary>The options in force.</summary>
    public RaftOptions Options => _options;

    /// <summary>The leader's view of the other members; meaningful only on a leader.</summary>
    public IEnumerable<FollowerProgress> Followers => _peers.Select(
        static peer => new FollowerProgress(peer.Id, peer.MatchIndex, peer.NextIndex, peer.State, peer.Inflight));

    /// <summary>Checks the invariants that stand beside the fields. No message may break them, not even a hand-made one.</summary>
    private void CheckInvariants()
    {
        if (!ChecksInvariants)
        {
            return;
        }

        long snapshotIndex = SnapshotIndex;
        Invariant(_log.Base.Index <= snapshotIndex);
        Invariant(snapshotIndex <= LastApplied);
        Invariant(LastApplied <= CommitIndex);
        Invariant(CommitIndex <= _log.LastIndex);
        Invariant(Role != Role.Candidate || (VotedFor == Id && Leader.IsNone));
        if (Role != Role.Leader)
        {
            Invariant(_newReads.Count == 0 && _unconfirmedReads.Count == 0);
            return;
        }

        Invariant(VotedFor == Id && IsOwnVoteDurable);
        Invariant(_log.LastTerm == Term);
        foreach (Progress peer in _peers)
        {
            Invariant(peer.MatchIndex < peer.NextIndex);
            Invariant(peer.NextIndex <= _log.LastIndex + 1);
            Invariant(peer.AcknowledgedRound <= _round);
        }
    }

    /// <summary>Throws, because <see cref="Debug.Assert(bool)"/> would stop all nodes of the process.</summary>
    /// <remarks>A node with a planted bug continues, so that the laboratory can show the consequences.</remarks>
    private void Invariant(bool holds, [CallerArgumentExpression(nameof(holds))] string condition = "")
    {
        if (!holds && ChecksInvariants && _rules == SafetyRules.Standard && this is not GuestRaftNode)
        {
            throw new UnreachableException($"{Id} has broken an invariant: {condition}");
        }
    }
}
