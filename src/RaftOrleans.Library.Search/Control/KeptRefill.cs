using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>Gives the library's <see cref="StateRefill"/> a simulated disk, and calls that can be late or lost.</summary>
internal sealed class KeptRefill(KeptGroup group, KeptActivation own, NodeMember member, EngineDisk disk) : IRefillSite
{
    private readonly StateHome? _home = own.Host.Silo!.Stores!.NewHome();

    public IEnumerable<NodeId> Peers => [.. group.Stored.Homes.Keys.Where(number => number != member.Id.Number).Order().Select(NodeId.Of)];

    public IStateHome? Home => _home;

    public long Life => Coverage.LifeOf(member.Identity);

    public async Task<(PersistentState Log, long Life)> ReadLogAsync()
    {
        await own.DelayAsync();
        return (disk.Log, group.LifeOf(member.Id));
    }

    public Task<ReadOnlyMemory<byte>> AskAsync(NodeId peer, LogPosition needed) => CallAsync(peer, async other =>
        other.Life.Member?.Identity == member.Identity && group.Node(peer).Server is { Core: { } core } server
            ? await other.Donor.OfferAsync(member.Id.Number, needed, core, input => server.Input("snapshot", input))
            : default);

    public Task<ReadOnlyMemory<byte>> ReadAsync(NodeId peer, long index, long offset) =>
        CallAsync(peer, other => other.Donor.ReadAsync(member.Id.Number, index, offset));

    public string? FindLack(long bytes) => null;

    public Task BesideAsync(Action work) => own.BesideAsync(work);

    public async Task WriteAsync(Snapshot state)
    {
        await own.DelayAsync();
        own.RequireDiskOf(member.Id);
        disk.Refill(state, _home);
        group.Cluster.Run.Note($"{member.Id} of group '{group.Name}' is refilled up to {state.Last}");
    }

    private Task<ReadOnlyMemory<byte>> CallAsync(NodeId peer, Func<KeptActivation, Task<ReadOnlyMemory<byte>>> call) =>
        group.Node(peer).Activation is { } other
            ? group.Cluster.Calls.CallAsync(own.Host, other.Host, SimulatedCalls.StatusTimeout, () => call(other))
            : throw new LabException(LabFailure.Unavailable, $"{peer} is not there");
}
