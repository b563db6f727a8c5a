namespace RaftOrleans.Library;

/// <summary>The cluster, put together from one report of each silo that answers. Health and the <see cref="Keeper"/> decide by it.</summary>
/// <remarks>A group is well only if reports prove it, so a report that is lost or late can only make the view worse than the truth.</remarks>
internal sealed class ClusterView
{
    /// <summary>The name of the founding silos' group. No group of a user can have it.</summary>
    public const string Founders = "@founders";

    private const int MaxReasons = 3;

    private readonly SortedDictionary<string, SiloReport> _reports = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SurveyedGroup> _byName = new(StringComparer.Ordinal);
    private ClusterReport? _report;
    private string[]? _hosts;

    /// <param name="groups">The groups that exist.</param>
    /// <param name="machines">The state machines of groups without a node that reports.</param>
    public ClusterView(
        IReadOnlyList<string> groups, IReadOnlyList<string> active, IEnumerable<SiloReport> reports, KeeperReport keeper,
        KeeperRules? rules = null, IReadOnlyDictionary<string, string?>? machines = null)
    {
        (Active, Keeper, Rules) = (active, keeper, rules ?? KeeperRules.Correct);
        foreach (SiloReport report in reports)
        {
            _reports[report.Silo.Name] = report;
        }

        ILookup<string, (string Silo, NodeReport Node)> nodes = _reports.Values
            .SelectMany(static report => report.Nodes, static (report, node) => (Silo: report.Silo.Name, Node: node))
            .ToLookup(static one => one.Node.Group, StringComparer.Ordinal);
        Groups = [.. groups.Select(name =>
            _byName[name] = new SurveyedGroup(name, [.. nodes[name]], this, machines?.GetValueOrDefault(name)))];
        Silos = [.. Groups.SelectMany(static group => group.Members, static (_, member) => member.Silo).OfType<string>()
            .Union(active, StringComparer.Ordinal).Union(_reports.Keys, StringComparer.Ordinal).Order(StringComparer.Ordinal)];
    }

    public KeeperReport Keeper { get; }

    public KeeperRules Rules { get; }

    public IReadOnlyList<SurveyedGroup> Groups { get; }

    /// <summary>The silos that Orleans counts as active, whether or not they have answered.</summary>
    public IReadOnlyList<string> Active { get; }

    /// <summary>The silos that are active or have members, in order.</summary>
    public IReadOnlyList<string> Silos { get; }

    /// <summary>The reports, in the order of their silos.</summary>
    public IEnumerable<SiloReport> Reports => _reports.Values;

    /// <summary>Why the list of groups or the keeper's report may be out of date; null if both are current.</summary>
    public string? Doubt { get; init; }

    /// <summary>Whether the operator wants three or more silos. Otherwise one silo may hold a majority, as it did at the start.</summary>
    public bool KeepsSpread { get; init; } = true;

    public ClusterReport Report => _report ??= Judge();

    /// <summary>Whether the guarantee applies that all data survives the loss of a silo.</summary>
    /// <remarks>Workers that hold no nodes do not turn a small cluster into one that should.</remarks>
    private bool MustSurviveLoss => Silos.Count(silo => KeepsSpread || MarkOf(silo) != SiloMark.HoldsNone) >= 3;

    public SurveyedGroup? Find(string group) => _byName.GetValueOrDefault(group);

    /// <inheritdoc cref="SurveyedGroup.Trouble"/>
    public string? TroubleOf(SurveyedGroup group) => group.Trouble(MustSurviveLoss);

    /// <summary>What the repair or move of a group waits for; null if it needs none, or that advances.</summary>
    public string? WaitOf(SurveyedGroup group) => Reports.Select(report => report.Waits.GetValueOrDefault(group.Name)).FirstOrDefault(static wait => wait is not null)
        ?? (Keeper.Repairs.Any(repair => repair.Group == group.Name) ? null
            : group.Placed.Select(member => WaitOf(group, member)).Append(WaitOfCrowded(group)).FirstOrDefault(static wait => wait is not null));

    public SiloReport? ReportOf(string silo) => _reports.GetValueOrDefault(silo);

    public bool HasAnswered(string silo) => _reports.ContainsKey(silo);

    public bool IsStopping(string silo) => _reports.GetValueOrDefault(silo) is { } report && Rules.IsStopping(report.Silo.Stop);

    public bool IsActive(string silo) => HasAnswered(silo) || Active.Contains(silo, StringComparer.Ordinal);

    /// <summary>Whether a silo has reported that it does not hear another one. False for a silo without a report.</summary>
    public bool CannotReach(string silo, string other) =>
        HasAnswered(silo) && _reports[silo].Unheard.Contains(other, StringComparer.Ordinal);

    /// <summary>Whether a silo does not run, as another one sees it. One that is connected and only answers late is not gone.</summary>
    public bool IsGone(string silo, string seenFrom) =>
        silo != seenFrom && !HasAnswered(silo) && (!IsActive(silo) || CannotReach(seenFrom, silo));

    public SiloMark MarkOf(string silo) => Keeper.Roster.Marks.TryGetValue(silo, out SiloMark mark) ? mark
        : _reports.GetValueOrDefault(silo) is { Silo.HoldsNodes: false } ? SiloMark.HoldsNone
        : SiloMark.None;

    /// <summary>See <see cref="ClusterSilo.MayGo"/>.</summary>
    public bool MayGo(string silo) => MarkOf(silo) != SiloMark.None && Doubt is null && WhyNeeded(silo) is null
        && !Keeper.Repairs.Any(repair => repair.To == silo)
        && Rules.MayGo(
            isNeeded: Groups.Any(group => group.MayNeed(silo)),
            hasLeaders: Groups.Any(group => group.Members.Any(member => member.Silo == silo && member.Id == group.Leader)));

    /// <summary>No stop waits for a redundancy that no wait can bring. A silo whose drain has not ended can still give it.</summary>
    public bool IsTooSmallForLoss(SurveyedGroup group)
    {
        _hosts ??= [.. Silos.Where(silo => MarkOf(silo) != SiloMark.HoldsNone && !MayGo(silo))];
        bool cannotSpread = group.Voters < 3 || _hosts.Count(silo => !group.Hosts.Lacks(silo)) < 3
            || (Keeper.Roster.IsInMaintenance && group.Hosts.HasWaitingNodes);
        return group.Hosts.IsWithdrawn || (cannotSpread && group.IsSettled && group.IsCompleteWithout(group.Hosts.Lacks));
    }

    private string? WhyNeeded(string silo) => _reports.GetValueOrDefault(silo)?.WhyNeeded;

    /// <summary>Why the keeper has not begun to replace a member that has failed.</summary>
    private string? WaitOf(SurveyedGroup group, MemberView member) => member.State is not (MemberState.DiskLost or MemberState.Forgot or MemberState.Away) ? null
        : !group.HasMajority ? "a majority"
        : !group.IsSettled ? Replacement.Leader
        : member.State == MemberState.Away && Keeper.Obstacles.ContainsKey(member.Silo!) ? $"silo '{member.Silo}' to return, or for another silo that can take {member.Id}"
        : Keeper.Roster.IsInMaintenance ? Replacement.EndOfMaintenance
        : member.State == MemberState.Away ? $"silo '{member.Silo}' to return, or for Raft:ReplaceAfter to pass"
        : !group.CanSpare(member) ? Replacement.MajorityWithout(member.Id)
        : "its turn";

    private string? WaitOfCrowded(SurveyedGroup group) => group is not { IsComplete: true, IsSettled: true, CrowdedSilo: not null } ? null
        : Silos.Count(silo => MarkOf(silo) == SiloMark.None) < 3 ? "a third silo that takes nodes: start one, or resume a drained one"
        : CountHosts(group) < 3 ? $"a third silo that can run it: {group.Hosts.Remedy}"
        : Keeper.Roster.IsInMaintenance ? Replacement.EndOfMaintenance
        : null;

    private int CountHosts(SurveyedGroup group) => Silos.Count(silo => MarkOf(silo) == SiloMark.None && !group.Hosts.Lacks(silo));

    /// <summary>Only for groups that lack a silo. The trouble of a crowded group names the remedy itself.</summary>
    private IEnumerable<string> FindMissingMachines() =>
        from view in Groups
        where !view.Hosts.IsWithdrawn
        where view.Members.Where(static member => member.Runs).DistinctBy(static member => member.Silo).Count() < view.Voters
        let remedy = view.Hosts.Remedy
        where remedy is not null && (TroubleOf(view) is null || WaitOfCrowded(view) is null)
        select $"group '{view.Name}' cannot use all silos: {remedy}";

    /// <summary>Groups find a way around such a link. Orleans does not, and keeps both silos because a third one hears them.</summary>
    private IEnumerable<string> FindCutLinks()
    {
        IEnumerable<string> links =
            from report in Reports
            from silent in report.Unheard
            where Active.Contains(silent, StringComparer.Ordinal) && (HasAnswered(silent) || Reports.Any(third => Hears(third, silent)))
            select string.Join("' and '", new[] { report.Silo.Name, silent }.Order(StringComparer.Ordinal));
        return links.Distinct(StringComparer.Ordinal).Select(static ends =>
            $"the link between the silos '{ends}' is cut, so their grain calls to each other fail: repair it, or stop one of the two");

        // Silos with nodes of the same group have a link.
        bool Hears(SiloReport third, string silent) => !third.Unheard.Contains(silent, StringComparer.Ordinal)
            && third.Nodes.Any(node => Find(node.Group)?.Members.Any(member => member.ShownSilo == silent) == true);
    }

    private ClusterReport Judge()
    {
        List<TroubledGroup> troubles =
        [
            .. from view in Groups
               let trouble = TroubleOf(view)
               where trouble is not null
               orderby view.HasMajority, view.LossesSurvived
               select new TroubledGroup(view.Name, view.HasMajority, view.LossesSurvived, WaitOf(view) is { } wait ? $"{trouble}; its repair waits for {wait}" : trouble),
        ];
        List<string> warnings =
        [
            .. FindCutLinks(),
            .. Doubt is null ? [] : new[] { Doubt },
            .. Reports.SelectMany(static report => report.Warnings, static (report, warning) => $"silo '{report.Silo.Name}': {warning}"),
        ];
        MemberView[] voters = [.. Groups.SelectMany(static group => group.Members).Where(static member => member.Votes)];
        string[] silos = [.. Silos.Union(voters.Select(static member => member.ShownSilo).OfType<string>(), StringComparer.Ordinal)];
        int losses = Doubt is not null ? 0 : Groups.Select(static group => group.LossesSurvived).DefaultIfEmpty(Math.Max(0, _reports.Count - 1)).Min();
        int version = Reports.Select(static report => report.ActiveVersion).DefaultIfEmpty().Max();
        bool mayStop = Doubt is null && Groups.All(group => group.LossesSurvived > 0 || IsTooSmallForLoss(group));
        ILookup<bool, SurveyedGroup> withdrawn = Groups.ToLookup(static group => group.Hosts.IsWithdrawn);
        return new ClusterReport
        {
            Health = withdrawn[false].Any(static group => !group.HasMajority) ? ClusterHealth.Unhealthy
                : troubles.Count + warnings.Count > 0 ? ClusterHealth.Degraded
                : ClusterHealth.Healthy,
            Summary = Summarize(silos.Length, losses, troubles, warnings),
            LossesSurvived = losses,
            MayStopSilo = mayStop,
            IsInMaintenance = Keeper.Roster.IsInMaintenance,
            ActiveVersion = version,
            Upgrade = DescribeUpgrade(version),
            Groups = Groups.Count,
            GroupsInTrouble = troubles.Count,
            GroupsWithoutLeader = withdrawn[false].Count(static group => group.Leader.IsNone),
            WithdrawnGroups = [.. withdrawn[true].Select(static group => group.Name)],
            GroupsThatDiffer = Groups.Count(static group => group.CopiesDiffer),
            NodesDown = voters.Count(static member => !member.Runs),
            NodesBehind = voters.Count(static member => member.State is MemberState.Behind or MemberState.Forgot),
            Silos = [.. silos.Union(Keeper.Roster.Marks.Keys, StringComparer.Ordinal).Order(StringComparer.Ordinal)
                .Select(silo => Describe(silo, mayStop && losses == 0 ? new StopPlan(this, silo) : null))],
            Troubles = [.. troubles.Take(ClusterReport.MaxTroubles)],
            Repairs = Keeper.Repairs,
            RepairsWaiting = Keeper.Waiting,
            Warnings = warnings,
        };
    }

    private string Summarize(int silos, int losses, List<TroubledGroup> troubles, List<string> warnings)
    {
        string survival = troubles.Count(static group => !group.HasMajority) is var stopped and > 0 ? $"no majority in {Plural.Of(stopped, "group")}"
            : losses > 0 ? $"all data survives the loss of {Plural.Of(losses, "more silo")}"
            : "the loss of one more silo can stop a group";
        IEnumerable<string> parts =
        [
            $"{Plural.Of(Groups.Count, "group")} on {Plural.Of(silos, "silo")}, {survival}",
            .. troubles.Take(MaxReasons).Select(static group => $"group '{group.Name}': {group.Reason}"),
            .. troubles.Count > MaxReasons ? new[] { $"and {Plural.Of(troubles.Count - MaxReasons, "more group")}" } : [],
            .. warnings.Take(MaxReasons),
            .. FindMissingMachines().Take(MaxReasons),
            .. Reports.SelectMany(static report => report.Waits).Where(wait => Find(wait.Key) is { } group && TroubleOf(group) is null).Take(MaxReasons)
                .Select(static wait => $"a move in group '{wait.Key}' waits for {wait.Value}"),
            .. Keeper.Roster.IsInMaintenance ? new[] { "maintenance is on, so nothing is repaired" } : [],
        ];
        return string.Join("; ", parts);
    }

    private string? DescribeUpgrade(int active)
    {
        int highest = Reports.Select(static report => report.Silo.Versions.Max).DefaultIfEmpty().Max();
        return active == 0 || highest <= active ? null
            : VersionGate.FindCommon(this, GateRules.Correct).Obstacle is { } obstacle ? $"version {highest} waits: {obstacle}"
            : $"all silos support version {highest}; the old program can come back until Raft:UpgradeAfter has passed, or until: raft upgrade finish";
    }

    private ClusterSilo Describe(string silo, StopPlan? stop) => new(silo)
    {
        Zone = _reports.GetValueOrDefault(silo)?.Silo.Zone,
        Versions = _reports.GetValueOrDefault(silo)?.Silo.Versions,
        Engine = _reports.GetValueOrDefault(silo)?.Silo.Engine,
        IsRunning = HasAnswered(silo),
        AwayFor = !HasAnswered(silo) && Keeper.AwayFor.TryGetValue(silo, out TimeSpan time) ? time : null,
        Mark = MarkOf(silo),
        Nodes = Groups.Sum(group => group.Members.Count(member => member.ShownSilo == silo)),
        Leaders = Groups.Count(group => group.Members.Any(member => member.Silo == silo && member.Id == group.Leader)),
        HasSeat = Find(Founders)?.Members.Any(member => member.ShownSilo == silo) == true,
        MayGo = MayGo(silo),
        StopWarning = stop?.Warning,
        HoldsRollout = stop is { HoldsRollout: true },
        Obstacle = (MarkOf(silo) is SiloMark.Drained or SiloMark.Removed ? WhyNeeded(silo) : null) ?? Keeper.Obstacles.GetValueOrDefault(silo),
    };
}
