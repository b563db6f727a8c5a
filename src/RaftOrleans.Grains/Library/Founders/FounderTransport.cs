namespace RaftOrleans.Grains;

/// <summary>Reaches the nodes of the founding group over the founders' own connections. Founders pass no calls on.</summary>
internal sealed class FounderTransport(FounderLinks founders, FoundingMembers members) : INodeTransport
{
    private static readonly TimeSpan StatusWithin = TimeSpan.FromSeconds(1);

    /// <summary>A connection remembers each question until it is answered or given up.</summary>
    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromSeconds(30);

    public Task<GroupShape> DescribeAsync() => Task.FromResult(new GroupShape(founders.BySeat.Count, members.Options.MaxCommandBytes));

    public async Task<NodeReply> ProposeAsync(Route route, CommandBatch batch) =>
        ReplyOf(await AskAsync(route.Node, new CommandsQuestion(batch.Commands, batch.Headers), GiveUpAfter));

    public async Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent) =>
        ReplyOf(await AskAsync(route.Node, new LeaderQuestion(request), GiveUpAfter));

    public async Task<NodeReply> ReadAsync(NodeId node, ReadRequest request) =>
        ReplyOf(await AskAsync(node, new ReadQuestion(request.Query, request.Consistency, request.MaxAge, request.MinIndex), GiveUpAfter));

    public async Task<LeaderView?> ProbeAsync(Route route) => route.Via.IsMember ? null : (await AskAsync(route.Node, new ProbeQuestion(), GiveUpAfter))?.View;

    public bool IsAbsent(NodeId node) => false;

    public async Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken)
    {
        IEnumerable<Task<NodeStatus>> answers =
            from seat in founders.BySeat.Index()
            where seat.Item is not null
            select StatusOfAsync(NodeId.Of(seat.Index + 1), seat.Item.Address);
        NodeStatus[] nodes = await Task.WhenAll(answers).WaitAsync(cancellationToken);

        // Of a founder that does not answer, the others know which incarnation it is.
        NodeId[] known = [.. GroupMembers.Of(nodes).All];
        IEnumerable<NodeStatus> named = nodes.Select(node => node.Health != NodeHealth.Unreachable
            ? node
            : node with { Id = known.LastOrDefault(member => member.Number == node.Id.Number, node.Id) });
        return new GroupStatus(FounderGroup.GroupName, members.Time.GetUtcNow() - DateTimeOffset.UnixEpoch, [.. named])
        {
            StateMachine = StateMachineRegistry.Documents,
        };
    }

    private static NodeReply ReplyOf(FounderAnswer? answer) =>
        answer is null ? NodeReply.Of(NodeReach.Down) : answer.Read is { } read ? NodeReplies.Of(read) : NodeReplies.Of(answer.Proposals!);

    private async Task<NodeStatus> StatusOfAsync(NodeId founder, FounderAddress address)
    {
        NodeStatus? status = null;
        try
        {
            status = (await AskAsync(founder, new StatusQuestion(), StatusWithin))?.Status;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            // It counts as unreachable.
        }

        // The silo at an old address may have another seat by now.
        status = status?.Id.Number == founder.Number ? status : new NodeStatus { Id = founder, Health = NodeHealth.Unreachable };
        return status with { Silo = address.ToString() };
    }

    /// <returns>Null if the founder has certainly not received the question.</returns>
    private async Task<FounderAnswer?> AskAsync(NodeId founder, FounderQuestion question, TimeSpan within)
    {
        using CancellationTokenSource limit = new(within, members.Time);
        try
        {
            founders.Start();
            return founders.ToSeat(founder.Number) is { } seat ? await seat.AskAsync(question, limit.Token) : null;
        }
        catch (FounderAwayException)
        {
            return null;
        }
    }
}
