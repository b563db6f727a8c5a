namespace RaftOrleans.Simulation;

/// <summary>One cluster of a run of <see cref="BackupWorkload"/>: its silos with their faults, and controls that carry out a <see cref="RestoreOrder"/>.</summary>
internal sealed class RestorableCluster
{
    public const string Locks = StateMachineRegistry.Locks;

    private readonly ApplicationWorld _run;
    private readonly SortedDictionary<string, Control> _controls = new(StringComparer.Ordinal);

    /// <param name="others">The state machines of its groups besides those of the storage. Each group is named after its machine.</param>
    public RestorableCluster(ApplicationWorld run, int silos, IEnumerable<string> others)
    {
        (_run, Storage) = (run, new StorageSpread("store-", 1 + run.Random.NextInt32(3)));
        Kept = new KeptCluster(run, new KeeperOptions { ReplaceAfter = TimeSpan.FromSeconds(4), BalanceAfter = TimeSpan.FromSeconds(1) });
        Registered = [.. Storage.Groups.Select(name => Describe(name, StateMachineRegistry.Documents)), .. others.Select(machine => Describe(machine, machine))];
        while (Kept.Silos.Count < silos)
        {
            Kept.AddSilo(zone: null);
        }

        GroupSpecification Describe(string name, string machine) => new() { Name = name, StateMachine = machine, Options = run.Plan.Nodes.Options };
    }

    public static StateMachineRegistry Machines { get; } = new();

    public KeptCluster Kept { get; }

    public StorageSpread Storage { get; }

    public GroupSpecification[] Registered { get; }

    public IEnumerable<string> Groups => _controls.Keys;

    /// <summary>Starts the passing faults of <see cref="RepairWorkload"/>, and in some runs the keeper, whose surveys take most of the time.</summary>
    /// <returns>A task that completes when they are healed.</returns>
    public async Task StartAsync()
    {
        Kept.Lateness = _run.Random.Chance(0.3) ? 0.3 * _run.Random.NextDouble() : 0;
        if (_run.Random.Chance(0.15))
        {
            Kept.StartKeeper();
        }

        await new RepairFaults(Kept, new RepairChecks(Kept), zones: 0).RunAsync();
        Kept.Lateness = 0;
    }

    public void CreateGroups() => Array.ForEach(Registered, group => _controls[group.Name] = new Control(group, NewIdentity()) { Nodes = Create(group) });

    /// <summary>All silos are lost for good.</summary>
    public void Destroy()
    {
        _run.Note("the cluster is destroyed");
        Kept.Groups.ForEach(static group => group.Drop());
        Kept.Groups.Clear();
        Kept.Silos.ForEach(silo => (silo.DownSince, silo.IsGone) = (_run.Now, true));
        Kept.Apply();
        Kept.StopKeeper();
    }

    public KeptGroup? Find(string group) => _controls.GetValueOrDefault(group)?.Nodes;

    public GroupSpecification SpecificationOf(string group) => _controls[group].Group;

    /// <summary>Whether a group has only members that a restore has given it.</summary>
    public bool IsRenewed(string group) => _controls.GetValueOrDefault(group) is { Mark: not null, HasOldMembers: false };

    public GroupStanding? StandingOf(string group) =>
        _controls.GetValueOrDefault(group) is { } control ? new GroupStanding(control.Group.StateMachine, control.Identity, control.Mark) : null;

    /// <summary>The mark is stored first. The old members run on until all of them have heard of it.</summary>
    public RestoreMark Begin(RestoreOrder order)
    {
        string name = order.Group.Name;
        if (order.IsNewFor(StandingOf(name)))
        {
            Control fresh = _controls[name] = new Control(order.Group, NewIdentity()) { Nodes = Find(name), HasOldMembers = true };
            fresh.Mark = order.MarkFor([.. Enumerable.Range(1, order.Group.Nodes).Select(static number => new NodeId(number, 1))], fresh.Identity);
        }

        Control control = _controls[name];
        if (control.HasOldMembers)
        {
            if (control.Nodes is { } old && old.Group.Nodes.Any(node => old.HomeOf(node.Id) is { Answers: false } home && home.IsActive(_run.Now)))
            {
                throw new LabException(LabFailure.Unavailable, $"a node of group '{name}' does not answer");
            }

            _run.Note($"group '{name}' waits for its seed");
            control.Nodes?.Drop();
            Kept.Groups.RemoveAll(group => group.Name == name);
            (control.Nodes, control.HasOldMembers) = (Create(order.Group), false);
            control.Nodes.AwaitSeed();
        }

        return control.Mark!;
    }

    public async Task<RestoreProgress> FollowAsync(string group, RestoreMark mark)
    {
        Control control = _controls[group].Identity == mark.Identity
            ? _controls[group] : throw new LabException(LabFailure.Conflict, $"group '{group}' was restored again");
        RestoreProgress progress = control.Mark!.ProgressIn(await control.Nodes!.GetStatusAsync());
        control.Mark = control.Mark with { IsDone = control.Mark.IsDone || progress.IsDone };
        return progress;
    }

    public void Seed(KeptSilo silo, string group, RestoreMark mark, Snapshot snapshot)
    {
        if (_controls[group] is not { HasOldMembers: false, Nodes: { } nodes } control || control.Identity != mark.Identity
            || nodes.HomeOf(mark.Seed) != silo || nodes.Group.Node(mark.Seed) is not { Process: ProcessState.Running } node || node.Id != mark.Seed)
        {
            throw new LabException(LabFailure.Unavailable, $"no node of group '{group}' waits for this state on {silo}");
        }

        if (RestoreMark.SeedOf(node.Durable, snapshot) is { HardState: { } hardState })
        {
            _run.Note($"{node.Id} of group '{group}' is seeded");
            node.Crash();
            nodes.Group.Seed(node.Id, hardState, snapshot);
            nodes.Apply();
        }
    }

    private long NewIdentity() => 1 + _run.Random.NextInt64(long.MaxValue - 1);

    private KeptGroup Create(GroupSpecification group)
    {
        List<KeptSilo> hosts = Kept.Silos.FindAll(silo => silo.IsActive(_run.Now)) is [_, ..] active ? active : Kept.Silos;
        SimulatedGroupSettings settings = new() { Name = group.Name, Options = group.Options, StateMachine = () => Machines.Create(group.StateMachine) };
        Kept.Groups.Add(new KeptGroup(Kept, settings, Enumerable.Range(_run.Random.NextInt32(hosts.Count), group.Nodes).Select(place => hosts[place % hosts.Count])));
        Kept.Groups[^1].Apply();
        return Kept.Groups[^1];
    }

    private sealed record Control(GroupSpecification Group, long Identity)
    {
        public KeptGroup? Nodes { get; set; }

        public RestoreMark? Mark { get; set; }

        public bool HasOldMembers { get; set; }
    }
}
