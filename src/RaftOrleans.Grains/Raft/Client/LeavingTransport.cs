using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Lets a silo that is shutting down reach the nodes on such silos through their <see cref="ISiloPost"/>. Thread-safe.</summary>
/// <remarks>Orleans' directories live on active silos. When all silos stop, a grain call no longer finds a node that still runs.</remarks>
/// <param name="usual">Carries all other calls.</param>
internal sealed class LeavingTransport(string group, GrainTransport usual, IServiceProvider services) : INodeTransport
{
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(1);

    private readonly SiloNodes _nodes = services.GetRequiredService<SiloNodes>();
    private readonly ISiloStatusOracle _silos = services.GetRequiredService<ISiloStatusOracle>();
    private readonly SiloPosts _posts = services.GetRequiredService<SiloPosts>();

    /// <summary>A silo that is shutting down gets no more nodes, so its answer is kept.</summary>
    private readonly ConcurrentDictionary<SiloAddress, Task<HostedNodes?>> _hosted = new();

    private IEnumerable<SiloAddress> Leaving =>
        from silo in _silos.GetApproximateSiloStatuses()
        where silo.Value == SiloStatus.ShuttingDown || silo.Key.Equals(_silos.SiloAddress)
        select silo.Key;

    private bool IsLeaving => _silos.CurrentStatus == SiloStatus.ShuttingDown;

    public async Task<GroupShape> DescribeAsync()
    {
        Task<GroupShape>? asking = IsLeaving ? null : usual.DescribeAsync();
        while (asking is not { IsCompleted: true })
        {
            if (IsLeaving && (_nodes.FindAny(group)?.Peers.Shape ?? (await SearchAsync(static _ => true))?.Nodes.ToShape()) is { } shape)
            {
                asking?.Ignore();
                return shape;
            }

            // The last active silo may leave while the group's control is asked.
            asking ??= usual.DescribeAsync();
            await ((Task)asking).WaitAsync(SearchTimeout, HostClock.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await asking;
    }

    public Task<NodeReply> ProposeAsync(Route route, CommandBatch batch) =>
        IsLeaving ? ProposeLeavingAsync(route, batch) : usual.ProposeAsync(route, batch);

    public Task<NodeReply> ReadAsync(NodeId node, ReadRequest request) =>
        IsLeaving ? ReadLeavingAsync(node, request) : usual.ReadAsync(node, request);

    public async Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent) => await FindAsync(route.Node) is { } post
        ? NodeReplies.Of([await post.Request(KeyOf(route.Node), request)])
        : await usual.RequestAsync(route, request, parent);

    public async Task<LeaderView?> ProbeAsync(Route route) =>
        await FindAsync(route.Node) is { } post ? (await post.Probe(KeyOf(route.Node)))?.ToView() : await usual.ProbeAsync(route);

    public NodeId FindNearReader() => IsLeaving ? NodeId.None : usual.FindNearReader();

    public bool IsSending(CommandBatch batch) => usual.IsSending(batch);

    public bool IsAbsent(NodeId node) => usual.IsAbsent(node);

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) => usual.GetStatusAsync(cancellationToken);

    private async Task<NodeReply> ProposeLeavingAsync(Route route, CommandBatch batch)
    {
        if (await FindAsync(route.Node) is not { } post)
        {
            return await usual.ProposeAsync(route, batch);
        }

        ProposalBatch sent = new(batch.Commands, batch.Parents) { Headers = batch.Headers };
        return NodeReplies.Of((await post.Propose(KeyOf(route.Node), sent)).Replies);
    }

    private async Task<NodeReply> ReadLeavingAsync(NodeId node, ReadRequest read) => await FindAsync(node) is { } post
        ? NodeReplies.Of(await post.Read(KeyOf(node), CallCodec.Encode(read)))
        : await usual.ReadAsync(node, read);

    private string KeyOf(NodeId node) => GrainKeys.Of(group, node);

    /// <returns>Null unless this silo and that of the node are shutting down.</returns>
    private async Task<ISiloPost?> FindAsync(NodeId node) =>
        IsLeaving && await SearchAsync(hosted => hosted.Numbers.Contains(node.Number)) is var (silo, _) ? _posts.Of(silo) : null;

    private async Task<(SiloAddress Silo, HostedNodes Nodes)?> SearchAsync(Func<HostedNodes, bool> isWanted)
    {
        foreach ((SiloAddress silo, Task<HostedNodes?> answer) in Leaving.ToDictionary(silo => silo, silo => _hosted.GetOrAdd(silo, Ask)))
        {
            if (await answer is { } hosted && isWanted(hosted))
            {
                return (silo, hosted);
            }
        }

        return null;

        Task<HostedNodes?> Ask(SiloAddress silo) => AskInTimeAsync(silo, AskAsync(silo));
    }

    /// <summary>A silent silo delays calls only once, and a late answer still counts.</summary>
    private async Task<HostedNodes?> AskInTimeAsync(SiloAddress silo, Task<HostedNodes?> answer)
    {
        KeepAsync(silo, answer).Ignore();
        await ((Task)answer).WaitAsync(SearchTimeout, HostClock.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully ? await answer : null;
    }

    private async Task KeepAsync(SiloAddress silo, Task<HostedNodes?> answer)
    {
        HostedNodes? hosted = await answer;
        _hosted[silo] = answer;
        if (hosted is null)
        {
            // Its node may still be opening its disk.
            await Task.Delay(SearchTimeout, HostClock.Time);
            _hosted.TryRemove(silo, out _);
        }
    }

    /// <summary>A silo of an earlier version reports no stage, and does not know the question.</summary>
    private async Task<HostedNodes?> AskAsync(SiloAddress silo)
    {
        ISiloPost post = _posts.Of(silo);
        return (await post.GetTraits()).Stop == StopStage.Running ? null : await post.FindNodes(group);
    }
}
