using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>
/// Writes as fast as callers can over the connection and measures the time of each write: that of the host together with HTTP.
/// </summary>
internal sealed class HttpLoad(RaftConnection connection, TimeProvider time, TimeSpan duration, int payloadBytes)
{
    /// <summary>Runs this many callers; each waits for one write at a time.</summary>
    public async Task<Web.BenchRow> RunAsync(int callers, CancellationToken cancellation)
    {
        // The first write of each caller opens its connection and is not counted.
        await Task.WhenAll(Enumerable.Range(1, callers).Select(caller => CallAsync(caller, TimeSpan.Zero, cancellation)));
        long started = time.GetTimestamp();
        Caller[] results = await Task.WhenAll(Enumerable.Range(1, callers).Select(caller => CallAsync(caller, duration, cancellation)));
        TimeSpan took = time.GetElapsedTime(started);
        double[] latencies = [.. results.SelectMany(result => result.Microseconds).Order()];
        return new Web.BenchRow(
            callers,
            latencies.Length,
            took > TimeSpan.Zero ? latencies.Length / took.TotalSeconds : 0,
            Percentiles.Of(latencies, 0.50),
            Percentiles.Of(latencies, 0.90),
            Percentiles.Of(latencies, 0.99),
            Percentiles.Of(latencies, 1),
            results.Sum(result => result.Failed),
            GrainCallsPerSecond: null,
            Ratio: null);
    }

    private async Task<Caller> CallAsync(int caller, TimeSpan limit, CancellationToken cancellation)
    {
        // One key per caller: the store stays small however long this runs.
        string key = $"bench-{caller}";
        Write write = new("set", new SetRequest(key, JsonSerializer.SerializeToElement(new string('x', payloadBytes))));
        var microseconds = new List<double>();
        int failed = 0;
        long started = time.GetTimestamp();
        do
        {
            long before = time.GetTimestamp();
            try
            {
                await connection.WriteAsync(write, connection.Timeout, cancellation);
                microseconds.Add(time.GetElapsedTime(before).TotalMicroseconds);
            }
            catch (RequestException error) when (error.Reason
                is RequestFailure.Unknown or RequestFailure.NoLeader or RequestFailure.NotLeader
                    or RequestFailure.Unavailable or RequestFailure.Failed)
            {
                // During an election writes fail; the load continues, and the table shows the failures.
                failed++;
            }
        }
        while (time.GetElapsedTime(started) < limit);

        return new Caller(microseconds, failed);
    }

    private sealed record Caller(List<double> Microseconds, int Failed);
}

internal static class Percentiles
{
    /// <summary>The smallest value that at least this share of the values does not exceed (nearest rank); null without values.</summary>
    /// <param name="sorted">The values in order.</param>
    /// <param name="share">Above 0, to 1.</param>
    public static double? Of(IReadOnlyList<double> sorted, double share) =>
        sorted.Count == 0 ? null : sorted[Math.Clamp((int)Math.Ceiling(share * sorted.Count) - 1, 0, sorted.Count - 1)];
}
