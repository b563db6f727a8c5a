namespace RaftOrleans.Lab;

/// <summary>One run of a course test: its group, its time and its verdict. Virtual time passes only while the test waits.</summary>
internal sealed class CourseRun
{
    /// <summary>How often a test looks at the nodes while it waits for them.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private const int CommandsPerSnapshot = 10;
    private const ulong ChoicePurpose = 1;
    private const ulong NetworkPurpose = 2;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(120);

    private static readonly RaftOptions NodeOptions = RaftOptions.Default with
    {
        HeartbeatInterval = TimeSpan.FromMilliseconds(100),
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(300),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(600),
        SnapshotEntries = 0,
        SnapshotBytes = 0,
        SnapshotTrailing = 0,
    };

    private readonly CourseTest _test;
    private readonly CourseStory _story;
    private readonly List<string> _warnings = [];
    private BrokenExpectation? _broken;
    private Violation? _violation;
    private bool _failureTellsViolation;
    private IReadOnlyList<TranscriptLine> _transcript = [];

    public CourseRun(World world, CourseTest test, BrokenRule? bug, CourseTampering tampering, Func<NodeId, IGuestNode>? guest)
    {
        (World, _test) = (world, test);
        _story = new CourseStory(world);
        Random = RandomFor(ChoicePurpose);
        Commands = new CommandSource(Random);
        Network = new CourseNetwork(RandomFor(NetworkPurpose), test.IsReliable ? NetworkQuality.Reliable : NetworkQuality.Lossy);
        Guests = guest is null ? null : new CourseGuests(guest);
        SimulatedGroupSettings settings = new()
        {
            Nodes = test.Servers,
            Options = tampering.Options?.Invoke(NodeOptions) ?? NodeOptions,
            StateMachine = () => new CourseMachine(OnApply),
            Rules = bug?.Rules ?? SafetyRules.Standard,
            Host = bug?.Host ?? HostDuties.Standard,
            Guest = Guests is null ? null : Guests.Create,
            GuestCommands = new CourseCommandWords(),
        };
        Tell($"{test.Servers} nodes start with empty disks. The network {Network.Description}.");
        Group = world.CreateGroup(settings, Observe);
        Faults = new CourseFaults(this, tampering.LosesDisks);
    }

    public World World { get; }

    public SimulatedGroup Group { get; }

    public IReadOnlyList<CourseNode> Nodes { get; private set; } = [];

    /// <summary>Null for the built-in node.</summary>
    public CourseGuests? Guests { get; }

    public CourseNetwork Network { get; }

    public CourseFaults Faults { get; }

    public CommandSource Commands { get; }

    public CommonSequence Sequence { get; } = new();

    /// <summary>Draws the choices of the test.</summary>
    public DeterministicRandom Random { get; }

    /// <param name="seed">The seed as the user has given it.</param>
    public CourseTestResult Play(long seed)
    {
        try
        {
            _test.Situation(this);
            StopIfBroken();
        }
        catch (CourseFailureException)
        {
            _transcript = _story.Tell(_broken!, Nodes);
        }

        return new CourseTestResult
        {
            Test = _test,
            Seed = seed,
            Time = World.Now,
            Rpcs = Network.SentRequests,
            Bytes = Network.Bytes,
            Commits = Sequence.Length,
            EventHash = World.Log.Hash,
            Failure = _broken?.ToString(),
            Violation = _violation,
            FailureTellsViolation = _failureTellsViolation,
            Warnings = _warnings,
            Transcript = _transcript,
        };
    }

    /// <summary>Notes a step for the reader of a failure.</summary>
    public void Tell(string sentence) => _story.AddStep(sentence);

    public void Warn(string warning) => _warnings.Add(warning);

    /// <summary>Fails the test from within an event of the world. The test ends after that event.</summary>
    public void Break(BrokenExpectation broken) => _broken ??= broken;

    /// <summary>Fails the test from within one of its steps, which throws the result.</summary>
    /// <param name="entries">See <see cref="BrokenExpectation.Entries"/>.</param>
    public CourseFailureException Failure(string expected, string found, params IReadOnlyList<long> entries) =>
        Failure(new BrokenExpectation(expected, found) { Entries = entries });

    public CourseFailureException Failure(BrokenExpectation broken)
    {
        Break(broken);
        return new CourseFailureException($"{_broken}");
    }

    /// <summary>Lets time pass as a step of the test.</summary>
    public void Wait(TimeSpan time)
    {
        Tell($"The test waits for {CourseWords.Time(time)}.");
        Pass(time);
    }

    /// <summary>Lets time pass within a step.</summary>
    public void Pass(TimeSpan time)
    {
        World.RunUntil(() => _broken is not null, time);
        StopIfBroken();
    }

    /// <returns>Whether the condition has come true in time.</returns>
    public bool PassUntil(Func<bool> condition, TimeSpan within)
    {
        TimeSpan deadline = World.Now + within;
        while (!condition())
        {
            if (World.Now >= deadline)
            {
                return false;
            }

            Pass(PollInterval);
        }

        return true;
    }

    /// <summary>Lets time pass until clients are done, which have their own deadlines.</summary>
    public void PassUntil(Func<bool> isDone)
    {
        World.RunUntil(() => _broken is not null || isDone(), TimeLimit);
        StopIfBroken();
    }

    public CourseNode AnyNode() => Nodes[Random.NextInt32(Nodes.Count)];

    public List<T> Shuffle<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => Random.NextUInt64())];

    private DeterministicRandom RandomFor(ulong purpose) => new(DeterministicRandom.Derive((ulong)World.Seed, _test.Key, purpose));

    private void StopIfBroken()
    {
        if (_broken is not null)
        {
            throw new CourseFailureException($"{_broken}");
        }

        if (World.Now > TimeLimit)
        {
            throw Failure($"the test ends within {CourseWords.Time(TimeLimit)}", "the nodes have taken too long for its steps");
        }
    }

    private void Observe(SimulatedGroup group)
    {
        Nodes = [.. group.Nodes.Select(server => new CourseNode(group, server))];
        Network.Connect(group);
        group.Tracer = _story.AddEvent;
        group.ViolationSeen = OnViolation;
        group.ProcessStopped = (node, why) => Break(new BrokenExpectation("no node stops by itself", $"{node} does not run: {why}"));
    }

    private void OnViolation(Violation violation)
    {
        if (violation.Property == SafetyProperty.NodeIntegrity)
        {
            if (_broken is null && _violation is null)
            {
                _failureTellsViolation = true;
            }

            Break(new BrokenExpectation("each node handles every input", $"{violation.Fact} when {violation.Conflict}"));
        }
        else if (_violation is null)
        {
            // The test continues, and may never notice it. This is then the moment to show.
            BrokenExpectation unsafeNodes = new("the nodes stay safe", $"they violate {violation.Property}");
            _transcript = _story.Tell(unsafeNodes with { Entries = violation.Entries }, Nodes);
        }

        _violation ??= violation;
    }

    private void OnApply(CourseMachine machine, long index, string command)
    {
        CourseNode node = Nodes.First(node => node.Server.Core?.StateMachine == machine);
        node.KeepMachine();
        if (Sequence.Take(node, machine, index, command) is { } broken)
        {
            Break(broken);
        }

        int position = machine.Commands.Count + 1;
        if (_test.HasSnapshots && position % CommandsPerSnapshot == CommandsPerSnapshot - 1)
        {
            // A node takes no input while it applies a command.
            World.After(TimeSpan.Zero, () => TakeSnapshot(node, machine));
        }
    }

    private void TakeSnapshot(CourseNode node, CourseMachine machine)
    {
        if (node.Server.Core?.StateMachine == machine)
        {
            Group.TakeSnapshot(node.Server.Id);
        }
    }
}
