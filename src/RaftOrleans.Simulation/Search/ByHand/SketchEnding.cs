namespace RaftOrleans.Simulation;

/// <summary>
/// What follows the moves of a stuck or costly run: all is healed, time passes, and the group has to serve. It cannot be shrunk, so a
/// correct node passes it whichever moves remain.
/// </summary>
internal sealed record SketchEnding(Sketch Sketch)
{
    public const string Key = "progress";

    /// <summary>Each election succeeds at least every second time, so this many fail in a row once in a million million runs.</summary>
    public const int Elections = 40;

    /// <summary>How often removed nodes are stopped during the <see cref="Pause"/>. A removal may be committed in its course.</summary>
    public const int Rounds = 4;

    /// <summary>Enough to send the longest log of a file one entry at a time.</summary>
    private static readonly TimeSpan LeastPatience = TimeSpan.FromSeconds(2);

    /// <summary>A vote request, the write of the vote, and the reply.</summary>
    private static readonly TimeSpan Broadcast = (2 * ExactSchedule.Latency(TimeSpan.Zero)) + ExactSchedule.WriteTime;

    public Move.StayAway[] Away { get; } = [.. Sketch.Moves.OfType<Move.StayAway>()];

    public bool ChangesMembers => Sketch.Moves.Any(static move => move is Move.Members);

    /// <summary>How long each of its steps may take.</summary>
    public TimeSpan Patience =>
        TimeSpan.FromTicks(Math.Max((Sketch.Options.LongestTimeout(Founders.Voters) * Elections).Ticks, LeastPatience.Ticks));

    /// <summary>How long the group may settle before anything is expected.</summary>
    public TimeSpan Pause => Patience / 4;

    public bool StopsRemoved => ChangesMembers && RemovedNodeStopper.IsNeededWith(Sketch.Options);

    /// <summary>The task that costs too much, if that is how the run fails; otherwise null.</summary>
    public MeasuredTask? Overrun { get; private set; }

    /// <summary>All tasks that were measured.</summary>
    public IReadOnlyList<MeasuredTask> Tasks { get; private set; } = [];

    /// <summary>
    /// Whether Raft promises progress: no disk is lost, a majority is there, and elections have time (paper, section 5.6).
    /// </summary>
    public bool IsFair => Sketch.Options is var options
        && options.ElectionTimeoutMin >= 3 * Broadcast && options.ElectionTimeoutMax - options.ElectionTimeoutMin >= 3 * Broadcast
        && !Sketch.Moves.Any(static move => move is Move.Wipe or Move.Disk { Faults.Lie: true })
        && options.CanServeWithout(Founders, voter => Array.Exists(Away, away => away.Node == voter.Number))
        && (Away is []
            || (2 * Away.Length < Sketch.Nodes && !ChangesMembers && Array.TrueForAll(Away, away => away.How.IsToleratedBy(options))));

    private Membership Founders => Membership.Of(Enumerable.Range(1, Sketch.Nodes).Select(NodeId.Of));

    /// <summary>Lets the group run by itself, and reports to it if it is stuck or costs too much.</summary>
    public void Run(SimulatedGroup group, bool checksCost)
    {
        foreach (SimulatedNode node in group.Nodes)
        {
            if (node.DiskTrouble != DiskTrouble.None)
            {
                group.Inject(new MachineFault.Disk(node.Id, DiskFaults.None));
            }

            node.HoldWork(WorkKinds.None);
            FaultInjector.Revive(node);
        }

        Array.ForEach(Away, away => away.How.Begin(group, group.Nodes[away.Node - 1]));
        if (WhyStuck(group) is { } stuck && group.Violations.Count == 0)
        {
            group.Report(new Violation(SafetyProperty.Liveness, group.World.Now, "a majority is healed", stuck));
        }
        else if (checksCost && Away is [] && CalmCheck.Fits(group))
        {
            // The word 'follower' of a file may mean a learner after a change.
            CalmCheck calm = new(group, Patience);
            calm.Run(measuresFollowers: !ChangesMembers);
            (Overrun, Tasks) = (calm.Overrun, calm.Tasks);
        }
    }

    private void Wait(SimulatedGroup group)
    {
        for (int round = 0; round < Rounds; round++)
        {
            group.World.RunUntil(() => group.Violations.Count > 0, Pause / Rounds);
            if (StopsRemoved)
            {
                new RemovedNodeStopper(group).Stop();
            }
        }
    }

    private string? WhyStuck(SimulatedGroup group)
    {
        (long written, bool hasRead) = (0, false);
        if (Array.Exists(Away, static away => away.How == Absence.Stalled))
        {
            // Only a write shows a leader that its disk has stalled.
            Write(static _ => { });
        }

        Wait(group);
        return this switch
        {
            // A call makes the leader send, which would hide a member that it has forgotten.
            _ when ChangesMembers && !Await(HasSettled) => "the members are still changing",
            _ when !Await(HaveEqualLogs) => "without a write, a member does not catch up",
            _ when !Await(() => hasRead, Read) => "no read is answered",
            _ when !Await(() => written > 0, () => Write(answer => written = Math.Max(written, answer.Index))) => "no write is answered",
            _ when !Await(() => Present().All(node => node.Core?.LastApplied >= written)) => "a member does not catch up",
            _ => null,
        };

        void Write(Action<ProposalAnswer> applied) => AtLeader(leader => group.Propose(leader, KeyValueCommand.Set(Key, "1"), answer =>
        {
            if (answer.Outcome == ProposalOutcome.Applied)
            {
                applied(answer);
            }
        }));

        void Read() => AtLeader(leader => group.Read(
            leader, KeyValueQuery.Get(Key), ReadConsistency.Linearizable, answer => hasRead |= answer.Outcome == ReadOutcome.Answered));

        void AtLeader(Action<NodeId> call)
        {
            if (group.Leader is { } leader)
            {
                call(leader.Id);
            }
        }

        IEnumerable<SimulatedNode> Present() => group.Nodes.Where(node =>
            group.Leader?.Core!.Membership.Contains(node.Id) != false && !Array.Exists(Away, away => away.Node == node.Id.Number));

        bool HaveEqualLogs() => group.Leader is { Core.Log.LastIndex: var last }
            && Present().All(node => node.Core?.Log.LastIndex == last && node.Core.CommitIndex == last);

        bool HasSettled() => group.Leader?.Core is { Membership: { IsJoint: false, Joining.IsEmpty: true } } leader
            && leader.MembershipIndex <= leader.CommitIndex;

        bool Await(Func<bool> condition, Action? call = null)
        {
            for (TimeSpan end = group.World.Now + Patience; group.World.Now < end;)
            {
                call?.Invoke();
                if (group.World.RunUntil(() => group.Violations.Count > 0 || condition(), Sketch.Options.ElectionTimeoutMax))
                {
                    return true;
                }
            }

            return false;
        }
    }
}
