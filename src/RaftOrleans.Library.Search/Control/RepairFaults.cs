namespace RaftOrleans.Library.Search;

/// <summary>The faults and the operator of a run of <see cref="RepairWorkload"/>. Each seed draws its own mix.</summary>
/// <remarks>
/// Faults that pass come at any time. A disk or a silo is lost for good only right after health has said <c>Healthy</c>, which is all that the
/// guarantee asks for. An older copy returns only while nothing else is wrong: until a leader notices it, a second fault can lose entries.
/// </remarks>
internal sealed class RepairFaults(KeptCluster cluster, RepairChecks checks, int zones)
{
    private const int MaxSilos = 8;

    private readonly ApplicationWorld _run = cluster.Run;
    private readonly DeterministicRandom _random = cluster.Run.World.RandomFor(RandomPurpose.Faults);
    private (KeptSilo Silo, List<(NodeId, PersistentState)>[] Groups)? _backup;
    private TimeSpan _weakenedAt;
    private double _losses;
    private int _passing;
    private bool _isOlderCopyOpen;
    private bool _isOver;
    private int _holds;

    public bool RestoresOlderCopies { get; init; } = true;

    /// <summary>Whether health has said <c>Healthy</c>, and no disk was lost or given up since.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>Whether the cluster must survive another loss.</summary>
    public bool MayLose => IsWhole && _holds == 0 && !_isOver && !_isOlderCopyOpen && _run.Engines?.HasDamage != true;

    public string? NextZone() => zones == 0 ? null : FormattableString.Invariant($"zone-{_random.NextInt32(zones)}");

    /// <summary>Completes when all faults are healed, and enough silos run.</summary>
    public async Task RunAsync()
    {
        Action[] all = [Crash, Freeze, Cut, StallDisk, Disturb, Delay, Reactivate, AddSilo, Drain, Maintain, BackUp, Misconfigure];
        Action[] kinds = [.. all.Where(_ => _random.Chance(0.5))];
        cluster.Founders?.Replacing = Weaken;
        _losses = _random.Chance(0.8) ? _random.NextDouble() : 0;
        TimeSpan interval = _random.NextTime(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(12));
        for (TimeSpan end = _run.Now + _run.Plan.Nodes.FaultTime; _run.Now < end; await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, interval)))
        {
            if (kinds.Length > 0 && !_isOlderCopyOpen)
            {
                kinds[_random.NextInt32(kinds.Length)]();
            }

            if (_run.Engines is { } engines && !_isOlderCopyOpen && engines.DrawFault() is var (name, set))
            {
                OfSilo(name, (silo, isOn) => set(silo.Stores!, isOn));
            }
        }

        _isOver = true;
        while (_passing > 0)
        {
            await _run.DelayAsync(TimeSpan.FromMilliseconds(500));
        }

        _run.Note("all faults are healed");
        Tidy(cluster.Roster.IsInMaintenance);
    }

    /// <summary>Another fault is open, which the cluster need not survive together with a loss.</summary>
    public void HoldLosses() => _holds++;

    public void AllowLosses() => _holds--;

    /// <summary>A replacement in place gives up a disk, which health notices only with its next survey.</summary>
    public void Replacing(Replacement replacement)
    {
        if (replacement.IsInPlace)
        {
            Weaken();
        }
    }

    public void Weaken() => (IsWhole, _weakenedAt) = (false, _run.Now);

    /// <summary>A silo loses its disk, and starts again unless it is gone.</summary>
    public void Lose(KeptSilo silo, bool isGone)
    {
        _run.Note($"{silo} loses its disk");
        Weaken();
        Stop(silo, isGone || silo.IsGone);
        cluster.Groups.ForEach(group => group.Restore(silo, []));
        cluster.Founders?.LoseDisk(silo);
        Later(TimeSpan.FromSeconds(3), () => Start(silo));
    }

    /// <summary>The runtime may replace the activation of a node at any time.</summary>
    public void ReactivateNode(KeptGroup group)
    {
        if (group.Node(NodeId.Of(1 + _random.NextInt32(group.Stored.HighestNumber))) is { Home.HasJoined: true } node
            && _random.Chance(0.5))
        {
            _run.Note($"{node.Server.Id} of group '{group.Name}' gets a new activation");
            node.End();
            node.Activate();
        }
    }

    public void StallDisk(KeptSilo silo) => Switch($"stalled disk of {silo}", isOn => silo.IsDiskStalled = isOn);

    /// <summary>The operator reads a survey, and acts on it alone.</summary>
    public void Surveyed(ClusterView view)
    {
        foreach (KeptSilo silo in cluster.Silos.Where(silo => !silo.IsGone && view.Report.Silos.Any(one => one.Name == silo.Name && one.MayGo)))
        {
            checks.Stopped(silo);
            Stop(silo, isGone: true);
        }

        if (_isOver && _passing == 0)
        {
            Tidy(view.Report.IsInMaintenance);
        }

        if (view.Report is not { Health: ClusterHealth.Healthy, LossesSurvived: > 0 })
        {
            return;
        }

        _isOlderCopyOpen &= _passing > 0;
        IsWhole = _run.Now - _weakenedAt > TimeSpan.FromSeconds(1) && cluster.Founders is not { Moving: > 0 }
            && cluster.Groups.TrueForAll(static group => group.Stored is { Replacement: not { IsInPlace: true }, Restore: not { IsDone: false } });
        if (MayLose && _random.Chance(_losses / 2))
        {
            LoseAny();
        }
    }

    /// <summary>The operator ends the maintenance, and provides three silos that know the founders. A late call may undo that.</summary>
    private void Tidy(bool isInMaintenance)
    {
        if (isInMaintenance)
        {
            Order(static keeper => keeper.SetMaintenanceAsync(false));
        }

        foreach (KeptSilo silo in cluster.Founders?.Stranded.ToArray() ?? [])
        {
            Stop(silo);
            Start(silo);
        }

        while (cluster.Hosts.Count() < 3 && !cluster.Silos.Exists(static silo => silo.IsHeld))
        {
            cluster.AddSilo(NextZone());
        }
    }

    private void LoseAny()
    {
        if (_backup is { Silo.IsUp: true } backup && _passing == 0 && _random.Chance(0.7))
        {
            _run.Note($"{backup.Silo} gets an older copy of its files");
            (_isOlderCopyOpen, _backup) = (true, null);
            Weaken();
            Stop(backup.Silo);
            cluster.Groups.Zip(backup.Groups).ToList().ForEach(one => one.First.Restore(backup.Silo, one.Second));
            Later(TimeSpan.FromSeconds(3), () => Start(backup.Silo));
            Later(TimeSpan.FromSeconds(5), static () => { }, min: TimeSpan.FromSeconds(5));
        }
        else if (_run.Engines is { } engines && engines.Random.Chance(0.5) && engines.TryHarm())
        {
            Weaken();
        }
        else if (AnyRunning() is { } silo)
        {
            Lose(silo, isGone: _random.Chance(0.3));
        }
    }

    /// <summary>The operator tries a command once.</summary>
    private void Order(Func<KeeperLoop, Task> command) =>
        _ = cluster.Keeper.CallAsync(cluster.Outside, SimulatedCalls.NodeTimeout, keeper => SimulatedCalls.DoneAsync(command(keeper)));

    private KeptSilo? AnyRunning() => cluster.Silos.FindAll(static silo => silo.IsUp) is [_, ..] silos ? silos[_random.NextInt32(silos.Count)] : null;

    private void Stop(KeptSilo silo, bool isGone = false)
    {
        _run.Note($"{silo} stops{(isGone ? " for good" : "")}");
        (silo.DownSince, silo.IsGone, silo.IsFrozen) = (silo.DownSince ?? _run.Now, isGone, false);
        cluster.Apply();
    }

    private void Start(KeptSilo silo)
    {
        if (!silo.IsGone && !silo.IsHeld)
        {
            _run.Note($"{silo} starts");
            silo.DownSince = null;
            cluster.Apply();
        }
    }

    /// <summary>Ends a fault that passes.</summary>
    private void Later(TimeSpan max, Action end, TimeSpan min = default)
    {
        _passing++;
        _run.World.After(_random.NextTime(min, max), () =>
        {
            _passing--;
            end();
        });
    }

    /// <summary>Switches a fault on, and off again after a time that may exceed the keeper's patience.</summary>
    private void Switch(string what, Action<bool> set)
    {
        _run.Note($"fault: {what}");
        set(true);
        cluster.Apply();
        Later(_random.Chance(0.6) ? TimeSpan.FromSeconds(2) : cluster.Options.ReplaceAfter * 2.5, () =>
        {
            _run.Note($"over: {what}");
            set(false);
            cluster.Apply();
        });
    }

    private void OfSilo(string what, Action<KeptSilo, bool> set)
    {
        if (AnyRunning() is { } silo)
        {
            Switch($"{what} {silo}", isOn => set(silo, isOn));
        }
    }

    private void Crash() => OfSilo("crash of", (silo, isOn) => (isOn ? () => Stop(silo) : (Action)(() => Start(silo)))());

    /// <summary>A silo restarts with a program or settings that do not fit its files, and later with the right ones.</summary>
    private void Misconfigure()
    {
        Mismatch mismatch = _random.Chance(0.5) ? Mismatch.Foreign : Mismatch.Newer;
        OfSilo($"{mismatch} files of", (silo, isOn) =>
        {
            Stop(silo, silo.IsGone);
            silo.Mismatch = isOn ? mismatch : Mismatch.None;
            Start(silo);
        });
    }

    private void Freeze() => OfSilo("pause of", static (silo, isOn) => silo.IsFrozen = isOn);

    private void StallDisk() => OfSilo("stalled disk of", static (silo, isOn) => silo.IsDiskStalled = isOn);

    private void Cut()
    {
        KeptSilo[] others = [.. cluster.Silos.Where(_ => _random.Chance(0.6))];
        OfSilo($"cut between {string.Join(", ", others.AsEnumerable())} and", (silo, isOn) => Array.ForEach(others, other => cluster.SetCut(silo, other, isOn && other != silo)));
    }

    private void Disturb()
    {
        LinkFaults noise = new(Drop: 0.2 * _random.NextDouble(), Duplicate: 0.3 * _random.NextDouble(), Reorder: 0.5 * _random.NextDouble());
        Switch("noise on all links", isOn => cluster.Noise = isOn ? noise : LinkFaults.None);
    }

    private void Delay() => Switch("late calls", isOn => cluster.Calls.Lateness = isOn ? 0.5 * _random.NextDouble() : 0);

    private void Maintain() => Switch("maintenance", isOn => Order(keeper => keeper.SetMaintenanceAsync(isOn)));

    /// <summary>The keeper or the controls crash, or run on for a while beside their next activations.</summary>
    private void Reactivate()
    {
        TimeSpan overlap = _random.Chance(0.5) ? TimeSpan.Zero : _random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(5));
        if (_random.Chance(0.5))
        {
            cluster.Keeper.Reactivate(overlap);
        }

        cluster.Groups.ForEach(group => group.Control.Reactivate(overlap));
        cluster.Wake();
    }

    private void AddSilo()
    {
        if (cluster.Silos.Count < MaxSilos)
        {
            cluster.AddSilo(NextZone());
        }
    }

    private void Drain()
    {
        KeptSilo silo = cluster.Silos[_random.NextInt32(cluster.Silos.Count)];
        SiloMark mark = _random.Chance(0.5) ? SiloMark.Drained : SiloMark.Removed;
        _run.Note($"{silo} is {mark}");
        Order(keeper => keeper.MarkAsync(silo.Name, mark));
    }

    private void BackUp() => _backup = RestoresOlderCopies && AnyRunning() is { } silo ? (silo, [.. cluster.Groups.Select(group => group.CopyOf(silo))]) : null;
}
