using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Storage.Tests;

/// <summary>
/// A log whose process ends at any call to its files, or whose machine loses power. The next opening finds all acknowledged changes, and
/// all or none of each frame under way.
/// </summary>
[Tier(Tier.Gate)]
public sealed class CrashTests
{
    private const int Lives = 6;

    private static readonly int Runs = LongTests.Count(15, 60, 600);

    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes };

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_crash_at_any_call_loses_nothing_that_was_acknowledged(int seed)
    {
        for (int run = 0; run < Runs; run++)
        {
            Run(DeterministicRandom.Derive((ulong)seed, (ulong)run), Small, mayLoseCommits: false);
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Without_synchronisation_a_crash_leaves_the_state_of_some_moment()
    {
        for (int run = 0; run < Runs; run++)
        {
            Run((ulong)(1_000 + run), Small with { Fsync = FsyncPolicy.Never }, mayLoseCommits: true);
        }
    }

    [Fact]
    public void A_crash_at_every_call_of_one_history()
    {
        int calls = Play(int.MaxValue, takesEffect: false);
        Assert.True(calls > 400, $"only {calls} calls");
        for (int call = 0; call < calls; call++)
        {
            Play(call, takesEffect: call % 2 == 0);
        }
    }

    /// <summary>A disk fails once at any call, the process continues, and then the power fails.</summary>
    [Fact]
    public void Readable_data_does_not_count_as_durable_after_a_failed_synchronisation()
    {
        int calls = PlayOn(int.MaxValue);
        Assert.True(calls > 200, $"only {calls} calls");
        for (int call = 0; call < calls; call++)
        {
            PlayOn(call);
        }
    }

    /// <summary>Continues after a failure as <see cref="WriteAheadLog"/> does: by reading the log again.</summary>
    private static int PlayOn(int callsLeft)
    {
        CrashingFiles files = new() { CallsLeft = callsLeft, GoesOn = true };
        LogHistory history = new(78);
        for (int done = 0; done < 30;)
        {
            SortedDictionary<string, DiskModel> next = history.Streams;
            try
            {
                using SegmentedLog log = SegmentedLog.Open(files, Small);
                history.GoOnFrom(AssertHolds(files, [history.Streams, next], $"call {callsLeft}, going on"));
                for (; done < 30; done++)
                {
                    history.Commit(log, files, models => next = models);
                }
            }
            catch (IOException)
            {
                // The changes under way may count or not. From now on that must not change.
                history.GoOnFrom(AssertHolds(files, [history.Streams, next], $"call {callsLeft}, after the failure"));
            }
        }

        AssertHolds(files.AfterPowerLoss(new DeterministicRandom((ulong)callsLeft)), [history.Streams], $"call {callsLeft}, loss of power");
        return files.Calls;
    }

    private static int Play(int callsLeft, bool takesEffect)
    {
        CrashingFiles files = new() { CallsLeft = callsLeft, LastCallTakesEffect = takesEffect };
        LogHistory history = new(77);
        SortedDictionary<string, DiskModel> next = history.Streams;
        try
        {
            using SegmentedLog log = SegmentedLog.Open(files, Small);
            for (int change = 0; change < 60; change++)
            {
                history.Commit(log, files, models => next = models);
            }

            log.Close();
        }
        catch (IOException)
        {
        }

        DeterministicRandom random = new((ulong)callsLeft);
        AssertHolds(files.AfterPowerLoss(random), [history.Streams, next], $"call {callsLeft}, loss of power");
        AssertHolds(files.AfterKill(), [history.Streams, next], $"call {callsLeft}, kill");
        return files.Calls;
    }

    private static void Run(ulong seed, WriteAheadLogOptions options, bool mayLoseCommits)
    {
        DeterministicRandom random = new(seed);
        LogHistory history = new(seed);
        CrashingFiles files = new();
        List<SortedDictionary<string, DiskModel>> possible = [history.Streams];
        for (int life = 0; life < Lives; life++)
        {
            string name = $"seed {seed}, life {life}";
            files.CallsLeft = random.NextInt32(300);
            files.LastCallTakesEffect = random.Chance(0.5);
            try
            {
                using SegmentedLog log = SegmentedLog.Open(files, options);

                // Everything that the opened log contains must now be durable. Before, the operating system may have shown what was not on
                // the disk.
                possible = [history.Streams];
                while (true)
                {
                    history.Commit(log, files, possible.Add);
                    if (!mayLoseCommits)
                    {
                        possible.RemoveRange(0, possible.Count - 1);
                    }
                }
            }
            catch (IOException)
            {
                bool isKill = random.Chance(0.3);
                files = isKill ? files.AfterKill() : files.AfterPowerLoss(random);
                history.GoOnFrom(AssertHolds(files, possible, $"{name}, {(isKill ? "kill" : "loss of power")}"));
            }
        }
    }

    /// <summary>The files contain one of the possible states.</summary>
    /// <returns>That state.</returns>
    private static SortedDictionary<string, DiskModel> AssertHolds(
        CrashingFiles files, IReadOnlyList<SortedDictionary<string, DiskModel>> possible, string name)
    {
        LogRecovery found = LogRecovery.Run(files);
        SortedDictionary<string, DiskModel>? held = possible.LastOrDefault(models => LogHistory.Holds(found, files, models));
        Assert.True(
            held is not null,
            $"{name}: {LogHistory.Describe(found, files)}; not: {string.Join(" or: ", possible.TakeLast(2).Select(LogHistory.Describe))}");
        return held;
    }
}
