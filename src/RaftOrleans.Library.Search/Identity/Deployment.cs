namespace RaftOrleans.Library.Search;

/// <summary>One cluster of a <see cref="CarelessRun"/>. Whatever starts one of its silos, the nodes wait until that silo is admitted with its directory.</summary>
internal sealed class Deployment
{
    private readonly DataCenter _center;
    private readonly ApplicationWorld _run;
    private readonly List<Machine> _machines = [];

    public Deployment(DataCenter center, string name, string service, string clusterId)
    {
        (_center, _run, Kept) = (center, center.Run, new KeptCluster(center.Run) { Following = Follow });
        Settings = new JoinSettings(service, clusterId, new SharedData(name) { Cluster = Kept }) { AllowsFounding = true };
        Checks = new RepairChecks(Kept);
        Faults = new RepairFaults(Kept, Checks, zones: 0) { RestoresOlderCopies = false };
        Restores = new CarelessRestores(center, this);

        // The operator causes all losses.
        Faults.HoldLosses();
    }

    public KeptCluster Kept { get; }

    public JoinSettings Settings { get; private set; }

    public RepairChecks Checks { get; }

    public RepairFaults Faults { get; }

    public CarelessRestores Restores { get; }

    /// <summary>Completes when its passing faults are healed.</summary>
    public Task Healed { get; set; } = Task.CompletedTask;

    /// <summary>The silos that have run with their directories, and are not stopped for good.</summary>
    public KeptSilo[] Silos => [.. Kept.Silos.Where(silo => !silo.IsGone && DirectoryOf(silo).Identity.Silo is not null)];

    /// <summary>Starts the cluster, and then forbids founding, as the manual advises.</summary>
    public async Task FoundAsync(int silos)
    {
        while (Kept.Silos.Count < silos)
        {
            Kept.AddSilo(zone: null);
        }

        await _center.CreateGroupsAsync(Kept);
        Kept.Groups.ForEach(group => (group.Replacing, group.Control.Written) = (Faults.Replacing, group.Control.Written + (_ => Restores.Follow())));
        Settings = Settings with { AllowsFounding = false };
    }

    public SimulatedVolume DirectoryOf(KeptSilo silo) => Of(silo).Directory;

    /// <returns>Null while the silo is down.</returns>
    public SimulatedStart? StartOf(KeptSilo silo) => Of(silo).Running;

    /// <summary>The silo stays down until the operator starts it.</summary>
    public void Stop(KeptSilo silo)
    {
        (silo.DownSince, silo.IsFrozen, silo.IsHeld) = (silo.DownSince ?? _run.Now, false, true);
        Kept.Apply();
    }

    /// <param name="directory">Null for the one that it has.</param>
    /// <param name="isWrong">Whether the directory belongs to another silo. Any other start must be admitted.</param>
    public void Start(KeptSilo silo, SimulatedVolume? directory = null, bool isWrong = false)
    {
        (Of(silo).Directory, Of(silo).IsWrong) = (directory ?? DirectoryOf(silo), isWrong);
        (silo.DownSince, silo.IsHeld) = (silo.IsGone ? silo.DownSince : null, false);
        Kept.Apply();
    }

    public Task WriteToAllAsync() => Task.WhenAll(Kept.Groups.Select(group => _center.WriteAsync(group, Kept, $"a client of {this}")));

    /// <summary>Fails the run unless a condition holds soon after the last fault.</summary>
    /// <param name="step">Takes some time, and says whether the condition holds.</param>
    public async Task RepeatAsync(string failure, Func<Task<bool>> step)
    {
        for (TimeSpan? end = null; !await step(); end ??= Healed.IsCompleted ? _run.Now + RepairWorkload.RepairedWithin : null)
        {
            _run.Require(!(_run.Now > end), RepairChecks.Repaired, () => $"long after the last fault in {this}, {failure}");
        }
    }

    public override string ToString() => Settings.Shared.Place;

    private Machine Of(KeptSilo silo) => _machines[silo.Number - 1];

    private void Follow()
    {
        _machines.AddRange([.. Kept.Silos.Skip(_machines.Count).Select(_ => new Machine { Address = _center.NewAddress(), Directory = _center.NewDirectory() })]);
        foreach ((KeptSilo silo, Machine machine) in Kept.Silos.Zip(_machines))
        {
            if (!silo.IsUp)
            {
                machine.Running?.End();
                machine.Running = null;
            }
            else if (machine.Running is null)
            {
                machine.Address = _run.Random.Chance(0.2) ? _center.NewAddress() : machine.Address;
                SimulatedStart start = new(_center, Kept, Settings, silo.Name, machine.Address, machine.Directory) { Silo = silo };
                (machine.Running, silo.IsJoining) = (start, true);
                _run.Spawn(() => JoinAsync(silo, start));
            }
        }
    }

    private async Task JoinAsync(KeptSilo silo, SimulatedStart start)
    {
        if (await start.JoinAsync() is { } refusal)
        {
            _run.Require(Of(silo).IsWrong, CarelessChecks.Admitted, () => $"{start} has its own directory and settings, and is refused: {refusal}");
            Stop(silo);
        }
        else if (!start.HasEnded)
        {
            if (start.Directory.User != silo)
            {
                _center.Checks.Directories.Find(directory => directory.User == silo)?.Detach();
                start.Directory.Attach(Kept, silo);
            }

            silo.IsJoining = false;
            Kept.Apply();
        }
    }

    /// <summary>What outlasts the processes of a silo, and the one that runs.</summary>
    private sealed class Machine
    {
        public required string Address { get; set; }

        public required SimulatedVolume Directory { get; set; }

        public bool IsWrong { get; set; }

        public SimulatedStart? Running { get; set; }
    }
}
