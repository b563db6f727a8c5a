namespace RaftOrleans.Simulation;

/// <summary>A cluster grows to up to eight silos, which stop in order, crash and return. In the end it shrinks to its first ones.</summary>
/// <remarks>No move and no orderly stop may take a majority that could have been kept.</remarks>
internal sealed class ResizeRun
{
    private const string MajorityKept = "majority kept";
    private const int MaxSilos = 8;

    /// <summary>The default of a silo.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(10);

    private readonly ApplicationWorld _run;
    private readonly DeterministicRandom _random;
    private readonly KeptCluster _cluster;
    private readonly bool _hasZones;

    public ResizeRun(ApplicationWorld run)
    {
        (_run, _random) = (run, run.Random);
        _cluster = new KeptCluster(run) { KeepsSpread = _random.Chance(0.3) };
        _hasZones = _random.Chance(0.3);
    }

    public static IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("stop-unannounced", "two silos that stop together count on each other", MajorityKept, new SeesNoStop()),
        new("visitor-takes-majority", "a move for balance gives a second silo the majority", MajorityKept, new MovesAnywhere()),
    ];

    private int FirstSilos => _cluster.KeepsSpread ? 3 : 1;

    private KeptSilo[] Running => [.. _cluster.Silos.Where(static silo => silo.IsUp)];

    public async Task RunAsync()
    {
        while (_cluster.Silos.Count < FirstSilos)
        {
            AddSilo();
        }

        for (int groups = 1 + _random.NextInt32(4); groups > 0; groups--)
        {
            await CreateGroupAsync();
        }

        Task resized = ResizeAsync();
        await Task.WhenAll([resized, .. _cluster.Groups.Take(2).Select(group => RepairWorkload.WriteAsync(_run, group, resized))]);
    }

    private static bool HasMajorityOn(KeptGroup group, Func<KeptSilo, bool> counts) => GroupMembers.IsMajority(
        group.History.Committed, group.History.Committed.All.Where(member => group.HomeOf(member) is { } home && counts(home)));

    /// <summary>The silos without which the others have no majority.</summary>
    private static string[] FindNeeded(string[] homes) =>
        [.. homes.Distinct().Where(silo => 2 * homes.Count(home => home != silo) <= homes.Length)];

    private async Task ResizeAsync()
    {
        for (int steps = 3 + _random.NextInt32(10); steps > 0; steps--)
        {
            await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(_random.Chance(0.5) ? 0.3 : 6)));
            await StepAsync();
        }

        _cluster.Silos.ForEach(Start);
        await UntilAsync(static view => view.Groups.All(static group => group is { IsComplete: true, IsSettled: true }));
        foreach (KeptSilo silo in _cluster.Silos.Skip(FirstSilos).Reverse())
        {
            await StopInOrderAsync([silo]);
        }

        await UntilAsync(view => view.Silos.Count == FirstSilos && view.Groups.All(static group => group.IsComplete));
    }

    private async Task StepAsync()
    {
        KeptSilo any = _cluster.Silos[_random.NextInt32(_cluster.Silos.Count)];
        switch (_random.NextInt32(10))
        {
            case < 4 when _cluster.Silos.Count < MaxSilos:
                AddSilo();
                break;
            case 4 when Running.Length == _cluster.Silos.Count && _cluster.Silos.TrueForAll(static silo => silo.Stops == 0):
                await CreateGroupAsync();
                break;
            case 5 when any.IsUp && Running.Length > 1:
                Stop(any, "crashes");
                break;
            case < 9 when any.IsUp && Running.Length > 1:
                await StopInOrderAsync([any, .. Running.Where(other => other != any).Skip(1).Where(_ => _random.Chance(0.4))]);
                break;
            default:
                Start(any);
                break;
        }
    }

    private void AddSilo() => _cluster.AddSilo(_hasZones ? FormattableString.Invariant($"zone-{_cluster.Silos.Count % 2}") : null);

    private async Task CreateGroupAsync()
    {
        KeptGroup group = await _cluster.CreateAsync(new GroupSpecification
        {
            Name = FormattableString.Invariant($"group-{_cluster.Groups.Count}"),
            Nodes = _random.NextInt32(10) switch { 0 => 1, < 3 => 5, _ => 3 },
            StateMachine = StateMachineRegistry.Counter,
            Options = _run.Plan.Nodes.Options,
        });
        group.Replacing += replacement => CheckMove(group, replacement.Repair);
        _run.Require(
            _cluster.Silos.Count != 2 || HasMajorityOn(group, silo => silo == _cluster.Silos[0]),
            MajorityKept,
            () => $"the new group '{group.Name}' needs the second silo");
        await UntilAsync(view => view.Find(group.Name) is { IsComplete: true });
    }

    private void CheckMove(KeptGroup group, NodeRepair move)
    {
        NodeId[] voters = [.. group.History.Committed.Voters];
        string[] before = [.. voters.Select(node => node == move.Node ? move.From : group.HomeOf(node)?.Name ?? "")];
        string[] after = [.. before.Select((home, place) => voters[place] == move.Node ? move.To : home)];
        (string[] needed, string[] then) = (FindNeeded(before), FindNeeded(after));
        _run.Require(
            move.Reason < RepairReason.SharedSilo || (_cluster.Silos.Count < 3 ? then.All(needed.Contains) : then.Length <= needed.Length),
            MajorityKept,
            () => $"{move} makes the group depend on {string.Join(", ", then)}");
    }

    private async Task StopInOrderAsync(KeptSilo[] silos)
    {
        // Two silos can hold a majority of three or five nodes without one of them holding it alone.
        int staying = Running.Length - silos.Length;
        KeptGroup[] keepable =
        [
            .. _cluster.Groups.Where(group => HasMajorityOn(group, static silo => silo.IsUp)
                && staying >= (_cluster.KeepsSpread && group.Stored.Group!.Nodes > 1 ? 2 : 1)),
        ];
        await Task.WhenAll(silos.Select(async silo =>
        {
            await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(_random.Chance(0.5) ? 2 : 500)));
            _run.Note($"{silo} begins its stop");
            silo.IsStopping = true;
            SiloProcess process = silo.NewPart();
            await new MajorityHandover(silo.Name, async () => await _cluster.SurveyAsync(process), MoveAsync, process.Process.Time)
                .RunAsync(StopLimit, CancellationToken.None);
            await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(300)));
            Stop(silo, "stops");

            Task<RepairResult> MoveAsync(NodeRepair move) =>
                _cluster.Group(move.Group).Control.CallAsync(process, StopLimit, control => control.RepairAsync(move));
        }));
        foreach (KeptGroup group in keepable)
        {
            _run.Require(
                HasMajorityOn(group, static silo => silo.IsUp),
                MajorityKept,
                () => $"the stop of {string.Join(", ", silos.AsEnumerable())} has taken the majority of group '{group.Name}',"
                    + $" which is on {string.Join(", ", group.History.Committed.All.Select(group.HomeOf))}");
        }
    }

    private void Stop(KeptSilo silo, string how)
    {
        _run.Note($"{silo} {how}");
        (silo.DownSince, silo.IsStopping) = (_run.Now, false);
        _cluster.Apply();
    }

    private void Start(KeptSilo silo)
    {
        if (!silo.IsUp)
        {
            _run.Note($"{silo} starts");
            silo.DownSince = null;
            _cluster.Apply();
        }
    }

    private async Task UntilAsync(Func<ClusterView, bool> condition)
    {
        TimeSpan end = _run.Now + RepairWorkload.RepairedWithin;
        while (await _cluster.SurveyAsync() is var view && !condition(view))
        {
            _run.Require(_run.Now < end, RepairChecks.Repaired, () => $"the cluster does not settle: {view.Report.Summary}");
            await _run.DelayAsync(TimeSpan.FromMilliseconds(500));
        }
    }

    private sealed class SeesNoStop : KeeperRules
    {
        public override bool IsStopping(StopStage stage) => false;
    }

    private sealed class MovesAnywhere : KeeperRules
    {
        public override bool MayMove(bool addsDependence) => true;
    }
}
