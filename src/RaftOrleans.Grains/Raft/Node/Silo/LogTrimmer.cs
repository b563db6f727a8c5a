namespace RaftOrleans.Grains;

/// <summary>
/// Has the sleeping nodes of a crowded silo replace their logs by snapshots. Each log may hold thousands of entries before its regular snapshot,
/// and each election adds one, so thousands of idle groups would fill the memory. It also frees the disk of cleared states.
/// </summary>
internal sealed class LogTrimmer(SiloNodes nodes, [Clock] TimeProvider time, WriteAheadLog? log = null) : SiloWorker(time)
{
    public const int LeastEntries = 32;

    /// <summary>The files of a storage node may take this beyond twice its states.</summary>
    private const long SpareBytes = 4 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>The pause between two snapshots leaves the disk to writes, because each snapshot is a file.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    protected override async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await DelayAsync(Period, stop);
            foreach (NodeServer node in nodes.All.TakeWhile(_ => nodes.AreMany && !stop.IsCancellationRequested))
            {
                if (node.Copy.SleepsWith(LeastEntries) && await node.Copy.TrimLogAsync(LeastEntries).WaitAsync(stop))
                {
                    await DelayAsync(Pause, stop);
                }
            }

            if (log is not null)
            {
                // The nodes report a disk that fails.
                await FreeDiskAsync(log).WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Clearing a state takes so little of the log that the next regular snapshot may never come.</summary>
    private async Task FreeDiskAsync(WriteAheadLog files)
    {
        foreach (NodeServer node in nodes.All.Where(static node => FileDisks.IsOfStorage(node.Group) && node.Copy.SleepsWith(1)))
        {
            long stored = await files.AskAsync(
                live => live.Find(node.Key) is { } disk ? disk.LiveBytes + (disk.Head.Snapshot?.Length ?? 0) : 0);
            if (node.Core?.StateMachine is IHasQuota states && stored > (2 * states.Use.Bytes) + SpareBytes)
            {
                await node.Copy.TrimLogAsync(leastEntries: 1);
            }
        }

        await files.AskAsync(static live => live.ReclaimSoon());
    }
}
