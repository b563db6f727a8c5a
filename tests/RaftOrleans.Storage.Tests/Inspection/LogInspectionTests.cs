using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Storage.Tests;

/// <summary>An inspection changes nothing, finds damage, and is not misled by a process that writes meanwhile.</summary>
public sealed class LogInspectionTests : IDisposable
{
    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes, Fsync = FsyncPolicy.Never };

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Every_inspection_during_writes_finds_a_complete_log()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_directory.Path, Small);
        FileNodeStorage disk = new(log, "default/n1");
        await disk.OpenAsync();
        using CancellationTokenSource stop = new();
        Task<long> writing = Task.Run(() => WriteAsync(disk, stop.Token));

        long last = 0;
        int advances = 0;
        while (advances < 100)
        {
            LogInspection found = LogInspection.Of(_directory.Path);
            StoredNode node = found.Nodes.Single();
            Assert.Null(found.Damage);
            Assert.Null(node.Damage);
            Assert.True(node.State!.LastIndex >= last, $"the log went back from {last} to {node.State.LastIndex}");
            advances += node.State.LastIndex > last ? 1 : 0;
            last = node.State.LastIndex;
            Assert.False(writing.IsFaulted, $"looking disturbed the writer: {writing.Exception}");
        }

        await stop.CancelAsync();
        Assert.Equal(await writing, LogInspection.Of(_directory.Path).Nodes.Single().State!.LastIndex);
    }

    [Fact]
    public void The_content_before_the_damage_is_shown()
    {
        CrashingFiles files = new();
        using (SegmentedLog log = SegmentedLog.Open(files, Small))
        {
            // The first file stays, because the stream is not written again.
            log.Stage(new StreamChange("default/n2", new StreamHead(1, 0, default, default, 0, null)));
            for (int term = 1; term <= 70; term++)
            {
                log.Stage(new StreamChange("default/n1", new StreamHead(1, 0, new HardState(term, default), default, 0, null)));
                log.Commit();
            }

            log.Close();
        }

        List<string> logs = [.. files.List().Where(name => SegmentStart.NumberOf(name) is not null)];
        Assert.True(logs.Count > 2, $"only {logs.Count} files");

        LogInspection found = LogInspection.Of(files.WithChangedByte(logs[1], 110, 1));

        Assert.StartsWith($"{Path.Combine("crashing", logs[1])} is damaged at byte 80: ", found.Damage, StringComparison.Ordinal);
        Assert.Equal(1, found.Files);
        Assert.InRange(found.Nodes[0].State!.HardState.Term, 10, 60);
    }

    [Fact]
    public void A_corrupt_snapshot_affects_only_its_node()
    {
        CrashingFiles files = new();
        using (SegmentedLog log = SegmentedLog.Open(files, Small))
        {
            foreach (string name in (string[])["default/n1", "default/n2"])
            {
                Snapshot snapshot = new(new LogPosition(5, 1), Membership.Of(NodeId.Of(1), NodeId.Of(2)), 0, new byte[100]);
                SnapshotReference reference = SnapshotFile.Write(files, name[^1] - '0', snapshot);
                log.Stage(new StreamChange(name, new StreamHead(1, 0, new HardState(1, default), snapshot.Last, 5, reference)) { ResetTo = snapshot.Last });
                log.Commit();
            }

            log.Close();
        }

        LogInspection found = LogInspection.Of(files.WithChangedByte(SnapshotFile.NameOf(2), 60, 1));

        Assert.Null(found.Damage);
        Assert.Equal(5, found.Nodes[0].State!.Snapshot!.Last.Index);
        Assert.Null(found.Nodes[1].State);
        Assert.Contains($"{SnapshotFile.NameOf(2)} is damaged at byte", found.Nodes[1].Damage, StringComparison.Ordinal);
    }

    [Fact]
    public void An_inspection_of_a_directory_without_a_log()
    {
        Assert.False(LogInspection.Of(_directory.Path).HasLog);
        Assert.Throws<DirectoryNotFoundException>(() => LogInspection.Of(_directory.At("nothing")));
    }

    /// <summary>Appends entries, and sometimes replaces all of them by a snapshot, so that files are created and deleted.</summary>
    private static async Task<long> WriteAsync(FileNodeStorage disk, CancellationToken stop)
    {
        long index = 0;
        for (long ticket = 1; !stop.IsCancellationRequested; ticket++)
        {
            index++;
            StorageBatch batch = new();
            LogPosition end = new(index, 1);
            bool isCompacted = index % 50 == 0;
            batch.Add(new StorageWrite(
                ticket,
                null,
                isCompacted ? new Snapshot(end, Membership.Of(NodeId.Of(1)), 0, new byte[5_000]) : null,
                isCompacted ? new LogStart(end, IsReset: false) : null,
                0,
                [new LogEntry[] { new(index, 1, default, EntryKind.Command, new byte[100]) }]));
            await disk.WriteAsync(batch);
        }

        return index;
    }
}
