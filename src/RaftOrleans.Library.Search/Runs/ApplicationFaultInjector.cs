namespace RaftOrleans.Library.Search;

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
        if (run.Engines is { } engines)
        {
            PlanStoreFaults(engines);
        }

        _world.At(FaultTime, Heal);
    }

    /// <inheritdoc cref="FaultInjector.Replace"/>
    public void Replace(NodeId node) => _nodeFaults!.Replace(node);

    private void PlanStoreFaults(SimulatedEngines engines)
    {
        for (int faults = FaultTime > TimeSpan.Zero ? engines.Random.NextInt32(10) : 0; faults > 0; faults--)
        {
            _world.At(FaultTime * engines.Random.NextDouble(), () =>
            {
                if (Group?.Nodes[engines.Random.NextInt32(Group.Nodes.Count)] is { Stores: SimulatedStores directory } node)
                {
                    (string name, Action<SimulatedStores, bool> set) = engines.DrawFault();
                    run.Note($"fault: {name} {node.Id}");
                    set(directory, true);
                    _world.After(Span(), () => set(directory, false));
                }
            });
        }

        if (FaultTime > TimeSpan.Zero && engines.Random.Chance(0.3))
        {
            _world.At(FaultTime * 0.8 * engines.Random.NextDouble(), () => LetStoreRunAhead(engines.Random));
        }

        if (engines.Plan.HasDamage)
        {
            _world.At(FaultTime * (0.3 + (0.7 * engines.Random.NextDouble())), () => engines.TryHarm());
        }
    }

    /// <summary>The log of a node stalls, a new term begins, and the node crashes. Its store may have entries of that term by then.</summary>
    private void LetStoreRunAhead(DeterministicRandom random)
    {
        if (Group is { Leader: { } leader } group
            && group.Nodes[random.NextInt32(group.Nodes.Count)] is { Stores: SimulatedStores directory } node)
        {
            run.Note($"fault: stalled log of {node.Id}");
            TimeSpan time = _plan.Nodes.Options.ElectionTimeoutMax * (2 + (4 * random.NextDouble()));
            node.StallDisk(time);
            group.StepDown(leader.Id);
            _world.After(time * 0.7, () =>
            {
                if (Group == group && node.Process == ProcessState.Running)
                {
                    group.TakeSnapshot(node.Id);
                }
            });
            _world.After(time * 0.9, () => (IsOver ? null : directory)?.Restart());
        }
    }

    /// <summary>Does what a silo and the keeper do: a node with a damaged store is replaced, and any other starts again.</summary>
    private void OnStopped(SimulatedGroup group, SimulatedNode node) => _world.After(node.Stop == NodeStop.DiskLost ? TimeSpan.Zero : SimulatedEngines.RetryAfter, () =>
    {
        if (Group == group && node.Failure is not null)
        {
            (node.Stop == NodeStop.DiskLost ? () => Replace(node.Id) : (Action)node.Start)();
        }
    });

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
            if (run.Engines is not null)
            {
                group.StoreChecks = new StoreChecks(run, settings.Options);
                group.ProcessStopped = (node, _) => OnStopped(group, group.Node(node));
            }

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

        run.Engines?.Heal();
        _nodeFaults!.Heal();
        Settle();
    }

    private void Settle()
    {
        if (run.Engines?.HasDamage != true && _nodeFaults!.HasSettled())
        {
            _healed.SetResult();
        }
        else
        {
            _world.After(_plan.Nodes.Options.ElectionTimeoutMax, Settle);
        }
    }
}
