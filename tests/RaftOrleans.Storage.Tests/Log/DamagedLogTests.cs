using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Storage.Tests;

/// <summary>A damaged log is set aside as a whole, or not at all.</summary>
public sealed class DamagedLogTests
{
    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes };

    [Fact]
    [Tier(Tier.Gate)]
    public void A_crash_during_the_move_never_leaves_a_part_of_the_log_readable()
    {
        CrashingFiles written = new();
        LogHistory history = new(3);
        using (SegmentedLog log = SegmentedLog.Open(written, Small))
        {
            for (int change = 0; change < 15; change++)
            {
                history.Commit(log, written);
            }

            log.Close();
        }

        // The first files alone would be a valid, older log.
        string last = written.List().Last(name => SegmentStart.NumberOf(name) is not null);
        CrashingFiles damaged = written.WithChangedByte(last, 50, 1);
        DeterministicRandom random = new(1);
        for (int calls = 0; ; calls++)
        {
            CrashingFiles files = damaged.AfterKill();
            files.CallsLeft = calls;
            if (Record.Exception(() => DamagedLog.SetAside(files)) is null)
            {
                Assert.True(calls > 5);
                return;
            }

            foreach (CrashingFiles left in Enumerable.Range(0, 10).Select(_ => files.AfterPowerLoss(random)).Append(files.AfterKill()))
            {
                if (Record.Exception(() => LogRecovery.Run(left)) is StorageDamagedException)
                {
                    DamagedLog.SetAside(left);
                }

                Assert.Null(LogRecovery.Run(left).Log);
                Assert.Equal(damaged.Read(last), left.Read(Path.Combine(DamagedLog.DirectoryName, last)));
            }
        }
    }

    [Fact]
    public async Task A_damaged_log_replaces_no_earlier_one_and_other_files_stay()
    {
        using TemporaryDirectory directory = new();
        await File.WriteAllTextAsync(directory.At("notes.txt"), "mine");
        WriteAheadLog.Open(directory.Path, Small).Dispose();
        WriteAheadLog.Open(directory.Path, Small).Dispose();

        foreach (string[] kept in (string[][])[["00000001.log", "00000002.log", "log.end"], ["00000001.log", "log.end"]])
        {
            byte[] bytes = await File.ReadAllBytesAsync(directory.At("00000001.log"));
            bytes[50] ^= 1;
            await File.WriteAllBytesAsync(directory.At("00000001.log"), bytes);
            Assert.Throws<StorageDamagedException>(() => WriteAheadLog.Open(directory.Path, Small));

            using WriteAheadLog log = WriteAheadLog.Open(directory.Path, Small, replacesDamaged: true);

            Assert.Contains("00000001.log", log.EarlierDamage, StringComparison.Ordinal);
            Assert.Equal(kept, Directory.GetFiles(directory.At("damaged")).Select(Path.GetFileName).Order(StringComparer.Ordinal));
            Assert.Equal(bytes, await File.ReadAllBytesAsync(directory.At("damaged/00000001.log")));

            // With this file, an earlier release let the next damaged log replace it.
            await File.WriteAllBytesAsync(directory.At("damaged/replaced"), []);
        }

        Assert.True(File.Exists(directory.At("damaged-1/00000002.log")));
        Assert.True(File.Exists(directory.At("notes.txt")));
    }

    [Fact]
    public void Three_damaged_logs_that_may_be_needed_stay_and_a_fourth_stops_the_start()
    {
        using TemporaryDirectory directory = new();
        WriteAheadLog.Open(directory.Path, Small).Dispose();
        byte[][] damaged = [DamageAndOpen(), DamageAndOpen(), DamageAndOpen()];

        Assert.Contains("Move them away", Assert.Throws<IOException>(DamageAndOpen).Message, StringComparison.Ordinal);
        Assert.Equal(damaged, ((string[])["damaged-1", "damaged-2", "damaged"]).Select(name => File.ReadAllBytes(directory.At($"{name}/00000001.log"))));

        SetAsideFiles.DeleteLog(directory.At("damaged-1"));
        WriteAheadLog.Open(directory.Path, Small, replacesDamaged: true).Dispose();
        Assert.Equal(damaged[2], File.ReadAllBytes(directory.At("damaged-1/00000001.log")));

        byte[] DamageAndOpen()
        {
            byte[] bytes = File.ReadAllBytes(directory.At("00000001.log"));
            bytes[50] ^= 1;
            File.WriteAllBytes(directory.At("00000001.log"), bytes);
            WriteAheadLog.Open(directory.Path, Small, replacesDamaged: true).Dispose();
            return bytes;
        }
    }

    [Fact]
    public void A_log_of_a_newer_version_is_not_set_aside()
    {
        using TemporaryDirectory directory = new();
        FrameWriter frame = new();
        new SegmentStart(Guid.NewGuid(), 1, 0, Small.SegmentBytes).Write(frame);
        frame.At(FrameHeader.Size, 1)[0] = 99;
        File.WriteAllBytes(directory.At("00000001.log"), [.. frame.Complete(LogFrameKind.Start, 1, 0, 1), .. new byte[Small.SegmentBytes]]);

        StorageDamagedException refusal = Assert.Throws<StorageDamagedException>(() => WriteAheadLog.Open(directory.Path, Small, replacesDamaged: true));

        Assert.Contains("format 99", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(directory.Path));
    }

    [Fact]
    public void A_log_with_an_intact_frame_that_cannot_be_decoded_is_not_set_aside()
    {
        using TemporaryDirectory directory = new();
        FrameWriter start = new(), changes = new();
        new SegmentStart(Guid.NewGuid(), 1, 0, Small.SegmentBytes).Write(start);
        changes.GetSpan(8)[..8].Fill(0xFF);
        changes.Advance(8);
        byte[] bytes = [.. start.Complete(LogFrameKind.Start, 1, 0, 1), .. changes.Complete(LogFrameKind.Changes, 2, 1, 1), .. new byte[Small.SegmentBytes]];
        File.WriteAllBytes(directory.At("00000001.log"), bytes);

        StorageDamagedException refusal = Assert.Throws<StorageDamagedException>(() => WriteAheadLog.Open(directory.Path, Small, replacesDamaged: true));

        Assert.Contains("that this version does not know", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(bytes, File.ReadAllBytes(directory.At("00000001.log")));
    }
}
