using System.Collections.Concurrent;

namespace RaftOrleans.Rehearsal;

/// <summary>Samples <c>raft-cluster</c> on all silos in turn, and compares each <c>Healthy</c> with the <see cref="Redundancy"/> of that moment.</summary>
internal sealed class HealthAudit
{
    /// <summary>The delay that docs/reference/limits.md states.</summary>
    private const double MaxDelaySeconds = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentQueue<(double At, string Silo, bool IsHealthy)> _samples = new();
    private readonly Cluster _cluster;
    private readonly Task _running;
    private volatile bool _isOver;

    public HealthAudit(Cluster cluster, Redundancy truth)
    {
        (_cluster, Truth) = (cluster, truth);
        _running = Task.WhenAll(RepeatAsync(SampleAsync), RepeatAsync(truth.LookAsync));
    }

    public Redundancy Truth { get; }

    /// <summary>Ends the sampling, and adds a violation if health was wrong for too long.</summary>
    /// <returns>A summary.</returns>
    public async Task<string> FinishAsync(Findings findings)
    {
        _isOver = true;
        await _running;
        (double Delay, string Text)[] wrong =
        [
            .. from sample in _samples
               where sample.IsHealthy
               let exposure = Truth.Exposures.Where(one => one.From < sample.At && sample.At < one.To).MinBy(static one => one.From)
               where exposure is not null
               let delay = sample.At - exposure.From
               select (delay, $"{sample.Silo} said Healthy {delay:F1} s after a group became exposed: {exposure.Reason}."),
        ];
        findings.Add(wrong.Where(static one => one.Delay > MaxDelaySeconds).Select(static one => one.Text));
        return $"Health was sampled {_samples.Count:N0} times, and the status of a group {Truth.Looks:N0} times. Of {_samples.Count(static one => one.IsHealthy):N0}"
            + $" answers Healthy, {wrong.Length} came while a group would not have survived a loss."
            + (wrong.Length == 0 ? "" : $" The latest: {wrong.Max().Text}");
    }

    private async Task SampleAsync(Silo silo)
    {
        Verdict verdict = await silo.AskAsync<Verdict>(Question.Health, RaftHealthChecks.Cluster);
        _samples.Enqueue((Machine.Seconds, silo.Name, verdict.IsHealthy));
    }

    private async Task RepeatAsync(Func<Silo, Task> ask)
    {
        for (int turn = 0; !_isOver; turn++, await Task.Delay(Pause))
        {
            Silo[] up = _cluster.Up;
            Silo silo = up[turn % up.Length];
            Life life = silo.Lives[^1];
            try
            {
                await ask(silo);
            }
            catch (BenchmarkException) when (life.StoppedAt is not null)
            {
                // The scenario has stopped the silo meanwhile.
            }
        }
    }
}
