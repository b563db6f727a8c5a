namespace RaftOrleans.Library.Search;

/// <summary>One cluster of a run of <see cref="BackupWorkload"/>: its silos with their faults, and the groups that its application registers.</summary>
internal sealed class RestorableCluster
{
    public const string Locks = StateMachineRegistry.Locks;

    private readonly ApplicationWorld _run;

    /// <param name="others">The state machines of its groups besides those of the storage. Each group is named after its machine.</param>
    public RestorableCluster(ApplicationWorld run, int silos, IEnumerable<string> others)
    {
        (_run, Storage, Kept) = (run, new StorageSpread("store-", 1 + run.Random.NextInt32(3)), new KeptCluster(run));
        Registered = [.. Storage.Groups.Select(name => Describe(name, StateMachineRegistry.Documents)), .. others.Select(machine => Describe(machine, machine))];
        Kept.KeepsSpread = silos >= 3;
        while (Kept.Silos.Count < silos)
        {
            Kept.AddSilo(zone: null);
        }

        GroupSpecification Describe(string name, string machine) => new() { Name = name, StateMachine = machine, Options = run.Plan.Nodes.Options };
    }

    public KeptCluster Kept { get; }

    public StorageSpread Storage { get; }

    public GroupSpecification[] Registered { get; }

    /// <summary>Starts the passing faults of <see cref="RepairWorkload"/>.</summary>
    /// <returns>A task that completes when they are healed.</returns>
    public async Task StartAsync()
    {
        Kept.Calls.Lateness = _run.Random.Chance(0.3) ? 0.3 * _run.Random.NextDouble() : 0;
        await new RepairFaults(Kept, new RepairChecks(Kept), zones: 0).RunAsync();
        Kept.Calls.Lateness = 0;
    }

    public Task CreateGroupsAsync() => Task.WhenAll(Registered.Select(Kept.CreateAsync));

    /// <returns>Null if the group does not exist.</returns>
    public SimulatedGroup? Find(string group) => Kept.Groups.Find(kept => kept.Name == group)?.Group;

    public bool IsRenewed(string group) => Kept.Group(group).IsRenewed;
}
