namespace RaftOrleans.Library.Search;

/// <summary>One run of the search over applications: a group, the processes that use it, and the first check that has failed.</summary>
internal sealed class ApplicationWorld
{
    private const string GroupName = "application";

    /// <summary>A run that takes longer waits for something that never comes.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(10);

    /// <summary>The workloads differ too much for a rate, and <see cref="MaxTime"/> bounds their time.</summary>
    private static readonly RunLimits Limits = new(Burst: 50_000_000, PerSecond: 0, Waiting: 2_000_000);

    private readonly LibraryBug? _bug;
    private readonly TaskCompletionSource _ended = new();
    private readonly List<SimulatedProcess> _processes = [];
    private ApplicationFaultInjector? _faults;

    private ApplicationWorld(World world, ApplicationPlan plan, LibraryBug? bug)
    {
        (World, Plan, _bug) = (world, plan, bug);
        Random = world.RandomFor(RandomPurpose.Workload);
        Engines = plan.Engines is { } engines ? new SimulatedEngines(this, engines) : null;
    }

    public World World { get; }

    public ApplicationPlan Plan { get; }

    /// <summary>The planted bug, or null.</summary>
    public LibraryBug? Bug => _bug;

    /// <summary>The random numbers of the workload.</summary>
    public DeterministicRandom Random { get; }

    /// <summary>Null if all documents stay in memory.</summary>
    public SimulatedEngines? Engines { get; }

    public TimeSpan Now => World.Now;

    /// <summary>All processes, dead ones too.</summary>
    public IReadOnlyList<SimulatedProcess> Processes => _processes;

    /// <summary>The group; null while it is deleted or being restored.</summary>
    public SimulatedGroup? Group => _faults?.Group;

    /// <summary>How often the group has lost its history, by a restore or a recreation.</summary>
    public int Epoch => _faults?.Epoch ?? 0;

    /// <summary>Whether faults may still happen.</summary>
    public bool HasFaults => _faults?.IsOver != true;

    /// <summary>The committed entries of a workload that runs its nodes itself, without <see cref="Start"/>.</summary>
    public long CommittedElsewhere { get; set; }

    /// <summary>False if a history was too hard to judge.</summary>
    public bool IsHistoryJudged { get; set; } = true;

    public Violation? Violation { get; private set; }

    /// <summary>Runs a plan.</summary>
    /// <param name="log">Receives a line for each event, or null.</param>
    public static SearchResult Execute(ApplicationPlan plan, LibraryBug? bug, TextWriter? log = null)
    {
        World world = new(plan.Seed, plan.Nodes.World);
        world.Log.Text = log;
        ApplicationWorld run = new(world, plan, bug);
        world.Guard = new RunGuard(world, Limits, found => run.Fail(CheckOf(found), $"{found.Fact}; but {found.Conflict}", found.Property));
        try
        {
            new DrivenWorld(world, isClosed: true).Run(run.RunAsync);
        }
        catch (Exception error) when (world.Guard.Catches(error))
        {
            world.Guard.Threw(error);
        }

        return new SearchResult(
            plan.Nodes,
            run.Violation is { } violation ? [violation] : [],
            [],
            world.Log.Hash,
            world.Events,
            world.Deliveries,
            world.Now,
            run.Group?.CommittedIndex ?? run.CommittedElsewhere,
            run.IsHistoryJudged);
    }

    /// <summary>The planted bug if it has this type, otherwise the standard.</summary>
    public T Duties<T>(T standard)
        where T : class => _bug?.Duties as T ?? standard;

    /// <summary>Creates the group and the processes of the plan, and lets the faults begin.</summary>
    /// <param name="rules">The rules of the nodes unless a bug replaces them; null for the standard.</param>
    public void Start(Func<IStateMachine> machine, SafetyRules? rules = null)
    {
        for (int i = 0; i < Plan.Processes; i++)
        {
            NewProcess();
        }

        _faults = new ApplicationFaultInjector(this, new SimulatedGroupSettings
        {
            Name = GroupName,
            Nodes = Plan.Nodes.Nodes,
            Options = Plan.Nodes.Options,
            StateMachine = machine,
            StateTime = Plan.Nodes.StateTime,
            Rules = Duties(rules ?? SafetyRules.Standard),
            Host = Duties(HostDuties.Standard),
            NewDirectory = Engines is null ? null : Engines.NewDirectory,
        });
        _faults.Start();
    }

    /// <inheritdoc cref="FaultInjector.Replace"/>
    public void Replace(NodeId node) => _faults!.Replace(node);

    /// <summary>Starts another process. Most share the machine, and so the links, of a node.</summary>
    public SimulatedProcess NewProcess()
    {
        int home = Random.NextInt32(Plan.Nodes.Nodes + 1);
        _processes.Add(new SimulatedProcess(World, _processes.Count + 1) { Home = home == 0 ? NodeId.None : NodeId.Of(home) });
        return _processes[^1];
    }

    /// <summary>The library's client of the group in a process.</summary>
    public GroupClient NewClient(SimulatedProcess process, ClientOptions? options = null) => process.NewClient(
        GroupName,
        new SimulatedTransport(process, GroupName, () => Group),
        (options ?? new ClientOptions()) with { Duties = Duties(ClientDuties.Standard) });

    /// <summary>Waits outside all processes.</summary>
    public Task DelayAsync(TimeSpan time)
    {
        TaskCompletionSource done = new();
        World.Alarm(Now + time, done.SetResult);
        return done.Task;
    }

    /// <summary>Completes when all faults are healed and the group has its final members.</summary>
    public Task HealedAsync() => _faults!.Healed;

    /// <summary>Runs code beside the workload. An exception of it ends the run as a failure.</summary>
    public void Spawn(Func<Task> code) => _ = GuardAsync(code);

    /// <summary>Ends the run as a failure, unless a condition holds.</summary>
    /// <param name="check">The name of the promise, such as <c>one holder</c>.</param>
    public void Require(bool holds, string check, Func<string> what)
    {
        if (!holds)
        {
            Fail(check, what());
        }
    }

    /// <summary>Ends the run as a failure. The violation has the name of the check as its fact.</summary>
    public void Fail(string check, string what, SafetyProperty property = SafetyProperty.Linearizability)
    {
        Violation ??= new Violation(property, Now, check, what);
        _ended.TrySetResult();
    }

    /// <summary>Adds a line to the log of the run, and to its hash.</summary>
    public void Note(string what) => World.Log.Note(NodeId.None, what);

    private static string CheckOf(Violation found) => found.Property == SafetyProperty.Liveness ? "no flood" : "no exception";

    private Task RunAsync()
    {
        World.Alarm(MaxTime, () => Fail(
            "progress",
            $"the run has not ended after {MaxTime.TotalMinutes} minutes; {WaitingCalls.Describe(World)}",
            SafetyProperty.Liveness));
        Spawn(async () =>
        {
            await Plan.Workload.RunAsync(this);
            Engines?.Finish();
            _ended.TrySetResult();
        });
        return _ended.Task;
    }

    private async Task GuardAsync(Func<Task> code)
    {
        try
        {
            await code();
        }
        catch (Exception failure)
        {
            Fail("no exception", failure.ToString());
        }
    }
}
