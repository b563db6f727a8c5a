using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Storage.Tests;

/// <summary>Files that are damaged while the log is in use are found and written anew.</summary>
public sealed class LogVerifierTests
{
    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes, Fsync = FsyncPolicy.Never };

    [OpenDeletionFact]
    [Tier(Tier.Gate)]
    public async Task Damage_to_any_file_is_repaired_before_the_next_opening()
    {
        for (ulong seed = 1; seed <= (ulong)LongTests.Count(8, 60, 1_000); seed++)
        {
            using TemporaryDirectory directory = new();
            DeterministicRandom random = new(seed);
            DiskModel model = new();
            RandomDiskWrites writes = new(random);
            using (WriteAheadLog log = WriteAheadLog.Open(directory.Path, Small))
            {
                FileNodeStorage disk = await WrittenAsync(log, model, writes, () => model.Snapshot);
                Assert.Empty(await VerifyAsync(log));

                List<(string Name, long Length)> files = await log.AskAsync(static live => live.Segments.Select(static file => (file.Name, file.FramesEnd))
                    .Append((SnapshotFile.NameOf(live.Find("g/n1")!.Head.Snapshot!.Value.Number), live.Find("g/n1")!.Head.Snapshot!.Value.Length))
                    .Append((LogEnd.Name, FrameHeader.Size)).ToList());
                (string name, long length) = files[^(1 + ((int)seed % files.Count))];
                Damage(directory.At(name), random.NextInt64(length), isDeleted: seed % 5 == 0);

                DamagedFile found = Assert.Single(await VerifyAsync(log));

                Assert.Equal((name, null), (found.Name, found.Obstacle));
                Assert.Empty(await VerifyAsync(log));
                await disk.WriteAsync(writes.Batch(model));
            }

            using WriteAheadLog again = WriteAheadLog.Open(directory.Path, Small);
            Assert.True(model.Equals(await new FileNodeStorage(again, "g/n1").OpenAsync()), $"seed {seed}");
        }
    }

    [UnixFact("the renaming of open directories")]
    public async Task An_idle_log_notices_that_a_copy_has_replaced_its_directory()
    {
        using TemporaryDirectory directory = new();
        (string data, string old) = (directory.At("data"), directory.At("old"));
        using WriteAheadLog log = WriteAheadLog.Open(data, Small);
        LogVerifier verifier = new(log, log.Files, static _ => ValueTask.CompletedTask);
        Assert.Empty(await verifier.FindSuspectsAsync());

        Directory.Move(data, old);
        DirectoryFiles.Take(data).Dispose();
        Array.ForEach([SegmentStart.NameOf(1), LogEnd.Name], name => File.Copy(Path.Combine(old, name), Path.Combine(data, name)));

        Assert.Equal([SegmentStart.NameOf(1)], await verifier.FindSuspectsAsync());
        Assert.Throws<StorageInUseException>(() => DirectoryFiles.Take(data));
    }

    [Fact]
    public async Task A_snapshot_that_its_node_does_not_have_is_reported_until_it_is_gone()
    {
        using TemporaryDirectory directory = new();
        using WriteAheadLog log = WriteAheadLog.Open(directory.Path, Small);
        Snapshot other = new(new LogPosition(1_000_000, 1), Membership.Of(NodeId.Of(1)), 0, default);
        FileNodeStorage disk = await WrittenAsync(log, new DiskModel(), new RandomDiskWrites(new DeterministicRandom(1)), () => other);
        Damage(Directory.GetFiles(directory.Path, "*.snapshot").Max(StringComparer.Ordinal)!, 20);

        Assert.Equal("node g/n1 does not have it in memory", Assert.Single(await VerifyAsync(log)).Obstacle);

        await disk.ClearAsync();
        Assert.Empty(await VerifyAsync(log));
    }

    [Fact]
    public void A_crash_while_files_are_retired_loses_nothing()
    {
        DeterministicRandom random = new(1);
        for (int calls = 0; ; calls++)
        {
            CrashingFiles files = new();
            LogHistory history = new(2);
            using SegmentedLog log = SegmentedLog.Open(files, Small with { Fsync = FsyncPolicy.Batch });
            for (int change = 0; change < 8; change++)
            {
                history.Commit(log, files);
            }

            int current = log.Segments.Last().Number;
            files.CallsLeft = calls;
            Exception? crash = Record.Exception(() =>
            {
                for (bool isRetired = false; !isRetired; log.Commit())
                {
                    isRetired = log.Retire(current);
                }
            });

            CrashingFiles left = files.AfterPowerLoss(random);
            Assert.True(LogHistory.Holds(LogRecovery.Run(left), left, history.Streams), $"after {calls} calls");
            if (crash is null)
            {
                Assert.True(LogRecovery.Run(left).FirstSegment > current);
                return;
            }
        }
    }

    private static async Task<FileNodeStorage> WrittenAsync(WriteAheadLog log, DiskModel model, RandomDiskWrites writes, Func<Snapshot?> latest)
    {
        FileNodeStorage disk = new(log, "g/n1") { LatestSnapshot = latest };
        await disk.OpenAsync();
        for (int batch = 0; batch < 10 || model.Snapshot is null; batch++)
        {
            await disk.WriteAsync(writes.Batch(model));
        }

        return disk;
    }

    private static ValueTask<List<DamagedFile>> VerifyAsync(WriteAheadLog log) =>
        new LogVerifier(log, log.Files, static _ => ValueTask.CompletedTask).VerifyAsync(static _ => true).ToListAsync();

    private static void Damage(string path, long offset, bool isDeleted = false)
    {
        // Windows does not let a second writer open the current file.
        if (isDeleted || OperatingSystem.IsWindows())
        {
            File.Delete(path);
            return;
        }

        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0) { Position = offset };
        int value = file.ReadByte();
        file.Position = offset;
        file.WriteByte((byte)(value ^ 4));
    }
}
