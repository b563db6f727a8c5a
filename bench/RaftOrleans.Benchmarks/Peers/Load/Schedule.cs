using System.Diagnostics;
using System.Runtime;

namespace RaftOrleans.Benchmarks;

/// <summary>Runs callers that each wait for one write before they make the next.</summary>
internal sealed class Schedule(TimeSpan time, int runs, CancellationToken cancellation)
{
    private const int MaxWarmUpRuns = 14;

    /// <summary>The code is warm when a run compiles fewer methods than this. Timers keep the number above zero.</summary>
    private const int FewMethods = 30;

    /// <summary>Runs each contender until the JIT compiler has optimized its code.</summary>
    public async Task WarmUpAsync(IReadOnlyList<Write> contenders, int callers)
    {
        foreach (Write write in contenders)
        {
            // One calm run may only be the pause between two tiers of compilation.
            for (int run = 0, calmRuns = 0; run < MaxWarmUpRuns && calmRuns < 2; run++)
            {
                long compiled = JitInfo.GetCompiledMethodCount();
                await RunAsync(write, callers);
                calmRuns = JitInfo.GetCompiledMethodCount() - compiled < FewMethods ? calmRuns + 1 : 0;
            }
        }
    }

    /// <summary>The contenders take turns, so that a slow moment of the machine hits all of them.</summary>
    public async Task<Throughput[]> MeasureAsync(IReadOnlyList<Write> contenders, int callers)
    {
        Throughput[] results = [.. contenders.Select(static _ => new Throughput())];
        for (int run = 0; run < runs; run++)
        {
            for (int turn = 0; turn < contenders.Count; turn++)
            {
                int next = (run + turn) % contenders.Count;
                results[next].Add(await RunAsync(contenders[next], callers));
            }
        }

        return results;
    }

    public override string ToString() =>
        $"Committed writes of {Workload.Payload.Length} bytes a second on {Environment.ProcessorCount} cores:"
        + $" the median (lowest to highest) of {runs} runs of {time.TotalSeconds} s.";

    private async Task<(double Rate, long Failed)> RunAsync(Write write, int callers)
    {
        // No contender pays for the garbage of the one before.
        GC.Collect();
        Stopwatch clock = Stopwatch.StartNew();
        (long Committed, long Failed)[] counts = await Task
            .WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(() => CallAsync(caller), cancellation)))
            .WaitAsync(time + Workload.Patience, CancellationToken.None);
        return (counts.Sum(static count => count.Committed) / clock.Elapsed.TotalSeconds, counts.Sum(static count => count.Failed));

        async Task<(long, long)> CallAsync(int caller)
        {
            (long committed, long failed) = (0, 0);
            while (clock.Elapsed < time)
            {
                cancellation.ThrowIfCancellationRequested();
                if (await write(caller))
                {
                    committed++;
                }
                else
                {
                    // Callers that fail at once would take the processor from the election.
                    failed++;
                    await Task.Delay(10, cancellation);
                }
            }

            return (committed, failed);
        }
    }
}
