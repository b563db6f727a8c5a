namespace RaftOrleans.Core;

/// <summary>A group that takes faults as values. The methods of <see cref="ILabGroup"/> only build them.</summary>
internal interface IFaultGroup : ILabGroup
{
    /// <summary>Checks faults, puts them into force, adds them to the journal and reports them.</summary>
    /// <returns>The faults, with what the world has filled in.</returns>
    Task<FaultOrder> InjectAsync(FaultOrder order, CancellationToken cancellation);

    Task ILabGroup.CrashAsync(NodeId node, CancellationToken cancellation) => OneAsync(new ProcessFault.Crash(node), cancellation);

    Task ILabGroup.RestartAsync(NodeId node, CancellationToken cancellation) => OneAsync(new ProcessFault.Restart(node), cancellation);

    Task ILabGroup.PauseAsync(NodeId node, CancellationToken cancellation) => OneAsync(new ProcessFault.Pause(node), cancellation);

    Task ILabGroup.ResumeAsync(NodeId node, CancellationToken cancellation) => OneAsync(new ProcessFault.Resume(node), cancellation);

    Task ILabGroup.StepDownAsync(NodeId node, CancellationToken cancellation) => OneAsync(new ProcessFault.StepDown(node), cancellation);

    Task ILabGroup.CampaignAsync(NodeId node, bool forced, CancellationToken cancellation) =>
        OneAsync(new ProcessFault.Campaign(node, forced), cancellation);

    Task ILabGroup.LoseRecordsAsync(NodeId node, CancellationToken cancellation) =>
        OneAsync(new ProcessFault.LoseRecords(node), cancellation);

    Task ILabGroup.PartitionAsync(IReadOnlyList<IReadOnlyList<NodeId>> sides, CancellationToken cancellation) =>
        OneAsync(new NetworkFault.Partition([.. sides.Select(Enumerable.ToArray)]), cancellation);

    Task ILabGroup.HealAsync(CancellationToken cancellation) => OneAsync(new NetworkFault.Heal(), cancellation);

    Task ILabGroup.CutAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) =>
        OneAsync(new LinkFault.Cut(new(from, to, oneWay)), cancellation);

    Task ILabGroup.ClogAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) =>
        OneAsync(new LinkFault.Clog(new(from, to, oneWay)), cancellation);

    Task ILabGroup.ReleaseAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) =>
        OneAsync(new LinkFault.Release(new(from, to, oneWay)), cancellation);

    Task ILabGroup.MendAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) =>
        OneAsync(new LinkFault.Mend(new(from, to, oneWay)), cancellation);

    Task ILabGroup.SetLinkAsync(NodeId from, NodeId to, LinkFaults faults, bool oneWay, CancellationToken cancellation) =>
        OneAsync(LinkFault.Disturb.Of(from, to, oneWay, faults), cancellation);

    Task ILabGroup.SlowAsync(NodeId node, TimeSpan step, CancellationToken cancellation) =>
        OneAsync(new MachineFault.Slow(node, step), cancellation);

    Task ILabGroup.SetDiskAsync(NodeId node, DiskFaults faults, CancellationToken cancellation) =>
        OneAsync(new MachineFault.Disk(node, faults), cancellation);

    Task ILabGroup.SetClockAsync(NodeId node, ClockFaults faults, CancellationToken cancellation) =>
        OneAsync(new MachineFault.Clock(node, faults), cancellation);

    async Task<NodeId> ILabGroup.WipeAsync(NodeId node, CancellationToken cancellation) =>
        (await OneAsync(new ProcessFault.Wipe(node), cancellation)).Successor;

    async Task<bool> ILabGroup.DuplicateAsync(NodeId node, CancellationToken cancellation) =>
        (await OneAsync(new ProcessFault.Duplicate(node), cancellation)).IsFenced;

    async Task<NodeId> ILabGroup.PartitionAsync(PartitionShape shape, NodeId? around, CancellationToken cancellation) =>
        (await OneAsync(new NetworkFault.Shape(shape, around ?? NodeId.None), cancellation)).Around;

    private async Task<T> OneAsync<T>(T fault, CancellationToken cancellation)
        where T : Fault => (T)(await InjectAsync(new FaultOrder([fault]), cancellation)).Faults[0];
}
