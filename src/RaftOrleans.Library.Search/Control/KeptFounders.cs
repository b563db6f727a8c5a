namespace RaftOrleans.Library.Search;

/// <summary>Makes the first three silos of a <see cref="KeptCluster"/> its founders. Each silo runs the library's <see cref="Founding"/>, so the keeper can move seats.</summary>
internal sealed class KeptFounders
{
    /// <summary>More than a run ever starts.</summary>
    private const int MaxSilos = 24;

    /// <summary>How long a silo works on a seat for one call.</summary>
    private static readonly TimeSpan SeatTimeout = TimeSpan.FromMinutes(1);

    private readonly KeptCluster _cluster;
    private readonly FounderCluster _founders;

    /// <summary>The founders that the operator lists in the settings of a silo that starts.</summary>
    private string[] _members;

    public KeptFounders(KeptCluster cluster)
    {
        _cluster = cluster;
        _founders = new FounderCluster(cluster.Run, others: MaxSilos - cluster.Run.Plan.Nodes.Nodes) { Options = LibraryDefaults.Options, IsCut = IsCut };
        _members = _founders.Machines[0].Members;
    }

    /// <summary>The calls in progress that take or renew a seat. Each counts like a lost disk.</summary>
    public int Moving { get; private set; }

    /// <summary>Called when a silo begins to take or renew a seat.</summary>
    public Action? Replacing { get; set; }

    /// <summary>Whether the records that the founders keep can be used.</summary>
    public bool HaveMajority => 2 * _founders.Machines.Count(machine =>
        machine.Founder is { Process.IsFrozen: false, Node.Core: { } core } && _founders.Checks.Members.IsVoter(core.Id)) > _founders.Checks.Members.Voters.Length;

    /// <summary>The silos whose nodes run as committed voters.</summary>
    public IEnumerable<KeptSilo> Holders => _founders.Holders.Select(machine => _cluster.Silos[machine.Number - 1]);

    /// <summary>The silos that know no founder, because all seats have moved while they were cut off. They need a restart with new settings.</summary>
    public IEnumerable<KeptSilo> Stranded => _cluster.Silos.Where(silo => MachineOf(silo) is { Founder: { } founder } machine
        && !founder.Seats.Addresses.Concat(machine.Members).Intersect(_members).Any());

    /// <summary>Makes the processes follow the state of their silos.</summary>
    public void Follow()
    {
        if (_founders.Holders is var holders && holders.Length == _founders.Seats)
        {
            _members = [.. holders.OrderBy(static holder => holder.Disk.Record!.Number).Select(static holder => holder.Address)];
        }

        foreach ((KeptSilo silo, FounderMachine machine) in _cluster.Silos.Zip(_founders.Machines))
        {
            if (silo.IsUp && machine.Founder is null)
            {
                (machine.IsAway, machine.Members) = (false, _members);
                _founders.Start(machine);
            }
            else if (!silo.IsUp && machine.Founder is not null)
            {
                _founders.Stop(machine);
            }

            machine.Founder?.Process.Follow(silo.IsFrozen);
        }
    }

    public void LoseDisk(KeptSilo silo) => MachineOf(silo).Disk = _founders.NewDisk();

    /// <summary>Adds to the report of a silo that runs.</summary>
    public SiloReport Describe(KeptSilo silo, SiloReport report)
    {
        SimulatedFounder founder = MachineOf(silo).Founder!;
        NodeReport[] seat = founder.Node?.Core is not { } core ? [] :
        [
            NodeReport.Of(
                ClusterView.Founders,
                new NodeStatus { Id = core.Id, Health = NodeHealth.Running }.With(core, TimeSpan.MaxValue),
                peer => founder.Seats.Table.SiloOf(peer)),
        ];
        return report with { Nodes = [.. report.Nodes, .. seat], CanTakeSeat = founder is { HasStarted: true, Founding.IsFree: true } };
    }

    public Task RepairSeatAsync(SimulatedSiloProcess from, NodeRepair repair)
    {
        KeptSilo silo = _cluster.Find(repair.To);
        return _cluster.Calls.CallAsync(from, silo.Process, SeatTimeout, async () =>
        {
            SimulatedFounder founder = MachineOf(silo).Founder!;
            _founders.Checks.AskedToTake(repair.Node, MachineOf(silo));
            Replacing?.Invoke();
            using CancellationTokenSource limit = new(SeatTimeout / 2, founder.Time);
            Task work = repair.From == repair.To ? founder.Founding.RenewAsync(repair.Node, limit.Token) : founder.Founding.TakeSeatAsync(repair.Node, limit.Token);
            Moving++;
            await Task.WhenAny(work, silo.Process.Ended);
            Moving--;
            return work.IsCompleted && !work.IsCanceled ? await SimulatedCalls.DoneAsync(work) : throw new LabException(LabFailure.TimedOut, "the seat has not moved in time");
        });
    }

    private FounderMachine MachineOf(KeptSilo silo) => _founders.Machines[silo.Number - 1];

    /// <summary>The nodes of founders cannot freeze, so those of a frozen silo are cut off instead.</summary>
    private bool IsCut(FounderMachine one, FounderMachine other) =>
        (_cluster.Silos.ElementAtOrDefault(one.Number - 1), _cluster.Silos.ElementAtOrDefault(other.Number - 1)) is not ({ IsFrozen: false } from, { IsFrozen: false } to)
        || _cluster.IsCut(from, to);
}
