namespace RaftOrleans.Grains;

/// <summary>The surroundings of a node's process, which outlive it.</summary>
/// <param name="Seed">The seed of the node, from which each life of its process derives another.</param>
/// <param name="LocalClock">The clock of the process, which may be wrong.</param>
/// <param name="Disk">The disk of the process, with its faults.</param>
/// <param name="Reporter">Receives its events.</param>
/// <param name="Trace">The trace of the group's nodes.</param>
internal sealed record NodeEnvironment(
    NodeId Id,
    GroupSpecification Group,
    StateMachineRegistry Machines,
    ulong Seed,
    GroupClock Clock,
    LocalClock LocalClock,
    NodeTurns Turns,
    NodeTimer Timer,
    NodeNetwork Network,
    NodeDisk Disk,
    INodeReporter Reporter,
    StepTrace Trace)
{
    /// <summary>Returns a task that completes if the node still gets calls. Null where nothing takes a node away.</summary>
    public Func<Task>? Probe { get; init; }

    /// <summary>See <see cref="RaftNode.ChecksMemory"/>.</summary>
    public bool ChecksMemory { get; init; }

    /// <summary>See <see cref="RaftNode.MaxSnapshotBytes"/>.</summary>
    public long MaxSnapshotBytes { get; init; } = long.MaxValue;

    /// <summary>See <see cref="RaftNode.FindLack"/>.</summary>
    public Func<long, string?>? FindLack { get; init; }

    /// <summary>Makes the steps of a trace, or null without a reader.</summary>
    public StepRecorder? Steps => Trace.Recorder;

    /// <summary>Whom the group began with, or <see cref="Membership.None"/> where this node came later.</summary>
    public Membership Founders { get; } = Id.Incarnation == 0 && Id.Number <= Group.Nodes
        ? Membership.Of(Enumerable.Range(1, Group.Nodes).Select(NodeId.Of))
        : Membership.None;

    public NodeSpeed Speed { get; } = new();

    public PendingWork Work { get; } = new();

    /// <summary>Null unless the control judges each step.</summary>
    public NodeWitness? Witness { get => Clock.IsHeld ? field : null; init; }

    /// <summary>Puts a plan of faults into force, unless it is older than the one that is.</summary>
    public void Apply(FaultPlan plan)
    {
        if (plan.Version >= Network.PlanVersion)
        {
            if (Clock.IsHeld && plan.HeldAt is null)
            {
                Trace.AllowEarlierTimes();
            }

            Clock.Follow(plan.HeldAt);
            Network.Apply(plan, Clock.Steady);
            NodeFaults? faults = Array.Find(plan.Nodes, faults => faults.Number == Id.Number);
            Disk.Apply(faults);
            LocalClock.Apply(faults?.Ahead ?? TimeSpan.Zero, faults?.Drift ?? 0);
            Speed.Apply(faults);
        }
    }
}

/// <summary>How fast a node's process is. It outlives the process, as a machine does.</summary>
internal sealed class NodeSpeed
{
    /// <summary>How long the process takes for every input; zero for as usual.</summary>
    public TimeSpan Step { get; private set; }

    public WorkKinds HeldWork { get; private set; }

    public void Apply(NodeFaults? faults) => (Step, HeldWork) = (faults?.Step ?? TimeSpan.Zero, faults?.HeldWork ?? WorkKinds.None);
}
