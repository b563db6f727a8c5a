namespace RaftOrleans.Library.Search;

/// <summary>The faults of a run of <see cref="FoundingWorkload"/>. Each seed draws its own mix.</summary>
/// <remarks>
/// The dangerous moments of founding last milliseconds, so crashes also strike right after its steps. Only a minority of the founders is without
/// its disks at a time, as the promise requires.
/// </remarks>
internal sealed class FoundingFaults(FounderCluster cluster)
{
    /// <summary>Longer than a founder waits for an answer.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2.5);

    private readonly ApplicationWorld _run = cluster.Run;
    private readonly DeterministicRandom _random = cluster.Run.World.RandomFor(RandomPurpose.Faults);

    /// <summary>The founders whose disk was changed, until they are members again, and when the last request of the old disk has arrived.</summary>
    private readonly SortedDictionary<int, TimeSpan> _changed = [];

    /// <summary>The share of late messages, by sender and receiver.</summary>
    private readonly double[] _late = new double[cluster.Machines.Length * cluster.Machines.Length];
    private double _loss;
    private double _strikes;
    private double _diskChanges;
    private bool _isOver;

    /// <summary>Decides about the disk of a machine that has just crashed, once seats may move.</summary>
    public Action<FounderMachine>? ChangesDisk { get; set; }

    /// <summary>Most seats that may be without their disks.</summary>
    public int Spare => (cluster.Seats - 1) / 2;

    /// <summary>Starts the founders, and completes when all faults are healed.</summary>
    public async Task RunAsync()
    {
        (TimeSpan time, _isOver) = (_run.Plan.Nodes.FaultTime, false);
        (_loss, _strikes, _diskChanges) = (Sometimes(0.3, 0.3), Sometimes(0.85, 0.3), Sometimes(0.9, 1));
        double slowLinks = Sometimes(0.8, 0.5);
        for (int link = 0; link < _late.Length; link++)
        {
            _late[link] = Sometimes(slowLinks, 1);
        }

        foreach (FounderMachine machine in cluster.Machines)
        {
            _run.World.After(Pause(), () => cluster.Start(machine));
        }

        for (int crashes = _random.NextInt32(8); crashes > 0; crashes--)
        {
            _run.World.After(time * _random.NextDouble(), () => Crash(cluster.Machines[_random.NextInt32(cluster.Machines.Length)]));
        }

        if (_random.Chance(0.3))
        {
            _run.World.After(time * _random.NextDouble(), () => Array.ForEach(cluster.Machines, Crash));
        }

        await _run.DelayAsync(time);
        _isOver = true;
        _run.Note("all faults are healed");
        Array.ForEach(cluster.Machines, cluster.Start);
    }

    /// <returns>How long a message takes; null if it is lost.</returns>
    public TimeSpan? Travel(int from, int to) =>
        !_isOver && _random.Chance(_loss) ? null
        : !_isOver && _random.Chance(_late[((from - 1) * cluster.Machines.Length) + to - 1]) ? MaxDelay * _random.NextDouble() * _random.NextDouble()
        : _random.NextTime(_run.World.Options.LatencyMin, _run.World.Options.LatencyMax);

    /// <summary>How long a write to a disk takes.</summary>
    public TimeSpan SyncTime() => _random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(!_isOver && _random.Chance(0.05) ? 300 : 3));

    /// <summary>A founder has taken a step of the founding, and may crash now.</summary>
    public void AfterStep(FounderMachine machine)
    {
        if (!_isOver && _random.Chance(_strikes))
        {
            _run.World.After(_random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(3)), () => Crash(machine));
        }
    }

    /// <summary>Gives empty disks to a majority of the founders, but not to all.</summary>
    public void LoseMajority()
    {
        FounderMachine[] holders = cluster.Holders;
        int first = _random.NextInt32(holders.Length);
        FounderMachine[] victims = [.. Enumerable.Range(first, Spare + 1).Select(place => holders[place % holders.Length])];
        foreach (FounderMachine machine in victims)
        {
            cluster.Stop(machine);
            machine.Disk = cluster.NewDisk();
            _run.World.After(Pause(), () => cluster.Start(machine));
        }
    }

    /// <summary>Starts all founders without their volumes. The settings of at least one forbid founding.</summary>
    public void ForgetVolumes()
    {
        FounderMachine careful = cluster.Machines[_random.NextInt32(cluster.Machines.Length)];
        foreach (FounderMachine machine in cluster.Machines)
        {
            cluster.Stop(machine);
            (machine.Disk, machine.ForbidsFounding) = (cluster.NewDisk(), machine == careful || _random.Chance(0.5));
            _run.World.After(Pause(), () => cluster.Start(machine));
        }
    }

    private double Sometimes(double chance, double max) => _random.Chance(chance) ? max * _random.NextDouble() : 0;

    private TimeSpan Pause() => _random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(_random.Chance(0.7) ? 50 : 3_000));

    private void Crash(FounderMachine machine)
    {
        if (_isOver || machine.Founder is null)
        {
            return;
        }

        foreach (FounderMachine holder in cluster.Holders)
        {
            if (_changed.GetValueOrDefault(holder.Number) <= _run.Now && !cluster.Checks.HasOpenChange)
            {
                _changed.Remove(holder.Number);
            }
        }

        cluster.Stop(machine);
        if (_random.Chance(_diskChanges))
        {
            (ChangesDisk ?? ChangeDisk)(machine);
        }

        _run.World.After(Pause(), () => cluster.Start(machine));
    }

    private void ChangeDisk(FounderMachine machine)
    {
        if (!_changed.ContainsKey(machine.Number) && _changed.Count >= Spare)
        {
            return;
        }

        // The promise excludes a disk with a list that no other founder has. The others may have founded their cluster without it.
        FounderDisk[] old = [.. machine.OldDisks.Where(disk => disk.Record is not { } record || cluster.Machines.Any(
            other => other != machine && other.Disk.Record?.Logs.SequenceEqual(record.Logs) == true))];
        _changed[machine.Number] = _run.Now + (machine.Disk.Record is { Incarnation: > 0 } ? MaxDelay : TimeSpan.Zero);
        machine.OldDisks.Add(machine.Disk);
        machine.Disk = old.Length > 0 && _random.Chance(0.4) ? old[_random.NextInt32(old.Length)] : cluster.NewDisk();
        machine.OldDisks.Remove(machine.Disk);
    }
}
