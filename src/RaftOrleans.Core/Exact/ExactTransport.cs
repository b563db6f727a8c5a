namespace RaftOrleans.Core;

/// <summary>Carries the calls of an exact run's clients. A call arrives at once, and its answer with the step that gives it.</summary>
/// <remarks>No fault separates these clients from a node, so it needs no relays.</remarks>
internal sealed class ExactTransport : INodeTransport
{
    private readonly Dictionary<long, TaskCompletionSource<NodeReply>> _open = [];
    private readonly ExactDriver _driver;
    private readonly IHeldWorld _world;
    private long _lastCall;

    public ExactTransport(ExactDriver driver, IHeldWorld world)
    {
        (_driver, _world) = (driver, world);
        driver.FetchAnswers = node => ExchangeAsync(node, call: null);
    }

    public Task<GroupShape> DescribeAsync() => _driver.OutsideAsync(_world.DescribeAsync);

    public Task<NodeReply> ProposeAsync(Route route, CommandBatch batch) => CallAsync(route.Node, new NodeCall(Commands: batch));

    public Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent) =>
        CallAsync(route.Node, new NodeCall(Request: request));

    public Task<NodeReply> ReadAsync(NodeId node, ReadRequest request) => CallAsync(node, new NodeCall(Read: request));

    public Task<LeaderView?> ProbeAsync(Route route) => _driver.OutsideAsync(() => _world.ProbeAsync(route.Node));

    public bool IsAbsent(NodeId node) => false;

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) => _driver.OutsideAsync(_world.GetStatusAsync);

    private async Task<NodeReply> CallAsync(NodeId node, NodeCall call)
    {
        TaskCompletionSource<NodeReply> reply = new();
        await _driver.ChangeAsync(() =>
        {
            _open[++_lastCall] = reply;
            return ExchangeAsync(node, call with { Number = _lastCall });
        });
        return await reply.Task;
    }

    /// <returns>The number of answers.</returns>
    private async Task<int> ExchangeAsync(NodeId node, NodeCall? call)
    {
        IReadOnlyList<(long Number, NodeReply Reply)> answers = await _world.ExchangeAsync(node, call);
        foreach ((long number, NodeReply reply) in answers)
        {
            _open.Remove(number, out TaskCompletionSource<NodeReply>? caller);
            caller!.SetResult(reply);
        }

        return answers.Count;
    }
}
