using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.Web.Tests;

/// <summary>A decorator as programs wrote it while <see cref="ILabGroup"/> had no base interface.</summary>
internal sealed class ExplicitLabGroup(IRaftGroup inner) : BareLabGroup, ILabGroup
{
    string ILabGroup.Name => inner.Name;

    Task<GroupStatus> ILabGroup.GetStatusAsync(CancellationToken cancellation) => inner.GetStatusAsync(cancellation);

    Task<string> ILabGroup.GetStateMachineAsync(CancellationToken cancellation) => inner.GetStateMachineAsync(cancellation);

    Task<ProposalAnswer> ILabGroup.ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.ProposeAsync(command, via, within, cancellation);

    Task<ReadAnswer> ILabGroup.ReadAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.ReadAsync(query, consistency, via, within, cancellation);

    Task<ReadAnswer> ILabGroup.ReadAsync(ReadRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.ReadAsync(request, via, within, cancellation);

    Task<ProposalAnswer> ILabGroup.RequestAsync(LeaderRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.RequestAsync(request, via, within, cancellation);

    Task ILabGroup.TakeSnapshotAsync(NodeId node, CancellationToken cancellation) => inner.TakeSnapshotAsync(node, cancellation);

    Task<NodeId> ILabGroup.AddNodeAsync(CancellationToken cancellation) => inner.AddNodeAsync(cancellation);

    Task<RaftOptions> ILabGroup.GetOptionsAsync(CancellationToken cancellation) => inner.GetOptionsAsync(cancellation);

    Task ILabGroup.ChangeOptionsAsync(RaftOptions options, RaftOptions? expected, CancellationToken cancellation) =>
        inner.ChangeOptionsAsync(options, expected, cancellation);

    Task<IReadOnlyList<LogLine>> ILabGroup.ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation) =>
        inner.ReadLogAsync(node, from, count, cancellation);

    IAsyncEnumerable<LabEvent> ILabGroup.EventsAsync(long after, bool follow, CancellationToken cancellation) =>
        inner.EventsAsync(after, follow, cancellation);
}

/// <summary>The same decorator as programs write it since.</summary>
internal sealed class ExplicitRaftGroup(IRaftGroup inner) : BareLabGroup, ILabGroup
{
    string IRaftGroup.Name => inner.Name;

    Task<GroupStatus> IRaftGroup.GetStatusAsync(CancellationToken cancellation) => inner.GetStatusAsync(cancellation);

    Task<string> IRaftGroup.GetStateMachineAsync(CancellationToken cancellation) => inner.GetStateMachineAsync(cancellation);

    Task<ProposalAnswer> IRaftGroup.ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.ProposeAsync(command, via, within, cancellation);

    Task<ReadAnswer> IRaftGroup.ReadAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.ReadAsync(query, consistency, via, within, cancellation);

    Task<ReadAnswer> IRaftGroup.ReadAsync(ReadRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.ReadAsync(request, via, within, cancellation);

    Task<ProposalAnswer> IRaftGroup.RequestAsync(LeaderRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        inner.RequestAsync(request, via, within, cancellation);

    Task IRaftGroup.TakeSnapshotAsync(NodeId node, CancellationToken cancellation) => inner.TakeSnapshotAsync(node, cancellation);

    Task<NodeId> IRaftGroup.AddNodeAsync(CancellationToken cancellation) => inner.AddNodeAsync(cancellation);

    Task<RaftOptions> IRaftGroup.GetOptionsAsync(CancellationToken cancellation) => inner.GetOptionsAsync(cancellation);

    Task IRaftGroup.ChangeOptionsAsync(RaftOptions options, RaftOptions? expected, CancellationToken cancellation) =>
        inner.ChangeOptionsAsync(options, expected, cancellation);

    Task<IReadOnlyList<LogLine>> IRaftGroup.ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation) =>
        inner.ReadLogAsync(node, from, count, cancellation);

    IAsyncEnumerable<LabEvent> IRaftGroup.EventsAsync(long after, bool follow, CancellationToken cancellation) =>
        inner.EventsAsync(after, follow, cancellation);
}

#pragma warning disable MA0061 // No test calls these methods, so they need no default values.

/// <summary>Implements none of the members that moved.</summary>
internal class BareLabGroup : ILabGroup
{
    public Task<Message> SendRawAsync(Message message, CancellationToken cancellation) => throw new NotSupportedException();

    public Task CrashAsync(NodeId node, CancellationToken cancellation) => throw new NotSupportedException();

    public Task RestartAsync(NodeId node, CancellationToken cancellation) => throw new NotSupportedException();

    public Task PauseAsync(NodeId node, CancellationToken cancellation) => throw new NotSupportedException();

    public Task ResumeAsync(NodeId node, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<NodeId> WipeAsync(NodeId node, CancellationToken cancellation) => throw new NotSupportedException();

    public Task StepDownAsync(NodeId node, CancellationToken cancellation) => throw new NotSupportedException();

    public Task CampaignAsync(NodeId node, bool forced, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<NetworkStatus> GetNetworkAsync(CancellationToken cancellation) => throw new NotSupportedException();

    public Task PartitionAsync(IReadOnlyList<IReadOnlyList<NodeId>> sides, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<NodeId> PartitionAsync(PartitionShape shape, NodeId? around, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task CutAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) => throw new NotSupportedException();

    public Task ClogAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) => throw new NotSupportedException();

    public Task ReleaseAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) => throw new NotSupportedException();

    public Task SetLinkAsync(NodeId from, NodeId to, LinkFaults faults, bool oneWay, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task MendAsync(NodeId from, NodeId to, bool oneWay, CancellationToken cancellation) => throw new NotSupportedException();

    public Task HealAsync(CancellationToken cancellation) => throw new NotSupportedException();

    public Task SlowAsync(NodeId node, TimeSpan step, CancellationToken cancellation) => throw new NotSupportedException();

    public Task SetDiskAsync(NodeId node, DiskFaults faults, CancellationToken cancellation) => throw new NotSupportedException();

    public Task SetClockAsync(NodeId node, ClockFaults faults, CancellationToken cancellation) => throw new NotSupportedException();
}
