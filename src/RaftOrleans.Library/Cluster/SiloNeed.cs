namespace RaftOrleans.Library;

/// <summary>Decides whether one silo may stop now. <see cref="ClusterReport.MayStopSilo"/> decides that for any silo.</summary>
/// <remarks>A silo that is itself the cluster's trouble must not wait for the end of that trouble.</remarks>
/// <param name="ignores">Picks the silos that count as staying although they have announced a stop. By default there are none.</param>
internal sealed class SiloNeed(ClusterView cluster, string silo, Func<SiloTraits, bool>? ignores = null)
{
    /// <summary>Why the silo should wait with its stop; null if it may stop.</summary>
    public string? Reason
    {
        get
        {
            if (!cluster.IsActive(silo))
            {
                return null;
            }

            // One node that hangs holds up the silo's whole report. The other silos can still show that they do without it.
            if (!cluster.HasAnswered(silo) && (cluster.Doubt is not null || !cluster.Groups.All(DoesWithout)))
            {
                return "it has not reported its nodes in time";
            }

            if (cluster.Groups.FirstOrDefault(LosesMajority) is { } needy)
            {
                string? leaving = needy.Members.FirstOrDefault(member => member.Runs && member.Silo != silo && Leaves(member.Silo!))?.Silo;
                string also = leaving is null ? "" : $", and silo '{leaving}' is about to stop";
                return $"group '{needy.Name}' needs it for its majority{also}";
            }

            NodeRepair? served = cluster.Keeper.Repairs.Concat(cluster.Reports.SelectMany(static report => report.Repairs))
                .FirstOrDefault(Serves);
            return served is null ? null : $"the repair of group '{served.Group}' needs it";
        }
    }

    /// <summary>Whether the other silos show that the group has no member here, or serves without it.</summary>
    private bool DoesWithout(SurveyedGroup group)
    {
        bool isElsewhere = group.Members.Count > 0
            && group.Members.All(member => member is { HasSuccessor: false, Silo: not null } && member.Silo != silo);
        return group.Hosts.IsWithdrawn || isElsewhere || ServesWithout(group, isCurrent: true);
    }

    private bool LosesMajority(SurveyedGroup group)
    {
        MemberView[] own = [.. group.Members.Where(member => member is { Votes: true, Runs: true } && member.Silo == silo)];
        if (own.Length == 0 || !MayHaveMajority(group) || cluster.IsTooSmallForLoss(group))
        {
            return false;
        }

        return !ServesWithout(group, isCurrent: Array.Exists(own, static member => member.State == MemberState.Current));
    }

    /// <summary>Whether a voter on another silo reaches a majority. Only a leader knows which of the members are behind.</summary>
    /// <param name="isCurrent">Whether the silo's node is current. If so, commits would have to wait for one that lags.</param>
    private bool ServesWithout(SurveyedGroup group, bool isCurrent)
    {
        if (group.Leader.IsNone)
        {
            return false;
        }

        MemberView[] others = [.. group.Members.Where(member => member.Silo != silo && (Stays(member, isCurrent) || IsBehindCut(member)))];
        return others.Where(next => next.Runs && group.Membership.IsVoter(next.Id))
            .Any(next => group.IsMajority(others.Where(other => AreLinked(next.Silo!, other.Silo!))));
    }

    private bool MayHaveMajority(SurveyedGroup group) =>
        group.HasMajority || group.IsMajority(group.Members.Where(member => member.Runs || IsLate(member.ShownSilo)));

    /// <summary>A silo that is connected and only answers late may well run its nodes.</summary>
    private bool IsLate(string? other) => other is not null && !cluster.HasAnswered(other) && !cluster.IsGone(other, seenFrom: silo);

    private bool Stays(MemberView member, bool mustBeCurrent) =>
        member.Runs && (member.State == MemberState.Current || !mustBeCurrent) && !Leaves(member.Silo!);

    private bool Leaves(string other) => cluster.IsStopping(other)
        || (cluster.ReportOf(other) is { Silo.Intent: not StopIntent.None } report && ignores?.Invoke(report.Silo) != true);

    /// <summary>Whether only the link to this silo is cut, so that the member cannot report although its leader hears it.</summary>
    private bool IsBehindCut(MemberView member) =>
        member is { State: MemberState.Away, IsCurrentToLeader: true }
        && cluster.IsActive(member.Silo!) && cluster.CannotReach(silo, member.Silo!);

    private bool AreLinked(string one, string other) => !cluster.CannotReach(one, other) && !cluster.CannotReach(other, one);

    /// <summary>Whether the silo sends or receives the data of a new member. A repair that does not advance loses nothing.</summary>
    private bool Serves(NodeRepair repair) => repair.Reason != RepairReason.Balance
        && cluster.Find(repair.Group) is { Leader.IsNone: false } group
        && group.Members.Any(member => member.Silo == repair.To && MayCatchUp(member))
        && (repair.To == silo || group.Members.Any(member => member.Id == group.Leader && member.Silo == silo));

    private bool MayCatchUp(MemberView member) => member is { State: MemberState.Behind, Problem: null } || IsLate(member.Silo);
}
