namespace RaftOrleans.Library.Search;

/// <summary>The silos and groups of a simulated cluster. The library's keeper and controls run in it, and only their surroundings are simulated.</summary>
internal sealed class KeptCluster
{
    /// <summary>A counter that stands for a class of the application, which a silo may lack.</summary>
    public const string OwnMachine = "tally";

    /// <summary>The default of a silo.</summary>
    private static readonly TimeSpan WakeInterval = TimeSpan.FromSeconds(5);

    private readonly SortedSet<(int, int)> _cuts = [];
    private readonly SortedDictionary<string, KeptGroup> _byName = new(StringComparer.Ordinal);
    private readonly GroupWaker _waker;
    private KeeperReport _keeper = KeeperReport.None;
    private string[] _woken = [];

    public KeptCluster(ApplicationWorld run)
    {
        (Run, Rules) = (run, run.Duties(KeeperRules.Correct));
        (Calls, Keeper, Outside) = (new SimulatedCalls(this), SimulatedKeeper.Of(this), new SimulatedSiloProcess(null, new SimulatedProcess(run.World, number: 0)));
        _waker = new GroupWaker(group => Group(group).Control.CallAsync(Outside, SimulatedCalls.NodeTimeout, static control => control.WakeAsync()));
        run.Spawn(async () =>
        {
            for (; ; await Outside.Process.DelayAsync(WakeInterval))
            {
                Wake();
            }
        });
    }

    public static StateMachineRegistry Machines { get; } =
        new StateMachineRegistry().Register(OwnMachine, static () => new CounterMachine());

    public ApplicationWorld Run { get; }

    /// <summary>Shorter than the defaults, so that repairs meet the faults.</summary>
    public KeeperOptions Options { get; } = new() { ReplaceAfter = TimeSpan.FromSeconds(4), BalanceAfter = TimeSpan.FromSeconds(1) };

    public KeeperRules Rules { get; }

    public SimulatedCalls Calls { get; }

    public SimulatedGrain<Roster, KeeperLoop> Keeper { get; }

    /// <summary>The process of the operator.</summary>
    public SimulatedSiloProcess Outside { get; }

    /// <summary>Called before a fault or its end reaches the nodes.</summary>
    public Action? Applying { get; set; }

    /// <summary>Called when silos may have started or stopped, before their nodes follow.</summary>
    public Action? Following { get; init; }

    /// <inheritdoc cref="ClusterView.KeepsSpread"/>
    public bool KeepsSpread { get; set; } = true;

    /// <summary>The room that each silo has on its disk for a restored state.</summary>
    public long FreeBytes { get; set; } = long.MaxValue;

    /// <summary>The programs and version gates of the silos; null in a run without them.</summary>
    public SimulatedVersions? Versions { get; set; }

    /// <summary>The founding group; null in a run without one.</summary>
    public KeptFounders? Founders { get; set; }

    public List<KeptSilo> Silos { get; } = [];

    /// <summary>The groups whose controls have stored them, in that order.</summary>
    public List<KeptGroup> Groups { get; } = [];

    public Roster Roster => Keeper.Stored;

    /// <summary>The faults of all links that are not cut.</summary>
    public LinkFaults Noise { get; set; } = LinkFaults.None;

    public string[] ActiveSilos => [.. Silos.Where(static silo => silo.IsActive).Select(static silo => silo.Name)];

    /// <summary>The silos that run and take nodes.</summary>
    public IEnumerable<KeptSilo> Hosts => Silos.Where(silo => silo.IsUp && !Roster.Marks.ContainsKey(silo.Name));

    public KeptSilo Find(string silo) => Silos.Find(one => one.Name == silo)!;

    /// <summary>The group with a name, which need not exist.</summary>
    public KeptGroup Group(string name) => _byName.GetValueOrDefault(name) ?? (_byName[name] = new KeptGroup(this, name));

    public KeptSilo AddSilo(string? zone, bool lacksMachine = false)
    {
        Silos.Add(new KeptSilo(Run, Silos.Count + 1, zone) { LacksMachine = lacksMachine, KeepsSpread = KeepsSpread });
        Run.Note($"{Silos[^1]} starts in zone {zone}");
        Follow();
        return Silos[^1];
    }

    /// <summary>Completes when the group is stored, and its nodes have been called.</summary>
    public async Task<KeptGroup> CreateAsync(GroupSpecification specification)
    {
        KeptGroup group = Group(specification.Name);
        while (!await SimulatedCalls.TryAsync(group.Control.CallAsync(Outside, SimulatedCalls.NodeTimeout, async control =>
        {
            await (control.Record.Exists ? Task.CompletedTask : control.CreateAsync(specification));
            return await control.WakeAsync();
        })))
        {
            await Outside.Process.DelayAsync(TimeSpan.FromMilliseconds(50));
        }

        return group;
    }

    /// <summary>All silos are lost for good.</summary>
    public void Destroy()
    {
        Run.Note("the cluster is destroyed");
        Silos.ForEach(silo => (silo.DownSince, silo.IsGone) = (Run.Now, true));
        Outside.Kill();
        Apply();
        Groups.ForEach(group => Run.World.RemoveGroup(group.Group));
    }

    public bool IsCut(KeptSilo one, KeptSilo other) => _cuts.Contains((one.Number, other.Number)) || _cuts.Contains((other.Number, one.Number));

    public void SetCut(KeptSilo one, KeptSilo other, bool isCut)
    {
        _ = isCut ? _cuts.Add((one.Number, other.Number)) : _cuts.Remove((one.Number, other.Number));
        Apply();
    }

    /// <summary>Makes the processes, nodes and links follow the state of their silos.</summary>
    public void Apply()
    {
        Applying?.Invoke();
        Follow();
        Groups.ForEach(static group => group.Apply());
    }

    /// <summary>Asks the keeper, and then each silo at a moment of its own.</summary>
    /// <param name="from">Null for the operator.</param>
    public async Task<ClusterView> SurveyAsync(SimulatedSiloProcess? from = null)
    {
        from ??= Outside;
        string[] groups = [.. Founders is null ? [] : new[] { ClusterView.Founders }, .. Groups.Select(static group => group.Name)];
        KeeperReport? current = await SimulatedCalls.TryAsync(Keeper.CallAsync(from, SimulatedCalls.StatusTimeout, static keeper => Task.FromResult(keeper.Report)));
        KeeperReport keeper = _keeper = current ?? _keeper;
        SiloReport?[] reports = await Task.WhenAll(Silos.Where(silo => silo.IsUp && (from.Silo is null || !IsCut(from.Silo, silo))).ToArray().Select(ReportAsync));
        await from.Process.DelayAsync(TimeSpan.Zero);
        return new ClusterView(groups, ActiveSilos, reports.OfType<SiloReport>(), keeper, Rules)
        {
            Doubt = current is null ? "the keeper does not answer" : null,
            KeepsSpread = KeepsSpread,
        };
    }

    /// <summary>Fails the run if no survey meets a condition in the time that repairs may take.</summary>
    public async Task UntilAsync(Func<ClusterView, bool> condition)
    {
        TimeSpan end = Run.Now + RepairWorkload.RepairedWithin;
        while (await SurveyAsync() is var view && !condition(view))
        {
            Run.Require(Run.Now < end, RepairChecks.Repaired, () => $"the cluster does not settle: {view.Report.Summary}");
            await Run.DelayAsync(TimeSpan.FromMilliseconds(500));
        }
    }

    /// <summary>Adds a line of the library to the log of the run. An error fails the run.</summary>
    public void Log(Urgency urgency, string message)
    {
        Run.Require(urgency != Urgency.Error, "no exception", () => message);
        Run.Note(message);
    }

    /// <summary>Wakes the groups and the keeper, as each silo does regularly and when another comes or goes.</summary>
    public void Wake()
    {
        string[] running = [.. Silos.Where(static silo => silo.HasJoined).Select(static silo => silo.Name)];
        (bool isSame, _woken) = (running.SequenceEqual(_woken), running);
        _waker.Round([.. Groups.Select(static group => group.Name)], isForAll: true);
        _ = Keeper.CallAsync(Outside, SimulatedCalls.NodeTimeout, keeper =>
        {
            if (!isSame)
            {
                keeper.SurveyNow();
            }

            return Task.FromResult(true);
        });
    }

    private void Follow()
    {
        Silos.ForEach(static silo => silo.Follow());
        Following?.Invoke();
        Versions?.Follow();
        Founders?.Follow();
        if (!Silos.Where(static silo => silo.HasJoined).Select(static silo => silo.Name).SequenceEqual(_woken))
        {
            Wake();
        }
    }

    private async Task<SiloReport?> ReportAsync(KeptSilo silo)
    {
        if (!await Calls.TravelAsync() || !silo.Answers)
        {
            return null;
        }

        GroupControl[] controls = [.. Groups.Select(group => group.Control.On(silo)).OfType<GroupControl>()];
        SiloReport report = new(silo.Traits, [.. Groups.SelectMany(group => group.ReportsOf(silo))])
        {
            Unheard = [.. Silos.Where(other => IsCut(silo, other)).Select(static other => other.Name)],
            Waits = GroupControl.WaitsOf(controls),
            Repairs = GroupControl.RepairsOf(controls),
        };
        report = Founders?.Describe(silo, report) ?? report;
        return Versions?.Describe(silo, report) ?? report;
    }
}
