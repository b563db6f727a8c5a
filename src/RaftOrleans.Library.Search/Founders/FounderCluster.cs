namespace RaftOrleans.Library.Search;

/// <summary>The machines of the silos in one run, and the network between them.</summary>
internal sealed class FounderCluster
{
    private int _processes;

    /// <param name="others">How many machines have no seat at first. They do not start by themselves.</param>
    public FounderCluster(ApplicationWorld run, int others = 0)
    {
        Run = run;
        (Seats, Options) = (run.Plan.Nodes.Nodes, run.Plan.Nodes.Options);
        string[] members = [.. Enumerable.Range(1, Seats).Select(static number => $"host {number}")];
        Machines =
        [
            .. Enumerable.Range(1, Seats + others).Select(number =>
                new FounderMachine(number, NewDisk()) { Address = $"host {number}", Members = members, IsAway = number > Seats }),
        ];
        Checks = new FoundingChecks(run, Machines);
        Faults = new FoundingFaults(this);
    }

    public ApplicationWorld Run { get; }

    public int Seats { get; }

    public RaftOptions Options { get; init; }

    /// <summary>Whether nothing gets from one machine to another; null if only <see cref="Faults"/> loses messages.</summary>
    public Func<FounderMachine, FounderMachine, bool>? IsCut { get; init; }

    /// <summary>The first founders come first.</summary>
    public FounderMachine[] Machines { get; }

    public FoundingChecks Checks { get; }

    public FoundingFaults Faults { get; }

    /// <summary>The machines whose nodes run as committed voters.</summary>
    public FounderMachine[] Holders => Array.FindAll(Machines, Checks.IsMember);

    public FounderDisk NewDisk() => new(NumberedGuid.Of(Run.Random.NextInt32(int.MaxValue)));

    /// <summary>Starts the process of a machine, unless it runs or is away.</summary>
    public void Start(FounderMachine machine)
    {
        if (machine is { Founder: null, IsAway: false })
        {
            Run.Note($"silo {machine.Number} starts with disk {machine.Disk}");
            machine.Founder = new SimulatedFounder(this, machine, new SimulatedProcess(Run.World, ++_processes));
            Run.Spawn(machine.Founder.RunAsync);
        }
    }

    public void Stop(FounderMachine machine)
    {
        Run.Note($"silo {machine.Number} crashes");
        machine.Founder?.Crash();
        machine.Founder = null;
    }

    /// <summary>Sends something to the process that runs on a machine when it arrives. It may be lost or late, and may outlive its sender.</summary>
    /// <param name="arrive">Gets null if no process runs.</param>
    public void Send(FounderMachine from, FounderMachine to, Action<SimulatedFounder?> arrive)
    {
        if ((from == to ? TimeSpan.Zero : IsCut?.Invoke(from, to) == true ? null : Faults.Travel(from.Number, to.Number)) is { } time)
        {
            Run.World.After(time, () => arrive(to.Founder));
        }
    }

    /// <summary>Waits up to a minute for a condition, and fails the run otherwise.</summary>
    public async Task UntilAsync(Func<bool> condition, string check, string since)
    {
        for (TimeSpan end = Run.Now + TimeSpan.FromMinutes(1); !condition();)
        {
            Run.Require(Run.Now < end, check, () => $"a minute after {since}: {string.Join("; ", Machines.AsEnumerable())}");
            await Run.DelayAsync(TimeSpan.FromMilliseconds(200));
        }
    }
}

/// <summary>The machine of a silo.</summary>
internal sealed class FounderMachine(int number, FounderDisk disk)
{
    public int Number => number;

    public required string Address { get; set; }

    /// <summary>The founders in its settings.</summary>
    public required string[] Members { get; set; }

    /// <summary>Whether it is switched off.</summary>
    public bool IsAway { get; set; }

    /// <inheritdoc cref="IFounderProcess.ForbidsFounding"/>
    public bool ForbidsFounding { get; set; }

    public FounderDisk Disk { get; set; } = disk;

    /// <summary>The disks that it has had before. Each is as it was when it was taken out.</summary>
    public List<FounderDisk> OldDisks { get; } = [];

    /// <summary>Its process; null while it is down.</summary>
    public SimulatedFounder? Founder { get; set; }

    public override string ToString() => Founder?.Node?.Core is { } core
        ? $"silo {number} runs as {core.Id} and has the members {core.Membership}"
        : $"silo {number} {(Founder is null ? "is down" : "runs no node")}";
}

/// <summary>The files of a silo.</summary>
internal sealed class FounderDisk(Guid log)
{
    private DiskContent _content = new(HostDuties.Standard);
    private NodeId _owner;

    public Guid Log => log;

    public FoundingRecord? Record { get; set; }

    public SeatTable Seats { get; set; } = SeatTable.Empty;

    /// <summary>The member that cannot read what it has stored; none if the disk is sound.</summary>
    public NodeId Damaged { get; set; }

    /// <summary>What a member has stored. Another one finds nothing, as in <see cref="Storage.FileNodeStorage"/>.</summary>
    public DiskContent Open(NodeId member)
    {
        if (member.Number == _owner.Number && member.Incarnation < _owner.Incarnation)
        {
            throw new InvalidOperationException($"{member} opens the disk of {_owner}");
        }

        (_content, _owner) = (member == _owner ? _content : new DiskContent(HostDuties.Standard), member);
        return _content;
    }

    /// <summary>Copies the record and the table. The copy shares the data of its member, which therefore forgets no vote.</summary>
    public FounderDisk Copy()
    {
        Open(Record!.Id);
        return (FounderDisk)MemberwiseClone();
    }

    public static string NameOf(Guid log) => log.ToString("N")[..8];

    public override string ToString() => NameOf(log);
}
