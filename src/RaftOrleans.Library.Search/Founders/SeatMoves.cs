namespace RaftOrleans.Library.Search;

/// <summary>Moves and renews seats under faults, and then restarts the whole cluster.</summary>
/// <remarks>It asks at any time, with old knowledge, and for several seats at once. The founders must refuse what would harm them.</remarks>
internal sealed class SeatMoves(FounderCluster cluster)
{
    /// <summary>After the faults, a seat that has had no member for this long is given to another silo.</summary>
    private static readonly TimeSpan RepairAfter = TimeSpan.FromSeconds(10);

    private readonly ApplicationWorld _run = cluster.Run;
    private readonly DeterministicRandom _random = cluster.Run.Random;
    private readonly SeatFaults _faults = new(cluster);

    /// <summary>All members that the group has had.</summary>
    private readonly SortedSet<NodeId> _seen = [];

    public async Task RunAsync()
    {
        Array.ForEach(cluster.Machines, static machine => machine.IsAway = false);
        cluster.Faults.ChangesDisk = _faults.Strike;
        for (int requests = 1 + _random.NextInt32(16); requests > 0; requests--)
        {
            _run.World.After(_run.Plan.Nodes.FaultTime * _random.NextDouble(), AskAnything);
        }

        await cluster.Faults.RunAsync();
        await RepairAsync();
        if (cluster.Seats >= 3)
        {
            await RestartAllAsync();
        }
    }

    private bool IsWhole() => cluster.Holders.Length == cluster.Seats && _faults.AreAllSettled;

    private T Any<T>(IReadOnlyList<T> choices) => choices[_random.NextInt32(choices.Count)];

    private FounderMachine[] FreeSilos() => Array.FindAll(cluster.Machines, static one => one.Founder is { HasStarted: true, Founding.IsFree: true });

    private void AskAnything()
    {
        _seen.UnionWith(cluster.Checks.Members.All);
        NodeId member = Any<NodeId>(_random.Chance(0.9) ? [.. cluster.Checks.Members.All] : [.. _seen]);
        if (_random.Chance(0.25))
        {
            Renew(member);
        }
        else if (FreeSilos() is { Length: > 0 } free)
        {
            Take(Any(free), member);
        }
    }

    private void Take(FounderMachine machine, NodeId holder)
    {
        cluster.Checks.AskedToTake(holder, machine);
        Ask(machine, holder, "take", (founding, member) => founding.TakeSeatAsync(member, CancellationToken.None));
    }

    /// <returns>Whether a silo believes to be that member.</returns>
    private bool Renew(NodeId member)
    {
        if (Array.Find(cluster.Machines, one => one.Founder is { HasStarted: true } silo && silo.Founding.Member == member) is not { } machine)
        {
            return false;
        }

        Ask(machine, member, "renew", (founding, own) => founding.RenewAsync(own, CancellationToken.None));
        return true;
    }

    private void Ask(FounderMachine machine, NodeId member, string verb, Func<Founding, NodeId, Task> call) => _run.Spawn(async () =>
    {
        SimulatedFounder silo = machine.Founder!;
        _run.Note($"{silo.Name} is asked to {verb} the seat of {member}");
        Action ended = _faults.Begin(member.Number, silo);
        try
        {
            await call(silo.Founding, member);
            _run.Note($"{silo.Name} has the seat of {member} as {silo.Founding.Member}");
            _run.Require(
                cluster.Checks.WasVoter(silo.Founding.Member) && silo.Founding.Member.Incarnation > member.Incarnation,
                FoundingChecks.SeatKept,
                () => $"{silo.Name} says that it has replaced {member} as {silo.Founding.Member}, and the members are {cluster.Checks.Members}");
        }
        catch (LabException refusal) when (refusal.Reason == LabFailure.Conflict)
        {
            _run.Note($"{silo.Name} refuses: {refusal.Message}");
        }

        ended();
    });

    /// <summary>Does what the keeper of a cluster does about seats that do not come back by themselves.</summary>
    private Task RepairAsync()
    {
        TimeSpan next = _run.Now + RepairAfter;
        return cluster.UntilAsync(
            () =>
            {
                if (_run.Now >= next && cluster.Checks.Members.All.FirstOrDefault(IsMissing) is { IsMember: true } missing)
                {
                    next = _run.Now + RepairAfter;
                    Repair(missing);
                }

                return IsWhole();
            },
            FoundingChecks.AllMembers,
            "the last fault among moving seats");

        bool IsMissing(NodeId member) => !Array.Exists(cluster.Holders, holder => holder.Founder!.Founding.Member == member);
    }

    private void Repair(NodeId missing)
    {
        if ((Array.Exists(cluster.Machines, one => one.Disk.Damaged == missing) && Renew(missing))
            || Array.FindAll(cluster.Machines, static one => !one.IsAway && one.Disk.Record is null) is not { Length: > 0 } free)
        {
            return;
        }

        // The silo may know no living founder, so an operator names one.
        FounderMachine machine = Any(free);
        if (cluster.Holders is { Length: > 0 } holders && holders[0].Disk.Seats is { IsEmpty: false })
        {
            cluster.Stop(machine);
            machine.Members = [Any(holders).Address];
            cluster.Start(machine);
        }

        _run.World.After(TimeSpan.FromSeconds(1), () =>
        {
            if (FreeSilos().Contains(machine))
            {
                Take(machine, missing);
            }
        });
    }

    /// <summary>Only the holders return, first a majority of them, and the last one with an empty disk. No seat is repaired.</summary>
    private async Task RestartAllAsync()
    {
        await cluster.UntilAsync(() => IsWhole() && Array.TrueForAll(cluster.Holders, KnowsAllSeats), FoundingChecks.Restarts, "the last move");
        FounderMachine[] holders = [.. cluster.Holders.OrderBy(_ => _random.NextInt32(int.MaxValue))];
        bool hasMoved = !holders[0].Disk.Seats.IsEmpty;
        bool isRewritten = hasMoved && _random.Chance(0.5);
        Array.ForEach(cluster.Machines, cluster.Stop);
        foreach (FounderMachine machine in isRewritten ? holders : hasMoved ? holders[^1..] : [])
        {
            machine.Members = [.. holders.Select(static holder => holder.Address)];
        }

        FounderMachine[] majority = holders[..^cluster.Faults.Spare];
        StartOnly(majority);
        await cluster.UntilAsync(() => cluster.Holders.Length == majority.Length, FoundingChecks.Restarts, "the start of a majority");
        holders[^1].Disk = cluster.NewDisk();
        StartOnly(holders);
        await cluster.UntilAsync(IsWhole, FoundingChecks.Restarts, "the start of the other founders");
    }

    private void StartOnly(FounderMachine[] machines)
    {
        // The restart after an earlier crash may still be due.
        Array.ForEach(cluster.Machines, machine => machine.IsAway = !machines.Contains(machine));
        Array.ForEach(machines, cluster.Start);
    }

    private bool KnowsAllSeats(FounderMachine machine) => Array.TrueForAll(cluster.Holders, holder =>
    {
        FoundingRecord record = holder.Disk.Record!;
        return machine.Disk.Seats.IsEmpty
            ? holder.Disk.Seats.IsEmpty && holder.Number == record.Number
            : machine.Disk.Seats.Find(record.Number) is { } seat && (seat.Incarnation, seat.Address) == (record.Incarnation, holder.Address);
    });
}
