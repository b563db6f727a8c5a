namespace RaftOrleans.Grains;

/// <content>The calls of consoles and silos of earlier releases.</content>
internal sealed partial class ControlGrain
{
    public Task Crash(NodeId node) => OneAsync(new ProcessFault.Crash(node));

    public Task Restart(NodeId node) => OneAsync(new ProcessFault.Restart(node));

    public Task Pause(NodeId node) => OneAsync(new ProcessFault.Pause(node));

    public Task Resume(NodeId node) => OneAsync(new ProcessFault.Resume(node));

    public async Task<NodeId> Wipe(NodeId node) => (await OneAsync(new ProcessFault.Wipe(node))).Successor;

    public Task Slow(NodeId node, TimeSpan step) => OneAsync(new MachineFault.Slow(node, step));

    public Task SetDisk(NodeId node, DiskFaults faults) => OneAsync(new MachineFault.Disk(node, faults));

    public Task SetClock(NodeId node, ClockFaults faults) => OneAsync(new MachineFault.Clock(node, faults));

    public Task Partition(IReadOnlyList<IReadOnlyList<NodeId>> sides) => OneAsync(new NetworkFault.Partition(sides));

    public async Task<NodeId> PartitionInShape(PartitionShape shape, NodeId around) =>
        (await OneAsync(new NetworkFault.Shape(shape, around))).Around;

    public Task Heal() => OneAsync(new NetworkFault.Heal());

    public Task Cut(NodeId from, NodeId to, bool oneWay) =>
        OneAsync<Fault>(to.IsNone ? new NetworkFault.Isolate(from) : new LinkFault.Cut(new(from, to, oneWay)));

    public Task Clog(NodeId from, NodeId to, bool oneWay, bool isRelease) =>
        OneAsync<Fault>(isRelease ? new LinkFault.Release(new(from, to, oneWay)) : new LinkFault.Clog(new(from, to, oneWay)));

    public Task Mend(NodeId from, NodeId to, bool oneWay) => OneAsync(new LinkFault.Mend(new(from, to, oneWay)));

    public Task SetLink(NodeId from, NodeId to, LinkFaults faults, bool oneWay) => OneAsync(LinkFault.Disturb.Of(from, to, oneWay, faults));

    private async Task<T> OneAsync<T>(T fault)
        where T : Fault => (T)(await Inject(new FaultOrder([fault]))).Faults[0];
}
