namespace RaftOrleans.Lab;

/// <summary>What a survey says about the silos that could run a node of one group. Keeper, stop and health all ask here.</summary>
internal sealed class GroupHosts(ClusterView cluster, SurveyedGroup group)
{
    /// <summary>What would let more silos take its nodes; null if its state machine keeps none from that.</summary>
    public string? Remedy
    {
        get
        {
            string[] unfit = [.. cluster.Silos.Where(silo => cluster.MarkOf(silo) == SiloMark.None && IsUnfit(silo))];
            string register = group.Machine is null ? "register its state machine" : $"register the state machine '{group.Machine}'";
            if (unfit.Where(Lacks).ToArray() is [_, ..] lacking)
            {
                return $"{register} on {Name(lacking)}";
            }

            return unfit.Length == 0 ? null : $"{register} on {Name(unfit)}, or read the log there, because a new node has failed";
        }
    }

    /// <summary>Whether a silo says that it lacks the group's state machine.</summary>
    public bool Lacks(string silo) => !cluster.Rules.MayRun(HasMachine(silo));

    /// <summary>Whether a silo is known to have it. A silo of an earlier program shows that only by a node that runs.</summary>
    public bool IsProven(string silo) =>
        HasMachine(silo) ?? group.Members.Any(member => member.Silo == silo && member.Votes && member.Runs);

    /// <summary>How many of the keeper's new members have failed on a silo recently.</summary>
    public int FailuresOn(string silo) =>
        cluster.Rules.CountFailures(cluster.Keeper.Failed.Count(repair => repair.Group == group.Name && repair.To == silo));

    /// <summary>Whether a silo lacks the state machine, or seems to.</summary>
    public bool IsUnfit(string silo) => Lacks(silo) || (FailuresOn(silo) > 0 && !IsProven(silo));

    private static string Name(string[] silos) => $"{(silos.Length == 1 ? "silo" : "the silos")} '{string.Join("', '", silos)}'";

    private bool? HasMachine(string silo) => group.Machine is null ? null : cluster.ReportOf(silo)?.Silo.Has(group.Machine);
}
