using System.Diagnostics;
using static RaftOrleans.SideBySide.Markdown;

namespace RaftOrleans.SideBySide;

/// <summary>The latency of a write, the memory of a silo and the time of a restart, as Raft grain storage fills with states.</summary>
internal static class GrowthTable
{
    private const int FillingCallers = 256;

    /// <summary>Filling proceeds in steps of this many states for each silo, so that no step runs into the workers' timeout.</summary>
    private const int FillingStep = 10_000;

    private const double Megabyte = 1 << 20;

    private static readonly Job Writes = Row.SmallState with { Callers = 16 };

    public static async Task WriteAsync(Workspace workspace, string engine, int[] sizes, double seconds, double warmUpSeconds)
    {
        Contender system = new RaftSilos(workspace, Catalog.Raft, Role.RaftStorage, election: null, $"Raft:Engine={engine}");
        if (!await system.TryStartAsync())
        {
            return;
        }

        // A few writes load the code, so that it does not count as the memory of states.
        await system.PrepareAsync(Writes with { Keys = 16 });
        Memory empty = await MeasureMemoryAsync(system);

        // The first line has only the states of the grains that write.
        int stored = Contender.Three * Writes.Keys;
        List<Step> steps = [];
        foreach (int size in sizes.Prepend(stored).Distinct().Order())
        {
            // Each size ends with a restart, after which the silos compile their code again.
            await system.WarmUpAsync([Writes], warmUpSeconds);
            while (stored < size)
            {
                int keys = Math.Min(FillingStep, (size - stored + Contender.Three - 1) / Contender.Three);
                await system.RunAsync(new Job(Call.StoreState, Writes.Bytes, keys) { FirstKey = stored, Callers = FillingCallers });
                stored += Contender.Three * keys;
            }

            await Console.Error.WriteLineAsync($"{size:N0} states are stored");
            steps.Add(await MeasureAsync(system, size, seconds));
        }

        Write(engine, steps, empty, seconds);
    }

    private static async Task<Step> MeasureAsync(Contender system, int states, double seconds)
    {
        GroupWatch watch = await GroupWatch.StartAsync(system);
        List<Outcome> slices = [];
        Stopwatch clock = Stopwatch.StartNew();
        await watch.RepeatAsync(
            async () => slices.Add(await system.RunAsync(Writes with { Seconds = GroupWatch.SliceSeconds })),
            () => clock.Elapsed.TotalSeconds >= seconds);

        Outcome all = new(slices.Sum(static slice => slice.Seconds), [.. slices.SelectMany(static slice => slice.Tallies)]);
        return new Step(states, all, Sample.OfLatencies(all.Tallies), watch, await MeasureMemoryAsync(system), await RestartAsync(system));
    }

    private static async Task<Restart> RestartAsync(Contender system)
    {
        Stopwatch clock = Stopwatch.StartNew();
        await system.RestartSilosAsync();
        await system.UntilAsync("writes", async () => (await system.RunAsync(Writes with { Keys = 16 })).Failed == 0);
        return new Restart(clock.Elapsed.TotalSeconds, await MeasureMemoryAsync(system));
    }

    /// <summary>Reads the resident memory first, because the collection that finds the live heap may lower it.</summary>
    private static async Task<Memory> MeasureMemoryAsync(Contender system)
    {
        Process[] silos = [.. system.Members.Select(static member => member.Process)];
        Array.ForEach(silos, static silo => silo.Refresh());
        double resident = silos.Average(static silo => silo.WorkingSet64);
        double peak = silos.Max(static silo => silo.PeakWorkingSet64);
        List<long> heaps = [];
        foreach (Worker silo in system.Workers)
        {
            heaps.Add(await silo.AskAsync<long>(Question.LiveHeap));
        }

        return new Memory(resident, peak, heaps.Average());
    }

    private static void Write(string engine, List<Step> steps, Memory empty, double seconds)
    {
        Head(
            $"`WriteStateAsync` of 1 KB by {Writes.Callers} callers for {seconds} s at each size, with the engine {engine}.",
            [],
            "states", "calls/s", "p50, ms", "p99, ms", "longest, ms", "snapshots of each node", "new terms", "failed");
        foreach ((int states, Outcome outcome, Sample latencies, GroupWatch watch, _, _) in steps)
        {
            Line(
                $"{states:N0}", Figure(outcome.Calls / outcome.Seconds, 0), Figure(latencies.Median, 2), Figure(latencies.Percentile(99), 1),
                Figure(latencies.Max, 0), $"{watch.Snapshots}", $"{watch.NewTerms}", $"{outcome.Failed:N0}");
        }

        Notes([.. steps.Where(static step => step.Outcome.Failed > 0).Select(static step => $"{step.States:N0}: {step.Outcome.Failure}")]);
        Head(
            "The memory of one silo after these writes. The last two columns are bytes beyond the empty silo for each byte of state.",
            [],
            "states", "resident, MB", "peak, MB", "live heap, MB", "resident per byte", "live heap per byte");
        foreach ((int states, Memory memory) in steps.Select(static step => (step.States, step.Memory)).Prepend((0, empty)))
        {
            // With few states, the difference is compiled code and logs.
            double bytes = states > steps[0].States ? (double)states * Writes.Bytes : double.NaN;
            Line(
                $"{states:N0}", Figure(memory.Resident / Megabyte, 0), Figure(memory.Peak / Megabyte, 0), Figure(memory.Heap / Megabyte, 0),
                Figure((memory.Resident - empty.Resident) / bytes, 2), Figure((memory.Heap - empty.Heap) / bytes, 2));
        }

        Head("From `kill -9` of all silos until each writes again.", [], "states", "restart, s", "resident, MB", "peak, MB");
        foreach ((int states, (double restart, Memory memory)) in steps.Select(static step => (step.States, step.Restart)))
        {
            Line($"{states:N0}", Figure(restart, 1), Figure(memory.Resident / Megabyte, 0), Figure(memory.Peak / Megabyte, 0));
        }
    }

    private sealed record Memory(double Resident, double Peak, double Heap);

    private sealed record Restart(double Seconds, Memory Memory);

    private sealed record Step(int States, Outcome Outcome, Sample Latencies, GroupWatch Watch, Memory Memory, Restart Restart);
}
