using System.Runtime.CompilerServices;

namespace RaftOrleans.Core;

/// <summary>The group of an exact run. Each call takes its turn in the <see cref="ExactDriver"/>.</summary>
internal sealed class ExactGroup(IFaultGroup real, ExactDriver driver, ExactTransport transport, long seed)
    : GroupCalls(TimeSpan.FromSeconds(5)), IFaultGroup, IClientGroup, IConnectableGroup
{
    private int _clients;

    public string Name => real.Name;

    public override GroupClient Client => field ??= NewClient(new ClientOptions());

    /// <remarks>The clients of a workload have the numbers from 0 on.</remarks>
    public GroupClient NewClient(ClientOptions options) => new(Name, transport, Connect(--_clients).Runtime, options);

    public (INodeTransport Transport, ClientRuntime Runtime) Connect(int client) =>
        (transport, new ExactRuntime(driver, new DeterministicRandom(DeterministicRandom.Derive((ulong)seed, (ulong)client))));

    public async Task<GroupStatus> GetStatusAsync(CancellationToken cancellation = default) =>
        Learn(await transport.GetStatusAsync(cancellation));

    public async Task<FaultOrder> InjectAsync(FaultOrder order, CancellationToken cancellation) =>
        Learn(await driver.ChangeAsync(() => real.InjectAsync(order, cancellation)));

    public Task<string> GetStateMachineAsync(CancellationToken cancellation = default) =>
        driver.OutsideAsync(() => real.GetStateMachineAsync(cancellation));

    public Task<RaftOptions> GetOptionsAsync(CancellationToken cancellation = default) =>
        driver.OutsideAsync(() => real.GetOptionsAsync(cancellation));

    public Task<NetworkStatus> GetNetworkAsync(CancellationToken cancellation = default) =>
        driver.OutsideAsync(() => real.GetNetworkAsync(cancellation));

    public Task<IReadOnlyList<LogLine>> ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation = default) =>
        driver.OutsideAsync(() => real.ReadLogAsync(node, from, count, cancellation));

    public Task<Message> SendRawAsync(Message message, CancellationToken cancellation = default) =>
        driver.ChangeAsync(() => real.SendRawAsync(message, cancellation));

    public Task<NodeId> AddNodeAsync(CancellationToken cancellation = default) =>
        driver.ChangeAsync(() => real.AddNodeAsync(cancellation));

    public Task TakeSnapshotAsync(NodeId node, CancellationToken cancellation = default) =>
        driver.ChangeAsync(() => real.TakeSnapshotAsync(node, cancellation));

    public Task ChangeOptionsAsync(RaftOptions options, RaftOptions? expected = null, CancellationToken cancellation = default) =>
        driver.ChangeAsync(() => real.ChangeOptionsAsync(options, expected, cancellation));

    /// <remarks>It never follows, because no event happens while the call lasts.</remarks>
    public async IAsyncEnumerable<LabEvent> EventsAsync(
        long after = 0, bool follow = true, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        IAsyncEnumerable<LabEvent> events = real.EventsAsync(after, follow: false, cancellation);
        foreach (LabEvent happened in await driver.OutsideAsync(() => events.ToListAsync(cancellation).AsTask()))
        {
            yield return happened;
        }
    }
}
