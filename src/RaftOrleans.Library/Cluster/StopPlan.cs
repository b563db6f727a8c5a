namespace RaftOrleans.Library;

/// <summary>What must happen before a silo stops, so that the silos that stay have the majorities.</summary>
/// <remarks>A group needs one move for each missing vote. A plan has only the next one, and the group's control checks it again.</remarks>
internal sealed class StopPlan
{
    /// <summary>More than this may not fit into the time of a stop.</summary>
    private const long MaxBytes = 100 << 20;
    private const int MaxGroups = 100;

    /// <summary>How many new members of a group may fail on one silo before the stop does without that silo.</summary>
    private const int MaxAttempts = 3;

    private readonly ClusterView _cluster;
    private readonly string _silo;
    private readonly SurveyedGroup? _founders;
    private readonly string[] _hosts;
    private readonly Placement _placement;
    private readonly MoveFailures _failures;
    private readonly List<SurveyedGroup> _kept = [], _halted = [];

    /// <param name="failures">Null before the stop.</param>
    public StopPlan(ClusterView cluster, string silo, MoveFailures? failures = null)
    {
        _failures = failures ?? new MoveFailures();
        (_cluster, _silo, _founders) = (cluster, silo, cluster.Find(ClusterView.Founders));
        SiloTraits[] silos = [.. cluster.Reports.Select(static report => report.Silo)];
        _hosts = [.. silos.Select(static one => one.Name).Where(MayTakeNodes)];
        _placement = new Placement(_hosts, silos);

        // Nothing can be kept for a cluster that stops as a whole.
        foreach (SurveyedGroup group in Array.Exists(silos, one => Stays(one.Name)) ? cluster.Groups.Where(Needs) : [])
        {
            (CanKeep(group) ? _kept : _halted).Add(group);
        }

        Moves = [.. _kept.Where(static group => group.IsSettled).Select(NextMove).OfType<NodeRepair>()];
    }

    public IReadOnlyList<NodeRepair> Moves { get; }

    /// <summary>How many groups need the silo now, and will not after some moves.</summary>
    public int Awaited => _kept.Count;

    /// <inheritdoc cref="Awaited"/>
    public IReadOnlyList<SurveyedGroup> Kept => _kept;

    /// <summary>The groups that lose their majority with the silo, whatever it does.</summary>
    public IReadOnlyList<SurveyedGroup> Halted => _halted;

    /// <summary>Whether the stop may halt calls of the application. Most of them do not need the founders' group.</summary>
    public bool RisksData => HaltsOthers || HaltsJournals;

    /// <summary>The same without groups whose release is being rolled out or back, which only the rollout can repair.</summary>
    public bool HoldsRollout => _halted.Exists(group => group != _founders && !group.Hosts.HasWaitingNodes) || IsTooMuch || HaltsJournals;

    /// <summary>What the stop does to the silos that stay, with the remedy; null if it does nothing.</summary>
    public string? Warning => _halted.Count > 0 ? $"its stop takes the majority of {Name(_halted)} until it returns{Journals}; {Remedy}"
        : IsTooMuch ? $"its stop may end before the majority of {Name(_kept)} has moved; drain it first"
        : null;

    private bool IsTooMuch => _kept.Count > MaxGroups || _kept.Sum(static group => group.StateBytes) > MaxBytes;

    private bool HaltsFounders => _founders is not null && !_founders.IsMajority(Staying(_founders));

    private bool HaltsOthers => _halted.Exists(group => group != _founders) || IsTooMuch;

    private bool HaltsJournals => _halted.Contains(_founders!) && _cluster.Reports.Any(static report => report.NeedsFounders);

    private string Journals => HaltsJournals ? ", and no journal or transactional state loads meanwhile" : "";

    private string Remedy =>
        _cluster.Keeper.Roster.IsInMaintenance && HaltsOthers && _hosts.Length > 0 ? "end the maintenance first, so that nodes can move"
        : !HaltsFounders && _halted.Select(RemedyOfHosts).OfType<string>().FirstOrDefault() is { } remedy ? remedy
        : !HaltsFounders ? "start another silo that holds nodes first"
        : _founders!.Voters < 3 ? "to avoid that, list three silos in Raft:Members and start them"
        : "start the missing founding silos first";

    private static string Name(List<SurveyedGroup> groups) =>
        groups is [var only] ? $"group '{only.Name}'" : Plural.Of(groups.Count, "group");

    private string? RemedyOfHosts(SurveyedGroup group)
    {
        if (Array.Find(_hosts, host => HasGivenUp(group, host)) is { } failed)
        {
            return $"read in the log of silo '{failed}' why new nodes fail there, or start another silo";
        }

        return _hosts.Any(group.Hosts.Lacks) ? $"{group.Hosts.Remedy} first, or start another silo that has it" : null;
    }

    private bool HasGivenUp(SurveyedGroup group, string host) =>
        _cluster.Rules.CountFailures(_failures.Abandoned(group.Name, host)) >= MaxAttempts;

    private bool Stays(string? silo) => silo != _silo && silo is not null && _cluster.HasAnswered(silo) && !_cluster.IsStopping(silo);

    /// <summary>A cluster whose founders stop must start again with them alone, so no other silo may get a majority.</summary>
    private bool MayTakeNodes(string silo) => Stays(silo) && _cluster.MarkOf(silo) == SiloMark.None
        && (!HaltsFounders || (_founders!.HasMajority && _founders.DependsOn(silo)));

    private MemberView[] Staying(SurveyedGroup group) =>
        [.. group.Members.Where(member => member is { Votes: true, Runs: true } && Stays(member.Silo))];

    private bool Needs(SurveyedGroup group)
    {
        // A move to a silo that stops may still take a vote from one that stays.
        NodeRepair? move = _cluster.Reports.SelectMany(static report => report.Repairs).Concat(_cluster.Keeper.Repairs)
            .FirstOrDefault(repair => repair.Group == group.Name && !Stays(repair.To));
        return group.HasMajority && (move?.To == _silo || group.Members.Any(member => member.Silo == _silo && member.Runs))
            && !group.IsMajority(Staying(group).Where(member => member.Id != move?.Node));
    }

    private bool CanKeep(SurveyedGroup group) => group != _founders && !group.HasFaults && !_cluster.Keeper.Roster.IsInMaintenance
        && _hosts.Sum(host => RoomOn(host, group)) >= Math.Max(1, group.Quorum - Staying(group).Length);

    private int RoomOn(string host, SurveyedGroup group)
    {
        if (group.Hosts.Lacks(host) || HasGivenUp(group, host))
        {
            return 0;
        }

        // Where the operator wants three silos, a write must never be acknowledged by one disk alone.
        return _cluster.KeepsSpread && group.Voters >= 3
            ? Math.Max(0, group.Voters - group.Quorum - group.Members.Count(member => member.Votes && member.Silo == host))
            : group.Voters;
    }

    /// <summary>A stop has little time, so the silo with the fewest doubts beats the best placement.</summary>
    private (int Failures, bool IsWarned) DoubtsAbout(string host, SurveyedGroup group) => (
        group.Hosts.FailuresOn(host) + _cluster.Rules.CountFailures(_failures.All(group.Name, host)),
        _cluster.ReportOf(host)!.Warnings.Count > 0);

    private NodeRepair? NextMove(SurveyedGroup group)
    {
        // The disk of a silo that has left earlier is the oldest copy.
        MemberView? moved = group.Members.Where(member => member is { Votes: true, Silo: not null } && !Stays(member.Silo))
            .MinBy(member => (member.Runs, member.Id == group.Leader));
        if (moved is null || group.IsMajority(Staying(group)))
        {
            return null;
        }

        string[] others = [.. group.Members.Select(static member => member.Silo).OfType<string>()];
        IEnumerable<string> likeliest = _hosts.Where(host => RoomOn(host, group) > 0)
            .GroupBy(host => DoubtsAbout(host, group))
            .MinBy(static hosts => hosts.Key)!;
        string target = _placement.Choose(group.Name, others, likeliest.Contains)!;
        _placement.Count(target, group.Name);
        return new NodeRepair(group.Name, moved.Id, moved.Silo!, target, RepairReason.Drain) { MembershipIndex = group.MembershipIndex };
    }
}
