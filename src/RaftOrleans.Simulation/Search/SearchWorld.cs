namespace RaftOrleans.Simulation;

/// <summary>The world of a run of the search at its beginning: the group has started, clients and faults are on their way.</summary>
internal sealed class SearchWorld
{
    private SearchWorld(World world, SimulatedGroup group, SearchPlan plan, Workload workload)
    {
        World = world;
        Group = group;
        for (int i = 1; i <= plan.Clients; i++)
        {
            SearchClient client = workload.NewClient(world, group, plan, i);
            Clients.Add(client);
            client.Start();
        }

        workload.Started(group, plan);
        Faults = new FaultInjector(world, group, plan);
        Faults.Start();
        Idle = plan.Moves.HasFlag(SearchMoves.Idle) ? new IdleEnd(group, plan) : null;
        Idle?.Start(Clients);
    }

    /// <summary>The world.</summary>
    public World World { get; }

    /// <summary>The group.</summary>
    public SimulatedGroup Group { get; }

    internal List<SearchClient> Clients { get; } = [];

    /// <summary>Null if the clients continue through the healing.</summary>
    internal IdleEnd? Idle { get; }

    /// <summary>Breaks things.</summary>
    internal FaultInjector Faults { get; }

    /// <summary>Makes the world of a plan to look at. Like in the search it heals after <see cref="SearchPlan.FaultTime"/>.</summary>
    /// <param name="plan">The run's plan.</param>
    /// <param name="broken">The broken rule, or null for the real node.</param>
    /// <param name="observer">Receives the run's steps.</param>
    public static SearchWorld Begin(SearchPlan plan, BrokenRule? broken, SearchObserver observer) => Begin(plan, broken, observer, new KeyValueWorkload());

    /// <summary>Makes the world of a saved run to look at.</summary>
    internal static SearchWorld Begin(FailingRun run, SearchObserver observer) => Begin(run.Plan, run.Rule, observer, run.NewWorkload());

    private static SearchWorld Begin(SearchPlan plan, BrokenRule? broken, SearchObserver observer, Workload workload)
    {
        SearchWorld begun = Begin(plan, broken?.Rules ?? SafetyRules.Standard, broken?.Host ?? HostDuties.Standard, observer, workload);
        begun.World.At(plan.FaultTime, begun.Faults.Heal);
        return begun;
    }

    /// <summary>Makes the world of a plan, with rules and duties as they are given. Healing it is left to the caller.</summary>
    internal static SearchWorld Begin(SearchPlan plan, SafetyRules rules, HostDuties host, SearchObserver observer, Workload workload)
    {
        World world = new(plan.Seed, plan.World);
        world.Log.Text = observer.Text;
        workload.Begin(world);
        bool holdsWork = plan.Moves.HasFlag(SearchMoves.HeldWork);
        SimulatedGroupSettings settings = new()
        {
            Nodes = plan.Nodes,
            Options = plan.Options,
            Rules = rules,
            Host = host,
            HasLogs = plan.HasLogs,
            StateTime = plan.StateTime,

            // Typed states cannot be frozen, so most runs treat their state like one.
            MayFreeze = plan.Seed / 8 % 4 == 3 || (holdsWork && plan.Seed / 8 % 4 == 1),
            WorksBeside = holdsWork,
            NewDisk = workload.NewDisk,
            StateMachine = workload.NewStateMachine,
            Guest = workload.Guest,
        };
        SimulatedGroup group = world.CreateGroup(settings, created =>
        {
            created.MustAgree = true;
            world.Guard = new RunGuard(world, RunLimits.Of(plan), created.Report) { CatchesExceptions = !workload.RunsCodeOfTest };
            if (created.MayBeAudited && !workload.RunsCodeOfTest && (plan.Faults & FaultKinds.Beyond) == FaultKinds.None)
            {
                created.BeginAudit();
            }

            created.Steps = observer.Steps;
            observer.AtBegin?.Invoke(created);
        });
        return new SearchWorld(world, group, plan, workload);
    }
}
