namespace RaftOrleans.Lab;

/// <summary>The numbers of one run; null where it has nothing to measure. docs/laboratory/experiments.md defines them.</summary>
internal sealed record RunMeasures
{
    /// <summary>Each message with a delay of 5 ms then takes a fifth longer.</summary>
    private const double MaxTimerLagMs = 1;

    private const double MaxSendLagMs = 10;

    public double? ElectionMs { get; init; }

    public double? OutageMs { get; init; }

    public double? Availability { get; init; }

    public double? WriteP50Ms { get; init; }

    public double? WriteP99Ms { get; init; }

    public int Elections { get; init; }

    public long Messages { get; init; }

    public double? OpsPerS { get; init; }

    public double? Failed { get; init; }

    public double? ReadP50Ms { get; init; }

    public double? ReadP99Ms { get; init; }

    public double? DeadlineMs { get; init; }

    /// <summary>If so, a missing percentile is that of a failed write. JSON has no infinity.</summary>
    public bool HasFailedWrites { get; init; }

    public bool HasFailedReads { get; init; }

    /// <summary>The 90th percentile of the lateness of timers; null in virtual time.</summary>
    public double? TimerLagMs { get; init; }

    /// <summary>The 99th percentile of the time by which requests were sent after they were due.</summary>
    public double? SendLagMs { get; init; }

    /// <summary>Whether the longest time without a leader had not ended when the run did.</summary>
    public bool NoLeader { get; init; }

    /// <summary>Whether no leader could commit at the last step, so that the clients' outage is cut short.</summary>
    public bool EndsInOutage { get; init; }

    /// <summary>Whether a leader was in office when the measurement ended, and reached too few nodes to commit.</summary>
    public bool LeaderCannotCommit { get; init; }

    /// <summary>Whether the election of <see cref="ElectionMs"/> was won before any node timed out twice.</summary>
    public bool FirstRound { get; init; }

    /// <summary>The measures that the run has, as its report lists them.</summary>
    public IEnumerable<(string Name, string Value)> Texts()
    {
        foreach (RunMeasure measure in RunMeasure.All.Where(measure => measure.Of(this) is not null))
        {
            string deadline = measure == RunMeasure.Availability && DeadlineMs is { } ms ? $" within {ms:0.###} ms" : "";
            yield return (measure.Label, measure.Format(measure.Of(this)!.Value) + deadline);
        }
    }

    /// <summary>How the machine has distorted the measures.</summary>
    public IEnumerable<string> Warnings()
    {
        if (SendLagMs > MaxSendLagMs)
        {
            yield return $"the machine could not keep the rate, and sent 1 % of the requests at least {SendLagMs:0} ms late";
        }

        if (TimerLagMs > MaxTimerLagMs)
        {
            yield return $"10 % of the machine's timers fired at least {TimerLagMs:0.0} ms late, which lengthens all latencies";
        }
    }
}
