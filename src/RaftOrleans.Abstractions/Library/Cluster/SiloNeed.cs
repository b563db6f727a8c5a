namespace RaftOrleans.Lab;

/// <summary>Decides whether one silo may stop now. <see cref="ClusterReport.MayStopSilo"/> decides that for any silo.</summary>
/// <remarks>A silo that is itself the cluster's trouble must not wait for the end of that trouble.</remarks>
internal sealed class SiloNeed(ClusterView cluster, string silo)
{
    /// <summary>Why the silo should wait with its stop; null if it may stop.</summary>
    public string? Reason
    {
        get
        {
            if (!cluster.HasAnswered(silo))
            {
                return cluster.IsActive(silo) ? "it has not reported its nodes in time" : null;
            }

            if (cluster.Groups.FirstOrDefault(LosesMajority) is { } needy)
            {
                return $"group '{needy.Name}' needs it for its majority";
            }

            NodeRepair? served = cluster.Keeper.Repairs.Concat(cluster.Reports.SelectMany(static report => report.Repairs))
                .FirstOrDefault(Serves);
            return served is null ? null : $"the repair of group '{served.Group}' needs it";
        }
    }

    private bool LosesMajority(SurveyedGroup group)
    {
        MemberView[] own = [.. group.Members.Where(member => member is { Votes: true, Runs: true } && member.Silo == silo)];
        if (own.Length == 0 || !MayHaveMajority(group) || cluster.IsTooSmallForLoss(group))
        {
            return false;
        }

        // Only a leader knows which of the others are behind.
        if (group.Leader.IsNone)
        {
            return true;
        }

        // A node that lags replaces one that lags, but not a current one: commits would wait until it has caught up.
        bool isCurrent = Array.Exists(own, static member => member.State == MemberState.Current);
        MemberView[] others = [.. group.Members.Where(member => Stays(member) && (member.State == MemberState.Current || !isCurrent))];
        return !Array.Exists(others, next => group.IsMajority(others.Where(other => AreLinked(next.Silo!, other.Silo!))));
    }

    /// <summary>A silo that is connected and only answers late may well run its nodes.</summary>
    private bool MayHaveMajority(SurveyedGroup group) =>
        group.HasMajority || group.IsMajority(group.Members.Where(member => member.Runs || IsLate(member.ShownSilo)));

    private bool IsLate(string? other) =>
        other is not null && cluster.IsActive(other) && !cluster.HasAnswered(other) && !cluster.CannotReach(silo, other);

    private bool Stays(MemberView member) => member.Runs && member.Silo != silo && !cluster.IsStopping(member.Silo!);

    private bool AreLinked(string one, string other) => !cluster.CannotReach(one, other) && !cluster.CannotReach(other, one);

    /// <summary>Whether the silo sends or receives the data of a new member. A repair that does not advance loses nothing.</summary>
    private bool Serves(NodeRepair repair) => repair.Reason != RepairReason.Balance
        && cluster.Find(repair.Group) is { Leader.IsNone: false } group
        && group.Members.Any(member => member is { State: MemberState.Behind, Problem: null } && member.Silo == repair.To)
        && (repair.To == silo || group.Members.Any(member => member.Id == group.Leader && member.Silo == silo));
}
