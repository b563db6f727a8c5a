using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>The <see cref="StateDonor"/>s of the other members, as grains or as founders.</summary>
internal sealed record StateDonors(
    NodeId[] Peers,
    Func<NodeId, LogPosition, Task<ReadOnlyMemory<byte>>> Offer,
    Func<NodeId, long, long, Task<ReadOnlyMemory<byte>>> Read);

/// <summary>Gives a <see cref="StateRefill"/> the files of this silo and the other members.</summary>
internal sealed partial class RefillSite(NodeEnvironment node, StateDonors donors, FileNodeStorage disk, ILogger logger) : IRefillSite
{
    /// <summary>Larger arrays go to the large object heap.</summary>
    public const int PieceBytes = 80_000;

    public IEnumerable<NodeId> Peers => donors.Peers;

    public IStateHome? Home => disk.Home;

    public long Life => disk.Life;

    public static Task RunBesideAsync(Action work) => BackgroundWork.StartAsync(BackgroundWork.LargeBytes, () =>
    {
        work();
        return true;
    });

    public async Task<(PersistentState Log, long Life)> ReadLogAsync() =>
        (await disk.ReadLogAsync(), await disk.FindLifeAsync() ?? Coverage.UnknownLife);

    public Task<ReadOnlyMemory<byte>> AskAsync(NodeId peer, LogPosition needed) => CallAsync(peer, donors.Offer(peer, needed));

    public Task<ReadOnlyMemory<byte>> ReadAsync(NodeId peer, long index, long offset) => CallAsync(peer, donors.Read(peer, index, offset));

    public string? FindLack(long bytes) => node.FindLack?.Invoke(bytes);

    public Task BesideAsync(Action work) => RunBesideAsync(work);

    public async Task WriteAsync(Snapshot state)
    {
        StorageBatch batch = new();
        batch.Add(StateRefill.WriteFor(await disk.OpenLogAsync(), state));
        await disk.WriteAsync(batch);
        LogRefilled(logger, node.Group.Name, node.Id, state.Last.Index);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Node {Node} of group '{Group}' has got its state up to entry {Index} from another member; check the disk")]
    private static partial void LogRefilled(ILogger logger, string group, NodeId node, long index);

    private static async Task<ReadOnlyMemory<byte>> CallAsync(NodeId peer, Task<ReadOnlyMemory<byte>> call)
    {
        try
        {
            return await call;
        }
        catch (Exception failure) when (failure is not LabException)
        {
            // An earlier program does not know these calls, and fails in its serializer.
            throw new LabException(LabFailure.Unavailable, Diagnostic.Because($"{peer} gives no state", failure.Message), failure);
        }
    }
}
