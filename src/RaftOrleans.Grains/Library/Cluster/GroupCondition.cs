using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RaftOrleans.Grains;

/// <summary>Whether a group can serve, and what it lacks.</summary>
internal sealed record GroupCondition(HealthStatus Status, string Reason)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    public static GroupCondition Healthy(NodeId leader) => new(HealthStatus.Healthy, $"{leader} leads, and all nodes run");

    /// <summary>Asks the group. This takes a few seconds at most.</summary>
    /// <param name="silo">The name of the silo that asks; null on a client.</param>
    public static async Task<GroupCondition> FindAsync(IRaftGroup group, string? silo, TimeProvider time, CancellationToken cancellation)
    {
        bool serves = false;
        try
        {
            // The answer counts, since a busy node may be late with its status.
            ReadAnswer answer = await ProbeAsync(group, cancellation);
            serves = answer.Outcome == ReadOutcome.Answered;
            GroupStatus status = await group.GetStatusAsync(cancellation).WaitAsync(Patience, time, cancellation);
            return serves ? Of(status, answer.Leader.IsNone ? status.Leader : answer.Leader, silo) : Unhealthy(GroupTrouble.Explain(status, "and a majority does not confirm it"));
        }
        catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
        {
            return Unhealthy(GroupTrouble.Missing);
        }
        catch (Exception failure) when (failure is LabException or TimeoutException)
        {
            return new GroupCondition(
                serves ? HealthStatus.Degraded : HealthStatus.Unhealthy,
                Diagnostic.Because("its nodes do not report their status", failure.Message));
        }
    }

    /// <summary>Sends a query that no state machine knows. One that throws at it has served it, too.</summary>
    private static async Task<ReadAnswer> ProbeAsync(IRaftGroup group, CancellationToken cancellation)
    {
        try
        {
            return await group.ReadAsync(ReadOnlyMemory<byte>.Empty, within: Patience, cancellation: cancellation);
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Invalid)
        {
            return new ReadAnswer(ReadOutcome.Answered, 0, default, NodeId.None);
        }
    }

    private static GroupCondition Of(GroupStatus status, NodeId leader, string? silo)
    {
        Membership members = GroupMembers.Of(status.Nodes);
        NodeStatus[] missing = [.. status.Nodes.Where(node => node.Health != NodeHealth.Running && members.All.Contains(node.Id))];
        NodeStatus[] running = [.. status.Nodes.Where(node => node.Health == NodeHealth.Running && members.Contains(node.Id))];
        string[] troubles =
        [
            .. missing.Length == 0 ? [] : new[] { string.Join(", ", missing.Select(GroupTrouble.Describe)) },
            .. running.Select(static node => node.CopyDifference).OfType<string>().Distinct(),
            .. running.Where(static node => node.SnapshotFailure is not null).Select(static node => $"{node.Id} on silo '{node.Silo}': {node.SnapshotFailure}"),
        ];

        // A rollout continues past a degraded silo, and the next outdated node would end the group.
        bool isOutdated = silo is not null && Array.Exists(missing, node => node.Stop == NodeStop.NewerVersion && node.Silo == silo);
        return troubles.Length == 0
            ? Healthy(leader)
            : new GroupCondition(isOutdated ? HealthStatus.Unhealthy : HealthStatus.Degraded, $"{leader} leads; {string.Join("; ", troubles)}");
    }

    private static GroupCondition Unhealthy(string reason) => new(HealthStatus.Unhealthy, reason);
}

/// <summary>The health check of a group: healthy when it serves and all its nodes run, degraded when it serves without some or reports a problem.</summary>
/// <param name="silo">The name of this silo, which is unhealthy if its own node has stopped for its version; null on a client.</param>
/// <param name="watch">The survey that all checks of a silo share; null on a client.</param>
internal sealed class GroupHealthCheck(IRaftGroup group, TimeProvider time, string? silo = null, ClusterWatch? watch = null) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ClusterView? cluster = watch is null ? null : await watch.SurveyAsync().WaitAsync(cancellationToken);
        SurveyedGroup? surveyed = cluster?.Find(group.Name);

        // A rollout that waited for this check would never bring the state machine to the other silos.
        if (watch?.FindLackOfSilos(group.Name) is { } lack)
        {
            return HealthCheckResult.Degraded(lack);
        }

        if (surveyed is { Leader.IsNone: true } && cluster!.Report.GroupsInTrouble > SearchBudget.MaxExplained)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, $"it has no leader; {cluster.Report.Summary}");
        }

        // A query would wake each of a thousand idle groups at each check.
        GroupCondition condition = surveyed is { IsAsleep: true } && cluster!.TroubleOf(surveyed) is null
            ? GroupCondition.Healthy(surveyed.Leader)
            : await GroupCondition.FindAsync(group, silo, time, cancellationToken);
        return new HealthCheckResult(
            condition.Status == HealthStatus.Unhealthy ? context.Registration.FailureStatus : condition.Status, condition.Reason);
    }
}
