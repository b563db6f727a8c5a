namespace RaftOrleans.Core;

/// <summary>The writes and reads of an <see cref="IRaftGroup"/>, passed on to its <see cref="GroupClient"/>.</summary>
/// <param name="defaultWithin">The timeout of a call that names none.</param>
internal abstract class GroupCalls(TimeSpan defaultWithin)
{
    public abstract GroupClient Client { get; }

    public Task<ProposalAnswer> ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        Client.ProposeAsync(command, via, within ?? defaultWithin, cancellation);

    public Task<ProposalAnswer> RequestAsync(
        LeaderRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        Client.RequestAsync(request, via, within ?? defaultWithin, cancellation);

    public Task<ReadAnswer> ReadAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default) => ReadAsync(new ReadRequest(query, consistency), via, within, cancellation);

    public Task<ReadAnswer> ReadAsync(ReadRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        Client.ReadAsync(request, via, within ?? defaultWithin, cancellation);

    /// <summary>An older leader may be cut off and not know it yet; proposals to it would wait in vain.</summary>
    protected GroupStatus Learn(GroupStatus status)
    {
        if (status.Leader.IsMember)
        {
            Client.Hint(status.Leader, NodeHint.Leads);
        }

        return status;
    }

    protected FaultOrder Learn(FaultOrder done)
    {
        foreach (ProcessFault fault in done.Faults.OfType<ProcessFault>().Where(static fault => fault.Result is not null))
        {
            Client.Hint(fault.Node, fault.Result == NodeHealth.Running ? NodeHint.Running : NodeHint.Silent);
        }

        return done;
    }
}
