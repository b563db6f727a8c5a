using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Opens and clears the disk of one node, in the files of its silo or in a grain storage.</summary>
internal sealed class NodeDisks(NodeServer server, ILogger logger)
{
    private bool _hasEvidence;

    /// <summary>Null where nodes keep their records in a grain storage.</summary>
    public FileDisks? Files => server.Services.GetService<FileDisks>();

    public INodeStorage Open(bool isCorrupt = false)
    {
        if (Files is { } files)
        {
            INodeStorage disk = files.Of(
                GrainKeys.Of(server.Group, server.Address),
                server.Id.Incarnation,
                files.NewHome(server.Group, server.Environment?.Group.StateMachine),
                bytes => logger.LogMoving(server.Group, server.Id, bytes >> 20, server.Options.Engine),
                server.GroupLife);
            return isCorrupt ? new DamagedDisk(disk) : disk;
        }

        IGrainStorage provider = server.Services.GetRequiredKeyedService<IGrainStorage>(server.Options.StorageProvider);
        GrainId records = GrainKeys.RecordsOfNode(server.Group, server.Address);
        return new GrainNodeStorage(
            isCorrupt ? new DamagedReads(provider) : provider, records, SegmentLimits.Of(server.Options), server.Id.Incarnation)
        {
            LocalHead = provider is DocumentGrainStorage documents ? documents.FindLocalHead(records) : null,
        };
    }

    public async Task ClearAsync()
    {
        // A disk in the files of a silo stays until its control has it dropped.
        await (Files is null ? Open().ClearAsync() : Task.CompletedTask);
        server.Trace.Recorder?.Done(server.Now, server.Address, TraceEvents.Wipe);
    }

    /// <summary>Deletes the disk, and the evidence that was kept of it.</summary>
    public async Task DeleteAsync()
    {
        await Open().ClearAsync();
        if (server.Id.Incarnation > 0 || _hasEvidence)
        {
            await Evidence.DeleteAsync(server.Group, PlainDiskOf);
        }
    }

    public Func<Task> TakeEvidence()
    {
        (NodeId stopped, Task<Snapshot?> state, _hasEvidence) = (server.Id, server.CurrentProcess!.WriteLastStateAsync(), true);
        return async () =>
        {
            await Evidence.KeepAsync(server.Group, await state, PlainDiskOf);
            logger.LogEvidenceKept(server.Group, stopped, Evidence.NamesOf(server.Group).Files, Evidence.NamesOf(server.Group).State);
        };
    }

    public IRefillSite? NewRefillSite()
    {
        NodeId[] peers = server.Peers.Known;
        if (peers.Length == 0 || Files is not { } files)
        {
            return null;
        }

        FileNodeStorage disk = files.Plain(
            GrainKeys.Of(server.Group, server.Address), server.Id.Incarnation,
            files.NewHome(server.Group, server.Environment!.Group.StateMachine), server.GroupLife);
        long identity = server.Identity;
        StateDonors donors = new(
            peers,
            (peer, needed) =>
                server.Grains.GetNode(server.Group, peer).OfferState(identity, server.Address.Number, needed.Index, needed.Term),
            (peer, index, offset) => server.Grains.GetNode(server.Group, peer).ReadOfferedState(server.Address.Number, index, offset));
        return new RefillSite(server.Environment, donors, disk, logger);
    }

    /// <summary>The disk of this server in a group, without a note of where it is.</summary>
    private INodeStorage PlainDiskOf(string group) => Files is { } files
        ? files.Plain(GrainKeys.Of(group, server.Address), server.Id.Incarnation)
        : new GrainNodeStorage(
            server.Services.GetRequiredKeyedService<IGrainStorage>(server.Options.StorageProvider),
            GrainKeys.RecordsOfNode(group, server.Address),
            SegmentLimits.Of(server.Options),
            server.Id.Incarnation);
}
