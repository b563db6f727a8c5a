using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <content>The node's disk.</content>
internal sealed partial class NodeServer
{
    /// <summary>Whether the node sleeps and has at least so many entries. May be asked from any thread, and may be out of date.</summary>
    public bool SleepsWith(int entries) => _process is { Core: { IsAsleep: true, Log: var log } } && log.LastIndex - log.Base.Index >= entries;

    /// <summary>The node while it runs. Other threads may read only single fields of it.</summary>
    public RaftNode? Core => _process?.Core;

    /// <summary>Whether the node is reading its disk. May be asked from any thread.</summary>
    public bool IsLoading => _process is { Core: null, HasEnded: false };

    private long GroupLife => _life.Member is { } member ? Coverage.LifeOf(member.Identity) : Coverage.UnknownLife;

    /// <summary>Compares a copy with the committed entries. May be called from any thread.</summary>
    /// <returns>Null if the node does not lead, or has not committed the last entry of the copy yet.</returns>
    public async Task<Cover?> CoversAsync(CopyMark copy)
    {
        await _turns;
        return Core is { Role: Role.Leader, Log: var log } core && core.CommitIndex >= Math.Min(copy.Last.Index, log.LastIndex)
            ? Coverage.ByContent(CopyHistory.Of(GroupLife, log), copy)
            : null;
    }

    /// <summary>See <see cref="RaftNode.TrimLog"/>. May be called from any thread.</summary>
    public async Task<bool> TrimLogAsync(int leastEntries)
    {
        await _turns;
        bool isTrimmed = false;
        _process?.Input("snapshot", (core, now) => isTrimmed = core.TrimLog(leastEntries, now));
        return isTrimmed;
    }

    /// <summary>See <see cref="RaftNode.SavePast"/>. May be called from any thread.</summary>
    /// <remarks>A node that a user has stopped stays as it is.</remarks>
    public async Task<bool?> SavePastAsync(bool waitsForCommit)
    {
        await _turns;
        return _process is { IsRunning: true, Core.StateMachine: IPreviewsLog } process ? process.SavePast(waitsForCommit) : true;
    }

    /// <summary>The status of a node that was crashed before this activation.</summary>
    private async Task<NodeStatus> PeekAsync()
    {
        (HardState hardState, long lastIndex) = await NewStorage().PeekAsync();
        return new NodeStatus
        {
            Id = _id,
            Health = NodeHealth.Crashed,
            Term = hardState.Term,
            VotedFor = hardState.VotedFor,
            LastIndex = lastIndex,
            DurableIndex = lastIndex,

            // The time of the last contact before is unknown.
            LastSeen = _clock.Now,
        };
    }

    private INodeStorage NewStorage(bool isCorrupt = false)
    {
        if (_services.GetService<FileDisks>() is { } files)
        {
            INodeStorage disk = files.Of(
                GrainKeys.Of(_group, _server),
                _id.Incarnation,
                files.NewHome(_group, _environment?.Group.StateMachine),
                bytes => _logger.LogMoving(_group, _id, bytes >> 20, _options.Engine),
                GroupLife);
            return isCorrupt ? new DamagedDisk(disk) : disk;
        }

        IGrainStorage provider = _services.GetRequiredKeyedService<IGrainStorage>(_options.StorageProvider);
        GrainId records = GrainKeys.RecordsOfNode(_group, _server);
        return new GrainNodeStorage(isCorrupt ? new DamagedReads(provider) : provider, records, SegmentLimits.Of(_options), _id.Incarnation)
        {
            LocalHead = provider is DocumentGrainStorage documents ? documents.FindLocalHead(records) : null,
        };
    }

    /// <summary>The disk of this server in a group, without a note of where it is.</summary>
    private INodeStorage PlainDiskOf(string group) => _services.GetService<FileDisks>() is { } files
        ? files.Plain(GrainKeys.Of(group, _server), _id.Incarnation)
        : new GrainNodeStorage(
            _services.GetRequiredKeyedService<IGrainStorage>(_options.StorageProvider),
            GrainKeys.RecordsOfNode(group, _server),
            SegmentLimits.Of(_options),
            _id.Incarnation);
}
