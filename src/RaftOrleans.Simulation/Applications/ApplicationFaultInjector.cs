namespace RaftOrleans.Simulation;

/// <summary>Causes the <see cref="ApplicationFaults"/> of a run, has the nodes' faults injected into each life of its group, and heals all.</summary>
internal sealed class ApplicationFaultInjector(ApplicationWorld run, SimulatedGroupSettings settings)
{
    /// <summary>The least time that a restore or a recreation takes. Version floors count whole seconds.</summary>
    public static readonly TimeSpan Downtime = TimeSpan.FromMilliseconds(1_100);

    private readonly World _world = run.World;
    private readonly ApplicationPlan _plan = run.Plan;
    private readonly DeterministicRandom _random = run.World.RandomFor(RandomPurpose.Application);
    private readonly TaskCompletionSource _healed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private FaultInjector? _nodeFaults;
    private Dictionary<NodeId, PersistentState>? _backup;

    public SimulatedGroup? Group { get; private set; }

    public int Epoch { get; private set; }

    public bool IsOver { get; private set; }

    public Task Healed => _healed.Task;

    private TimeSpan FaultTime => _plan.Nodes.FaultTime;

    public void Start()
    {
        Create(disks: null);
        Plan(ApplicationFaults.ClockJumps, 6, JumpClock);
        Plan(ApplicationFaults.SlowCommits, 2, SlowDisks);
        Plan(ApplicationFaults.Freezes, 3, Freeze);
        Plan(ApplicationFaults.LostCalls, 4, LoseCalls);
        Plan(ApplicationFaults.Recreation, 1, () => Replace(disks: null));
        Plan(ApplicationFaults.Restore, 3, BackUpOrRestore);
        _world.At(FaultTime, Heal);
    }

    private void Plan(ApplicationFaults kind, int times, Action fault)
    {
        for (int i = 0; _plan.Has(kind) && i < times; i++)
        {
            _world.At(FaultTime * _random.NextDouble(), () =>
            {
                if (!IsOver && Group is not null)
                {
                    run.Note($"fault: {kind}");
                    fault();
                }
            });
        }
    }

    private void Create(Dictionary<NodeId, PersistentState>? disks)
    {
        Group = _world.CreateGroup(disks is null ? settings : settings with { Disks = disks }, group =>
        {
            // The invariants of nodes need to have seen every entry since the first, which a restored group does not show.
            group.ViolationSeen = violation =>
            {
                // A bug in the nodes' rules is planted here to see what it does to the application.
                if (disks is null && Group == group && run.Bug?.Duties is not SafetyRules)
                {
                    run.Fail($"{violation.Property}", $"{violation.Fact}; but {violation.Conflict}", violation.Property);
                }
            };
            foreach (SimulatedNode node in group.Nodes.Where(_ => _plan.Has(ApplicationFaults.ClockJumps)))
            {
                node.SetClockForward(Jump());
            }
        });
        SearchPlan nodes = _plan.Nodes;
        _nodeFaults = new FaultInjector(_world, Group, nodes with { Schedule = [.. (nodes.Schedule ?? nodes.DrawSchedule()).Where(fault => fault.At >= _world.Now)] });
        _nodeFaults.Start();
    }

    private void Replace(Dictionary<NodeId, PersistentState>? disks)
    {
        _nodeFaults!.Abandon();
        _world.RemoveGroup(Group!);
        Group = null;
        Epoch++;
        _world.After(Downtime, () => Create(disks));
    }

    private void BackUpOrRestore()
    {
        if (_backup is null)
        {
            _backup = Group!.Nodes.ToDictionary(static node => node.Id, static node => node.Durable);
        }
        else
        {
            Replace(_backup);
        }
    }

    /// <summary>A node reads the wall clock only when it starts.</summary>
    private void JumpClock()
    {
        AnyProcess().ClockOffset = _random.Chance(0.5) ? Jump() : -Jump();
        SimulatedNode node = Group!.Nodes[_random.NextInt32(Group.Nodes.Count)];
        if (node.Process != ProcessState.Crashed)
        {
            node.Crash();
            node.SetClockForward(Jump());
            node.Start();
        }
    }

    private TimeSpan Jump() => _random.NextTime(TimeSpan.Zero, _random.Chance(0.5) ? TimeSpan.FromDays(1) : TimeSpan.FromSeconds(30));

    private void SlowDisks()
    {
        SimulatedGroup group = Group!;
        Set(_random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(_random.Chance(0.5) ? 700 : 50)));
        _world.After(Span(), () => Set(TimeSpan.Zero));

        void Set(TimeSpan latency)
        {
            foreach (SimulatedNode node in group.Nodes)
            {
                node.DelayDisk(latency);
            }
        }
    }

    private void Freeze()
    {
        SimulatedProcess process = AnyProcess();
        process.Freeze();
        _world.After(Span(), process.Thaw);
    }

    private void LoseCalls()
    {
        SimulatedProcess process = AnyProcess();
        process.Loss = _random.Chance(0.5) ? 1 : 0.5 * _random.NextDouble();
        _world.After(Span(), () => process.Loss = 0);
    }

    private SimulatedProcess AnyProcess() => run.Processes[_random.NextInt32(run.Processes.Count)];

    private TimeSpan Span() => FaultTime * 0.6 * _random.NextDouble();

    private void Heal()
    {
        if (Group is null)
        {
            _world.After(Downtime, Heal);
            return;
        }

        IsOver = true;
        foreach (SimulatedProcess process in run.Processes)
        {
            process.Loss = 0;
            process.Thaw();
        }

        _nodeFaults!.Heal();
        Settle();
    }

    private void Settle()
    {
        if (_nodeFaults!.HasSettled())
        {
            _healed.SetResult();
        }
        else
        {
            _world.After(_plan.Nodes.Options.ElectionTimeoutMax, Settle);
        }
    }
}
