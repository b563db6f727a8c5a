namespace RaftOrleans.Lab;

/// <summary>
/// A mocking library implements both declarations of a <see cref="MovedMember"/> separately. A test that mocks <see cref="ILabGroup"/> sets up
/// those of that interface, so extension methods must call them.
/// </summary>
internal sealed class LabGroupMock(ILabGroup mock) : IRaftGroup
{
    string IRaftGroup.Name => mock.Name;

    public static IRaftGroup AsRaftGroup(ILabGroup group) => group.GetType().Assembly.IsDynamic ? new LabGroupMock(group) : group;

    Task<GroupStatus> IRaftGroup.GetStatusAsync(CancellationToken cancellation) => mock.GetStatusAsync(cancellation);

    Task<string> IRaftGroup.GetStateMachineAsync(CancellationToken cancellation) => mock.GetStateMachineAsync(cancellation);

    Task<ProposalAnswer> IRaftGroup.ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        mock.ProposeAsync(command, via, within, cancellation);

    Task<ReadAnswer> IRaftGroup.ReadAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        mock.ReadAsync(query, consistency, via, within, cancellation);

    Task<ReadAnswer> IRaftGroup.ReadAsync(ReadRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        mock.ReadAsync(request, via, within, cancellation);

    Task<ProposalAnswer> IRaftGroup.RequestAsync(LeaderRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation) =>
        mock.RequestAsync(request, via, within, cancellation);

    Task IRaftGroup.TakeSnapshotAsync(NodeId node, CancellationToken cancellation) => mock.TakeSnapshotAsync(node, cancellation);

    Task<NodeId> IRaftGroup.AddNodeAsync(CancellationToken cancellation) => mock.AddNodeAsync(cancellation);

    Task<RaftOptions> IRaftGroup.GetOptionsAsync(CancellationToken cancellation) => mock.GetOptionsAsync(cancellation);

    Task IRaftGroup.ChangeOptionsAsync(RaftOptions options, RaftOptions? expected, CancellationToken cancellation) =>
        mock.ChangeOptionsAsync(options, expected, cancellation);

    Task<IReadOnlyList<LogLine>> IRaftGroup.ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation) =>
        mock.ReadLogAsync(node, from, count, cancellation);

    IAsyncEnumerable<LabEvent> IRaftGroup.EventsAsync(long after, bool follow, CancellationToken cancellation) =>
        mock.EventsAsync(after, follow, cancellation);
}
