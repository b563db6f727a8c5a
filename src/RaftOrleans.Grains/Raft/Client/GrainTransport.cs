namespace RaftOrleans.Grains;

/// <summary>Reaches the nodes of a group by grain calls, or directly if the leader is on this silo.</summary>
/// <param name="local">The nodes of this silo; null in a client.</param>
internal sealed class GrainTransport(string group, IGrainFactory grains, TimeProvider time, SiloNodes? local) : INodeTransport
{
    private static readonly TimeSpan RecordTimeout = TimeSpan.FromMilliseconds(250);

    private readonly IRaftNodeGrain?[] _nodes = new IRaftNodeGrain?[GroupSpecification.MaxNodes];
    private readonly AwayNodes? _away = local is null ? null : new AwayNodes(group, local, time);

    /// <summary>A slow question for the shape, which a node of this silo has answered instead.</summary>
    private volatile Task _abandoned = Task.CompletedTask;

    /// <summary>Completes when the group exists. A provider is called while its silo starts, and must not call grains before that.</summary>
    public Task Ready { get; init; } = Task.CompletedTask;

    /// <summary>Told when the group turns out to exist, or null.</summary>
    public Action<GroupSpecification>? Found { get; init; }

    /// <summary>Carries calls from a silo; null in a client.</summary>
    public GroupLinks? Links { get; init; }

    private string Control => $"the control of group '{group}'";

    public async Task<GroupShape> DescribeAsync()
    {
        await Ready;
        if (!_abandoned.IsCompleted && local?.FindAny(group) is { Peers.Shape: { } known })
        {
            return known;
        }

        Task<(GroupSpecification?, NodePlaces)> asking = Links is null
            ? GrainCall.Run(grains.GetControl(group).Describe, Control, time, CancellationToken.None)
            : GrainCall.Run(Links.DescribeAsync(), Control, time, CancellationToken.None);
        while (local is not null && !await asking.EndsWithinAsync(RecordTimeout, time))
        {
            // The group may serve while neither its record nor its control can be reached.
            if (local.FindAny(group) is { Peers.Shape: { } shape })
            {
                (_abandoned = asking).Ignore();
                return shape;
            }
        }

        (GroupSpecification? specification, NodePlaces places) = await asking;
        GroupSpecification found = specification ?? throw NotFound();
        Found?.Invoke(found);
        _away?.Describe(places);
        return new GroupShape(places.Homes.Length, found.Options.MaxCommandBytes) { Vacant = places.Vacant };
    }

    public async Task<NodeReply> ProposeAsync(Route route, CommandBatch batch)
    {
        NodeId called = Require(route);
        ProposalBatch sent = new(batch.Commands, batch.Parents) { Headers = batch.Headers };
        Task<ProposalReplies> call = route.Via.IsMember ? RouteTo(route.Via).RelayBatchAsync(sent, route.Node)
            : Links?.ProposeAsync(route.Node, Nearest(route.Node), sent) ?? Nearest(route.Node).Propose(sent);
        return NodeReplies.Of((await WatchAsync(called, call)).Replies);
    }

    public bool IsSending(CommandBatch batch) => Links?.IsSending(batch) == true;

    public async Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent)
    {
        NodeId called = Require(route);
        NodeRoute first = RouteTo(called);
        Task<ProposalReply> call = route.Via.IsMember ? first.RelayAsync(request, route.Node) : first.RequestAsync(request, parent);
        return NodeReplies.Of([await WatchAsync(called, call)]);
    }

    public async Task<NodeReply> ReadAsync(NodeId node, ReadRequest request)
    {
        _away?.RequireThere(node);
        IRaftNodeGrain grain = local?.Find(group, node) is { Peers.NearReader.IsMember: true } near ? near.Grain : Nearest(node);
        return NodeReplies.Of(await WatchAsync(node, Links?.ReadAsync(node, grain, request) ?? grain.Read(request)));
    }

    public NodeId FindNearReader() => local?.FindAny(group)?.Peers.NearReader ?? NodeId.None;

    public async Task<LeaderView?> ProbeAsync(Route route)
    {
        NodeId called = Require(route);
        return (await WatchAsync(called, RouteTo(called).ProbeAsync(route.Via.IsMember ? route.Node : NodeId.None)))?.ToView();
    }

    public bool IsAbsent(NodeId node) => local?.IsAbsent(group, node) == true || _away?.Contains(node) == true;

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) =>
        Ready.IsCompleted ? GrainCall.Run(grains.GetControl(group).GetStatus, Control, time, cancellationToken) : Task.FromException<GroupStatus>(NotFound());

    public IRaftNodeGrain Grain(NodeId node) => _nodes[node.Number - 1] ??= grains.GetNode(group, node);

    /// <returns>The node that gets the call.</returns>
    private NodeId Require(Route route)
    {
        NodeId called = route.Via.IsMember ? route.Via : route.Node;
        _away?.RequireThere(called);
        return called;
    }

    private async ValueTask<T> WatchAsync<T>(NodeId called, Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (OrleansException)
        {
            _away?.Failed(called);
            throw;
        }
    }

    private NodeRoute RouteTo(NodeId node) => Links?.RouteTo(node, Nearest(node)) ?? new NodeRoute(Nearest(node));

    private LabException NotFound() => new(LabFailure.NotFound, $"there is no group '{group}'");

    /// <summary>Even a grain call within the silo may need a look-up in the part of the directory that a silent silo holds.</summary>
    private IRaftNodeGrain Nearest(NodeId node) =>
        local?.Find(group, node) is { } near && (near.IsLeader || near.Peers.KnowsSilentSilo) ? near.Grain : Grain(node);
}

/// <summary>Translates the replies of a <see cref="NodeProcess"/> for the client.</summary>
internal static class NodeReplies
{
    public static NodeReply Of(ProposalReply[] replies) => ReachOf(replies[0].State) is not NodeReach.Reached and var reach
        ? NodeReply.Of(reach)
        : NodeReply.Of(Array.ConvertAll(replies, static reply => reply.ToAnswer()));

    public static NodeReply Of(in ReadReply reply) => ReachOf(reply.State) is not NodeReach.Reached and var reach ? NodeReply.Of(reach) : NodeReply.Of(reply.ToAnswer());

    private static NodeReach ReachOf(NodeState state) => state switch
    {
        NodeState.Absent => NodeReach.NoGroup,
        NodeState.Crashed or NodeState.Failed => NodeReach.Down,
        _ => NodeReach.Reached,
    };
}
