namespace RaftOrleans.Library;

/// <summary>Chooses the homes of nodes that no learner precedes: at a creation, a restore, a wipe, or when a group grows.</summary>
/// <remarks>
/// The spread counts first. A node for which no running silo with the state machine has room goes to one that lacks it or is away,
/// and starts when it can. So two silos serve a new group together, and neither can acknowledge a write alone.
/// </remarks>
/// <param name="Names">The silos that take nodes, in order.</param>
/// <param name="Traits">All silos whose zones are known.</param>
internal sealed record HostList(IReadOnlyList<string> Names, IEnumerable<SiloTraits> Traits)
{
    /// <inheritdoc cref="ClusterView.KeepsSpread"/>
    public bool KeepsSpread { get; init; }

    /// <summary>The silos that would take nodes if they ran.</summary>
    public IReadOnlyList<string> Away { get; init; } = [];

    public KeeperRules Rules { get; init; } = KeeperRules.Correct;

    /// <summary>Whether a node may get a home on which it cannot start yet. A control of 0.6.0 would crowd the nodes instead.</summary>
    private bool MayWait => !KeepsSpread || Traits.All(static silo => silo.KeepsSpread is not null);

    /// <summary>Without the silos that say that they lack a state machine.</summary>
    public HostList Possible(string machine) => this with { Names = [.. Names.Except(Lacking(machine))] };

    public string[] Lacking(string machine) => [.. Names.Where(silo => !CanRun(silo, machine))];

    /// <summary>Also true for a silo that has not answered yet.</summary>
    public bool CanRun(string silo, string machine) => Rules.MayRun(Has(silo, machine));

    /// <summary>Gives each node without a home one.</summary>
    /// <exception cref="LabException">A silo would get the majority.</exception>
    public GroupRecord WithHomes(GroupRecord record)
    {
        foreach (NodeId node in record.Nodes.Where(node => !record.Homes.ContainsKey(node.Number)).ToArray())
        {
            string? home = FindHome(record) ?? (MayWait ? (this with { Names = Away }).FindHome(record) : null);
            record = record with { Homes = record.Homes.Add(node.Number, home ?? throw NoRoom(record.Group!)) };
        }

        return record;
    }

    /// <summary>The same for a group without data, which also needs a majority of nodes that can start.</summary>
    /// <exception cref="LabException">The group must wait for more silos.</exception>
    public GroupRecord WithFirstHomes(GroupRecord record)
    {
        GroupRecord placed = WithHomes(record);
        string machine = placed.Group!.StateMachine;
        int starting = placed.Homes.Values.Where(Names.Contains).Count(silo => KeepsSpread ? IsSure(silo, machine) : CanRun(silo, machine));
        return starting >= SafetyRules.Standard.Quorum(placed.Homes.Count) ? placed : throw NoRoom(placed.Group);
    }

    /// <summary>The best silo for one more of a group's nodes; null if each would get the majority.</summary>
    public string? FindHome(GroupRecord record)
    {
        (string machine, string[] others) = (record.Group!.StateMachine, [.. record.Homes.Values]);

        // An experiment needs all its nodes to run, and keeps no data.
        int room = KeepsSpread && !record.Group.IsTemporary ? Rules.MaxNodesOnSilo(record.Nodes.Count()) : int.MaxValue;
        HostList sure = this with { Names = [.. Names.Where(silo => IsSure(silo, machine))] };
        return Best(sure) ?? Best(Possible(machine)) ?? (MayWait ? Best(this) : null);

        string? Best(HostList hosts) => hosts.BestFor(record.Group.Name, others, silo => others.Count(other => other == silo) < room);
    }

    /// <summary>The silo for one more node. Of equally good ones, groups begin with different ones, so that all get their share.</summary>
    /// <param name="others">The silos of the group's other nodes.</param>
    public string? BestFor(string group, IEnumerable<string> others, Func<string, bool>? isAllowed = null)
    {
        // Of two silos, one may get the majority. If that is always the same, and a founding one, the other can be lost.
        int first = (int)(NameHash.Of(group) % (ulong)Math.Max(1, Names.Count));
        string[] hosts = Names.Count == 2 ? [.. Names.OrderByDescending(HasSeat)] : [.. Names.Skip(first), .. Names.Take(first)];
        return new Placement(hosts, Traits).Choose(group, [.. others], isAllowed);
    }

    public LabException NoRoom(GroupSpecification group) => new(
        LabFailure.Unavailable,
        Lacking(group.StateMachine) is [_, ..] lacking
            ? $"too few silos that hold nodes have the state machine '{group.StateMachine}' of group '{group.Name}';"
                + $" register it on {GroupHosts.Name(lacking)}"
            : $"group '{group.Name}' needs more silos, because one would hold its majority;"
                + " start another silo that holds nodes, or set Raft:Silos below 3");

    private bool IsSure(string silo, string machine) => Rules.MayRun(Has(silo, machine) ?? StateMachineRegistry.IsBuiltIn(machine));

    /// <summary>The earlier process of a restarted silo may still count as active.</summary>
    private bool? Has(string silo, string machine) => Traits.Where(one => one.Name == silo).Max(one => (bool?)one.Has(machine));

    private bool HasSeat(string silo) => Traits.Any(one => one.Name == silo && one.HasSeat);
}
