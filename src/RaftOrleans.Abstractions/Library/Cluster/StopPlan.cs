namespace RaftOrleans.Lab;

/// <summary>What must happen before a silo stops, so that the silos that stay have the majorities.</summary>
/// <remarks>A group needs one move for each missing vote. A plan has only the next one, and the group's control checks it again.</remarks>
internal sealed class StopPlan
{
    /// <summary>More than this may not fit into the time of a stop.</summary>
    private const long MaxBytes = 100 << 20;
    private const int MaxGroups = 100;

    private readonly ClusterView _cluster;
    private readonly string _silo;
    private readonly SurveyedGroup? _founders;
    private readonly string[] _hosts;
    private readonly Placement _placement;
    private readonly List<SurveyedGroup> _kept = [], _halted = [];

    public StopPlan(ClusterView cluster, string silo)
    {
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

    /// <summary>Whether the stop may halt a group of the application. Those serve on without the founders' group.</summary>
    public bool RisksData => _halted.Exists(group => group != _founders) || IsTooMuch;

    /// <summary>What the stop does to the silos that stay, with the remedy; null if it does nothing.</summary>
    public string? Warning => _halted.Count > 0 ? $"its stop takes the majority of {Name(_halted)} until it returns; {Remedy}"
        : IsTooMuch ? $"its stop may end before the majority of {Name(_kept)} has moved; drain it first"
        : null;

    private bool IsTooMuch => _kept.Count > MaxGroups || _kept.Sum(static group => group.StateBytes) > MaxBytes;

    private bool HaltsFounders => _founders is not null && !_founders.IsMajority(Staying(_founders));

    private string Remedy =>
        _cluster.Keeper.Roster.IsInMaintenance && RisksData && _hosts.Length > 0 ? "end the maintenance first, so that nodes can move"
        : !HaltsFounders ? "start another silo that holds nodes first"
        : _founders!.Voters < 3 ? "to avoid that, list three silos in Raft:Members and start them"
        : "start the missing founding silos first";

    private static string Name(List<SurveyedGroup> groups) =>
        groups is [var only] ? $"group '{only.Name}'" : Plural.Of(groups.Count, "group");

    private bool Stays(string? silo) => silo != _silo && silo is not null && _cluster.HasAnswered(silo) && !_cluster.IsStopping(silo);

    /// <summary>A cluster whose founders stop must start again with them alone, so no other silo may get a majority.</summary>
    private bool MayTakeNodes(string silo) => Stays(silo) && _cluster.MarkOf(silo) == SiloMark.None
        && (!HaltsFounders || (_founders!.HasMajority && _founders.DependsOn(silo)));

    private MemberView[] Staying(SurveyedGroup group) =>
        [.. group.Members.Where(member => member is { Votes: true, Runs: true } && Stays(member.Silo))];

    private bool Needs(SurveyedGroup group)
    {
        // A move to a silo that stops may still take a vote from one that stays.
        NodeRepair? move = _cluster.Keeper.Repairs.FirstOrDefault(repair => repair.Group == group.Name && !Stays(repair.To));
        return group.HasMajority && group.Members.Any(member => member.Silo == _silo && member.Runs)
            && !group.IsMajority(Staying(group).Where(member => member.Id != move?.Node));
    }

    private bool CanKeep(SurveyedGroup group) => group != _founders && !group.HasFaults && !_cluster.Keeper.Roster.IsInMaintenance
        && _hosts.Sum(host => RoomOn(host, group)) >= Math.Max(1, group.Quorum - Staying(group).Length);

    /// <summary>Where the operator wants three silos, a write must never be acknowledged by one disk alone.</summary>
    private int RoomOn(string host, SurveyedGroup group) => _cluster.KeepsSpread && group.Voters >= 3
        ? Math.Max(0, group.Voters - group.Quorum - group.Members.Count(member => member.Votes && member.Silo == host))
        : group.Voters;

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
        string target = _placement.Choose(group.Name, others, host => RoomOn(host, group) > 0)!;
        _placement.Count(target, group.Name);
        return new NodeRepair(group.Name, moved.Id, moved.Silo!, target, RepairReason.Drain) { MembershipIndex = group.MembershipIndex };
    }
}
