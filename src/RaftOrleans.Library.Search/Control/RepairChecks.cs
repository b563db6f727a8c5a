namespace RaftOrleans.Library.Search;

/// <summary>The promises of health, repair and drain. The checks see all nodes and disks at once, which no silo does.</summary>
internal sealed class RepairChecks(KeptCluster cluster)
{
    public const string TrueHealth = "true health";
    public const string MemberKept = "member kept";
    public const string Drained = "drained";
    public const string Repaired = "repaired";
    public const string Proof = "proof";
    public const string OwnDisk = "own disk";
    public const string Renewed = "renewed";
    private const string NamedWait = "named wait";
    private const string Spread = "spread";

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>How long health may overlook a fault: the time of a survey, and that in which silos notice each other's silence.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1.5);

    /// <summary>A copy may lack the entries of so many periods.</summary>
    private static readonly int LagPeriods = (int)(RaftNode.MaxLag / Period) + 1;

    /// <summary>How long a repair may go without progress and without a named wait: the timeouts of a few calls.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<string, (long Progress, TimeSpan Since)> _silent = new(StringComparer.Ordinal);
    private readonly ApplicationWorld _run = cluster.Run;
    private readonly Queue<(GroupHistory History, long Index)[]> _commits = new();
    private TimeSpan _safeAt;
    private string _danger = "";

    /// <summary>Notes for the rest of the run when the cluster last would have survived the loss of any silo.</summary>
    public async Task WatchAsync()
    {
        // The calm between two faults can be shorter than a period.
        cluster.Applying = Look;
        while (true)
        {
            _commits.Enqueue([.. cluster.Groups.Select(static group => (group.History, group.Group.CommittedIndex))]);
            _ = _commits.Count > LagPeriods && _commits.TryDequeue(out _);
            Look();
            await _run.DelayAsync(Period);
        }
    }

    public void Surveyed(ClusterView view)
    {
        Look();
        _run.Require(
            view.Report is { LossesSurvived: 0, Health: not ClusterHealth.Healthy } || view.Silos.Count < 3 || _run.Now - _safeAt <= Delay,
            TrueHealth,
            () => $"health is {view.Report.Health} ({view.Report.Summary}), and for {(_run.Now - _safeAt).TotalSeconds:0.0} s {_danger}");
        RequireNamedWaits(view);
    }

    /// <summary>The operator was told that a silo may go, and stops it for good.</summary>
    public void Stopped(KeptSilo silo)
    {
        _run.Require(cluster.Founders?.Holders.Contains(silo) != true, Drained, () => $"{silo} may go, and has a founding seat");
        foreach (KeptGroup group in cluster.Groups)
        {
            _run.Require(
                !group.History.Committed.All.Any(member => group.History.Committed.IsVoter(member) && group.HomeOf(member) == silo),
                Drained,
                () => $"{silo} may go, and has one of the members {group.History.Committed} of group '{group.Name}'");
        }
    }

    /// <summary>All faults are healed, and the keeper has nothing left to do.</summary>
    public void Settled()
    {
        KeptSilo[] hosts = [.. cluster.Hosts];
        foreach (KeptGroup group in cluster.Groups)
        {
            KeptSilo[] homes = [.. group.History.Committed.All.Select(member => group.HomeOf(member)!)];
            _run.Require(
                group.History.Committed.Voters.Length == group.Stored.Group!.Nodes && homes.Length == group.History.Committed.Voters.Length && homes.All(hosts.Contains)
                    && homes.Distinct().Count() == Math.Min(homes.Length, hosts.Length) && Zones(homes) == Math.Min(homes.Length, Zones(hosts)),
                Spread,
                () => $"group '{group.Name}' has {group.History.Committed} on {Describe(homes)}, and the silos are {Describe(hosts)}");
        }

        int[] loads = [.. hosts.Select(silo => cluster.Groups.Sum(group => group.History.Committed.All.Count(member => group.HomeOf(member) == silo)))];
        _run.Require(hosts[0].Zone is not null || loads.Max() - loads.Min() <= 1, Spread, () => $"the silos have {string.Join(", ", loads)} nodes");

        static int Zones(KeptSilo[] silos) => silos.DistinctBy(static silo => silo.Zone ?? silo.Name).Count();

        static string Describe(KeptSilo[] silos) => string.Join(", ", silos.Select(static silo => $"{silo} {silo.Zone}"));
    }

    /// <summary>A stored repair advances, or health says what it waits for.</summary>
    private void RequireNamedWaits(ClusterView view)
    {
        foreach (SurveyedGroup group in view.Groups.Where(static group => group.Name != ClusterView.Founders))
        {
            bool isSilent = view.Doubt is null && view.WaitOf(group) is null && cluster.Group(group.Name).Stored is { Replacement: not null } or { Differing.IsEmpty: false };
            long progress = group.MembershipIndex;
            (long Progress, TimeSpan Since) known = _silent.GetValueOrDefault(group.Name, (-1, default));
            _silent[group.Name] = known = isSilent && known.Progress == progress ? known : (isSilent ? progress : -1, _run.Now);
            _run.Require(_run.Now - known.Since < MaxSilence, NamedWait, () => $"the repair of group '{group.Name}' stalls, and health says: {view.Report.Summary}");
        }
    }

    private void Look()
    {
        (GroupHistory History, long Index)[] old = _commits.Peek();
        for (int place = 0; place < cluster.Groups.Count; place++)
        {
            KeptGroup kept = cluster.Groups[place];
            long needed = old[place].History == kept.History ? old[place].Index : 1;
            (NodeId Id, KeptSilo Home)[] copies =
            [
                .. from id in kept.History.Committed.All
                   where kept.Group.Node(id) is var node && node.Id == id && HasRecently(node, needed)
                   select (id, kept.HomeOf(id)!),
            ];
            if (cluster.Silos.Find(lost => !CanElect(kept.History.Committed, [.. copies.Where(copy => copy.Home != lost)])) is { } silo)
            {
                _danger = $"the loss of {silo} has been able to stop group '{kept.Name}' with the members {kept.History.Committed}";
                return;
            }
        }

        _safeAt = _run.Now;
    }

    /// <summary>Whether a node runs and has an entry. One that has just stopped for its copy counts, because nothing looks at the cluster right before that.</summary>
    private bool HasRecently(SimulatedNode node, long index) => node.Process == ProcessState.Running
        ? node.Core!.DurableIndex >= index
        : node is { Failure: not null, Stop: NodeStop.CopyDiffers } && _run.Now - node.LastSeen < Period && node.Durable.LastIndex >= index;

    private bool CanElect(Membership members, (NodeId Id, KeptSilo Home)[] copies) => copies.Any(candidate => members.IsVoter(candidate.Id)
        && GroupMembers.IsMajority(members, copies.Where(voter => !cluster.IsCut(candidate.Home, voter.Home)).Select(static voter => voter.Id)));
}
