namespace RaftOrleans.Simulation;

/// <summary>The simulated world of a run of <see cref="RaftSimulation.Run"/>, with the groups that the code of the test uses.</summary>
/// <remarks>
/// The code and all nodes share one thread, and time passes only while the code waits. So it must wait by <see cref="Time"/> or
/// <see cref="DelayAsync"/>, and must not leave this thread, as <c>Task.Run</c>, <c>ConfigureAwait(false)</c> and
/// <c>SemaphoreSlim.WaitAsync</c> with a token do.
/// </remarks>
public sealed class TestWorld
{
    private readonly SearchPlan _plan;
    private readonly BrokenRule? _broken;
    private readonly StateMachineRegistry _machines;
    private readonly SimulatedProcess _process;
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly SortedDictionary<string, object> _groups = new(StringComparer.Ordinal);
    private readonly List<Func<Violation?>> _witnesses = [];
    private readonly List<(string Machine, StateRecorder Recorder)> _recorders = [];

    /// <param name="machines">The state machines of the laboratory, which gets those of new groups.</param>
    internal TestWorld(SimulatedLab lab, SearchPlan plan, BrokenRule? broken, StateMachineRegistry machines)
    {
        (Lab, _plan, _broken, _machines) = (lab, plan, broken, machines);
        _process = new SimulatedProcess(lab.World, number: 0, lab.After);
        Random = new SeededRandom(lab.World.RandomFor(RandomPurpose.Workload));
    }

    /// <summary>The seed of this run.</summary>
    public long Seed => _plan.Seed;

    /// <summary>Random numbers that are the same in each run of the seed.</summary>
    public Random Random { get; }

    /// <summary>
    /// The time of the world, for <c>Task.Delay(time, world.Time)</c>, timers, time limits, and services of the application. It begins on
    /// 1 January 2000.
    /// </summary>
    public TimeProvider Time => _process.Time;

    /// <summary>
    /// The laboratory with all groups, for a test that reads their status or causes faults of its own. With <see cref="FaultKinds.None"/> these are
    /// the only ones, and nothing is healed by itself.
    /// </summary>
    public SimulatedLab Lab { get; }

    /// <summary>A group whose nodes replicate a class with handlers. The first call makes it.</summary>
    /// <typeparam name="TState">The class, as for a typed group of an application.</typeparam>
    /// <param name="name">Its name.</param>
    /// <param name="nodes">How many nodes; 1 to 99.</param>
    /// <exception cref="ArgumentException">The group has another class, or its name or the number of nodes is not allowed.</exception>
    /// <exception cref="InvalidOperationException">The class cannot be replicated; the message gives each reason with its remedy.</exception>
    public IRaftGroup<TState> Group<TState>(string name = GroupSpecification.DefaultName, int nodes = 3)
        where TState : class, new()
    {
        RequireThread();
        if (!_groups.TryGetValue(name, out object? group))
        {
            _groups.Add(name, group = Create<TState>(name, nodes));
        }

        return group as IRaftGroup<TState> ?? throw new ArgumentException($"the group '{name}' replicates another class", nameof(name));
    }

    /// <summary>Waits in simulated time.</summary>
    public async Task DelayAsync(TimeSpan time, CancellationToken cancellation = default)
    {
        RequireThread();
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Lab.After(time, () => done.TrySetResult());
        using CancellationTokenRegistration leaving = cancellation.Register(() => done.TrySetCanceled(cancellation));

        // Task.WaitAsync would continue on another thread.
        await done.Task;
    }

    /// <summary>Whether to keep every step of every node.</summary>
    internal bool IsTraced { get; init; }

    /// <summary>The steps of each group, if they are kept.</summary>
    internal SortedDictionary<string, List<TraceStep>> Traces { get; } = new(StringComparer.Ordinal);

    /// <summary>Entries that were committed in all groups together.</summary>
    internal long Committed => Lab.Groups.Values.Sum(static group => group.CommittedIndex);

    /// <summary>The run so far as a file that repeats without the classes and the test; null if it is too large.</summary>
    internal RunRecording? Record()
    {
        List<RecordedState> states = [];
        foreach ((string machine, StateRecorder recorder) in _recorders)
        {
            if (recorder.End(machine) is not { } state)
            {
                return null;
            }

            states.Add(state);
        }

        return Lab.TryRecord() is { } recording ? recording with { States = states } : null;
    }

    /// <summary>What is wrong with a group itself, or null.</summary>
    internal Violation? FindViolation() =>
        Lab.Groups.OrderBy(static group => group.Key, StringComparer.Ordinal).SelectMany(static group => group.Value.Violations).FirstOrDefault()
        ?? _witnesses.Select(static find => find()).FirstOrDefault(static found => found is not null);

    /// <exception cref="InvalidOperationException">The code of the test has left the thread of the world.</exception>
    internal void RequireThread()
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            throw new OutsideWorldException(
                "the test continues outside of the simulated world, on another thread, so its run would not repeat; do without Task.Run and ConfigureAwait(false)");
        }
    }

    private TypedGroup<TState> Create<TState>(string name, int nodes)
        where TState : class, new()
    {
        StateMachineDefinition definition = TypedMachine.Define<TState>();
        StateWitness<TState> witness = new(null) { World = Lab.World };
        string machine = _machines.Names.Contains(definition.Name) ? $"{definition.Name} of {name}" : definition.Name;
        GroupSpecification specification = new()
        {
            Name = name,
            Nodes = nodes,
            Options = _plan.Options,
            StateMachine = machine,
            BrokenRule = _broken?.Name,
        };
        if (specification.Validate() is [var error, ..])
        {
            throw new ArgumentException(error, nameof(name));
        }

        StateRecorder? recorder = null;
        if (IsTraced)
        {
            Lab.Trace(name, (Traces[name] = []).Add);
            recorder = new StateRecorder();
            _recorders.Add((machine, recorder));
        }

        _machines.Register(definition with { Name = machine, Create = () => new WitnessedMachine<TState>(witness, recorder) });
        _witnesses.Add(() => witness.Found);
        Lab.Do(new WorldCommand.CreateGroup(specification));
        if (_plan.Faults != FaultKinds.None)
        {
            Lab.Do(new WorldCommand.PlannedFaults(name, FaultsFor(nodes)));
        }

        SimulatedTransport transport = new(_process, name, () => Lab.Groups.GetValueOrDefault(name), Lab);
        return new TypedGroup<TState>(new GroupClient(name, transport, _process, new ClientOptions()), RequireThread);
    }

    /// <summary>The faults of a group. They hit the same nodes of all groups, as if each machine held one node of each.</summary>
    private SearchPlan FaultsFor(int nodes) => _plan with
    {
        Nodes = nodes,
        HasStuckDisk = _plan.HasStuckDisk && nodes >= 3,
        Schedule = [.. (_plan.Schedule ?? _plan.DrawSchedule()).Where(fault => fault.At >= Lab.World.Now)],
    };
}
