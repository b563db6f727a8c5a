using System.Diagnostics;
using System.Runtime.InteropServices;

namespace RaftOrleans.SideBySide;

/// <summary>Makes the calls of a job inside a worker, and times each.</summary>
internal static class Callers
{
    /// <summary>Callers that fail at once would take the processor from the system's recovery.</summary>
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(10);

    /// <summary>Random letters and digits, so that no system gains much by compression.</summary>
    public static string Value(int length) =>
        Random.Shared.GetString("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz", length);

    public static async Task<Tally> RunAsync(Job job, Func<long, Task> call)
    {
        long failed = 0;
        string? failure = null;
        int callers = Math.Min(job.Callers, job.Keys);
        Stopwatch clock = Stopwatch.StartNew();
        List<float>[] latencies = await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(() => CallAsync(caller))));
        double seconds = clock.Elapsed.TotalSeconds;
        float[] all = [.. latencies.SelectMany(static own => own)];
        return new Tally(seconds, MemoryMarshal.AsBytes(all.AsSpan()).ToArray(), failed, failure);

        async Task<List<float>> CallAsync(int caller)
        {
            List<float> own = [];
            for (int key = caller; job.Seconds is { } length ? clock.Elapsed.TotalSeconds < length : key < job.Keys; key += callers)
            {
                key = key < job.Keys ? key : caller;
                long began = Stopwatch.GetTimestamp();
                try
                {
                    await call(job.FirstKey + key);
                    own.Add((float)Stopwatch.GetElapsedTime(began).TotalMilliseconds);
                }
                catch (Exception error) when (job.Seconds is not null)
                {
                    Interlocked.Increment(ref failed);
                    failure ??= WorkerPipes.Describe(error);
                    await Task.Delay(PauseAfterFailure);
                }
            }

            return own;
        }
    }

    public static async Task<PacedCall[]> PaceAsync(Job job, Func<long, Task> call)
    {
        List<Task<PacedCall>> calls = [];
        double start = PacedCall.Now;
        for (int number = 0; number < job.Seconds * job.CallsPerSecond; number++)
        {
            double due = start + (number * 1000.0 / job.CallsPerSecond);
            while (due - PacedCall.Now is > 0 and var early)
            {
                await Task.Delay((int)Math.Ceiling(early));
            }

            calls.Add(CallAsync(job.FirstKey + (number % job.Keys), due));
        }

        return await Task.WhenAll(calls);

        async Task<PacedCall> CallAsync(long key, double due)
        {
            double began = PacedCall.Now;
            try
            {
                await call(key);
                return new PacedCall(due, began, PacedCall.Now, null);
            }
            catch (Exception error)
            {
                return new PacedCall(due, began, PacedCall.Now, WorkerPipes.Describe(error));
            }
        }
    }
}
