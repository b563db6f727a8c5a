namespace RaftOrleans.Grains;

/// <summary>Carries out an exact run on a held group of grains.</summary>
internal sealed class HeldGrainWorld(GroupHold hold, IControlGrain control, GrainTransport grains, TimeProvider time) : IHeldWorld
{
    public IWorldStepping Stepping => hold;

    public Task<T> StartAsync<T>(Func<Task<T>> loop, CancellationToken cancellation) => Task.Run(loop, cancellation);

    public Task<HeldMoment> LookAsync() => SteerAsync(new HoldOrder(HoldVerb.Look));

    public Task<HeldMoment> StepAsync(TimeSpan until) => SteerAsync(new HoldOrder(HoldVerb.Step) { Until = until });

    public async Task<IReadOnlyList<(long Number, NodeReply Reply)>> ExchangeAsync(NodeId node, NodeCall? call) => Array.ConvertAll(
        await AskAsync(node, grains.Grain(node).Exchange(call is null ? null : ToWire(call))),
        static answer => (answer.Number, answer.Replies is { } written ? NodeReplies.Of(written.Replies) : NodeReplies.Of(answer.Read)));

    public Task<GroupShape> DescribeAsync() => grains.DescribeAsync();

    public Task<GroupStatus> GetStatusAsync() => grains.GetStatusAsync(CancellationToken.None);

    public Task<LeaderView?> ProbeAsync(NodeId node) => AskAsync(node, grains.ProbeAsync(new Route(node)));

    public bool IsSilence(LabException failure) => failure.InnerException is TimeoutException or OrleansException;

    public Task KeepAsync() => GrainCall.Run(control.Keep(), "the control of the group", time, CancellationToken.None);

    private static HeldCall ToWire(NodeCall call) => call switch
    {
        { Commands: { } batch } => new(call.Number, new ProposalBatch(batch.Commands) { Headers = batch.Headers }),
        { Read: { } read } => new(call.Number, null, null, read.Query, read.Consistency, read.MaxAge, read.MinIndex),
        _ => new(call.Number, Request: call.Request),
    };

    private async Task<HeldMoment> SteerAsync(HoldOrder order)
    {
        HoldState state = await hold.SteerAsync(order with { IsOfRun = true }, CancellationToken.None);
        return new HeldMoment(state.Now, state.Answering);
    }

    private Task<T> AskAsync<T>(NodeId node, Task<T> call) => GrainCall.Run(call, $"node {node}", time, CancellationToken.None);
}
