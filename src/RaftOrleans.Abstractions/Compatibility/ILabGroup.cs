namespace RaftOrleans.Lab;

// Programs call and implement these members under both names; see MovedMember.
public partial interface ILabGroup
{
    /// <inheritdoc cref="IRaftGroup.Name"/>
    new string Name => MovedMember.Call(this, () => ((IRaftGroup)this).Name);

    /// <inheritdoc/>
    string IRaftGroup.Name => Name;

    /// <inheritdoc cref="IRaftGroup.GetStatusAsync"/>
    new Task<GroupStatus> GetStatusAsync(CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).GetStatusAsync(cancellation));

    /// <inheritdoc cref="IRaftGroup.GetStateMachineAsync"/>
    new Task<string> GetStateMachineAsync(CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).GetStateMachineAsync(cancellation));

    /// <inheritdoc cref="IRaftGroup.ProposeAsync"/>
    new Task<ProposalAnswer> ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).ProposeAsync(command, via, within, cancellation));

    /// <inheritdoc cref="IRaftGroup.ReadAsync(ReadOnlyMemory{byte}, ReadConsistency, NodeId?, TimeSpan?, CancellationToken)"/>
    new Task<ReadAnswer> ReadAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).ReadAsync(query, consistency, via, within, cancellation));

    /// <inheritdoc cref="IRaftGroup.ReadAsync(ReadRequest, NodeId?, TimeSpan?, CancellationToken)"/>
    new Task<ReadAnswer> ReadAsync(
        ReadRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).ReadAsync(request, via, within, cancellation));

    /// <inheritdoc cref="IRaftGroup.RequestAsync"/>
    new Task<ProposalAnswer> RequestAsync(
        LeaderRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).RequestAsync(request, via, within, cancellation));

    /// <inheritdoc cref="IRaftGroup.TakeSnapshotAsync"/>
    new Task TakeSnapshotAsync(NodeId node, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).TakeSnapshotAsync(node, cancellation));

    /// <inheritdoc cref="IRaftGroup.AddNodeAsync"/>
    new Task<NodeId> AddNodeAsync(CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).AddNodeAsync(cancellation));

    /// <inheritdoc cref="IRaftGroup.GetOptionsAsync"/>
    new Task<RaftOptions> GetOptionsAsync(CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).GetOptionsAsync(cancellation));

    /// <inheritdoc cref="IRaftGroup.ChangeOptionsAsync"/>
    new Task ChangeOptionsAsync(RaftOptions options, RaftOptions? expected = null, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).ChangeOptionsAsync(options, expected, cancellation));

    /// <inheritdoc cref="IRaftGroup.ReadLogAsync"/>
    new Task<IReadOnlyList<LogLine>> ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).ReadLogAsync(node, from, count, cancellation));

    /// <inheritdoc cref="IRaftGroup.EventsAsync"/>
    new IAsyncEnumerable<LabEvent> EventsAsync(long after = 0, bool follow = true, CancellationToken cancellation = default) =>
        MovedMember.Call(this, () => ((IRaftGroup)this).EventsAsync(after, follow, cancellation));

    /// <inheritdoc/>
    Task<GroupStatus> IRaftGroup.GetStatusAsync(CancellationToken cancellation) => GetStatusAsync(cancellation);

    /// <inheritdoc/>
    Task<string> IRaftGroup.GetStateMachineAsync(CancellationToken cancellation) => GetStateMachineAsync(cancellation);

    /// <inheritdoc/>
    Task<ProposalAnswer> IRaftGroup.ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        ProposeAsync(command, via, within, cancellation);

    /// <inheritdoc/>
    Task<ReadAnswer> IRaftGroup.ReadAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        ReadAsync(query, consistency, via, within, cancellation);

    /// <inheritdoc/>
    Task<ReadAnswer> IRaftGroup.ReadAsync(ReadRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        ReadAsync(request, via, within, cancellation);

    /// <inheritdoc/>
    Task<ProposalAnswer> IRaftGroup.RequestAsync(LeaderRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        RequestAsync(request, via, within, cancellation);

    /// <inheritdoc/>
    Task IRaftGroup.TakeSnapshotAsync(NodeId node, CancellationToken cancellation) => TakeSnapshotAsync(node, cancellation);

    /// <inheritdoc/>
    Task<NodeId> IRaftGroup.AddNodeAsync(CancellationToken cancellation) => AddNodeAsync(cancellation);

    /// <inheritdoc/>
    Task<RaftOptions> IRaftGroup.GetOptionsAsync(CancellationToken cancellation) => GetOptionsAsync(cancellation);

    /// <inheritdoc/>
    Task IRaftGroup.ChangeOptionsAsync(RaftOptions options, RaftOptions? expected, CancellationToken cancellation) =>
        ChangeOptionsAsync(options, expected, cancellation);

    /// <inheritdoc/>
    Task<IReadOnlyList<LogLine>> IRaftGroup.ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation) =>
        ReadLogAsync(node, from, count, cancellation);

    /// <inheritdoc/>
    IAsyncEnumerable<LabEvent> IRaftGroup.EventsAsync(long after, bool follow, CancellationToken cancellation) =>
        EventsAsync(after, follow, cancellation);
}
