namespace RaftOrleans.Library.Search;

/// <summary>A cluster grows to up to eight silos, which stop in order, crash and return. In the end it shrinks to its first ones.</summary>
/// <remarks>
/// No move and no orderly stop may take a majority that could have been kept. In half of the runs, later silos may lack the groups' class.
/// A stop may meet a silo on which new nodes fail, or have little time left; it then must name what it halts.
/// </remarks>
internal sealed class ResizeRun
{
    private const string MajorityKept = "majority kept";
    private const string LossNamed = "loss named";
    private const string FitSilo = "fit silo";
    private const int MaxSilos = 8;

    /// <summary>The default of a silo.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(20);

    private readonly ApplicationWorld _run;
    private readonly DeterministicRandom _random;
    private readonly KeptCluster _cluster;
    private readonly bool _hasZones;
    private readonly bool _hasUnfitSilos;

    public ResizeRun(ApplicationWorld run)
    {
        (_run, _random) = (run, run.Random);
        _cluster = new KeptCluster(run) { KeepsSpread = _random.Chance(0.3) };
        _hasZones = _random.Chance(0.3);
        _hasUnfitSilos = _random.Chance(0.5);
    }

    public static IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("stop-unannounced", "two silos that stop together count on each other", MajorityKept, new SeesNoStop()),
        new("visitor-takes-majority", "a move for balance gives a second silo the majority", MajorityKept, new MovesAnywhere()),
        new("class-ignored", "a node goes to a silo that lacks the class of its group", FitSilo, new IgnoresClasses()),
        new("stop-insists", "a stopping silo keeps choosing a silo on which new nodes fail", MajorityKept, new ForgetsFailures()),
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
        await _cluster.UntilAsync(static view => view.Groups.All(static group => group is { IsComplete: true, IsSettled: true }));
        foreach (KeptSilo silo in _cluster.Silos.Skip(FirstSilos).Reverse())
        {
            await StopInOrderAsync([silo], mayBeHard: false);
        }

        await _cluster.UntilAsync(view => view.Silos.Count == FirstSilos && view.Groups.All(static group => group.IsComplete));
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
                if (_random.Chance(0.5))
                {
                    await UntilRepairedAsync();
                }

                break;
            case < 9 when any.IsUp && Running.Length > 1:
                KeptSilo[] others = [.. Running.Where(other => other != any).Skip(1).Where(_ => _random.Chance(0.4))];
                await StopInOrderAsync([any, .. others], mayBeHard: true);
                break;
            default:
                Start(any);
                break;
        }
    }

    private void AddSilo()
    {
        string? zone = _hasZones ? FormattableString.Invariant($"zone-{_cluster.Silos.Count % 2}") : null;
        bool mayDiffer = _hasUnfitSilos && _cluster.Silos.Count >= FirstSilos;
        KeptSilo silo = _cluster.AddSilo(zone, lacksMachine: mayDiffer && _random.Chance(0.5));
        if (silo.LacksMachine)
        {
            _run.Note($"{silo} lacks the class");
        }
    }

    /// <summary>A group with a majority and a fit silo for each node gets all its nodes back, whatever other silos are there.</summary>
    private Task UntilRepairedAsync()
    {
        KeptGroup[] repairable =
        [
            .. _cluster.Groups.Where(group => group.Stored.Replacement is null && group.HasMajorityOn(static silo => silo.IsUp)
                && Running.Count(silo => silo.CanRun(group)) >= group.Stored.Group!.Nodes),
        ];
        return _cluster.UntilAsync(view => repairable.All(group => view.Find(group.Name)!.IsComplete));
    }

    private async Task CreateGroupAsync()
    {
        KeptGroup group = await _cluster.CreateAsync(new GroupSpecification
        {
            Name = FormattableString.Invariant($"group-{_cluster.Groups.Count}"),
            Nodes = _random.NextInt32(10) switch { 0 => 1, < 3 => 5, _ => 3 },
            StateMachine = _random.Chance(0.8) ? KeptCluster.OwnMachine : StateMachineRegistry.Counter,
            Options = _run.Plan.Nodes.Options,
        });
        group.Replacing += replacement => CheckMove(group, replacement);
        _run.Require(
            group.Stored.Homes.Values.All(home => _cluster.Find(home).CanRun(group)),
            FitSilo,
            () => $"the new group '{group.Name}' is on {string.Join(", ", group.Stored.Homes.Values)}, and one of them lacks its class");
        _run.Require(
            _cluster.Silos.Count != 2 || group.HasMajorityOn(silo => silo == _cluster.Silos[0]),
            MajorityKept,
            () => $"the new group '{group.Name}' needs the second silo");
        await _cluster.UntilAsync(view => view.Find(group.Name) is { IsComplete: true });
    }

    private void CheckMove(KeptGroup group, Replacement replacement)
    {
        NodeRepair move = replacement.Repair;
        KeptSilo target = _cluster.Find(move.To);
        _run.Require(target.CanRun(group), FitSilo, () => $"{move} cannot start");
        _run.Require(!replacement.IsInPlace, RepairChecks.MemberKept, () => $"{move} gives up a node before its successor has started");
        NodeId[] voters = [.. group.History.Committed.Voters];
        string[] before = [.. voters.Select(node => node == move.Node ? move.From : group.HomeOf(node)?.Name ?? "")];
        string[] after = [.. before.Select((home, place) => voters[place] == move.Node ? move.To : home)];
        (string[] needed, string[] then) = (FindNeeded(before), FindNeeded(after));
        _run.Require(
            move.Reason < RepairReason.SharedSilo || (_cluster.Silos.Count < 3 ? then.All(needed.Contains) : then.Length <= needed.Length),
            MajorityKept,
            () => $"{move} makes the group depend on {string.Join(", ", then)}");
    }

    private async Task StopInOrderAsync(KeptSilo[] silos, bool mayBeHard)
    {
        KeptSilo[] staying = [.. Running.Except(silos)];
        KeptSilo bad = staying[_random.NextInt32(staying.Length)];
        TimeSpan limit = StopLimit;
        if (mayBeHard)
        {
            bad.Reception = _random.NextInt32(4) switch { 0 => Reception.Fails, 1 => Reception.Hangs, _ => Reception.Starts };
            if (_random.Chance(0.25))
            {
                limit = _random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(0.6));
            }
        }

        _run.Note($"the next stop has {limit.TotalSeconds:0.000} s, and a new node on {bad} {bad.Reception}");
        KeptGroup[] serving = [.. _cluster.Groups.Where(static group => group.HasMajorityOn(static silo => silo.IsUp))];

        // Two silos can hold a majority of three or five nodes without one of them holding it alone.
        KeptGroup[] keepable =
        [
            .. from served in serving
               let hosts = staying.Count(silo => silo.CanRun(served) && silo.Reception == Reception.Starts)
               where limit == StopLimit && hosts >= (_cluster.KeepsSpread && served.Stored.Group!.Nodes > 1 ? 2 : 1)
               select served,
        ];

        // A silo that has only just started may have no running node yet, and then takes no majority.
        KeptGroup[] awake = Array.FindAll(serving, static group => GroupMembers.IsMajority(
            group.History.Committed, group.History.Committed.All.Where(member => group.Node(member).Server.Core is not null)));
        List<string> warnings = [];
        await Task.WhenAll(silos.Select(async silo =>
        {
            await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(_random.Chance(0.5) ? 2 : 500)));
            _run.Note($"{silo} begins its stop");
            silo.IsStopping = true;
            await new MajorityHandover(silo.Name, new SimulatedHandover(_cluster, silo, warnings)).RunAsync(limit, CancellationToken.None);
            await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(300)));
            Stop(silo, "stops");
        }));
        bad.Reception = Reception.Starts;
        foreach (KeptGroup group in serving.Where(static group => !group.HasMajorityOn(static silo => silo.IsUp)))
        {
            string loss = $"the stop of {string.Join(", ", silos.AsEnumerable())} has taken the majority of group '{group.Name}',"
                + $" which is on {string.Join(", ", group.History.Committed.All.Select(group.HomeOf))}";
            _run.Require(!keepable.Contains(group), MajorityKept, () => loss);
            bool isNamed = warnings.Exists(line => line.Contains($"'{group.Name}'", StringComparison.Ordinal));
            _run.Require(isNamed || !awake.Contains(group), LossNamed, () => $"{loss}, without a warning");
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
            if (_hasUnfitSilos && _random.Chance(0.3))
            {
                _run.Note($"{silo} gets the class");
                silo.LacksMachine = false;
            }

            _run.Note($"{silo} starts");
            silo.DownSince = null;
            _cluster.Apply();
        }
    }

    private sealed class SeesNoStop : KeeperRules
    {
        public override bool IsStopping(StopStage stage) => false;
    }

    private sealed class IgnoresClasses : KeeperRules
    {
        public override bool MayRun(bool? hasMachine) => true;
    }

    private sealed class ForgetsFailures : KeeperRules
    {
        public override int CountFailures(int failures) => 0;
    }

    private sealed class MovesAnywhere : KeeperRules
    {
        public override bool MayMove(bool addsDependence) => true;
    }
}
