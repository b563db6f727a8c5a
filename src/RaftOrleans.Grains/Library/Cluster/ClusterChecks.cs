using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RaftOrleans.Grains;

/// <summary>The health checks of <see cref="RaftHealthChecks"/>.</summary>
internal static class ClusterChecks
{
    public static void AddTo(IServiceCollection services) => services.AddHealthChecks()
        .AddCheck<ClusterCheck>(RaftHealthChecks.Cluster, tags: [RaftHealthChecks.Cluster])
        .AddCheck<ReadyCheck>(RaftHealthChecks.Ready, tags: [RaftHealthChecks.Ready])
        .AddCheck<RolloutCheck>(RaftHealthChecks.Rollout, tags: [RaftHealthChecks.Rollout]);

    private sealed class ClusterCheck(IRaftCluster cluster) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            ClusterReport report = await cluster.GetReportAsync(cancellationToken);
            HealthStatus status = report.Health switch
            {
                ClusterHealth.Healthy => HealthStatus.Healthy,
                ClusterHealth.Degraded => HealthStatus.Degraded,
                _ => context.Registration.FailureStatus,
            };
            return new HealthCheckResult(status, report.Summary, data: new Dictionary<string, object>(StringComparer.Ordinal)
            {
                [nameof(report.LossesSurvived)] = report.LossesSurvived,
                [nameof(report.GroupsInTrouble)] = report.GroupsInTrouble,
            });
        }
    }

    /// <summary>It is never unhealthy, because an endpoint with all checks would then take the other silos out of service while one restarts.</summary>
    private sealed class RolloutCheck(IRaftCluster cluster, ILocalSiloDetails local, MarkWatch? marks = null) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            if (marks is not null && await marks.FindObstacleAsync(cancellationToken) is { } obstacle)
            {
                return HealthCheckResult.Degraded(obstacle);
            }

            ClusterReport report = await cluster.GetReportAsync(cancellationToken);
            if (!report.MayStopSilo)
            {
                return HealthCheckResult.Degraded($"no silo may be stopped now: {report.Summary}");
            }

            ClusterSilo[] needed = [.. report.Silos.Where(static silo => silo.StopWarning is not null)];
            string warnings = string.Join("; ", needed.Select(static silo => $"silo '{silo.Name}': {silo.StopWarning}"));
            return Array.Exists(needed, silo => silo.Name == local.Name && silo.HoldsRollout)
                ? HealthCheckResult.Degraded($"other silos need this one; {warnings}")
                : HealthCheckResult.Healthy(needed.Length == 0 ? "the next silo may be stopped" : $"this silo may be stopped; {warnings}");
        }
    }

    /// <summary>It waits for no other silo.</summary>
    /// <remarks>A group without a majority does not count while others have one, because no other silo would serve better.</remarks>
    private sealed class ReadyCheck(ClusterWatch watch, SiloNodes nodes, StartStages start, [Clock] TimeProvider time) : IHealthCheck
    {
        private static readonly TimeSpan ElectionTime = TimeSpan.FromSeconds(2);
        private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(50);

        private bool IsCutOff => nodes.All.Max(static node => node.Status.KnowsLeader) == false
            && nodes.All.Any(node => node.Status.KnowsLeader == false && watch.FindLackOfSilos(node.Group) is null);

        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            if (IsCutOff)
            {
                // This silo may be the first of a rollout to have the state machine of a withdrawn group again.
                watch.SurveyAsync().Ignore();
            }

            for (TimeSpan waited = TimeSpan.Zero; watch.IsActive && IsCutOff && waited < ElectionTime; waited += LookAgainAfter)
            {
                await Task.Delay(LookAgainAfter, time, cancellationToken);
            }

            string? reason = !watch.IsActive ? "it is starting or stopping"
                : watch.Missing.FirstOrDefault() is { } missing ? WhyMissing(missing)
                : nodes.All.FirstOrDefault(static node => node.Status.Trouble.Stop == NodeStop.NewerVersion) is { } outdated
                    ? $"its build cannot read the data of group '{outdated.Group}'"
                : IsCutOff ? "none of its groups has a leader that it can reach"
                : null;
            return reason is null
                ? HealthCheckResult.Healthy("this silo may get traffic")
                : new HealthCheckResult(context.Registration.FailureStatus, $"this silo cannot serve, because {reason}");
        }

        private string WhyMissing(string group) =>
            $"group '{group}' does not exist yet{(start.Obstacles.TryGetValue(group, out string? obstacle) ? $": {obstacle}" : "")}";
    }
}
