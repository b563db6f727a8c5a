using System.Diagnostics;
using RaftOrleans;
using RaftOrleans.Lab;

namespace Shop;

/// <summary>The endpoints that Kubernetes calls. docs/library/deployment.md explains how they work together.</summary>
public static class Probes
{
    /// <summary>The limit for a start and for a stop. Keep it below terminationGracePeriodSeconds and the limit of the startup probe.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(15);

    /// <summary>How long a new pod waits for another one that does not run.</summary>
    private static readonly TimeSpan MaxWaitForAbsent = TimeSpan.FromSeconds(30);

    /// <summary>The time that proxies need to stop sending requests to a deleted pod.</summary>
    private static readonly TimeSpan LastRequests = TimeSpan.FromSeconds(5);

    public static void MapProbes(this WebApplication app)
    {
        Stopwatch running = new();
        app.Lifetime.ApplicationStarted.Register(running.Start);

        // No check of the cluster, because a restart does not bring a majority back.
        app.MapHealthChecks("/health/live", new() { Predicate = _ => false });
        app.MapHealthChecks("/health/ready", new() { Predicate = check => check.Name == RaftHealthChecks.Ready });
        app.MapHealthChecks("/health/cluster", new() { Predicate = check => check.Name == RaftHealthChecks.Cluster });
        app.MapGet("/health/started", async (IRaftCluster cluster, CancellationToken stop) =>
        {
            ClusterReport report = await cluster.GetReportAsync(stop);
            TimeSpan limit = report.Silos.Any(silo => !silo.IsRunning && silo.Nodes > 0) ? MaxWaitForAbsent : MaxWait;
            bool hasStarted = report.MayStopSilo || running.Elapsed >= limit;
            return Results.Text(report.Summary, statusCode: hasStarted ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
        });
        app.MapGet("/health/before-stop", WaitBeforeStopAsync);
    }

    private static async Task WaitBeforeStopAsync(IRaftCluster cluster, CancellationToken stop)
    {
        Stopwatch waiting = Stopwatch.StartNew();
        while (waiting.Elapsed < MaxWait && !(await cluster.GetReportAsync(stop)).MayStopSilo)
        {
            await Task.Delay(TimeSpan.FromSeconds(2), stop);
        }

        // After the check, so that pods that are all deleted together all pass it.
        await Task.Delay(LastRequests, stop);
    }
}
