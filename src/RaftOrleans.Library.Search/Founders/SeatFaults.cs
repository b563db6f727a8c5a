namespace RaftOrleans.Library.Search;

/// <summary>What happens to a crashed machine while seats move: it loses its disk or its address, gets an old disk, or stays away.</summary>
/// <remarks>The promise counts a moving seat like a lost disk, and only a minority of the seats may be either.</remarks>
internal sealed class SeatFaults(FounderCluster cluster)
{
    private readonly ApplicationWorld _run = cluster.Run;
    private readonly DeterministicRandom _random = cluster.Run.Random;

    /// <summary>The promise needs one silo of the settings to keep its files. Otherwise those silos would found a new cluster.</summary>
    private readonly FounderMachine _anchor = cluster.Machines[cluster.Run.Random.NextInt32(cluster.Seats)];

    private readonly List<(int Seat, SimulatedFounder Silo)> _calls = [];

    /// <summary>When the last request of an ended call or process about each seat has arrived.</summary>
    private readonly TimeSpan[] _quietAt = new TimeSpan[cluster.Seats];

    public bool AreAllSettled => !cluster.Checks.HasOpenChange && Enumerable.Range(1, cluster.Seats).All(IsSettled);

    /// <summary>A silo begins to take or renew a seat.</summary>
    /// <returns>What to call at the end.</returns>
    public Action Begin(int seat, SimulatedFounder silo)
    {
        _calls.Add((seat, silo));
        return () =>
        {
            _calls.Remove((seat, silo));
            Disturb(seat);
        };
    }

    public void Strike(FounderMachine machine)
    {
        FounderDisk disk = machine.Disk;
        switch (_random.NextInt32(10))
        {
            case 0 or 1 when machine == cluster.Machines[^1]:
                machine.Address += "'";
                break;
            case 2 or 3 when disk.Record is not null:
                machine.OldDisks.Add(disk.Copy());
                break;
            case 4 when disk.Record is { } record && MayLose(disk):
                disk.Damaged = record.Id;
                break;
            case 5 when cluster.Machines.Count(static one => !one.IsAway) > cluster.Seats && MayLose(disk):
                _run.Note($"silo {machine.Number} stays away");
                machine.IsAway = true;
                break;
            case > 5 when machine != _anchor:
                ChangeDisk(machine);
                break;
        }
    }

    private void ChangeDisk(FounderMachine machine)
    {
        // Disks from the first start may belong to a founding that was given up, or be listed there without having started.
        FounderDisk[] old = [.. machine.OldDisks.Where(disk => disk.Record?.Logs.SequenceEqual(cluster.Checks.Founded) ?? !disk.Seats.IsEmpty)];
        FounderDisk next = old.Length > 0 && _random.Chance(0.5) ? old[_random.NextInt32(old.Length)] : cluster.NewDisk();
        if (MayLose(machine.Disk, next))
        {
            machine.OldDisks.Add(machine.Disk);
            machine.OldDisks.Remove(next);
            machine.Disk = next;
        }
    }

    /// <summary>Whether a majority of the seats stays settled without those that the disks name. If so, these count as disturbed.</summary>
    private bool MayLose(params FounderDisk[] disks)
    {
        int[] named = [.. disks.Select(static disk => disk.Record?.Number).OfType<int>()];
        if (cluster.Checks.HasOpenChange
            || Enumerable.Range(1, cluster.Seats).Count(seat => named.Contains(seat) || !IsSettled(seat)) > cluster.Faults.Spare)
        {
            return false;
        }

        Array.ForEach(named, Disturb);
        return true;
    }

    private void Disturb(int seat) => _quietAt[seat - 1] = _run.Now + FoundingFaults.MaxDelay;

    /// <summary>Whether the voter of a seat has its data, and no silo is about to replace it.</summary>
    private bool IsSettled(int seat)
    {
        if (_calls.RemoveAll(call => call.Seat == seat && call.Silo.Process.IsDead) > 0)
        {
            Disturb(seat);
        }

        NodeId voter = cluster.Checks.Members.Voters.FirstOrDefault(member => member.Number == seat);
        FounderDisk[] disks = [.. cluster.Machines.Where(static one => !one.IsAway).Select(static one => one.Disk)];
        return _run.Now >= _quietAt[seat - 1]
            && !_calls.Exists(call => call.Seat == seat)
            && Array.Exists(disks, disk => disk.Record?.Id == voter && disk.Damaged != voter)
            && !Array.Exists(disks, disk => disk.Record is { } claim && claim.Number == seat && FoundingRules.Correct.MayReplace(claim, voter));
    }
}
