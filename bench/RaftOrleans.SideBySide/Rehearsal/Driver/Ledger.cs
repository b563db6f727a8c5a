using System.Text.Json;

namespace RaftOrleans.Rehearsal;

/// <summary>All calls in the journals of a cluster's silos. Read it when the load has ended.</summary>
internal sealed class Ledger
{
    private const int ReadsAtOnce = 100;

    private readonly List<CallRecord> _calls = [];
    private readonly List<CallRecord> _failures = [];

    public Ledger(Cluster cluster)
    {
        foreach (Life life in cluster.Silos.SelectMany(static silo => silo.Lives).Where(static life => life.HasStarted))
        {
            // A kill may have cut the last line.
            CallRecord[] calls =
            [
                .. File.ReadAllText(life.Journal).Split('\n').SkipLast(1)
                    .Select(static line => JsonSerializer.Deserialize<CallRecord>(line)!)
                    .GroupBy(static call => call.Number, static (_, lines) => lines.Last()),
            ];
            _calls.AddRange(calls);
            _failures.AddRange(calls.Where(call => call.Failure is not null && !(call.Ended >= life.StoppedAt)));
        }
    }

    public IReadOnlyList<CallRecord> Calls => _calls;

    /// <summary>The calls that failed on silos that stayed. The end of its own process may cut a call off.</summary>
    public IReadOnlyList<CallRecord> Failures => _failures;

    /// <summary>Counts failures by their exception, with one example each.</summary>
    public static IEnumerable<string> Describe(IEnumerable<CallRecord> failures) => failures
        .GroupBy(static call => (call.Kind, Exception: call.Failure!.Split(':')[0]))
        .Select(static same => $"{same.Count()} failed ({same.Key.Kind}), such as {same.First().Failure}");

    /// <summary>Reads every key, and compares its count with what the calls were told.</summary>
    /// <returns>A line for each key that has lost or doubled a call.</returns>
    public async Task<List<string>> ReadBackAsync(Silo silo)
    {
        List<string> violations = [];
        foreach (IGrouping<CallKind, CallRecord> kind in _calls.GroupBy(static call => call.Kind))
        {
            foreach (IGrouping<string, CallRecord>[] keys in kind.GroupBy(static call => call.Key).Chunk(ReadsAtOnce))
            {
                long[] counts = await silo.AskAsync<long[]>(new Order(Question.Read, Array.ConvertAll(keys, static key => key.Key), kind.Key));
                violations.AddRange(keys.Zip(counts, Judge).OfType<string>());
            }
        }

        return violations;
    }

    /// <summary>A call without an acknowledgement may count once or not at all.</summary>
    private static string? Judge(IGrouping<string, CallRecord> calls, long count)
    {
        long[] answers = [.. calls.Select(static call => call.Count).OfType<long>()];
        string? violation = answers.Distinct().Count() < answers.Length ? "two calls were acknowledged with the same count, so one was lost"
            : count < answers.DefaultIfEmpty().Max() ? $"its count is {count}, but {answers.Max()} was acknowledged"
            : count > calls.Count() ? $"its count is {count} after only {calls.Count()} calls"
            : null;
        return violation is null ? null : $"{calls.First().Kind} {calls.Key}: {violation}.";
    }
}
