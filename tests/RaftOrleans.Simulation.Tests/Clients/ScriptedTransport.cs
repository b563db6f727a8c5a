using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Three nodes that answer as a test says, after a millisecond of virtual time.</summary>
internal sealed class ScriptedTransport(SimulatedProcess process) : INodeTransport
{
    private long _sessions;

    /// <summary>The node that the others name, and that applies what it gets unless <see cref="Reply"/> says otherwise.</summary>
    public NodeId Leader { get; set; } = NodeId.Of(1);

    public long Term { get; set; } = 1;

    public bool IsLeaderIdle { get; set; }

    public bool Exists { get; set; } = true;

    /// <summary>The routes on which nothing arrives.</summary>
    public Func<Route, bool> IsCut { get; set; } = static _ => false;

    /// <summary>The leader's reply to a batch; null to apply them all.</summary>
    public Func<CommandBatch, Task<NodeReply>>? Reply { get; set; }

    /// <summary>All batches that were sent.</summary>
    public List<(Route Route, CommandBatch Batch)> Sent { get; } = [];

    /// <summary>The follower on the client's machine.</summary>
    public NodeId Near { get; set; }

    public ReadOutcome NearOutcome { get; set; } = ReadOutcome.Answered;

    /// <summary>The nodes that were sent reads.</summary>
    public List<NodeId> Asked { get; } = [];

    /// <summary>The number of calls of any kind.</summary>
    public int Calls { get; private set; }

    public static Task<NodeReply> Never => new TaskCompletionSource<NodeReply>().Task;

    public Task<NodeReply> All(CommandBatch batch, ProposalOutcome outcome) =>
        Task.FromResult(NodeReply.Of([.. batch.Commands.Select(command => new ProposalAnswer(outcome, 1, command, Leader))]));

    public Task<NodeReply> Apply(CommandBatch batch) => All(batch, ProposalOutcome.Applied);

    public async Task<GroupShape> DescribeAsync()
    {
        await ArriveAsync(default);
        return Exists ? new GroupShape(3, 1 << 20) : throw new LabException(LabFailure.NotFound, "there is no group");
    }

    public async Task<NodeReply> ProposeAsync(Route route, CommandBatch batch)
    {
        Sent.Add((route, batch));
        await ArriveAsync(route);
        return !Exists ? NodeReply.Of(NodeReach.NoGroup)
            : route.Node != Leader ? NodeReply.Of([.. batch.Commands.Select(_ => ProposalAnswer.NotLeader(Leader))])
            : await (Reply ?? Apply)(batch);
    }

    public async Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent)
    {
        await ArriveAsync(route);
        return NodeReply.Of(route.Node == Leader ? ProposalAnswer.Applied(++_sessions, default, Leader) : ProposalAnswer.NotLeader(Leader));
    }

    public async Task<NodeReply> ReadAsync(NodeId node, ReadRequest request)
    {
        Asked.Add(node);
        await ArriveAsync(new Route(node));
        return NodeReply.Of(new ReadAnswer(node == Near ? NearOutcome : ReadOutcome.Answered, 1, request.Query, Leader));
    }

    public async Task<LeaderView?> ProbeAsync(Route route)
    {
        await ArriveAsync(route);
        return new LeaderView(Leader, Term, IsLeaderIdle);
    }

    public NodeId FindNearReader() => Near;

    public bool IsAbsent(NodeId node) => false;

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) => throw new LabException(LabFailure.Unavailable, "the script has no status");

    private Task ArriveAsync(Route route)
    {
        Calls++;
        return IsCut(route) ? Never : process.DelayAsync(TimeSpan.FromMilliseconds(1));
    }
}
