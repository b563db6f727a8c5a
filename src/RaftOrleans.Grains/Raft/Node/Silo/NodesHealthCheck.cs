using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RaftOrleans.Grains;

/// <summary>What the nodes of this silo report, in groups of any kind. It asks no other silo, and wakes no group.</summary>
internal sealed class NodesHealthCheck(SiloNodes nodes) : IHealthCheck
{
    /// <summary>The check of a group is called <c>raft {group}</c>, so no group can take this name.</summary>
    public const string Name = "raft-nodes";

    private const int MaxNamed = 5;

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        List<(bool IsOutdated, string Text)> troubles = [];
        foreach (NodeServer server in nodes.All)
        {
            if (server.Status.Trouble is (var node, var stop, { } reason))
            {
                troubles.Add((stop == NodeStop.NewerVersion, $"{node} of group '{server.Group}'{(stop == NodeStop.None ? "" : " has stopped")}: {reason}"));
            }
        }

        IEnumerable<string> named = troubles.OrderByDescending(static one => one.IsOutdated).Select(static one => one.Text).Take(MaxNamed);
        return Task.FromResult(troubles.Count == 0
            ? HealthCheckResult.Healthy("no node of this silo reports a problem with its state")
            : new HealthCheckResult(
                troubles.Exists(static one => one.IsOutdated) ? context.Registration.FailureStatus : HealthStatus.Degraded,
                string.Join("; ", named) + (troubles.Count > MaxNamed ? $"; and {troubles.Count - MaxNamed} more" : "")));
    }
}
