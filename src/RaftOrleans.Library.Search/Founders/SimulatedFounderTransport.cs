namespace RaftOrleans.Library.Search;

/// <summary>Carries the calls of a founder's client to the nodes of the founders. As in a silo, founders pass no calls on.</summary>
internal sealed class SimulatedFounderTransport(SimulatedFounder caller) : INodeTransport
{
    private static readonly TimeSpan StatusWithin = TimeSpan.FromSeconds(1);

    public Task<GroupShape> DescribeAsync() => Task.FromResult(new GroupShape(caller.Seats.Addresses.Count, LibraryDefaults.Options.MaxCommandBytes));

    public Task<NodeReply> ProposeAsync(Route route, CommandBatch batch) => CallAsync(
        route.Node, (node, reply) => node.Propose(new Replies(batch.Commands.Length, reply), batch.Commands, int.MaxValue, batch.Headers));

    public Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent) =>
        CallAsync(route.Node, (node, reply) => node.Ask(request.GetType().Name, new Replies(1, reply), request.Ask));

    public Task<NodeReply> ReadAsync(NodeId node, ReadRequest request) => CallAsync(node, (asked, reply) => asked.Read(new Replies(1, reply), request));

    public Task<LeaderView?> ProbeAsync(Route route) => route.Via.IsMember
        ? Task.FromResult<LeaderView?>(null)
        : caller.CallAsync<LeaderView?>(caller.AddressOf(route.Node.Number), null, static (other, reply) => reply(other.Node?.View));

    public bool IsAbsent(NodeId node) => false;

    public async Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) =>
        new("founders", caller.Process.World.Now, await Task.WhenAll(Enumerable.Range(1, caller.Seats.Addresses.Count).Select(StatusOfAsync)));

    private async Task<NodeStatus> StatusOfAsync(int number)
    {
        NodeStatus unreachable = new() { Id = NodeId.Of(number), Health = NodeHealth.Unreachable };
        Task<NodeStatus> call = caller.CallAsync(caller.AddressOf(number), unreachable, (other, reply) => reply(other.Node?.Core is { } core
            ? new NodeStatus { Id = core.Id, Health = NodeHealth.Running }.With(core, TimeSpan.MaxValue)
            : unreachable with { Health = NodeHealth.Crashed }));
        return await Task.WhenAny(call, caller.Process.DelayAsync(StatusWithin)) == call && await call is var status && status.Id.Number == number
            ? status
            : unreachable;
    }

    private Task<NodeReply> CallAsync(NodeId founder, Action<SimulatedFounderNode, Action<NodeReply>> ask) =>
        caller.CallAsync(caller.AddressOf(founder.Number), NodeReply.Of(NodeReach.Down), (other, reply) =>
        {
            if (other.Node is { } node)
            {
                ask(node, reply);
            }
            else
            {
                reply(NodeReply.Of(NodeReach.Down));
            }
        });

    /// <summary>Replies to a read, or when the last command of a batch is answered.</summary>
    private sealed class Replies(int count, Action<NodeReply> reply) : IProposer, IReader
    {
        private readonly ProposalAnswer[] _answers = new ProposalAnswer[count];
        private int _open = count;

        public void Answer(in ReadAnswer answer) => reply(NodeReply.Of(answer));

        public void Answer(int command, in ProposalAnswer answer)
        {
            _answers[command] = answer;
            if (--_open == 0)
            {
                reply(NodeReply.Of(_answers));
            }
        }
    }
}
