using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Compares the damaged logs that this silo has set aside with the cluster, and deletes those that it covers.</summary>
/// <remarks>A log that fails one comparison stays until a command names it.</remarks>
internal sealed partial class DamagedLogWatch(
    WriteAheadLog log,
    FileDisks disks,
    ClusterWatch cluster,
    SiloPosts posts,
    ILogger<DamagedLogWatch> logger,
    [Clock] TimeProvider time,
    FoundingGroup? founders = null)
    : SiloWorker(time)
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private readonly ILogger _logger = new GuardedLogger(logger);

    /// <summary>If such a life ends without a restore, a command has deleted its group.</summary>
    private readonly HashSet<(string Group, long Life)> _seenAlive = [];

    /// <summary>Whether it has compared a log with all its groups, and waits for some of them. May be asked from any thread.</summary>
    public bool IsWaiting { get; private set; }

    protected override async Task RunAsync(CancellationToken stop)
    {
        foreach (string directory in DamagedLog.AllIn(log.Path).Reverse())
        {
            await SettleAsync(directory, stop);
        }
    }

    internal static Content Read(string directory)
    {
        using DirectorySalvage files = new([directory], ReadableFile.OpenShared);
        (List<NodeRemains> nodes, string? doubt) = files.ReadEnds();

        // A lost frame may have had the only write of a group.
        HashSet<(string, CopyMark)> copies =
        [
            .. from node in nodes
               where BackupSites.HoldsData(node.Group)
                   && (node.Mark.Last.Index > 0 || node.Life == Coverage.UnknownLife || files.HasGaps)
               select (node.Group!, node.Mark),
        ];
        return new Content(files.Log, copies, files.OwnCopyOf(ClusterView.Founders)?.Mark, doubt);
    }

    private async Task SettleAsync(string directory, CancellationToken stop)
    {
        Content? content = null;
        for (TimeSpan pause = TimeSpan.FromSeconds(1); Directory.Exists(directory); pause = pause < MaxPause ? pause * 1.2 : pause)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                if (DamagedLog.WhyKept(directory) is { } reason)
                {
                    LogKept(directory, (DiskAccount.BytesIn(directory) >> 20) + 1, reason);
                    return;
                }

                content ??= await Task.Run(() => Read(directory), stop).WaitAsync(stop);
                (Cover cover, string? lack) = await CompareAsync(content).WaitAsync(stop);
                log.Stores.RequireOwnFiles();
                if (lack is not null)
                {
                    DamagedLog.Keep(directory, lack);
                    continue;
                }

                if (cover == Cover.Yes)
                {
                    SetAsideFiles.DeleteLog(directory);
                    LogDeleted(directory);
                    return;
                }
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                // The shared documents may be in any grain storage.
                LogDelayed(directory, failure.Message);
            }

            await DelayAsync(pause, stop);
        }
    }

    /// <returns>With a lack, the verdict is final.</returns>
    private async Task<(Cover Cover, string? Lack)> CompareAsync(Content content)
    {
        string? lack = content switch
        {
            { Doubt: { } doubt } => doubt,
            _ when content.Log == log.Id => "the silo runs on another copy of that log",
            { Log: { } id } when !await disks.KnowsAsync(id) => "the cluster has never known that log",
            _ => null,
        };
        if (lack is not null)
        {
            return (Cover.Unknown, lack);
        }

        ClusterView view = await cluster.SurveyAsync();
        bool isSafe = view.Doubt is null && view.Groups.All(static group => group.IsHeldByMajority);
        string? unproven = null;
        foreach ((string group, CopyMark copy) in content.Copies)
        {
            if (copy.Life == Coverage.UnknownLife)
            {
                return (Cover.Unknown, $"an earlier release wrote it, so it may be of another life of group '{group}'");
            }

            Cover? cover = await CompareAsync(group, copy, view);
            if (cover == Cover.No)
            {
                return (Cover.No, $"it has data that group '{group}' lacks");
            }

            isSafe &= cover is not null;
            unproven ??= cover == Cover.Unknown ? group : null;
        }

        IsWaiting = !isSafe;
        if (!isSafe || unproven is null)
        {
            return (isSafe ? Cover.Yes : Cover.Unknown, null);
        }

        return await CompareFoundersAsync(content) switch
        {
            null => (Cover.Unknown, null),
            Cover.Yes => (Cover.Yes, null),
            _ => (Cover.Unknown, $"group '{unproven}' has replaced these entries by a snapshot, so they cannot be compared"),
        };
    }

    /// <returns>Null if the group cannot compare it yet.</returns>
    private async Task<Cover?> CompareAsync(string name, CopyMark copy, ClusterView view)
    {
        // A restore may only bridge the time until the damaged log is recovered, so it does not release that log.
        CopyHistory present = await disks.HistoryOf(name) with { Replaced = [] };
        if (Coverage.Of(present, copy) != Cover.Yes)
        {
            return present.Life == Coverage.UnknownLife && _seenAlive.Contains((name, copy.Life)) ? Cover.Yes : Cover.No;
        }

        _seenAlive.Add((name, copy.Life));
        return view.Find(name) is { IsHeldByMajority: true } group
            && group.Members.FirstOrDefault(member => member.Id == group.Leader)?.Silo is { } silo && posts.Find(silo) is { } post
            ? (Cover?)await post.Covers(GrainKeys.Of(name, group.Leader), copy.Life, copy.Last.Index, copy.Last.Term, copy.Fingerprint)
            : null;
    }

    /// <summary>The founders write every few seconds. If they have their last entry of the log, no older files were put back.</summary>
    private async Task<Cover?> CompareFoundersAsync(Content content) =>
        content.Founder is { Last.Index: > 0 } copy && founders?.Node is { } node ? await node.CoversAsync(copy) : Cover.Unknown;

    [LoggerMessage(Level = LogLevel.Information, Message = "The damaged log in {Directory} is deleted, because a majority holds its data")]
    private partial void LogDeleted(string directory);

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "The damaged log in {Directory} ({Size} MiB) is kept, because {Reason}. raft recover reads it, and raft kept deletes it")]
    private partial void LogKept(string directory, long size, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The damaged log in {Directory} cannot be compared with the cluster yet: {Reason}")]
    private partial void LogDelayed(string directory, string reason);

    internal sealed record Content(Guid? Log, HashSet<(string Group, CopyMark Copy)> Copies, CopyMark? Founder, string? Doubt);
}
