namespace RaftOrleans.Library.Search;

/// <summary>A release with a new group is rolled out over three to five silos, rolled back, and rolled out again.</summary>
/// <remarks>No step may wait in vain, no silo may ever hold the group's majority, and the group must return with its data.</remarks>
internal sealed class ReleaseRun(ApplicationWorld run)
{
    private const string TwoDisks = "two disks";

    private readonly KeptCluster _cluster = new(run);

    public static LibraryBug Bug { get; } = new("born-on-one-disk", "a silo gets the majority of a new group", TwoDisks, new Crowds());

    public async Task RunAsync()
    {
        for (int silos = 3 + run.Random.NextInt32(3); silos > 0; silos--)
        {
            _cluster.AddSilo(zone: null, lacksMachine: true);
        }

        Task<KeptGroup> created = _cluster.CreateAsync(new GroupSpecification
        {
            Name = "new",
            Nodes = run.Random.Chance(0.5) ? 3 : 5,
            StateMachine = KeptCluster.OwnMachine,
            Options = run.Plan.Nodes.Options,
        });
        KeptSilo[] order = Shuffled();
        await DeployAsync(order[..2], lacksMachine: false);
        await _cluster.UntilAsync(static view => view.Find("new") is { HasMajority: true });
        Task deployed = ContinueAsync(order[2..]);
        await Task.WhenAll(deployed, RepairWorkload.WriteAsync(run, await created, deployed));
    }

    private KeptSilo[] Shuffled() => [.. _cluster.Silos.OrderBy(_ => run.Random.NextInt32(1_000))];

    private async Task ContinueAsync(KeptSilo[] rest)
    {
        await DeployAsync(rest[..run.Random.NextInt32(rest.Length + 1)], lacksMachine: false);
        await DeployAsync(Shuffled(), lacksMachine: true);
        await _cluster.UntilAsync(static view => view.Report.WithdrawnGroups is ["new"]);
        await DeployAsync(Shuffled(), lacksMachine: false);
        await _cluster.UntilAsync(static view => view.Report.Health == ClusterHealth.Healthy);
    }

    private async Task DeployAsync(KeptSilo[] silos, bool lacksMachine)
    {
        foreach (KeptSilo silo in silos)
        {
            run.Note($"{silo} restarts {(lacksMachine ? "without" : "with")} the class");
            silo.DownSince = run.Now;
            _cluster.Apply();
            await run.DelayAsync(run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
            (silo.DownSince, silo.LacksMachine) = (null, lacksMachine);
            _cluster.Apply();
            await run.DelayAsync(run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
            await _cluster.UntilAsync(static view => view.Report.MayStopSilo);
            foreach (KeptGroup group in _cluster.Groups)
            {
                bool isAlone = _cluster.Silos.Exists(one => group.HasMajorityOn(home => home == one));
                run.Require(!isAlone, TwoDisks, () => $"the group is on {string.Join(", ", group.Stored.Homes.Values)}");
            }
        }
    }

    private sealed class Crowds : KeeperRules
    {
        public override int MaxNodesOnSilo(int nodes) => nodes;
    }
}
