namespace RaftOrleans.Library;

/// <summary>What a survey says about the silos that could run a node of one group. Keeper, stop and health all ask here.</summary>
internal sealed class GroupHosts(ClusterView cluster, SurveyedGroup group)
{
    /// <summary>What would let more silos take its nodes; null if its state machine keeps none from that.</summary>
    public string? Remedy => cluster.Silos.Where(silo => cluster.MarkOf(silo) == SiloMark.None && Lacks(silo)).ToArray() is [_, ..] lacking
        ? $"register the state machine '{group.Machine}' on {Name(lacking)}"
        : null;

    /// <summary>Whether a node is on a silo without its state machine, as during the rollout or rollback of the group's release.</summary>
    public bool HasWaitingNodes => group.Reporters.Any(Lacks);

    /// <summary>Whether only another build of the application, on running silos or on new ones, can give the group a majority.</summary>
    public bool IsWithdrawn => !group.HasMajority && (HasTooFewFitNodes || (cluster.Active.Count > 0 && cluster.Active.All(Lacks)));

    private bool HasTooFewFitNodes =>
        HasWaitingNodes && group.Size - group.Reporters.Count(Lacks) < SafetyRules.Standard.Quorum(group.Size);

    public static string Name(string[] silos) => $"{(silos.Length == 1 ? "silo" : "the silos")} '{string.Join("', '", silos)}'";

    /// <summary>Whether a silo says that it lacks the group's state machine.</summary>
    public bool Lacks(string? silo) =>
        silo is not null && group.Machine is not null && !cluster.Rules.MayRun(cluster.ReportOf(silo)?.Silo.Has(group.Machine));

    /// <summary>How many of the keeper's new members have failed on a silo recently.</summary>
    public int FailuresOn(string silo) =>
        cluster.Rules.CountFailures(cluster.Keeper.Failed.Count(repair => repair.Group == group.Name && repair.To == silo));
}
