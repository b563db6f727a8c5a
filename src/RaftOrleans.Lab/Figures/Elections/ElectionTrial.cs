namespace RaftOrleans.Lab;

/// <summary>One election between real nodes in its own world. Lost messages give the logs their lengths.</summary>
internal sealed class ElectionTrial
{
    private const ulong CrashPurpose = 1;
    private const ulong ClockPurpose = 2;
    private const ulong TermPurpose = 3;

    private static readonly NodeId FirstLeader = NodeId.Of(1);

    private readonly ElectionSetup _setup;
    private readonly World _world;
    private readonly SimulatedGroup _group;
    private bool _isMeasured;

    private ElectionTrial(ElectionSetup setup, long seed)
    {
        _setup = setup;
        _world = new World(seed, setup.World);
        _group = _world.CreateGroup(new SimulatedGroupSettings
        {
            Nodes = setup.Nodes,
            Options = setup.Options,
            SyncTime = SyncTime,

            // Until the crash the leader's messages take no time: all nodes get its last heartbeat at the same moment.
            Latency = message => message.From == FirstLeader && !_isMeasured && setup.Start == ElectionStart.LeaderCrash ? TimeSpan.Zero : null,
        });
    }

    private IEnumerable<SimulatedNode> Others => _group.Nodes.Where(node => node.Id != FirstLeader);

    /// <returns>How long it took, in milliseconds; <see cref="TrialOutcome.IsFirstRound"/>: no node stood for election twice.</returns>
    public static TrialOutcome Run(ElectionSetup setup, long seed)
    {
        ElectionTrial trial = new(setup, seed);
        ElectionWatch watch = trial.Begin();
        TimeSpan start = trial._world.Now;
        bool isElected = watch.RunUntilElected(setup.Patience);
        return trial.Outcome((trial._world.Now - start).TotalMilliseconds, isElected, isElected && !watch.HasStoodAgain);
    }

    /// <summary>Starts all timers at once, and waits until a node has won or has to stand again.</summary>
    /// <param name="setup">The conditions: fresh timers, and a shortest timeout that is longer than an election.</param>
    /// <returns>When a node first stood, as a share of the range; <see cref="TrialOutcome.IsFirstRound"/>: no split vote.</returns>
    public static TrialOutcome RunFirstRound(ElectionSetup setup, long seed)
    {
        ElectionTrial trial = new(setup, seed);
        ElectionWatch watch = trial.Begin();

        // No node stands again before twice the shortest timeout.
        bool isElected = watch.RunUntilElected(setup.TimeoutMin * 2);
        double place = (watch.FirstStood!.Value - setup.TimeoutMin) / (setup.TimeoutMax - setup.TimeoutMin);
        return trial.Outcome(place, isEnded: true, isElected);
    }

    private TrialOutcome Outcome(double value, bool isEnded, bool isFirstRound) =>
        new(value, isEnded, isFirstRound, _world.Log.Hash, _world.Deliveries);

    /// <summary>Brings about the conditions up to the moment from which time is taken.</summary>
    private ElectionWatch Begin()
    {
        for (int i = 0; i < _setup.Failed; i++)
        {
            _group.Crash(NodeId.Of(_setup.Nodes - i));
        }

        SetTerms();
        if (_setup.Start == ElectionStart.LeaderCrash)
        {
            Lead();
            GiveLogsTheirLengths();
            CrashLeader();
        }

        _isMeasured = true;
        SetClocks();
        return new ElectionWatch(_world, _group, _setup.Start);
    }

    private TimeSpan SyncTime(NodeId node, StorageWrite write) =>
        _isMeasured && write.HardState is { } state && state.VotedFor != node ? _setup.VoteSync : TimeSpan.Zero;

    private DeterministicRandom Random(ulong purpose) => new(DeterministicRandom.Derive((ulong)_world.Seed, FigureRun.TrialPurpose, purpose));

    /// <summary>Gives the group a leader that all nodes follow, and that knows it.</summary>
    private void Lead()
    {
        _group.Campaign(FirstLeader, isForced: true);
        RaftNode leader = _group.Node(FirstLeader).Core!;
        int awaited = _setup.Nodes - 1 - _setup.Failed;
        Require(
            _world.RunUntil(() => leader.Followers.Count(follower => follower.MatchIndex > 0) == awaited, _setup.TimeoutMin * 10),
            "the first leader is followed by all");
    }

    /// <summary>
    /// Disconnects one server after the other, so each log is one entry longer than the one before. The leader hears no refusals, so it
    /// does not send again.
    /// </summary>
    private void GiveLogsTheirLengths()
    {
        if (!_setup.HasUnequalLogs)
        {
            return;
        }

        foreach (SimulatedNode node in Others)
        {
            _group.Link(node.Id, FirstLeader).Faults = new LinkFaults(Drop: 1);
        }

        foreach (SimulatedNode node in Others.SkipLast(1))
        {
            _group.Link(FirstLeader, node.Id).Faults = new LinkFaults(Drop: 1);
            _group.Propose(FirstLeader, new byte[] { 0 }, static _ => { });
        }

        foreach (SimulatedNode node in Others)
        {
            _group.Link(FirstLeader, node.Id).Faults = LinkFaults.None;
        }
    }

    /// <summary>The leader's process ends at a random moment between two of its heartbeats.</summary>
    private void CrashLeader()
    {
        RaftNode leader = _group.Node(FirstLeader).Core!;
        TimeSpan due = leader.NextDeadline;
        Require(_world.RunUntil(() => leader.NextDeadline > due, _setup.HeartbeatInterval * 4), "the first leader sends a heartbeat");
        TimeSpan moment = Random(CrashPurpose).NextTime(TimeSpan.Zero, _setup.HeartbeatInterval - TimeSpan.FromTicks(1));
        _world.RunUntil(_world.Now + moment);
        Require(leader.Role == Role.Leader, "the first leader leads until it crashes");
        _group.Crash(FirstLeader);
    }

    private void SetClocks()
    {
        if (_setup.ClockDrift > 0)
        {
            DeterministicRandom random = Random(ClockPurpose);
            foreach (SimulatedNode node in _group.Nodes)
            {
                _group.SetClockDrift(node.Id, (int)(1_000_000 * _setup.ClockDrift * ((2 * random.NextDouble()) - 1)));
            }
        }
    }

    /// <summary>A node comes to a term by standing for election unheard; started again from its disk, it is a follower in that term.</summary>
    private void SetTerms()
    {
        if (_setup.TermSpread == 0)
        {
            return;
        }

        DeterministicRandom random = Random(TermPurpose);
        SetLinkFaults(new LinkFaults(Drop: 1));
        foreach (SimulatedNode node in _group.Nodes.Where(node => node.Core is not null))
        {
            for (int terms = random.NextInt32(_setup.TermSpread + 1); terms > 0; terms--)
            {
                _group.Campaign(node.Id, isForced: true);
                _world.RunUntil(_world.Now);
            }

            _group.Restart(node.Id);
        }

        SetLinkFaults(LinkFaults.None);
    }

    private void SetLinkFaults(LinkFaults faults)
    {
        foreach (SimulatedLink link in _group.Links)
        {
            link.Faults = faults;
        }
    }

    private static void Require(bool holds, string what)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"the trial could not be prepared: expected was that {what}");
        }
    }
}

/// <summary>Looks at the nodes after every event: who stands for election, and whether one is over.</summary>
internal sealed class ElectionWatch
{
    private readonly World _world;
    private readonly SimulatedGroup _group;
    private readonly ElectionStart _start;
    private readonly long _firstTerm;
    private readonly long[] _stoodIn;
    private bool _isElected;

    public ElectionWatch(World world, SimulatedGroup group, ElectionStart start)
    {
        _world = world;
        _group = group;
        _start = start;
        _stoodIn = new long[group.Nodes.Count];
        _firstTerm = group.Nodes.Max(node => node.Core?.Term ?? 0);
    }

    /// <summary>When the first node stood for election, or null where none has yet.</summary>
    public TimeSpan? FirstStood { get; private set; }

    /// <summary>Whether a node has stood more than once.</summary>
    public bool HasStoodAgain { get; private set; }

    /// <summary>Handles events until a node has won; in vain after a time.</summary>
    /// <param name="patience">How much virtual time it may take.</param>
    public bool RunUntilElected(TimeSpan patience)
    {
        TimeSpan deadline = _world.Now + patience;
        while (_world.NextEvent <= deadline)
        {
            _world.Step();
            foreach (SimulatedNode node in _group.Nodes)
            {
                if (node.Core is { } core)
                {
                    Look(core);
                }
            }

            if (_isElected)
            {
                return true;
            }
        }

        _world.AdvanceTo(deadline);
        return false;
    }

    private void Look(RaftNode core)
    {
        ref long stoodIn = ref _stoodIn[core.Id.Number - 1];
        if (core.Role == Role.Candidate && core.Term != stoodIn)
        {
            FirstStood ??= _world.Now;
            HasStoodAgain |= stoodIn != 0;
            stoodIn = core.Term;
        }

        _isElected |= _start == ElectionStart.FreshTimers
            ? core.Role == Role.Leader
            : core.Role == Role.Follower && core.Term > _firstTerm && !core.Leader.IsNone;
    }
}
