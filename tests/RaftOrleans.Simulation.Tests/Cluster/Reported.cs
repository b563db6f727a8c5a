using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests.Cluster;

/// <summary>Builds the reports of a cluster whose silos are letters. A group is the silos of its nodes, such as <c>AAB</c>; its first node leads.</summary>
internal sealed class Reported(string silos, params string[] groups)
{
    private const string Machine = "Tally";

    /// <summary>The zone of each silo, as a letter; empty for none.</summary>
    public string Zones { get; init; } = "";

    /// <summary>The silos that do not answer.</summary>
    public string Away { get; init; } = "";

    /// <summary>The silos whose nodes lag.</summary>
    public string Behind { get; init; } = "";

    /// <summary>The silos whose nodes have lost their disks.</summary>
    public string Wiped { get; init; } = "";

    /// <summary>The silos whose nodes do not vote yet.</summary>
    public string Joining { get; init; } = "";

    /// <summary>The silos whose nodes never vote.</summary>
    public string Learners { get; init; } = "";

    /// <summary>The silos whose nodes know themselves that they are no current copies, while their leaders do not.</summary>
    public string Unmatched { get; init; } = "";

    /// <summary>Two silos that cannot reach each other.</summary>
    public string Cut { get; init; } = "";

    /// <summary>The silos that have begun an orderly stop.</summary>
    public string Stopping { get; init; } = "";

    /// <summary>The silos that hold no nodes.</summary>
    public string Workers { get; init; } = "";

    /// <summary>The silos whose application lacks the state machine of the groups.</summary>
    public string Lacking { get; init; } = "";

    /// <summary>The silos on which a new member of the first group has just failed.</summary>
    public string Failed { get; init; } = "";

    /// <summary>The silos whose disks are nearly full.</summary>
    public string Warned { get; init; } = "";

    /// <summary>The silos that have loaded a journal.</summary>
    public string Journals { get; init; } = "";

    /// <summary>Whether the first group is that of the founding silos.</summary>
    public bool HasFounders { get; init; }

    /// <summary>Whether the operator wants fewer than three silos.</summary>
    public bool IsSmall { get; init; }

    public long StateBytes { get; init; }

    public Roster Roster { get; init; } = new();

    public ClusterView View => new(
        [.. groups.Select((_, place) => NameOf(place))],
        [.. silos.Except(Away).Select(static silo => $"{silo}")],
        silos.Except(Away).Select(ReportOf),
        new KeeperReport(Roster)
        {
            Failed = [.. Failed.Select(silo => new NodeRepair(NameOf(0), NodeId.Of(1), "", $"{silo}", RepairReason.Balance))],
        })
    {
        KeepsSpread = !IsSmall,
    };

    /// <summary>The plan of a keeper that has seen this for a time, as <c>n3 C>D</c>.</summary>
    public string[] PlanAfter(TimeSpan time)
    {
        Keeper keeper = new(new KeeperOptions());
        keeper.Plan(View, TimeSpan.Zero);
        return [.. keeper.Plan(View, time).Repairs.Select(static repair => $"{repair.Node} {repair.From}>{repair.To} {repair.Reason}")];
    }

    private string NameOf(int place) => HasFounders && place == 0 ? ClusterView.Founders : $"group-{place}";

    private static IEnumerable<NodeId> NodesOf(string homes, IEnumerable<char> some) =>
        homes.Index().Where(home => some.Contains(home.Item)).Select(static home => NodeId.Of(home.Index + 1));

    private string[] MachinesOf(char silo) => Lacking.Contains(silo) ? [] : [Machine];

    private SiloReport ReportOf(char silo) => new(
        new SiloTraits($"{silo}", Zones.Length == 0 ? null : $"{Zones[silos.IndexOf(silo)]}")
        {
            HoldsNodes = !Workers.Contains(silo),
            Stop = Stopping.Contains(silo) ? StopStage.Begun : StopStage.Running,
            Machines = MachinesOf(silo),
        },
        [.. groups.SelectMany((homes, group) => homes.Index().Where(home => home.Item == silo).Select(home => ReportOf(NameOf(group), homes, home.Index)))])
    {
        Warnings = Warned.Contains(silo) ? ["its disk is nearly full"] : [],
        NeedsFounders = Journals.Contains(silo),
        Unheard = Cut.Contains(silo) ? [.. Cut.Where(other => other != silo).Select(static other => $"{other}")] : [],
    };

    private NodeReport ReportOf(string group, string homes, int place) => new(
        group, NodeId.Of(place + 1), IsRunning: !(Wiped + Lacking).Contains(homes[place]), Term: 1)
    {
        Stop = Wiped.Contains(homes[place]) ? NodeStop.DiskLost : NodeStop.None,
        Membership = Membership.Of(NodesOf(homes, homes.Except(Joining + Learners))) with
        {
            Joining = [.. NodesOf(homes, Joining)],
            Learners = [.. NodesOf(homes, Learners)],
        },
        IsBehind = Unmatched.Contains(homes[place]),
        IsSettled = true,
        Machine = group == ClusterView.Founders ? null : Machine,
        GroupSize = homes.Length,
        StateBytes = StateBytes,
        Followers = place > 0 ? null : [.. homes.Index().Skip(1).Select(home => new FollowerReport(NodeId.Of(home.Index + 1), $"{home.Item}", Behind.Contains(home.Item), false))],
    };
}
