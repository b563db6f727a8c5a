using System.Globalization;

namespace RaftOrleans.Lab;

/// <summary>The measures of a run as the console prints them.</summary>
internal static class MeasureSentences
{
    /// <summary>A write without an answer has not failed: it may have been applied.</summary>
    private const string Unserved = "were unanswered or refused";

    /// <param name="allElections">Those of the whole run, which the console prints anyway.</param>
    /// <param name="isByTime">Whether the requests are weighted by <see cref="RequestSample.ByTime"/>.</param>
    public static IEnumerable<string> Of(RunMeasures run, long allElections, bool isByTime)
    {
        if (run.LeaderCannotCommit)
        {
            yield return "the leader reached too few nodes to commit when the measurement ended, so the outage may be longer";
        }
        else if (run.NoLeader || run.EndsInOutage)
        {
            yield return "the group had no leader when the measurement ended, so its outage may be longer";
        }

        if (run.ElectionMs is { } election)
        {
            yield return $"the longest change of leader took {FigureText.Number(election)} ms";
        }

        if (run.OutageMs is { } outage)
        {
            yield return $"the longest wait for a commit was {FigureText.Number(outage)} ms";
        }

        if (run.OpsPerS is { } rate)
        {
            yield return $"the group answered {FigureText.Number(rate)} requests per second";
        }

        if (run.Availability is { } answered)
        {
            string deadline = run.DeadlineMs is { } ms ? $"within {ms:0.###} ms" : "in time";
            if (isByTime)
            {
                yield return "in the figures below, each request is weighted by how long its client was busy with it";
            }

            yield return $"{Percent(answered)} of the requests were answered {deadline}, and {Percent(run.Failed ?? 0)} {Unserved}";
        }

        if (run.WriteP50Ms is not null || run.HasFailedWrites)
        {
            yield return Latency("write", run.WriteP50Ms, run.WriteP99Ms);
        }

        if (run.ReadP50Ms is not null || run.HasFailedReads)
        {
            yield return Latency("read", run.ReadP50Ms, run.ReadP99Ms);
        }

        string elections = run.Elections == allElections ? "" : $" and completed {Plural.Of(run.Elections, "election")}";
        yield return $"the nodes sent {Plural.Grouped(run.Messages, "message")}{elections} during the measurement";
    }

    /// <summary>Has the digits of the share in tables, so that a rare failure is not rounded away.</summary>
    private static string Percent(double share)
    {
        decimal rounded = decimal.Parse(RunMeasure.Availability.Format(share), CultureInfo.InvariantCulture);
        return rounded == 0 ? "none" : FormattableString.Invariant($"{rounded * 100:0.#############} %");
    }

    private static string Latency(string request, double? medianMs, double? p99Ms)
    {
        if (medianMs is not { } median)
        {
            return $"at least half of the {request}s {Unserved}";
        }

        string tail = p99Ms is { } p99
            ? $"and the 99th percentile was {FigureText.Number(p99)} ms"
            : $"but at least 1 % of the {request}s {Unserved}";
        return $"the median {request} took {FigureText.Number(median)} ms, {tail}";
    }
}
