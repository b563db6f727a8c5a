using System.Diagnostics;
using System.Numerics;

namespace RaftOrleans.Lab;

/// <summary>Measures committed writes per second from within the host, beside the price of a bare call, by the wall clock.</summary>
internal static class LabBenchmark
{
    public const int MaxCallers = 10_000;

    public const int MaxPayloadBytes = 64 << 10;

    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(500);

    /// <summary>How long <see cref="RunAsync"/> takes at most when it need not wait for answers.</summary>
    public static TimeSpan Duration(TimeSpan time) => (2 * (WarmUp + time)) + (2 * SyncTime(time));

    /// <param name="callers">How many callers; 1 to 10,000.</param>
    /// <param name="time">How long each part is measured; 100 ms to 10 min.</param>
    /// <param name="payloadBytes">Bytes of each value; 1 to 65,536.</param>
    /// <exception cref="LabException">A number is out of range, or there is no such group.</exception>
    public static async Task<BenchmarkRow> RunAsync(
        ILab lab, string group, int callers, TimeSpan time, int payloadBytes, CancellationToken cancellation = default)
    {
        Check(callers is >= 1 and <= MaxCallers, $"callers is {callers}; it must be 1 to {MaxCallers}");
        Check(time >= TimeSpan.FromMilliseconds(100) && time <= TimeSpan.FromMinutes(10), $"time is {time}; it must be 100 ms to 10 min");
        Check(payloadBytes is >= 1 and <= MaxPayloadBytes, $"payload is {payloadBytes} bytes; it must be 1 to {MaxPayloadBytes}");
        ILabGroup target = lab.Group(group);
        await target.GetStatusAsync(cancellation);

        double? bareCalls = null;
        if (lab is IBareCall bare)
        {
            await MeasureAsync(callers, WarmUp, _ => CallAsync(bare), cancellation);
            Measurement calls = await MeasureAsync(callers, time, _ => CallAsync(bare), cancellation);
            bareCalls = calls.PerSecond;
        }

        ReadOnlyMemory<byte>[] commands = [.. Enumerable.Range(0, callers).Select(caller =>
            KeyValueCommand.Set($"bench-{caller}", $"\"{new string('x', payloadBytes)}\""))];
        await MeasureAsync(callers, WarmUp, WriteAsync, cancellation);

        // Before and after, because a disk that others use, too, is not the same all the time.
        LatencyHistogram syncs = new();
        await AddSyncsAsync(lab, SyncTime(time), syncs);
        Measurement writes = await MeasureAsync(callers, time, WriteAsync, cancellation);
        await AddSyncsAsync(lab, SyncTime(time), syncs);
        return new BenchmarkRow(
            callers,
            writes.Times.Count,
            writes.PerSecond,
            writes.Times.Percentile(0.5),
            writes.Times.Percentile(0.9),
            writes.Times.Percentile(0.99),
            writes.Times.Percentile(1),
            writes.Failed,
            bareCalls)
        {
            BareSync = syncs.Count == 0 ? null : syncs.Percentile(0.5),
        };

        async ValueTask<bool> WriteAsync(int caller)
        {
            ProposalAnswer answer = await target.ProposeAsync(commands[caller], cancellation: cancellation);
            return answer.Outcome == ProposalOutcome.Applied;
        }

        async ValueTask<bool> CallAsync(IBareCall call)
        {
            await call.CallAsync(group);
            return true;
        }
    }

    private static TimeSpan SyncTime(TimeSpan time) => time / 4;

    private static async Task AddSyncsAsync(ILab lab, TimeSpan time, LatencyHistogram syncs)
    {
        if (lab is IBareSync disk && await disk.MeasureSyncsAsync(time) is { } times)
        {
            foreach (TimeSpan sync in times)
            {
                syncs.Add(sync);
            }
        }
    }

    private static void Check(bool holds, string message)
    {
        if (!holds)
        {
            throw new LabException(LabFailure.Invalid, message);
        }
    }

    private static async Task<Measurement> MeasureAsync(
        int callers, TimeSpan time, Func<int, ValueTask<bool>> call, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        Caller[] all = [.. Enumerable.Range(0, callers).Select(number => new Caller(number, call))];
        await Task.WhenAll(all.Select(caller => Task.Run(() => caller.RunAsync(start, time, cancellation), cancellation)));
        TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
        LatencyHistogram times = new();
        foreach (Caller caller in all)
        {
            times.Add(caller.Times);
        }

        return new Measurement(times, all.Sum(caller => caller.Failed), elapsed);
    }

    private sealed class Caller(int number, Func<int, ValueTask<bool>> call)
    {
        public LatencyHistogram Times { get; } = new();

        public long Failed { get; private set; }

        public async Task RunAsync(long start, TimeSpan time, CancellationToken cancellation)
        {
            long before = Stopwatch.GetTimestamp();
            while (Stopwatch.GetElapsedTime(start, before) < time && !cancellation.IsCancellationRequested)
            {
                bool isDone = await call(number);
                long after = Stopwatch.GetTimestamp();
                if (isDone)
                {
                    Times.Add(Stopwatch.GetElapsedTime(before, after));
                }
                else
                {
                    Failed++;
                }

                before = after;
            }
        }
    }

    private sealed record Measurement(LatencyHistogram Times, long Failed, TimeSpan Time)
    {
        public double PerSecond => Times.Count / Time.TotalSeconds;
    }
}

/// <summary>The results of a <see cref="LabBenchmark"/> with one number of callers, by the wall clock.</summary>
/// <param name="Callers">How many callers wrote at the same time, each waiting for its answer before the next write.</param>
/// <param name="Writes">Committed writes in the time measured.</param>
/// <param name="Median">Half of the writes took no longer.</param>
/// <param name="P90">Nine of ten took no longer.</param>
/// <param name="P99">99 of 100 took no longer.</param>
/// <param name="Failed">Writes that were not acknowledged.</param>
/// <param name="BareCallsPerSecond">Calls per second that do nothing, with as many callers, in the same run; null in a world without calls.</param>
internal sealed record BenchmarkRow(
    int Callers,
    long Writes,
    double WritesPerSecond,
    TimeSpan Median,
    TimeSpan P90,
    TimeSpan P99,
    TimeSpan Max,
    long Failed,
    double? BareCallsPerSecond)
{
    /// <summary>Half of the disk's own synchronised writes, in the same run, took no longer; null where nodes write to no file.</summary>
    public TimeSpan? BareSync { get; init; }

    /// <summary>Committed writes per bare call; null in a world without calls.</summary>
    public double? Ratio => WritesPerSecond / BareCallsPerSecond;
}

/// <summary>Counts times from 1 microsecond on in buckets that are 3 % wide, at almost no cost. Not thread-safe.</summary>
internal sealed class LatencyHistogram
{
    private const int SubBits = 5;
    private readonly long[] _counts = new long[(64 - SubBits) << SubBits];

    public long Count { get; private set; }

    public void Add(TimeSpan time)
    {
        _counts[BucketOf((ulong)Math.Max(time.Ticks, 0))]++;
        Count++;
    }

    public void Add(LatencyHistogram other)
    {
        for (int i = 0; i < _counts.Length; i++)
        {
            _counts[i] += other._counts[i];
        }

        Count += other.Count;
    }

    /// <summary>The time that this share of all times does not exceed; zero where none was counted.</summary>
    /// <param name="share">0 to 1.</param>
    public TimeSpan Percentile(double share)
    {
        long left = (long)Math.Ceiling(Count * share);
        for (int bucket = 0; bucket < _counts.Length; bucket++)
        {
            left -= _counts[bucket];
            if (left <= 0 && Count > 0)
            {
                return TimeSpan.FromTicks((long)UpperEndOf(bucket));
            }
        }

        return TimeSpan.Zero;
    }

    private static int BucketOf(ulong ticks)
    {
        if (ticks < 1 << SubBits)
        {
            return (int)ticks;
        }

        int shift = BitOperations.Log2(ticks) - SubBits;
        return ((shift + 1) << SubBits) + (int)((ticks >> shift) & ((1 << SubBits) - 1));
    }

    private static ulong UpperEndOf(int bucket)
    {
        int shift = (bucket >> SubBits) - 1;
        ulong sub = (ulong)bucket & ((1 << SubBits) - 1);
        return shift < 0 ? sub : ((sub + (1 << SubBits) + 1) << shift) - 1;
    }
}
