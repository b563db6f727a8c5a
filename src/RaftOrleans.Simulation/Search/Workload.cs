namespace RaftOrleans.Simulation;

/// <summary>The state that a run replicates, what its clients do, and the judgement of their answers.</summary>
internal abstract class Workload
{
    /// <summary>The operations on keys, if the state has keys.</summary>
    public virtual IReadOnlyList<Operation> History => [];

    /// <summary>Whether its clients run a user's test, which wants to see its own exceptions.</summary>
    public virtual bool RunsCodeOfTest => true;

    /// <summary>A run begins; its nodes start next.</summary>
    public virtual void Begin(World world)
    {
    }

    /// <summary>The nodes and the clients of a run have started.</summary>
    public virtual void Started(SimulatedGroup group, SearchPlan plan)
    {
    }

    /// <summary>Makes the state machine of a node at each start.</summary>
    public abstract IStateMachine NewStateMachine();

    /// <summary>Gives the nodes where they are those of the user; null otherwise.</summary>
    public virtual Func<NodeId, IGuestNode>? Guest => null;

    public abstract SearchClient NewClient(World world, SimulatedGroup group, SearchPlan plan, long number);

    /// <summary>Makes the disk of a node, where disks are those of silos.</summary>
    public virtual ISiloDisk NewDisk() => new SimulatedLog();

    /// <summary>Judges all answers when the run is over.</summary>
    /// <param name="violations">Gets what is wrong.</param>
    /// <returns>False where the answers were too hard to judge.</returns>
    public abstract bool Judge(World world, List<Violation> violations);
}

/// <summary>The load of the search: reads and writes of a few keys, whose history must be linearizable.</summary>
/// <param name="newDisk">Makes the disk of a node, where disks are those of silos; null for the usual one.</param>
/// <param name="guest">Gives the nodes of the user, or null.</param>
internal sealed class KeyValueWorkload(Func<ISiloDisk>? newDisk = null, Func<NodeId, IGuestNode>? guest = null) : Workload
{
    /// <summary>Most steps of the linearizability checker: a history that takes longer than a second would hold up the search.</summary>
    private const long CheckerSteps = 500_000;

    private readonly List<Operation> _history = [];

    public override IReadOnlyList<Operation> History => _history;

    public override bool RunsCodeOfTest => false;

    public override Func<NodeId, IGuestNode>? Guest => guest;

    public override IStateMachine NewStateMachine() => guest is null ? new KeyValueStore() : new GuestStore();

    public override void Started(SimulatedGroup group, SearchPlan plan)
    {
        if (plan.Moves.HasFlag(SearchMoves.Witness))
        {
            new LeaderWitness(group, plan, _history).Start();
        }
    }

    public override ISiloDisk NewDisk() => newDisk?.Invoke() ?? base.NewDisk();

    public override SearchClient NewClient(World world, SimulatedGroup group, SearchPlan plan, long number) =>
        new WorkloadClient(world, group, plan, number, _history);

    public override bool Judge(World world, List<Violation> violations)
    {
        LinearizabilityResult result = LinearizabilityChecker.Check(
            new OperationHistory(_history), new LinearizabilityOptions { MaxSteps = CheckerSteps });
        if (result.Verdict == LinearizabilityVerdict.NotLinearizable)
        {
            violations.Add(new Violation(
                SafetyProperty.Linearizability, world.Now, "clients were answered as they were", $"{result.Violation}"));
        }

        return result.Verdict != LinearizabilityVerdict.Unknown;
    }
}
