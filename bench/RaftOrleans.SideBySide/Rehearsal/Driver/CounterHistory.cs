using RaftOrleans.Verification;

namespace RaftOrleans.Rehearsal;

/// <summary>Reads the typed counters beside the load, and checks that these reads and the commands in the journals are linearizable.</summary>
/// <remarks>All processes share the monotonic clock of the machine, so their times compare.</remarks>
internal sealed class CounterHistory(int groups)
{
    private static readonly TimeSpan ReadPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromMinutes(2);

    private readonly List<Operation> _reads = [];

    public int Reads => _reads.Count;

    /// <summary>Reads through any silo that runs, until a task has completed.</summary>
    /// <returns>A line for each read that failed on a silo that stayed.</returns>
    public async Task<List<string>> ReadAsync(Cluster cluster, Task until)
    {
        List<string> failures = [];
        for (; !until.IsCompleted; await Task.Delay(ReadPause))
        {
            if (cluster.Up is not [_, ..] silos)
            {
                continue;
            }

            Silo silo = silos[Random.Shared.Next(silos.Length)];
            (Life life, string key, double began) = (silo.Lives[^1], Calls.GroupName(Random.Shared.Next(groups)), Machine.Seconds);
            try
            {
                long[] counts = await life.Worker.SendAsync<long[]>(new Order(Question.Read, [key], CallKind.Command));
                _reads.Add(Begin(OperationFunction.Read, key, began) with { Return = Microseconds(Machine.Seconds), Output = ValueOf(counts[0]) });
            }
            catch (BenchmarkException failure)
            {
                failures.AddRange(life.StoppedAt is null ? [$"A read of {key} failed: {failure.Message}"] : []);
            }
        }

        return failures;
    }

    /// <returns>Why the history is not known to be linearizable; null if it is.</returns>
    public string? Check(Ledger ledger)
    {
        double end = Machine.Seconds + CheckTimeout.TotalSeconds;
        IEnumerable<Operation> commands = ledger.Calls.Where(static call => call.Kind is CallKind.Command).GroupBy(static call => call.Key).SelectMany(Convert);
        LinearizabilityResult result = LinearizabilityChecker.Check(
            new OperationHistory([.. commands, .. _reads]), new LinearizabilityOptions { OutOfBudget = () => Machine.Seconds > end });
        return result.Verdict switch
        {
            LinearizabilityVerdict.Linearizable => null,
            LinearizabilityVerdict.NotLinearizable => $"The history is not linearizable: {result.Violation}",
            _ => $"The checker has given up: {result.UnknownReason}.",
        };
    }

    /// <summary>
    /// An increment that returns n swaps n - 1 for n. One without an answer can stand for any count that no call has returned. The earliest of these calls takes
    /// the lowest count, which is never worse than another choice.
    /// </summary>
    private static IEnumerable<Operation> Convert(IGrouping<string, CallRecord> calls)
    {
        HashSet<long> answered = [.. calls.Select(static call => call.Count).OfType<long>()];
        IEnumerable<long> unclaimed = Enumerable.Range(1, calls.Count()).Select(static count => (long)count).Where(count => !answered.Contains(count));
        return calls.Where(static call => call.Count is null).OrderBy(static call => call.Began)
            .Zip(unclaimed, static (call, count) => Swap(call, count) with { Outcome = OperationOutcome.Info })
            .Concat(calls.Where(static call => call.Count is not null).Select(static call => Swap(call, call.Count!.Value) with { Return = Microseconds(call.Ended!.Value) }));
    }

    private static Operation Swap(CallRecord call, long count) => Begin(OperationFunction.Cas, call.Key, call.Began) with { From = ValueOf(count - 1), Value = ValueOf(count) };

    private static Operation Begin(OperationFunction function, string key, double began) =>
        new() { Client = 0, Function = function, Key = key, Call = Microseconds(began), Outcome = OperationOutcome.Ok };

    /// <summary>The checker's keys are absent at first.</summary>
    private static string? ValueOf(long count) => count == 0 ? null : $"{count}";

    private static long Microseconds(double seconds) => (long)(seconds * TimeSpan.MicrosecondsPerSecond);
}
