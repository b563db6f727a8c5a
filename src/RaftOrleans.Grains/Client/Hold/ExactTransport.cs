namespace RaftOrleans.Grains;

/// <summary>Carries the calls of an exact run's clients. A call arrives at once, and its answer with the step that gives it.</summary>
/// <remarks>No fault separates these clients from a node, so it needs no relays.</remarks>
internal sealed class ExactTransport : INodeTransport
{
    private readonly Dictionary<long, TaskCompletionSource<NodeReply>> _open = [];
    private readonly ExactDriver _driver;
    private readonly GrainTransport _grains;
    private readonly TimeProvider _time;
    private long _lastCall;

    public ExactTransport(ExactDriver driver, GrainTransport grains, TimeProvider time)
    {
        (_driver, _grains, _time) = (driver, grains, time);
        driver.FetchAnswers = node => ExchangeAsync(node, call: null);
    }

    public Task<GroupShape> DescribeAsync() => _driver.OutsideAsync(_grains.DescribeAsync);

    public Task<NodeReply> ProposeAsync(Route route, CommandBatch batch) =>
        CallAsync(route.Node, new HeldCall(Commands: new ProposalBatch(batch.Commands) { Headers = batch.Headers }));

    public Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent) =>
        CallAsync(route.Node, new HeldCall(Request: request));

    public Task<NodeReply> ReadAsync(NodeId node, ReadRequest request) => CallAsync(
        node, new HeldCall(Query: request.Query, Consistency: request.Consistency, MaxAge: request.MaxAge, MinIndex: request.MinIndex));

    public Task<LeaderView?> ProbeAsync(Route route) =>
        _driver.OutsideAsync(() => AskAsync(route.Node, _grains.ProbeAsync(new Route(route.Node))));

    public bool IsAbsent(NodeId node) => false;

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) =>
        _driver.OutsideAsync(() => _grains.GetStatusAsync(CancellationToken.None));

    private async Task<NodeReply> CallAsync(NodeId node, HeldCall call)
    {
        TaskCompletionSource<NodeReply> reply = new();
        await _driver.OutsideAsync(() =>
        {
            _open[++_lastCall] = reply;
            return ExchangeAsync(node, call with { Number = _lastCall });
        });
        return await reply.Task;
    }

    /// <returns>The number of answers.</returns>
    private async Task<int> ExchangeAsync(NodeId node, HeldCall? call)
    {
        HeldAnswer[] answers = await AskAsync(node, _grains.Grain(node).Exchange(call));
        foreach (HeldAnswer answer in answers)
        {
            _open.Remove(answer.Number, out TaskCompletionSource<NodeReply>? reply);
            reply!.SetResult(answer.Replies is { } written ? NodeReplies.Of(written.Replies) : NodeReplies.Of(answer.Read));
        }

        return answers.Length;
    }

    private Task<T> AskAsync<T>(NodeId node, Task<T> call) => GrainCall.Run(call, $"node {node}", _time, CancellationToken.None);
}
