using System.Diagnostics;

namespace RaftOrleans.SideBySide;

/// <summary>What the callers of all places have done.</summary>
internal sealed record Outcome(double Seconds, Tally[] Tallies)
{
    public long Calls => Tallies.Sum(static tally => (long)tally.Latencies.Length) / sizeof(float);

    public long Failed => Tallies.Sum(static tally => tally.Failed);

    public string? Failure => Tallies.Select(static tally => tally.Failure).FirstOrDefault(static failure => failure is not null);
}

/// <summary>Spreads a job over the places of a system. Each place has its own keys, unless the call says otherwise.</summary>
internal static class Loads
{
    /// <summary>The keys of <see cref="StoreAsync"/> are beyond those of all rows.</summary>
    public const long FirstStoredKey = 1_000_000_000;

    private const int PreparingCallers = 48;
    private const int StoringCallers = 256;

    /// <summary>The states that each silo stores in one job, so that no job runs into the workers' timeout.</summary>
    private const int StoringStep = 10_000;

    private const double WarmUpSliceSeconds = 1;

    /// <summary>The code is warm when all workers together compile fewer methods in a slice. Timers keep the number above zero.</summary>
    private const int FewMethods = 30;

    public static async Task<Outcome> RunAsync(this Contender system, Job job)
    {
        List<Place> places = system.Places;
        if (job.Callers >= places.Count)
        {
            Tally[] together = await Task.WhenAll(places.Select((place, i) =>
                place.AskAsync<Tally>(Question.Run, job with { Callers = (job.Callers + i) / places.Count })));
            return new Outcome(together.Max(static tally => tally.Seconds), together);
        }

        // The caller visits each place, because a call is faster where the leader is.
        List<Tally> inTurn = [];
        foreach (Place place in places)
        {
            inTurn.Add(await place.AskAsync<Tally>(Question.Run, job with { Seconds = job.Seconds / places.Count }));
        }

        return new Outcome(inTurn.Sum(static tally => tally.Seconds), [.. inTurn]);
    }

    public static async Task<PacedCall[]> PaceAsync(this IReadOnlyList<Place> places, Job job)
    {
        Job share = job with { CallsPerSecond = job.CallsPerSecond / places.Count };
        PacedCall[][] calls = await Task.WhenAll(places.Select(place => place.AskAsync<PacedCall[]>(Question.Pace, share)));
        return [.. calls.SelectMany(static own => own)];
    }

    /// <summary>Writes each key once, so that grains are active and reads find values.</summary>
    public static Task PrepareAsync(this Contender system, Job job) => system.RunAsync(job with
    {
        Call = PreparationOf(job.Call),
        Callers = system is FloorProcesses ? 1 : PreparingCallers,
        Seconds = null,
    });

    /// <summary>Stores states of 1 KB without activating their grains.</summary>
    public static async Task StoreAsync(this Contender system, int states)
    {
        for (int stored = 0; stored < states; stored += Contender.Three * StoringStep)
        {
            int keys = Math.Min(StoringStep, (states - stored + Contender.Three - 1) / Contender.Three);
            await system.RunAsync(
                new Job(Call.StoreState, Row.SmallState.Bytes, keys) { FirstKey = FirstStoredKey + stored, Callers = StoringCallers });

            // Millions of single writes would take a database half an hour.
            if (system is PostgreSqlSilos { Server: { } server })
            {
                await server.RepeatStateAsync(FirstStoredKey, FirstStoredKey + states - 1);
                return;
            }
        }
    }

    /// <summary>Runs the jobs in turn until the JIT compiler has optimized their code.</summary>
    public static async Task WarmUpAsync(this Contender system, IReadOnlyList<Job> jobs, double maxSeconds)
    {
        IEnumerable<Job> repeating = jobs.Where(static job => job.Call is not Call.Activate);
        foreach (Job job in repeating.DistinctBy(static job => job with { Call = PreparationOf(job.Call), Callers = 1 }))
        {
            await system.PrepareAsync(job);
            if (job.Call is Call.WriteShared)
            {
                // A silo's first call of a grain asks the directory, which would add a round trip to the early rounds.
                Job all = job with { Keys = Contender.Three * job.Keys, Callers = PreparingCallers, Seconds = null };
                await Task.WhenAll(system.Workers.Select(worker => worker.AskAsync<Tally>(Question.Run, all)));
            }
        }

        // One calm slice may only be the pause between two tiers of compilation.
        int needed = Math.Max(2, jobs.Count);
        int calm = 0;
        Stopwatch clock = Stopwatch.StartNew();
        for (int slice = 0; calm < needed && clock.Elapsed.TotalSeconds < maxSeconds; slice++)
        {
            long before = await system.CountCompiledMethodsAsync();
            await system.RunAsync(jobs[slice % jobs.Count] with { Seconds = WarmUpSliceSeconds });
            calm = await system.CountCompiledMethodsAsync() - before < FewMethods ? calm + 1 : 0;
        }

        string state = calm < needed ? "still compiling" : "warm";
        await Console.Error.WriteLineAsync($"{system.Title} is {state} after {clock.Elapsed.TotalSeconds:F0} s");
    }

    private static Call PreparationOf(Call call) => call switch { Call.Get => Call.Put, Call.ReadState => Call.WriteState, _ => call };

    private static Task<T> AskAsync<T>(this Place place, Question question, Job job) =>
        place.Worker.AskAsync<T>(question, job with { Member = place.Member, FirstKey = job.FirstKey + ((long)place.Member * job.Keys) });
}
