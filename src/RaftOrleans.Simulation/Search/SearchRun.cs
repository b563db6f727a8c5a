namespace RaftOrleans.Simulation;

/// <summary>
/// One run of the search: safety must hold under faults, the healed group must recover, the history must be linearizable.
/// </summary>
internal static class SearchRun
{
    /// <summary>Elections that may fail, one after the other, before a healed group counts as dead.</summary>
    private const int PatienceInElections = 200;

    /// <summary>The same for nodes of the user, whose steps take real time.</summary>
    private const int PatienceInGuests = 30;

    /// <summary>Operations that a client of a healed group may do before a read and a write of it must have succeeded.</summary>
    private const int PatienceInOperations = 200;

    /// <summary>How many times longer it may take until a new member has all that was written meanwhile, an entry at a time.</summary>
    private const int PatienceWithSlowLinks = 10;

    /// <summary>Carries a plan out.</summary>
    /// <param name="text">Receives a line per event, or null.</param>
    public static SearchResult Execute(SearchPlan plan, SafetyRules? rules = null, TextWriter? text = null) =>
        Execute(plan, rules, null, new SearchObserver { Text = text }, new KeyValueWorkload());

    /// <summary>Carries a plan out with a broken rule.</summary>
    /// <param name="broken">The broken rule, or null for the real node.</param>
    /// <param name="text">Receives a line per event, or null.</param>
    public static SearchResult Execute(SearchPlan plan, BrokenRule? broken, TextWriter? text = null) =>
        Execute(plan, broken, new SearchObserver { Text = text });

    /// <summary>Carries a plan out with a broken rule, and reports to an observer.</summary>
    /// <param name="broken">The broken rule, or null for the real node.</param>
    /// <param name="observer">Receives the run's steps; does not change the run.</param>
    public static SearchResult Execute(SearchPlan plan, BrokenRule? broken, SearchObserver observer) =>
        Execute(plan, broken, observer, new KeyValueWorkload());

    /// <summary>Carries a plan out with another state and load.</summary>
    internal static SearchResult Execute(SearchPlan plan, BrokenRule? broken, SearchObserver observer, Workload workload) =>
        Execute(plan, broken?.Rules, broken?.Host, observer, workload);

    private static SearchResult Execute(SearchPlan plan, SafetyRules? rules, HostDuties? host, SearchObserver observer, Workload workload)
    {
        SearchWorld begun = SearchWorld.Begin(plan, rules ?? SafetyRules.Standard, host ?? HostDuties.Standard, observer, workload);
        (World world, SimulatedGroup group) = (begun.World, begun.Group);
        List<Violation> violations = [];
        List<Move.StayAway> away = [];
        bool isJudged = true;
        try
        {
            world.RunUntil(IsViolated, plan.FaultTime);
            observer.Watch?.Look(group);
            begun.Faults.Heal();
            if (group.Violations.Count == 0)
            {
                Settle(begun, plan, violations, away);
            }

            if (group.Violations.Count + violations.Count == 0)
            {
                isJudged = workload.Judge(world, violations);
            }
        }
        catch (Exception error) when (world.Guard!.Catches(error))
        {
            // Healing and judging run between the events of the world.
            world.Guard.Threw(error);
        }

        violations.InsertRange(0, group.Violations);
        observer.AtEnd?.Invoke(group);
        return new SearchResult(
            plan, violations, workload.History, world.Log.Hash, world.Events, world.Deliveries, world.Now, group.CommittedIndex, isJudged)
        {
            Costs = group.Costs,
            Leaderless = observer.Watch?.Leaderless ?? default,
            Overruled = observer.Watch?.Overruled,
            Away = begun.Faults.Stuck.IsNone ? away : [new Move.StayAway(begun.Faults.Stuck.Number, Absence.Stalled)],
        };

        bool IsViolated()
        {
            observer.Watch?.Look(group);
            return group.Violations.Count > 0;
        }
    }

    private static TimeSpan Patience(SimulatedGroup group, SearchPlan plan)
    {
        TimeSpan step = plan.World.SyncMax + plan.World.LatencyMax;
        int elections = group.Settings.Guest is null ? PatienceInElections : PatienceInGuests;
        TimeSpan forElections = (plan.Options.LongestTimeout(group.Members) + step) * elections;

        // After heavy load, a long log may have to travel one entry in each round trip, and grows meanwhile.
        long entries = plan.World.Revision >= 3 ? group.Nodes.Max(static node => node.Core?.Log.LastIndex ?? 0) : 0;
        return TimeSpan.FromTicks(Math.Max(forElections.Ticks, 4 * entries * step.Ticks));
    }

    /// <summary>A sole voter commits without a round trip, so the log may have grown far beyond its length at the healing.</summary>
    private static TimeSpan ForGrownLog(SimulatedGroup group, SearchPlan plan, TimeSpan patience) =>
        plan.World.Revision >= 4 ? TimeSpan.FromTicks(Math.Max(patience.Ticks, Patience(group, plan).Ticks)) : patience;

    /// <summary>
    /// A client with a session pauses for its whole patience after it has asked a wrong node, which may be longer than all elections.
    /// </summary>
    private static TimeSpan ForLastAnswer(SearchPlan plan, TimeSpan patience) =>
        plan is { World.Revision: >= 4, Sessions: > 0 } ? patience + (plan.Patience * SearchClient.SessionPatience) : patience;

    /// <summary>
    /// After all faults there must be a leader again, every client must be served, and the nodes must agree. Idle clients prove nothing:
    /// they give up.
    /// </summary>
    /// <param name="away">Gets the minority without which the others do not serve.</param>
    private static void Settle(SearchWorld begun, SearchPlan plan, List<Violation> violations, List<Move.StayAway> away)
    {
        (World world, SimulatedGroup group, List<SearchClient> clients, FaultInjector faults) =
            (begun.World, begun.Group, begun.Clients, begun.Faults);
        TimeSpan patience = Patience(group, plan);
        TimeSpan healed = world.Now;
        string? dead = plan.Moves.HasFlag(SearchMoves.Majority) ? MajorityCheck.Run(world, group, plan, patience, away) : null;
        bool maySleep = plan.Options.SleepAfter > TimeSpan.Zero;

        // A node of the user may keep its log to itself; its clients must be served all the same.
        bool showLogs = group.Nodes.All(static node => node.Core is not GuestNode { ShowsLog: false });
        if (showLogs)
        {
            // A call would wake a group that has wrongly fallen asleep without a leader.
            clients.ForEach(client => client.IsResting |= maySleep);
            Require(() => group.Leader is { } leader && KnowsItself(leader), patience, "no leader has committed an entry of its term");
            dead ??= begun.Idle is { } idle ? SettleWithoutWrite(begun, idle, patience) : null;
            clients.ForEach(static client => client.IsResting = false);
        }

        // A slow link may not carry more than the clients write; a new member then catches up when they are done.
        bool isSettled = dead is not null || world.RunUntil(() => group.Violations.Count > 0 || faults.HasSettled(), patience);
        clients.ForEach(client => client.ForgetService());
        Require(
            () => clients.TrueForAll(client => client.IsServed),
            patience + ((plan.ThinkTime + plan.Patience) * PatienceInOperations),
            "not every client was answered a read and a write");
        clients.ForEach(client => client.Stop());
        Require(() => !clients.Exists(client => client.IsBusy), ForLastAnswer(plan, patience), "a client still waits for its last answer");
        TimeSpan forLog = ForGrownLog(group, plan, patience);
        if (!isSettled)
        {
            Require(faults.HasSettled, forLog * PatienceWithSlowLinks, "the membership is still under way");
        }

        if (showLogs)
        {
            Require(() => HaveConverged(group, faults.Stuck), forLog, "the nodes have not come to agree");
        }

        if (group.Audit is not null)
        {
            // A client that gives up would hide such a call.
            Require(() => !group.Nodes.Any(OwesAnswer), patience, "a member never answers a call");
        }

        if (dead is null && group.Violations.Count == 0 && plan.StateTime > TimeSpan.Zero
            && (plan.Faults & FaultKinds.Beyond) == FaultKinds.None)
        {
            dead = HeartbeatCheck.Run(world, group);
        }

        if (maySleep && faults.Stuck.IsNone)
        {
            Require(
                () => faults.HasSettled() && HaveConverged(group, NodeId.None) && group.Nodes.All(static node => node.Core is not { IsAsleep: false }),
                patience + plan.Options.SleepAfter,
                "the idle group does not sleep");
        }

        if (dead is null && plan.Moves.HasFlag(SearchMoves.Calm) && group.Audit is not null && CalmCheck.Fits(group))
        {
            dead = RunCalmPhase(begun, patience);
        }

        if (dead is not null && group.Violations.Count == 0)
        {
            violations.Add(new Violation(
                SafetyProperty.Liveness, world.Now, $"all faults were healed {(world.Now - healed).TotalSeconds:F1} s ago",
                $"{dead}: {Describe(group)}"));
        }

        bool OwesAnswer(SimulatedNode node) =>
            node.HasOpenCalls && node.Id != faults.Stuck && group.Leader?.Core!.Membership.Contains(node.Id) != false;

        void Require(Func<bool> condition, TimeSpan within, string otherwise)
        {
            if (dead is null && !world.RunUntil(() => group.Violations.Count > 0 || condition(), within))
            {
                dead = otherwise;
            }
        }
    }

    /// <returns>What is wrong, or null.</returns>
    private static string? SettleWithoutWrite(SearchWorld begun, IdleEnd idle, TimeSpan patience)
    {
        SimulatedGroup group = begun.Group;
        bool haveConverged = begun.World.RunUntil(
            () => group.Violations.Count > 0 || (begun.Faults.HasSettled() && HaveConverged(group, NodeId.None)),
            patience * PatienceWithSlowLinks);
        return haveConverged ? idle.ReadAtMembers(patience) : "without a write, the nodes have not come to agree";
    }

    /// <returns>Why it cannot begin, or null.</returns>
    private static string? RunCalmPhase(SearchWorld begun, TimeSpan patience)
    {
        // A deposed leader may have vouched for the members before. A removed node would then still run, and never follow.
        if (!begun.World.RunUntil(() => begun.Group.Violations.Count > 0 || begun.Faults.HasSettled(), patience))
        {
            return "the membership is still under way";
        }

        new CalmCheck(begun.Group, patience).Run(measuresFollowers: true);
        return null;
    }

    /// <summary>Whether a leader has committed an entry of its own term, without which it cannot do anything.</summary>
    internal static bool KnowsItself(SimulatedNode leader) => leader.Core!.Log.TermAt(leader.Core.CommitIndex) == leader.Core.Term;

    private static bool HaveConverged(SimulatedGroup group, NodeId stuck)
    {
        if (group.Leader is not { } leader)
        {
            return false;
        }

        LogPosition last = leader.Core!.Log.Last;
        foreach (SimulatedNode node in group.Nodes)
        {
            if (node.Id == stuck || !leader.Core.Membership.Contains(node.Id))
            {
                continue;
            }

            if (node.Process == ProcessState.Crashed)
            {
                // It was ended as no member, and became one by a change that was still under way.
                FaultInjector.Revive(node);
                return false;
            }

            if (node.Core is null || node.Core.Log.Last != last || node.Core.LastApplied != last.Index || node.Core.DurableIndex != last.Index)
            {
                return false;
            }
        }

        return true;
    }

    private static string Describe(SimulatedGroup group) => string.Join(
        "; ",
        group.Nodes.Select(static node => node.Core is { } core
            ? $"{node.Id} {core.Role} term {core.Term} log {core.Log.Last} applied {core.LastApplied}"
            : $"{node.Id} does not run"));
}

/// <summary>Callbacks that observe a run of the search and do not change it.</summary>
internal sealed record SearchObserver
{
    /// <summary>Called with the group before its nodes start, or null.</summary>
    public Action<SimulatedGroup>? AtBegin { get; init; }

    /// <summary>Receives a line per event, or null.</summary>
    public TextWriter? Text { get; init; }

    /// <summary>Gets the steps of a trace, or null.</summary>
    public Action<TraceStep>? Steps { get; init; }

    /// <summary>Gets the group when all is over, or null.</summary>
    public Action<SimulatedGroup>? AtEnd { get; init; }

    internal ServiceWatch? Watch { get; init; }
}

/// <summary>The result of one run of the search.</summary>
/// <param name="Violations">The first violation of each property, in the order of their detection.</param>
/// <param name="EventHash">Stands for everything that happened; the same for the same run.</param>
/// <param name="IsHistoryJudged">False where the history was too hard to judge within the checker's steps.</param>
public sealed record SearchResult(
    SearchPlan Plan,
    IReadOnlyList<Violation> Violations,
    IReadOnlyList<Operation> History,
    ulong EventHash,
    long Events,
    long Deliveries,
    TimeSpan SimulatedTime,
    long Committed,
    bool IsHistoryJudged)
{
    /// <summary>The kinds of faults that go beyond Raft's model; where there is one, a violation is what was to be expected.</summary>
    public IReadOnlyList<string> BeyondModel => FaultCatalog.BeyondIn(Plan.Faults);

    internal GroupCosts Costs { get; init; }

    /// <inheritdoc cref="GroupService.Leaderless"/>
    internal TimeSpan Leaderless { get; init; }

    internal GroupService Service => new(Committed, History.Count(static call => call.Outcome == OperationOutcome.Ok), Leaderless);

    /// <inheritdoc cref="RaftNode.Overruled"/>
    internal string? Overruled { get; init; }

    /// <summary>The run of the same plan without its variant; null without one.</summary>
    internal SearchResult? Twin { get; init; }

    /// <summary>The nodes that still had a fault at the end.</summary>
    internal IReadOnlyList<Move.StayAway> Away { get; init; } = [];

    /// <summary>What the code of a test has thrown, or null.</summary>
    internal Exception? Thrown { get; init; }

    /// <summary>How the run fails first, or null. A violation goes before an exception, which it may have caused.</summary>
    internal RunFailure? Failure => this switch
    {
        { Violations: [var first, ..] } => new RunFailure(first.Time, first.Property, null),
        { Thrown: { } thrown } => new RunFailure(SimulatedTime, null, thrown.GetType()),
        _ => null,
    };
}

/// <summary>Either a violated property or the type of an exception of a test.</summary>
internal sealed record RunFailure(TimeSpan Time, SafetyProperty? Property, Type? Thrown)
{
    public bool IsLike(RunFailure? other) => other is not null && (Property, Thrown) == (other.Property, other.Thrown);
}
