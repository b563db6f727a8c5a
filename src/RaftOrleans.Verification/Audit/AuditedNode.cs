namespace RaftOrleans.Verification;

/// <summary>The machine of a node, as the simulator sees it.</summary>
internal interface IAuditedMachine
{
    /// <summary>The time on its clock, which outlasts a crash.</summary>
    TimeSpan Now { get; }

    /// <summary>The term and vote on its disk.</summary>
    HardState Stored { get; }

    /// <summary>Whether the node has been told that all its writes are complete.</summary>
    bool IsDiskIdle { get; }

    /// <summary>Whether the node may sleep or be hurried, because its host watches the other servers.</summary>
    bool IsWatched { get; }

    /// <summary>Whether writing a snapshot takes no time.</summary>
    bool HasQuickState { get; }

    /// <summary>Whether an entry would survive a crash.</summary>
    bool Holds(LogPosition position);
}

internal enum InputSource
{
    Message,
    Timer,

    /// <summary>A client or an operator.</summary>
    Caller,

    /// <summary>The disk, or other work of the host.</summary>
    Host,
}

/// <summary>A node between two inputs.</summary>
internal readonly record struct AuditedState(
    long Term, NodeId VotedFor, Role Role, NodeId Leader, long Commit, LogPrefix Log, long Base, TimeSpan ElectionDeadline, bool IsAsleep);

/// <summary>One life of a node under audit: its latest input, its state before and after that, and the checks that follow it.</summary>
internal sealed class AuditedNode
{
    private readonly TermChecks _terms;
    private readonly VoterChecks _voter;
    private readonly CandidateChecks _candidate;
    private readonly FollowerChecks _follower;
    private readonly MembershipChecks _membership;
    private readonly StorageChecks _storage;
    private LeaderChecks? _leader;

    /// <param name="earlier">Its previous life, or null.</param>
    public AuditedNode(GroupAudit group, RaftNode node, IAuditedMachine machine, LogPrefix log, AuditedNode? earlier)
    {
        (Group, Node, Machine, Now) = (group, node, machine, machine.Now);
        Quorums = JudgedQuorums.Of(node.Options.Variant);
        Before = After = MomentOf(log);
        _terms = new TermChecks(this);
        _voter = new VoterChecks(this, earlier?._voter);
        _candidate = new CandidateChecks(this);
        _follower = new FollowerChecks(this);
        _membership = new MembershipChecks(this);
        _storage = new StorageChecks(this);
        Reads = new ReadChecks(this);
    }

    public GroupAudit Group { get; }

    public RaftNode Node { get; }

    public IAuditedMachine Machine { get; }

    public ReadChecks Reads { get; }

    public NodeId Id => Node.Id;

    public RaftOptions Options => Node.Options;

    public JudgedQuorums Quorums { get; }

    /// <summary>A variant chooses timeouts, candidates and votes, so no rule can demand them.</summary>
    public bool HasVariant => Quorums.Variant is not null;

    /// <summary>The time of the input, on the node's clock.</summary>
    public TimeSpan Now { get; private set; }

    public InputSource Source { get; private set; }

    /// <summary>The message that it has taken, or null.</summary>
    public Message? Taken { get; private set; }

    public AuditedState Before { get; private set; }

    public AuditedState After { get; private set; }

    /// <summary>Whether earlier inputs share the output of this one.</summary>
    public bool SharesOutput { get; private set; }

    /// <summary>The checks of its latest leadership in this life, or null.</summary>
    public LeaderChecks? Leadership => _leader;

    /// <summary>Whether the input has begun an election or a round of PreVotes that its timer need not explain.</summary>
    public bool WasToldToStand => Source == InputSource.Caller || (Taken is TimeoutNow && Taken.Term == Before.Term);

    /// <summary>Whether the input is from the leader of its term, and the node has to listen.</summary>
    public bool HearsLeader => Taken is AppendEntries or InstallSnapshot && Taken.Term >= Before.Term && !Before.IsAsleep;

    public static string InWords(TimeSpan time) => FormattableString.Invariant($"{time.TotalMilliseconds:0.###} ms");

    public void Report(string rule, string fact, string conflict) => Group.Report(rule, fact, conflict);

    /// <param name="output">Null if the next input shares the node's turn.</param>
    public void Check(InputSource source, Message? taken, LogPrefix log, NodeOutput? output)
    {
        (Now, Source, Before, After) = (Machine.Now, source, After, MomentOf(log));
        Taken = taken?.To == Id ? taken : null;
        _terms.Took();
        _voter.Took();
        _candidate.Took();
        _follower.Took();
        if (_candidate.HasWon)
        {
            _leader = new LeaderChecks(this);
        }

        _leader?.Took();
        _membership.Took();
        Reads.Took();
        if (output is not null)
        {
            Check(output);
        }

        SharesOutput = output is null;
    }

    private void Check(NodeOutput output)
    {
        foreach (Message message in output.Messages)
        {
            _terms.Sent(message);
            switch (message)
            {
                case RequestVote request: _candidate.Sent(request); break;
                case RequestVoteReply reply: _voter.Sent(reply); break;
                case AppendEntriesReply or InstallSnapshotReply: _follower.Sent(message); break;
                case ReadIndexRequest request: Reads.Sent(request); break;
                case ReadIndexReply reply: Reads.Sent(reply); break;
                case var _ when _leader?.Term == message.Term: _leader.Sent(message); break;
                default: Report("append", $"{Id} does not lead term {message.Term}", $"it sends {message}"); break;
            }
        }

        bool isSettled = output.Write is null && Machine.IsDiskIdle;
        if (isSettled)
        {
            _terms.Settled();
            _follower.Settled(output);
            _candidate.Settled();
            _voter.Settled();
        }

        _storage.Stepped(output, isSettled);
        _membership.Stepped(output);
        _leader?.Stepped(output, isSettled);
    }

    private AuditedState MomentOf(LogPrefix log) => new(
        Node.Term, Node.VotedFor, Node.Role, Node.Leader, Node.CommitIndex, log, Node.Log.Base.Index, Node.ElectionDeadline, Node.IsAsleep);
}
