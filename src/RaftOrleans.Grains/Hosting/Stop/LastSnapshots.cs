using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Has the typed groups of a stopping silo take snapshots, so that the next build meets only new commands.</summary>
internal sealed partial class LastSnapshots(SiloNodes nodes, ILogger<LastSnapshots> logger)
{
    /// <summary>How long a node waits to learn that its last commands are committed. Its leader may be gone.</summary>
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly ILogger _logger = new GuardedLogger(logger);

    public async Task TakeAsync(TimeSpan limit, CancellationToken timeout)
    {
        using TimeLimit time = new(limit, HostClock.Time, timeout);
        long began = HostClock.Time.GetTimestamp();
        await Task.WhenAll(nodes.All.Select(async node =>
        {
            if (!await TryTakeAsync(node, began, time.Token))
            {
                LogUnsaved(node.Group);
            }
        }));
    }

    private static async Task<bool> TryTakeAsync(NodeServer node, long began, CancellationToken timeout)
    {
        while (!timeout.IsCancellationRequested)
        {
            if (await node.Copy.SavePastAsync(waitsForCommit: HostClock.Time.GetElapsedTime(began) < CommitTimeout) is { } isSaved)
            {
                return isSaved;
            }

            await HostClock.Time.PauseAsync(PollInterval, timeout);
        }

        return false;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "A node of group '{Group}' stops without a snapshot, so its next start replays commands; keep their handlers until then")]
    private partial void LogUnsaved(string group);
}
