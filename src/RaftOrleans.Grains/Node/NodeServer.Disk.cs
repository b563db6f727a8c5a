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

    /// <summary>Whether a write has failed because another activation has opened the disk.</summary>
    private static bool IsFence(Exception error) => error is InconsistentStateException or StorageTakenException;

    /// <summary>How often the second activation tries to open the disk while the first one writes.</summary>
    private const int MaxOpenings = 20;

    private static readonly TimeSpan FencePatience = TimeSpan.FromSeconds(5);

    /// <summary>The first activation's process, which does not know of the second one.</summary>
    private NodeProcess? _outdated;
    private TaskCompletionSource? _fenced;

    public async Task<bool> Duplicate()
    {
        NodeProcess first = Process();
        if (first.Core is null || first.IsPaused || _outdated is not null)
        {
            throw new LabException(LabFailure.Conflict, $"node {_id} of group '{_group}' does not run, or runs twice already");
        }

        _fenced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _outdated = first;
        _process = await OpenSecondAsync();
        Arrive();
        await _reporter.ReportProcessAsync(
            "Duplicated", _id, $"activation {_process.Incarnation} starts, and activation {first.Incarnation} keeps running");

        // A leader would stay quiet until it has something to write.
        first.Input(
            "campaign of the first activation",
            static (core, now) =>
            {
                core.StepDown(now);
                core.Campaign(isForced: true, now);
            });
        return await Task.WhenAny(_fenced.Task, Task.Delay(FencePatience, _clock.Provider)) == _fenced.Task;
    }

    public async Task LoseRecords()
    {
        await _life.RequireMemberAsync();
        await _life.RestartAfterAsync(async () =>
        {
            await NewStorage().ClearAsync();
            _lastStatus = null;
            await _reporter.ReportProcessAsync("LostRecords", _id, "its records are gone from the grain storage");
        });
    }

    /// <summary>Opens the disk, again where the first activation has written just then.</summary>
    private async Task<NodeProcess> OpenSecondAsync()
    {
        for (int opening = 1; ; opening++)
        {
            Exception? failure = null;
            bool isOpen = false;
            NodeProcess second = new(_environment!, NewStorage(), (process, error, isDisk) =>
            {
                failure = error;
                if (isOpen)
                {
                    OnProcessFailed(process, error, isDisk);
                }
                else
                {
                    process.End();
                }
            });
            await second.StartAsync(Task.CompletedTask);
            if (failure is null)
            {
                isOpen = true;
                return second;
            }

            if (!IsFence(failure) || opening == MaxOpenings)
            {
                _outdated = null;
                string what = $"a second activation of node {_id} cannot open its disk";
                throw new LabException(LabFailure.Unavailable, Diagnostic.Because(what, failure.Message), failure);
            }
        }
    }

    /// <summary>The first activation has met the fence.</summary>
    private void OnOutdatedFailed(NodeProcess process, Exception error)
    {
        EndOutdated();
        _reporter.ReportProcessAsync(
            "Fenced", _id, $"activation {process.Incarnation} can no longer write and stops: {error.Message}").Ignore();
        if (IsFence(error))
        {
            LogFenced(_group, _id, process.Incarnation);
            _fenced?.TrySetResult();
        }
    }

    private void EndOutdated()
    {
        _outdated?.End();
        _outdated = null;
    }
}
