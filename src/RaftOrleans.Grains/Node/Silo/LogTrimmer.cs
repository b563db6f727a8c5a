namespace RaftOrleans.Grains;

/// <summary>
/// Has the sleeping nodes of a crowded silo replace their logs by snapshots. Each log may hold thousands of entries before its regular snapshot,
/// and each election adds one, so thousands of idle groups would fill the memory.
/// </summary>
internal sealed class LogTrimmer(SiloNodes nodes, [Clock] TimeProvider time) : SiloWorker(time)
{
    public const int LeastEntries = 32;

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
                if (node.SleepsWith(LeastEntries) && await node.TrimLogAsync(LeastEntries).WaitAsync(stop))
                {
                    await DelayAsync(Pause, stop);
                }
            }
        }
    }
}
