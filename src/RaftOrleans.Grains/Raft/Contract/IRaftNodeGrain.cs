using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>One node of a group; its key is <c>group/n1</c>.</summary>
[Alias("RaftOrleans.IRaftNodeGrain")]
internal interface IRaftNodeGrain : IGrainWithStringKey
{
    /// <summary>Messages of a peer. The sender does not await the call, or two nodes could wait for each other.</summary>
    [OneWay]
    [AlwaysInterleave]
    [Alias("Deliver")]
    Task Deliver([Immutable] MessageEnvelope envelope);

    /// <summary>Takes the node's part in a step of its held group.</summary>
    [AlwaysInterleave]
    [Alias("Steer")]
    Task<NodeLook> Steer(NodeOrder order);

    /// <summary>Begins a call if one is given, and returns the answers that are ready. So an exact run knows when each arrives.</summary>
    [AlwaysInterleave]
    [Alias("Exchange")]
    Task<HeldAnswer[]> Exchange(HeldCall? call);

    /// <summary>Proposes commands; completes when each is answered.</summary>
    [AlwaysInterleave]
    [Alias("Propose")]
    Task<ProposalReplies> Propose([Immutable] ProposalBatch batch);

    [AlwaysInterleave]
    [Alias("Read")]
    Task<ReadReply> Read([Immutable] ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan maxAge, long minIndex);

    /// <param name="parent">The parent activity, or null where the call is not traced.</param>
    [AlwaysInterleave]
    [Alias("Request")]
    Task<ProposalReply> Request(LeaderRequest request, string? parent = null);

    /// <summary>Passes a request on to the leader, for a silo that cannot reach it.</summary>
    [AlwaysInterleave]
    [Alias("Relay")]
    Task<ProposalReply> Relay(LeaderRequest request, NodeId leader);

    /// <summary>The same for commands.</summary>
    [AlwaysInterleave]
    [Alias("RelayBatch")]
    Task<ProposalReplies> RelayBatch([Immutable] ProposalBatch batch, NodeId leader);

    /// <summary>Who leads, as this node sees it, or as another one does that this node asks for the caller.</summary>
    /// <param name="other">The node to ask, or none.</param>
    /// <returns>Null if the process does not run.</returns>
    [AlwaysInterleave]
    [Alias("Probe")]
    Task<ProbeReply?> Probe(NodeId other);

    /// <summary>Hands the node a message from outside the group and waits for the reply.</summary>
    /// <returns>The reply, or null where the node was silent.</returns>
    [AlwaysInterleave]
    [Alias("SendRaw")]
    Task<MessageEnvelope?> SendRaw([Immutable] MessageEnvelope message, TimeSpan within);

    [AlwaysInterleave]
    [Alias("GetStatus")]
    Task<NodeStatus> GetStatus();

    [AlwaysInterleave]
    [Alias("ReadLog")]
    Task<IReadOnlyList<LogLine>> ReadLog(long from, int count);

    /// <summary>See <see cref="IControlGrain.TakeEvents"/>.</summary>
    [AlwaysInterleave]
    [Alias("TakeEvents")]
    Task<EventBatch> TakeEvents();

    [AlwaysInterleave]
    [Alias("Crash")]
    Task Crash();

    /// <summary>Starts the process of a new node, unless its activation has done so. Completes when it runs.</summary>
    /// <param name="identity">That of a new group. A node that has outlived a control in memory would otherwise keep the earlier one.</param>
    [AlwaysInterleave]
    [Alias("Start")]
    Task Start(long? identity = null);

    /// <summary>Starts the process from its disk; one that runs is ended first. Completes when it runs.</summary>
    [AlwaysInterleave]
    [Alias("Restart")]
    Task Restart();

    [AlwaysInterleave]
    [Alias("Pause")]
    Task Pause();

    [AlwaysInterleave]
    [Alias("Resume")]
    Task Resume();

    /// <summary>Ends the process and forgets all that it stored; restarted, it is its next incarnation.</summary>
    [AlwaysInterleave]
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("Wipe")]
    Task Wipe();

    [AlwaysInterleave]
    [Alias("TakeSnapshot")]
    Task TakeSnapshot();

    [AlwaysInterleave]
    [Alias("ChangeOptions")]
    Task ChangeOptions(RaftOptions options);

    [AlwaysInterleave]
    [Alias("StepDown")]
    Task StepDown();

    [AlwaysInterleave]
    [Alias("Campaign")]
    Task Campaign(bool isForced);

    /// <summary>Lets a second process open the disk while the first runs on and stands for election.</summary>
    /// <returns>Whether the first could write nothing any more and has ended.</returns>
    [AlwaysInterleave]
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("Duplicate")]
    Task<bool> Duplicate();

    /// <summary>Ends the process, forgets all that it stored, and starts it again as if it were the same.</summary>
    [AlwaysInterleave]
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("LoseRecords")]
    Task LoseRecords();

    [AlwaysInterleave]
    [Alias("Apply")]
    Task Apply([Immutable] FaultPlan plan);

    /// <summary>Activates the node, and lets it ask for the faults of the network where it has older ones. Completes when it has started.</summary>
    [AlwaysInterleave]
    [Alias("Wake")]
    Task Wake(long planVersion, NodePlaces? places = null);

    /// <summary>Starts the process as the incarnation that the control has stored, unless it is at least this one. So the call may be repeated.</summary>
    [AlwaysInterleave]
    [Alias("Renew")]
    Task Renew(int incarnation);

    /// <summary>See <see cref="StateDonor.OfferAsync"/>. A node of a group with another identity offers nothing.</summary>
    [AlwaysInterleave]
    [Alias("OfferState")]
    Task<ReadOnlyMemory<byte>> OfferState(long identity, int asker, long neededIndex, long neededTerm);

    /// <summary>See <see cref="StateDonor.ReadAsync"/>.</summary>
    [AlwaysInterleave]
    [Alias("ReadOfferedState")]
    Task<ReadOnlyMemory<byte>> ReadOfferedState(int asker, long index, long offset);

    /// <summary>A peer says that its process runs, and learns the same of this node.</summary>
    [AlwaysInterleave]
    [Alias("Greet")]
    Task<Greeting> Greet(Greeting greeting);

    /// <summary>Keeps the node from sleeping for a time.</summary>
    [OneWay]
    [AlwaysInterleave]
    [Alias("StayAwake")]
    Task StayAwake(TimeSpan time);

    /// <summary>Ends the process here; it restarts from its disk on the silo where the node is placed next.</summary>
    [AlwaysInterleave]
    [Alias("Move")]
    Task Move();

    [AlwaysInterleave]
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("Delete")]
    Task Delete();
}

internal static class NodeGrainExtensions
{
    public static Task<ReadReply> Read(this IRaftNodeGrain node, ReadRequest read) => node.Read(read.Query, read.Consistency, read.MaxAge, read.MinIndex);
}

internal enum NodeState
{
    /// <summary>It does not know yet what it is, or opens its disk.</summary>
    Starting,

    Running,

    Paused,

    Crashed,

    /// <summary>Its process ended by itself, because its disk or its state machine failed.</summary>
    Failed,

    Absent,
}

/// <summary>A <see cref="LeaderView"/> in the answer of a grain call.</summary>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.ProbeReply")]
internal sealed record ProbeReply([property: Id(0)] NodeId Leader, [property: Id(1)] long Term, [property: Id(2)] bool IsIdle)
{
    public static ProbeReply? From(LeaderView? view) => view is null ? null : new(view.Leader, view.Term, view.IsIdle);

    public LeaderView ToView() => new(Leader, Term, IsIdle);
}

/// <param name="Replies">One for each command, in the same order.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.ProposalReplies")]
internal sealed record ProposalReplies([property: Id(0)] ProposalReply[] Replies);

/// <summary>A <see cref="ProposalAnswer"/> in the answer of a grain call.</summary>
/// <param name="Result">When applied, what the state machine said.</param>
/// <param name="Leader">The leader as far as the node knows, packed, or 0.</param>
/// <param name="State">The state of the process; only a running one has looked at the command.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.ProposalReply")]
internal readonly record struct ProposalReply(
    [property: Id(0)] ProposalOutcome Outcome,
    [property: Id(1)] long Index,
    [property: Id(2)] ReadOnlyMemory<byte> Result,
    [property: Id(3)] long Leader,
    [property: Id(4)] NodeState State,
    [property: Id(5)] string? Reason = null)
{
    public static ProposalReply From(in ProposalAnswer answer) =>
        new(answer.Outcome, answer.Index, answer.Result, answer.Leader.Pack(), NodeState.Running, answer.Reason);

    /// <summary>The answer of a node that cannot look at the command; it certainly went nowhere.</summary>
    public static ProposalReply Refused(NodeState state) => new(ProposalOutcome.NotLeader, 0, default, 0, state);

    /// <summary>The leader as far as the node knows, or none.</summary>
    public NodeId LeaderId => NodeId.TryUnpack(Leader, out NodeId leader) ? leader : NodeId.None;

    public ProposalAnswer ToAnswer() => new(Outcome, Index, Result, LeaderId, Reason);
}

/// <summary>A <see cref="ReadAnswer"/> in the answer of a grain call.</summary>
/// <param name="Index">When answered, the last applied index of the state it was answered from.</param>
/// <param name="Result">When answered, what the state machine said.</param>
/// <param name="Leader">The leader as far as the node knows, packed, or 0.</param>
/// <param name="State">The state of the process; only a running one has looked at the query.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.ReadReply")]
internal readonly record struct ReadReply(
    [property: Id(0)] ReadOutcome Outcome,
    [property: Id(1)] long Index,
    [property: Id(2)] ReadOnlyMemory<byte> Result,
    [property: Id(3)] long Leader,
    [property: Id(4)] NodeState State)
{
    public static ReadReply From(in ReadAnswer answer) =>
        new(answer.Outcome, answer.Index, answer.Result, answer.Leader.Pack(), NodeState.Running);

    public static ReadReply Refused(NodeState state) => new(ReadOutcome.NotLeader, 0, default, 0, state);

    public NodeId LeaderId => NodeId.TryUnpack(Leader, out NodeId leader) ? leader : NodeId.None;

    public ReadAnswer ToAnswer() => new(Outcome, Index, Result, LeaderId);
}
