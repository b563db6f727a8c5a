namespace RaftOrleans.Library;

/// <summary>Decides which nodes are replaced, and where. It does nothing itself: the <see cref="KeeperLoop"/> carries out its plans.</summary>
/// <remarks>
/// A plan has at most one repair for each group. It may be out of date, or come from two keepers at once, so the <see cref="RepairRanking"/> of
/// the group has the last word.
/// </remarks>
internal sealed class Keeper(KeeperOptions options)
{
    /// <summary>Since when each silo has answered, or has not. A new keeper starts to count again, which only delays a replacement.</summary>
    private SortedDictionary<string, (bool Answers, TimeSpan Since)> _silos = new(StringComparer.Ordinal);

    public KeeperPlan Plan(ClusterView cluster, TimeSpan now)
    {
        Follow(cluster, now);
        Dictionary<string, TimeSpan> away = _silos.Where(static silo => !silo.Value.Answers)
            .ToDictionary(static silo => silo.Key, silo => now - silo.Value.Since, StringComparer.Ordinal);
        bool isCalm = _silos.Values.All(silo => silo.Answers && now - silo.Since >= options.BalanceAfter);
        Round round = new(cluster, options, away);
        if (cluster.Doubt is null)
        {
            round.Repair();
            round.Spread(isCalm);
        }

        Dictionary<string, TimeSpan> named = away.IntersectBy(cluster.Silos, static silo => silo.Key).ToDictionary(StringComparer.Ordinal);
        return new KeeperPlan([.. round.Repairs.OrderBy(static repair => repair.Reason)], named, round.Obstacles, isCalm);
    }

    private void Follow(ClusterView cluster, TimeSpan now)
    {
        SortedDictionary<string, (bool Answers, TimeSpan Since)> silos = new(StringComparer.Ordinal);
        foreach (string silo in cluster.Silos.Union(cluster.Find(ClusterView.Founders)?.Placed.Select(static member => member.Silo!) ?? []))
        {
            bool answers = cluster.HasAnswered(silo);
            silos[silo] = _silos.TryGetValue(silo, out (bool Answers, TimeSpan Since) known) && known.Answers == answers ? known : (answers, now);
        }

        _silos = silos;
    }

    private sealed class Round
    {
        private readonly ClusterView _cluster;
        private readonly KeeperOptions _options;
        private readonly Dictionary<string, TimeSpan> _away;
        private readonly Placement _placement;

        /// <summary>Silos with a warning, such as a nearly full disk. They get only the nodes that must leave others.</summary>
        private readonly string[] _warned;

        public Round(ClusterView cluster, KeeperOptions options, Dictionary<string, TimeSpan> away)
        {
            (_cluster, _options, _away) = (cluster, options, away);
            _warned = [.. cluster.Reports.Where(static report => report.Warnings.Count > 0).Select(static report => report.Silo.Name)];
            SiloTraits[] silos = [.. cluster.Reports.Select(static report => report.Silo)];
            IEnumerable<string> staying = silos.Select(static silo => silo.Name).Where(silo => !cluster.IsStopping(silo));
            _placement = new Placement([.. staying.Where(silo => cluster.MarkOf(silo) == SiloMark.None)], silos);
            foreach (SurveyedGroup group in cluster.Groups.Where(static group => group.Name != ClusterView.Founders))
            {
                // A repair in progress counts as done, or the plan would make the same move twice.
                NodeRepair? running = cluster.Keeper.Repairs.FirstOrDefault(repair => repair.Group == group.Name);
                List<string> homes = [.. group.Members.Where(member => member.Id != running?.Node).Select(static member => member.Silo).OfType<string>()];
                homes.AddRange(running is null || homes.Contains(running.To) ? [] : [running.To]);
                homes.ForEach(silo => _placement.Count(silo, group.Name));
            }
        }

        public List<NodeRepair> Repairs { get; } = [];

        public Dictionary<string, string> Obstacles { get; } = new(StringComparer.Ordinal);

        private bool IsInMaintenance => _cluster.Keeper.Roster.IsInMaintenance;

        /// <summary>The groups in which a repair can begin.</summary>
        private IEnumerable<SurveyedGroup> Free =>
            _cluster.Groups.Where(group => group.IsSettled && !_cluster.Keeper.Repairs.Any(repair => repair.Group == group.Name));

        /// <summary>Plans a replacement in each group that has a member which must leave.</summary>
        public void Repair()
        {
            foreach (SurveyedGroup group in Free)
            {
                // A member that does not run leaves first, because the group may need all others for its majority.
                foreach (MemberView member in group.Placed.OrderBy(static member => member.Runs))
                {
                    if (WhyMustLeave(group, member) is { } reason && FindPlace(group, member, reason) is { } silo)
                    {
                        Add(group, member, silo, reason);
                        break;
                    }
                }
            }
        }

        /// <summary>Plans moves that improve the placement, if nothing more urgent is to be done.</summary>
        /// <param name="isCalm">Whether all silos have been there for a while. More of them may be about to start otherwise.</param>
        public void Spread(bool isCalm)
        {
            if (IsInMaintenance || _cluster.Silos.Any(_cluster.IsStopping)
                || Repairs.Concat(_cluster.Keeper.Repairs).Any(static repair => repair.Reason < RepairReason.SharedSilo))
            {
                return;
            }

            foreach (SurveyedGroup group in Free.Where(static group => group.Name != ClusterView.Founders && group.IsComplete))
            {
                (MemberView Member, string Silo, RepairReason? Reason) best = group.Members.Where(static member => member.State == MemberState.Current)
                    .OrderByDescending(member => (_placement.Load(member.Silo!, group.Name), member.Id != group.Leader, member.Id.Number))
                    .Select(member => FindBetterPlace(group, member, isCalm))
                    .Where(static move => move.Reason is not null)
                    .OrderBy(static move => move.Reason)
                    .FirstOrDefault();
                if (best.Reason is { } reason && group.Members.All(static member => member.Runs))
                {
                    Add(group, best.Member, best.Silo, reason);
                }
            }
        }

        private static string[] SilosOfOthers(SurveyedGroup group, MemberView member) =>
            [.. group.Members.Where(other => other != member).Select(static other => other.Silo).OfType<string>()];

        private static string? WhySeatStays(SurveyedGroup group, MemberView member) =>
            group.Members.Count < 3 ? "the seat of a founding silo can move only if there are three or more; add some to the setting Members"
            : member.Runs && !group.CanSpare(member) ? $"its founding seat waits for {Replacement.MajorityWithout(member.Id)}"
            : null;

        /// <summary>The member could take the only free silo, and leave its group with a majority on another one.</summary>
        private string? WhyNodeStays(SurveyedGroup group, MemberView member) =>
            _cluster.KeepsSpread && group.IsComplete && group.CrowdedSilo is { } crowded && crowded != member.Silo
                ? $"group '{group.Name}' has several nodes on silo '{crowded}', and one of them must move first"
                : null;

        private RepairReason? WhyMustLeave(SurveyedGroup group, MemberView member)
        {
            SiloMark mark = _cluster.MarkOf(member.Silo!);
            bool isMisplaced = (mark == SiloMark.HoldsNone && group.Name != ClusterView.Founders) || group.Hosts.Lacks(member.Silo!);
            bool isDrained = mark is SiloMark.Drained or SiloMark.Removed || (isMisplaced && !IsInMaintenance);
            return isDrained && FindPlace(group, member, RepairReason.Drain) is not null ? RepairReason.Drain
                : IsInMaintenance ? null
                : _cluster.Rules.MustBeReplaced(member.State) && group.CanSpare(member) ? member.State == MemberState.Forgot ? RepairReason.Forgot : RepairReason.DiskLost
                : member.State == MemberState.Away && _away[member.Silo!] >= _options.ReplaceAfter ? RepairReason.SiloAway
                : null;
        }

        /// <returns>Null if no silo can take the member; <see cref="Obstacles"/> then says why.</returns>
        private string? FindPlace(SurveyedGroup group, MemberView member, RepairReason reason)
        {
            if (reason is RepairReason.DiskLost or RepairReason.Forgot)
            {
                return member.Silo;
            }

            bool isSeat = group.Name == ClusterView.Founders;
            if ((isSeat ? WhySeatStays(group, member) : WhyNodeStays(group, member)) is { } obstacle)
            {
                Obstacles[member.Silo!] = obstacle;
                return null;
            }

            string[] others = SilosOfOthers(group, member);
            string? silo = Choose(group, others, silo => isSeat ? _cluster.ReportOf(silo) is { CanTakeSeat: true } : IsSafe(silo));
            bool mayShare = !isSeat && !_cluster.KeepsSpread;
            silo ??= mayShare ? FindSharedPlace(group, member, others) : null;
            if (silo is null)
            {
                Obstacles.TryAdd(
                    member.Silo!,
                    $"no other silo can take {member.Id} of group '{group.Name}' so that the group survives the loss of a silo;"
                        + " start one more that holds nodes"
                        + (group.Hosts.Remedy is { } remedy ? $", or {remedy}" : "")
                        + (mayShare && member.Runs && CountHosts(group) > 0 ? ", or stop this silo to go back to fewer" : ""));
            }

            return silo;

            // Five nodes fit on three silos, but three do not fit on two.
            bool IsSafe(string target) => !others.Contains(target, StringComparer.Ordinal) || group.SurvivesLossWith(member, target);
        }

        /// <summary>The best silo that can run a node of a group. One where a new member has failed comes last.</summary>
        private string? Choose(SurveyedGroup group, string[] others, Func<string, bool> isAllowed)
        {
            return _placement.Choose(group.Name, others, silo => MayTake(silo) && group.Hosts.FailuresOn(silo) == 0)
                ?? _placement.Choose(group.Name, others, MayTake);

            bool MayTake(string silo) => !group.Hosts.Lacks(silo) && isAllowed(silo);
        }

        private int CountHosts(SurveyedGroup group) => _placement.Hosts.Count(silo => !group.Hosts.Lacks(silo));

        /// <summary>Lets a small cluster shrink again, if the group then depends on no more silos than it does now.</summary>
        private string? FindSharedPlace(SurveyedGroup group, MemberView member, string[] others)
        {
            string? silo = Choose(group, others, group.DependsOn);
            if (silo is not null || (member.State != MemberState.Away && !group.DependsOn(member.Silo)))
            {
                return silo;
            }

            return Choose(group, others, host => _cluster.Find(ClusterView.Founders)?.DependsOn(host) == true)
                ?? Choose(group, others, static _ => true);
        }

        private (MemberView Member, string Silo, RepairReason? Reason) FindBetterPlace(SurveyedGroup group, MemberView member, bool isCalm)
        {
            string[] others = SilosOfOthers(group, member);
            if (Choose(group, others, IsWelcome) is not { } silo)
            {
                return default;
            }

            ((int OnSilo, int InZone) here, (int OnSilo, int InZone) there) = (_placement.Crowding(member.Silo!, others), _placement.Crowding(silo, others));
            ((int OfFamily, int All) from, (int OfFamily, int All) to) = (_placement.Load(member.Silo!, group.Name), _placement.Load(silo, group.Name));

            // Each move lowers the crowding, or keeps it and evens the family, or keeps both and evens the total. So the moves come to an end.
            RepairReason? reason = there.OnSilo < here.OnSilo ? member.Id == group.Leader ? null : RepairReason.SharedSilo
                : !isCalm || there.CompareTo(here) > 0 ? null
                : there.InZone < here.InZone ? RepairReason.SharedZone
                : IsUneven(from.OfFamily, to.OfFamily) || (from.OfFamily > to.OfFamily && IsUneven(from.All, to.All)) ? RepairReason.Balance
                : null;

            return (member, silo, reason);

            // A group may depend on another silo instead of its present one, but not among two silos: the second may be a visitor.
            bool IsWelcome(string target) => target != member.Silo && !_warned.Contains(target)
                && _cluster.Rules.MayMove(
                    group.WouldDependOn(target, member) && !(group.WouldFreeSiloOf(member) && CountHosts(group) >= 3));
        }

        private bool IsUneven(int more, int fewer) => more - fewer > Math.Max(_options.Tolerance, more / 10);

        private void Add(SurveyedGroup group, MemberView member, string silo, RepairReason reason)
        {
            Repairs.Add(new NodeRepair(group.Name, member.Id, member.Silo!, silo, reason) { MembershipIndex = group.MembershipIndex });
            _placement.Count(member.Silo!, group.Name, -1);
            _placement.Count(silo, group.Name);
        }
    }
}

internal sealed record KeeperOptions
{
    /// <summary>How many groups are repaired at a time.</summary>
    public const int AtOnce = 8;

    /// <summary>How long a silo may stay away before others take its nodes.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long no silo must have come or gone before nodes move for balance.</summary>
    public TimeSpan BalanceAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>So many nodes more than another silo, or a tenth, are no reason for a move.</summary>
    public int Tolerance { get; init; } = 1;
}

/// <param name="Repairs">The most urgent first.</param>
/// <param name="AwayFor">New nodes may get their homes on these silos, so it omits the stand-in for a founder's unknown silo.</param>
/// <param name="IsCalm">Whether the plan would be the same later, if nothing happens.</param>
internal sealed record KeeperPlan(
    IReadOnlyList<NodeRepair> Repairs, IReadOnlyDictionary<string, TimeSpan> AwayFor, IReadOnlyDictionary<string, string> Obstacles, bool IsCalm);
