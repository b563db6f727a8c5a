using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Storage.Tests;

/// <summary>A changed byte is not the result of a crash: the log is rejected, unless the byte does not count.</summary>
public sealed class DamageTests
{
    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes };

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_change_of_any_byte_loses_nothing_silently(int seed)
    {
        (CrashingFiles files, LogHistory history) = Written((ulong)seed);
        DeterministicRandom random = new((ulong)seed);
        IReadOnlyList<string> names = files.List();
        int refused = 0;
        for (int i = 0; i < 1_500; i++)
        {
            string name = names[random.NextInt32(names.Count)];
            long offset = random.NextInt64(files.Read(name).Length);
            CrashingFiles damaged = files.WithChangedByte(name, offset, (byte)(1 << random.NextInt32(8)));
            try
            {
                bool holds = LogHistory.Holds(LogRecovery.Run(damaged), damaged, history.Streams);
                Assert.True(holds, $"seed {seed}: byte {offset} of {name} was changed, and something is missing");
            }
            catch (StorageDamagedException refusal)
            {
                refused++;
                Assert.Contains(".", refusal.Message, StringComparison.Ordinal);
                Assert.Matches(@"crashing.*(\.log|\.snapshot) is damaged at byte \d+: |crashing.*\.snapshot", refusal.Message);
                AssertNear(refusal.Message, name, offset);
            }
        }

        Assert.True(refused > 1_000, $"only {refused} of 1,500 changes were refused");
    }

    [Fact]
    public void A_missing_file_is_named()
    {
        (CrashingFiles files, _) = Written(5);
        IReadOnlyList<string> names = files.List();
        Assert.True(names.Count(name => SegmentStart.NumberOf(name) is not null) > 2);

        // The next file has no content yet, and the files themselves also show how far the log goes.
        foreach (string name in names.Where(name => name != LogEnd.Name && !name.EndsWith(".tmp", StringComparison.Ordinal)))
        {
            CrashingFiles without = files.Without(name);
            Exception? refusal = Record.Exception(() => ReadAll(without));
            Assert.True(refusal is StorageDamagedException, $"it was not noticed that {name} is missing of {string.Join(", ", names)}");
            Assert.Contains($"{name} is missing", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_missing_only_file_is_detected_even_after_its_process_was_killed()
    {
        CrashingFiles files = new();
        using (SegmentedLog.Open(files, Small))
        {
        }

        StorageDamagedException refusal = Assert.Throws<StorageDamagedException>(() => LogRecovery.Run(files.Without("00000001.log")));
        Assert.Contains("00000001.log is missing", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_truncated_last_file_is_rejected(bool wasClosed)
    {
        (CrashingFiles files, LogHistory history) = Written(8, wasClosed);
        string last = files.List().Last(name => SegmentStart.NumberOf(name) is not null);
        int length = files.Read(last).Length;
        Assert.True(LogHistory.Holds(LogRecovery.Run(files), files, history.Streams));
        for (int left = 0; left < length; left += 31)
        {
            StorageDamagedException refusal = Assert.Throws<StorageDamagedException>(() => LogRecovery.Run(files.With(last, bytes => bytes[..left])));
            Assert.Contains($"{last} is damaged at byte", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_closed_log_is_rejected_if_the_end_of_its_last_file_was_not_copied()
    {
        (CrashingFiles files, LogHistory history) = Written(8);
        string last = files.List().Last(name => SegmentStart.NumberOf(name) is not null);
        int length = files.Read(last).Length;
        int refused = 0;
        for (int copied = 0; copied < length; copied += 31)
        {
            CrashingFiles partial = files.With(last, bytes => [.. bytes[..copied], .. new byte[length - copied]]);
            try
            {
                Assert.True(LogHistory.Holds(LogRecovery.Run(partial), partial, history.Streams), $"something is missing behind byte {copied}");
            }
            catch (StorageDamagedException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, 10, length / 31);
    }

    [Fact]
    public void Files_of_another_log_are_rejected()
    {
        (CrashingFiles files, _) = Written(6);
        (CrashingFiles others, _) = Written(7);
        string last = files.List().Last(name => SegmentStart.NumberOf(name) is not null);
        CrashingFiles mixed = files.AfterKill();
        using (IStorageFile file = mixed.Open(last))
        {
            file.Write(0, others.Read(others.List().First(name => SegmentStart.NumberOf(name) is not null)));
        }

        Assert.Throws<StorageDamagedException>(() => LogRecovery.Run(mixed));
    }

    private static void ReadAll(CrashingFiles files)
    {
        foreach (StreamState stream in LogRecovery.Run(files).Streams.Values)
        {
            if (stream.Head.Snapshot is { } reference)
            {
                SnapshotFile.Read(files, reference);
            }
        }
    }

    /// <summary>The error names the place of the frame, or of the piece of a snapshot, that contains the byte.</summary>
    private static void AssertNear(string message, string name, long offset)
    {
        Assert.Contains(name, message, StringComparison.Ordinal);
        string digits = new([.. message[(message.IndexOf("at byte ", StringComparison.Ordinal) + 8)..].TakeWhile(char.IsDigit)]);
        Assert.True(long.Parse(digits, System.Globalization.CultureInfo.InvariantCulture) <= offset, $"{message}; it was {offset}");
    }

    /// <summary>A log of several files, closed normally or by a killed process.</summary>
    private static (CrashingFiles Files, LogHistory History) Written(ulong seed, bool isClosed = true)
    {
        CrashingFiles files = new();
        LogHistory history = new(seed);
        using SegmentedLog log = SegmentedLog.Open(files, Small);
        for (int change = 0; change < 100; change++)
        {
            history.Commit(log, files);
        }

        if (isClosed)
        {
            log.Close();
        }

        return (files, history);
    }
}
