using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Storage.Tests;

public sealed class ReclaimingTests
{
    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes };

    [Fact]
    public void The_log_of_a_stream_that_compacts_stays_small_although_others_are_idle()
    {
        CrashingFiles files = new();
        using SegmentedLog log = SegmentedLog.Open(files, Small);
        log.Stage(Appended("idle", 1, 3, 0));
        log.Commit();
        int most = 0;
        for (int i = 0; i < 2_000; i++)
        {
            log.Stage(Appended("busy", 1 + (i * 5L), 5, i * 5L));
            log.Commit();
            most = Math.Max(most, files.List().Count);
        }

        Assert.InRange(most, 3, 20);
        LogRecovery found = LogRecovery.Run(files);
        Assert.Equal([1L, 2, 3], found.Streams["idle"].Entries().Select(entry => entry.Index));
        Assert.Equal([9_996L, 9_997, 9_998, 9_999, 10_000], found.Streams["busy"].Entries().Select(entry => entry.Index));
    }

    [Fact]
    public void A_log_that_has_become_quiet_keeps_at_most_one_file_of_dead_data()
    {
        CrashingFiles files = new();
        using SegmentedLog log = SegmentedLog.Open(files, Small);
        log.Stage(Appended("idle", 1, 3, 0));
        for (int i = 0; CountSegments() < 4; i++)
        {
            log.Stage(Appended("busy", 1 + i, 1, i));
            log.Commit();
        }

        Assert.Equal((4, 2), (Reclaim(), Reclaim()));
        Assert.Equal(3, LogRecovery.Run(files).Streams["idle"].Entries().Count);

        int CountSegments() => files.List().Count(static name => SegmentStart.NumberOf(name) is not null);

        int Reclaim()
        {
            log.ReclaimSoon();
            log.Commit();
            return CountSegments();
        }
    }

    [Fact]
    public void Reclaiming_ends_although_the_names_of_the_streams_fill_several_files()
    {
        CrashingFiles files = new();
        using SegmentedLog log = SegmentedLog.Open(files, Small);
        for (int i = 0; i < 200; i++)
        {
            log.Stage(Appended($"{i,200}", 1, 1, 0));
        }

        for (int round = 0; round < 4; round++)
        {
            log.ReclaimSoon();
            log.Commit();
            log.Stage(Appended("busy", 1 + round, 1, round));
            log.Commit();
        }

        Assert.Equal(201, LogRecovery.Run(files).Streams.Count);
        Assert.InRange(files.List().Count, 1, 10);
    }

    [Fact]
    public void Live_data_is_not_rewritten_repeatedly()
    {
        CrashingFiles files = new();
        using SegmentedLog log = SegmentedLog.Open(files, Small);
        long frames = 0;
        for (int i = 0; i < 2_000; i++)
        {
            log.Stage(Appended("growing", 1 + (i * 5L), 5, 0));
            log.Commit();
        }

        long bytes = files.List().Sum(name => (long)files.Read(name).Length);
        LogRecovery found = LogRecovery.Run(files);
        frames = found.Frames;
        Assert.Equal(10_000, found.Streams["growing"].Log.LastIndex);

        // There is one frame for each commit and one start for each file; hardly any streams were rewritten.
        Assert.InRange(frames, 2_000, 2_000 + (2 * bytes / Small.SegmentBytes));
    }

    [Fact]
    public void Repeated_restarts_leave_no_files()
    {
        CrashingFiles files = new();
        for (int life = 0; life < 100; life++)
        {
            using SegmentedLog log = SegmentedLog.Open(files, Small);
            log.Stage(Appended("one", 1 + life, 1, life));
            log.Commit();
            log.Close();
        }

        Assert.InRange(files.List().Count, 1, 25);
    }

    [Fact]
    public void A_frame_may_be_larger_than_a_file()
    {
        CrashingFiles files = new();
        using SegmentedLog log = SegmentedLog.Open(files, Small);
        log.Stage(Appended("one", 1, 3, 0));
        log.Commit();
        log.Stage(new StreamChange("one", new StreamHead(1, 0, default, default, 4, null))
        {
            Entries = [new LogEntry[] { new(4, 1, default, EntryKind.Command, new byte[50_000]) }],
        });
        log.Commit();
        log.Stage(Appended("one", 5, 3, 0));
        log.Commit();

        Assert.Equal(7, LogRecovery.Run(files).Streams["one"].Log.LastIndex);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(100_000, 1.0, 1.3)]
    [InlineData(10_000, 2.0, 2.4)]
    public void Only_the_files_of_small_frames_are_filled_first_and_all_survive_a_loss_of_power(int bytes, double minWrites, double maxWrites)
    {
        const int total = 2_000_000;
        CrashingFiles files = new();
        using SegmentedLog log = SegmentedLog.Open(files, new WriteAheadLogOptions { SegmentBytes = 256 << 10 });
        for (int index = 1; index <= total / bytes; index++)
        {
            log.Stage(new StreamChange("one", new StreamHead(1, 0, default, default, index, null))
            {
                Entries = [new LogEntry[] { new(index, 1, default, EntryKind.Command, new byte[bytes]) }],
            });
            log.Commit();
            log.Prepare();
            if (index % (total / bytes / 10) == 0)
            {
                Assert.Equal(index, LogRecovery.Run(files.AfterPowerLoss(new DeterministicRandom((ulong)index))).Streams["one"].Log.LastIndex);
            }
        }

        Assert.InRange((double)files.WrittenBytes / total, minWrites, maxWrites);
    }

    private static StreamChange Appended(string stream, long from, int count, long baseIndex)
    {
        LogEntry[] entries = [.. Enumerable.Range(0, count).Select(i =>
            new LogEntry(from + i, 1, default, EntryKind.Command, new byte[20]))];
        LogPosition start = baseIndex == 0 ? LogPosition.Start : new LogPosition(baseIndex, 1);
        return new StreamChange(stream, new StreamHead(1, 0, default, start, from + count - 1, null)) { Entries = [entries] };
    }
}
