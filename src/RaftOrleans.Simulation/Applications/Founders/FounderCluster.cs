namespace RaftOrleans.Simulation;

/// <summary>The machines of the founders in one run, and the network between them.</summary>
internal sealed class FounderCluster
{
    private int _processes;

    public FounderCluster(ApplicationWorld run)
    {
        Run = run;
        Machines = [.. Enumerable.Range(1, run.Plan.Nodes.Nodes).Select(number => new FounderMachine(number, NewDisk()))];
        Checks = new FoundingChecks(run, Machines);
        Faults = new FoundingFaults(this);
    }

    public ApplicationWorld Run { get; }

    public FounderMachine[] Machines { get; }

    public FoundingChecks Checks { get; }

    public FoundingFaults Faults { get; }

    public FounderDisk NewDisk() => new(new Guid(Run.Random.NextInt32(int.MaxValue), 0, 0, new byte[8]));

    /// <summary>Starts the process of a machine, unless it runs.</summary>
    public void Start(FounderMachine machine)
    {
        if (machine.Founder is null)
        {
            Run.Note($"founder {machine.Number} starts with disk {machine.Disk}");
            machine.Founder = new SimulatedFounder(this, machine, new SimulatedProcess(Run.World, ++_processes));
            Run.Spawn(machine.Founder.RunAsync);
        }
    }

    /// <summary>Sends something to the process that runs on a machine when it arrives. It may be lost or late, and may outlive its sender.</summary>
    /// <param name="arrive">Gets null if no process runs.</param>
    public void Send(int from, int to, Action<SimulatedFounder?> arrive)
    {
        if ((from == to ? TimeSpan.Zero : Faults.Travel(from, to)) is { } time)
        {
            Run.World.After(time, () => arrive(Machines[to - 1].Founder));
        }
    }
}

/// <summary>The machine of a founder.</summary>
internal sealed class FounderMachine(int number, FounderDisk disk)
{
    public int Number => number;

    public FounderDisk Disk { get; set; } = disk;

    /// <summary>The disks that it has had before. Each is as it was when it was taken out.</summary>
    public List<FounderDisk> OldDisks { get; } = [];

    /// <summary>Its process; null while it is down.</summary>
    public SimulatedFounder? Founder { get; set; }

    public override string ToString() => Founder?.Node?.Core is { } core
        ? $"founder {number} runs as {core.Id} and has the members {core.Membership}"
        : $"founder {number} runs no node";
}

/// <summary>The files of a founder.</summary>
internal sealed class FounderDisk(Guid log)
{
    private DiskContent _content = new(HostDuties.Standard);
    private int _incarnation;

    public Guid Log => log;

    public FoundingRecord? Record { get; set; }

    /// <summary>What a member has stored. A later incarnation finds nothing, as in <see cref="Storage.FileNodeStorage"/>.</summary>
    public DiskContent Open(int incarnation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(incarnation, _incarnation);
        (_content, _incarnation) = (incarnation == _incarnation ? _content : new DiskContent(HostDuties.Standard), incarnation);
        return _content;
    }

    public static string NameOf(Guid log) => log.ToString("N")[..8];

    public override string ToString() => NameOf(log);
}
