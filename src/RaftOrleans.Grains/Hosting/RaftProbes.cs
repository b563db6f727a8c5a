using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RaftOrleans;

/// <summary>Answers the HTTP probes of Kubernetes or another orchestrator, and its hook before a stop. Every silo registers it.</summary>
/// <remarks>It is thread-safe. It takes no types of ASP.NET Core, so that silos without a web server do not need that framework.</remarks>
public sealed class RaftProbes
{
    /// <summary>How long a new silo waits for another one that does not run.</summary>
    private static readonly TimeSpan MaxWaitForAbsent = TimeSpan.FromSeconds(30);

    private readonly ClusterSurvey _survey;
    private readonly HealthCheckService _checks;
    private readonly StopHook _hook;
    private readonly Task _stopBegun;
    private readonly string _silo;
    private readonly TimeProvider _time;
    private readonly Lazy<long> _firstAsked;

    internal RaftProbes(ClusterSurvey survey, HealthCheckService checks, StopHook hook, Task stopBegun, string silo, TimeProvider time)
    {
        (_survey, _checks, _hook, _stopBegun, _silo, _time) = (survey, checks, hook, stopBegun, silo, time);
        _firstAsked = new Lazy<long>(time.GetTimestamp);
    }

    /// <summary>Returns the status and text of an HTTP response: 200 for yes, 503 for no, and 404 for an unknown probe.</summary>
    /// <param name="probe">
    /// <c>live</c>: the process answers. <c>ready</c>: the silo may get traffic. <c>cluster</c>: the cluster is healthy.
    /// <c>started</c>: a rollout may continue with the next silo. <c>may-stop</c>: no majority and no repair needs this silo.
    /// <c>before-stop</c> waits 5 s for the last requests. If the silo was needed at its start, it waits until <c>may-stop</c> succeeds.
    /// It ends at once when the host begins to stop.
    /// </param>
    /// <param name="maxWait">After this time <c>started</c> and <c>before-stop</c> give up, and succeed.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="maxWait"/> is negative.</exception>
    public async Task<(int StatusCode, string Text)> AnswerAsync(
        string probe, TimeSpan maxWait, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(probe);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxWait, TimeSpan.Zero);
        return probe switch
        {
            // No check of the cluster, because a restart does not bring a majority back.
            "live" => Answer(isYes: true, "the process answers"),
            "ready" => await CheckAsync(RaftHealthChecks.Ready, cancellationToken),
            "cluster" => await CheckAsync(RaftHealthChecks.Cluster, cancellationToken),
            "started" => await HasStartedAsync(maxWait, cancellationToken),
            "may-stop" => MayStop(new SiloNeed(await _survey().WaitAsync(cancellationToken), _silo).Reason),
            "before-stop" => await WaitBeforeStopAsync(maxWait, cancellationToken),
            _ => ((int)HttpStatusCode.NotFound, "there is no such probe; use live, ready, cluster, started, may-stop or before-stop"),
        };
    }

    internal static void AddTo(IServiceCollection services) => services
        .AddSingleton(static provider => new RaftProbes(
            provider.GetRequiredService<ClusterSurvey>(),
            provider.GetRequiredService<HealthCheckService>(),
            provider.GetRequiredService<StopHook>(),
            provider.GetRequiredService<StopStages>().Begun,
            provider.GetRequiredService<ILocalSiloDetails>().Name,
            provider.GetClock()));

    private static (int, string) Answer(bool isYes, string text) =>
        ((int)(isYes ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable), text);

    private static (int, string) MayStop(string? need) =>
        Answer(need is null, need is null ? "this silo may stop" : $"this silo must wait: {need}");

    private async Task<(int, string)> CheckAsync(string name, CancellationToken cancellation)
    {
        HealthReportEntry check = (await _checks.CheckHealthAsync(check => check.Name == name, cancellation)).Entries[name];
        return Answer(check.Status == HealthStatus.Healthy, $"{check.Status}: {check.Description}");
    }

    private async Task<(int, string)> HasStartedAsync(TimeSpan maxWait, CancellationToken cancellation)
    {
        TimeSpan waited = _time.GetElapsedTime(_firstAsked.Value);
        ClusterView cluster = await _survey().WaitAsync(cancellation);
        ClusterReport report = cluster.Report;
        bool waitsInVain = waited >= MaxWaitForAbsent && report.Silos.Any(other => other.Nodes > 0 && cluster.IsGone(other.Name, _silo));
        return Answer(report.MayStopSilo || waitsInVain || waited >= maxWait, report.Summary);
    }

    /// <remarks>A web server that stops waits for its requests. It would use up the time that the silo needs for its own stop.</remarks>
    private async Task<(int, string)> WaitBeforeStopAsync(TimeSpan maxWait, CancellationToken cancellation)
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<string?> waiting = _hook.WaitAsync(maxWait, end.Token);
        if (await Task.WhenAny(waiting, _stopBegun) == waiting)
        {
            return await waiting is { } need ? Answer(isYes: true, $"the wait has timed out, although {need}") : MayStop(need: null);
        }

        await end.CancelAsync();
        return Answer(isYes: true, "this silo has begun to stop");
    }
}
