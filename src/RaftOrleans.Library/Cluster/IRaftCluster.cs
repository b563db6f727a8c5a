namespace RaftOrleans;

/// <summary>The silos and groups of a cluster as a whole, for operators. Silos and Orleans clients get it from the container.</summary>
/// <remarks>All methods are thread-safe. Every failure that a user can cause or understand is a <see cref="LabException"/>.</remarks>
public interface IRaftCluster
{
    /// <summary>Asks all silos. It wakes no group, and takes a few seconds at most.</summary>
    Task<ClusterReport> GetReportAsync(CancellationToken cancellationToken = default);

    /// <summary>Begins to move all nodes away from a silo, and keeps new ones off it until <see cref="ResumeAsync"/>.</summary>
    /// <remarks>It completes when the mark is stored. <see cref="ClusterSilo.MayGo"/> says when the process may stop.</remarks>
    /// <exception cref="LabException">The cluster knows no such silo, or cannot store the mark.</exception>
    Task DrainAsync(string silo, CancellationToken cancellationToken = default);

    /// <summary>The same, and the cluster forgets the silo once it is empty and has stopped. A later silo with its name gets nodes again.</summary>
    /// <inheritdoc cref="DrainAsync"/>
    Task RemoveAsync(string silo, CancellationToken cancellationToken = default);

    /// <summary>Takes back <see cref="DrainAsync"/> or <see cref="RemoveAsync"/>.</summary>
    /// <exception cref="LabException">The cluster knows no such silo, or cannot store the change.</exception>
    Task ResumeAsync(string silo, CancellationToken cancellationToken = default);

    /// <summary>During maintenance, the cluster begins no repair and no move, except those of a drain.</summary>
    /// <exception cref="LabException">The cluster cannot store the change.</exception>
    Task SetMaintenanceAsync(bool isOn, CancellationToken cancellationToken = default);

    /// <summary>Raises the active version to the highest that all silos support. Programs that do not support it cannot come back afterwards.</summary>
    /// <returns>The active version.</returns>
    /// <exception cref="LabException">A silo has the old program or does not answer, or the cluster cannot store the change.</exception>
    Task<int> FinishUpgradeAsync(CancellationToken cancellationToken = default);
}

/// <summary>The names of the health checks that every silo has. Each is also the only tag of its check.</summary>
public static class RaftHealthChecks
{
    /// <summary>Healthy if all groups have all their nodes and survive the loss of one more silo; unhealthy if a group has no majority.</summary>
    public const string Cluster = "raft-cluster";

    /// <summary>Healthy if this silo may get traffic, otherwise unhealthy.</summary>
    public const string Ready = "raft-ready";

    /// <summary>Healthy if the next silo may be stopped, otherwise degraded.</summary>
    public const string Rollout = "raft-rollout";
}
