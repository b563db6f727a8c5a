namespace RaftOrleans.Lab;

/// <summary>
/// The simulated world as a lab: paced by the wall clock (<see cref="Start"/>), or driven by a script (<see cref="Run"/>). Every command is
/// recorded with its moment, so a run can be repeated (<see cref="GetRecordingAsync"/>).
/// </summary>
public sealed partial class SimulatedLab : ILab, ITracingLab
{
    private readonly SimulatedLabOptions _options;
    private World _world;
    private CommandRunner _runner;
    private readonly IWorldTurn _turn;
    private readonly List<RecordedCommand> _recorded = [];
    private readonly Dictionary<string, EventFeed> _feeds = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LatestMessages> _messages = new(StringComparer.Ordinal);
    private readonly SimulatedMetrics _metrics = new();
    private bool _isRecordingFull;
    private int _lastOutside;
    private long _lastLife;
    private long _now;

    private SimulatedLab(SimulatedLabOptions options, Func<World, IWorldTurn> turn)
    {
        _options = options;
        (_world, _runner) = Begin();
        StateMachines = new StateMachineCatalog(Machines);
        _turn = turn(_world);
        Clock = _turn is PacedWorld paced ? new SimulatedClock(this, paced) : new UnsupportedClock("a script drives virtual time");
        KeepJournal();
        Stepping = new SimulatedStepping(this, _turn as PacedWorld);
    }

    /// <inheritdoc/>
    public LabCapabilities Capabilities { get; } = new(
        "simulated",
        VirtualTime: true,
        Silos: false,
        "simulated disks, which keep synced data when a node crashes but are lost when the host stops");

    /// <inheritdoc/>
    public TimeSpan Now => new(Math.Max(Volatile.Read(ref _now), 0));

    /// <inheritdoc/>
    public IWorldClock Clock { get; }

    /// <inheritdoc/>
    public IWorldStepping Stepping { get; }

    /// <inheritdoc/>
    public IStateMachineCatalog StateMachines { get; }

    /// <summary>The state machines of its groups. Those of a saved run count the starts of its nodes, so each repetition has its own.</summary>
    private StateMachineRegistry Machines => RecordedMachine.AddTo(_options.StateMachines, _options.Search?.State is { } state ? [state] : _options.States);

    /// <summary>How long an operation may take where its caller says nothing.</summary>
    internal TimeSpan OperationTimeout => _options.OperationTimeout;

    /// <summary>Starts a live world: virtual time follows the wall clock.</summary>
    public static SimulatedLab Start(SimulatedLabOptions? options = null)
    {
        options ??= new SimulatedLabOptions();
        return new SimulatedLab(options, world => options.HasOneThread ? new TimedWorld(world) : new ThreadedWorld(world));
    }

    /// <summary>Runs a script in a new world as fast as possible. The run is repeatable if the script waits only for the lab.</summary>
    public static void Run(SimulatedLabOptions options, Func<SimulatedLab, Task> script) => Breaks.None.Finish(breaks => RunAsync(options, script, breaks));

    /// <summary>
    /// Runs a script like <see cref="Run"/>, on this thread. In a browser it lets the page do its work in between; elsewhere the result is complete.
    /// </summary>
    public static Task RunAsync(SimulatedLabOptions options, Func<SimulatedLab, Task> script) => RunAsync(options, script, Breaks.ForThisProgram()).AsTask();

    /// <inheritdoc cref="RunAsync(SimulatedLabOptions, Func{SimulatedLab, Task})"/>
    internal static async ValueTask<bool> RunAsync(SimulatedLabOptions options, Func<SimulatedLab, Task> script, Breaks breaks)
    {
        DrivenWorld? driven = null;
        SimulatedLab lab = new(options, world => driven = new DrivenWorld(world, options.IsClosed));
        try
        {
            await driven!.RunAsync(() => script(lab), breaks);
            return true;
        }
        finally
        {
            lab._metrics.End();
        }
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> GetGroupsAsync(CancellationToken cancellation = default) =>
        InTurnAsync<IReadOnlyList<string>>(() => [.. _runner.Groups.Keys.Order(StringComparer.Ordinal)]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<LabSilo>> GetSilosAsync(CancellationToken cancellation = default) =>
        Task.FromException<IReadOnlyList<LabSilo>>(new LabException(
            LabFailure.Unsupported, "the simulated world has no silos; start the host with --world orleans to get some"));

    /// <inheritdoc/>
    public Task CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation = default) => InTurnAsync(() =>
    {
        specification.Validate().ThrowIfAny();
        if (_runner.Groups.ContainsKey(specification.Name))
        {
            throw new LabException(LabFailure.Conflict, $"group '{specification.Name}' already exists");
        }

        _options.StateMachines.Create(specification.StateMachine);
        Do(new WorldCommand.CreateGroup(specification));
        _kept.Remove(specification.Name);
    });

    /// <inheritdoc/>
    public Task DeleteGroupAsync(string group, CancellationToken cancellation = default) => InTurnAsync(() =>
    {
        Find(group);
        Do(new WorldCommand.DeleteGroup(group));
        _metrics.Deleted(group);
    });

    /// <inheritdoc/>
    public ILabGroup Group(string group) => new SimulatedLabGroup(this, group);

    /// <inheritdoc/>
    public async Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation = default)
    {
        TimeSpan end = Now + within;
        while (!await condition())
        {
            TimeSpan left = end - Now;
            if (left <= TimeSpan.Zero)
            {
                return false;
            }

            TimeSpan step = TimeSpan.FromMilliseconds(2);
            await DelayAsync(left < step ? left : step, cancellation);
        }

        return true;
    }

    /// <summary>Waits for a condition and checks it after every event, so that nothing happens between. Live worlds poll.</summary>
    /// <param name="condition">Only looks: it must neither change the world nor take virtual time.</param>
    /// <param name="hasChanged">Says in the turn after each event whether the condition needs another check.</param>
    internal async Task<bool> WatchUntilAsync(
        Func<Task<bool>> condition, Func<bool> hasChanged, TimeSpan within, CancellationToken cancellation)
    {
        TimeSpan end = Now + within;
        bool isTimeSet = false;
        bool needsCheck = true;
        while (!needsCheck || !await condition())
        {
            cancellation.ThrowIfCancellationRequested();
            if (Now >= end)
            {
                return false;
            }

            if (!_turn.CanBeWatched)
            {
                return await WaitUntilAsync(condition, end - Now, cancellation);
            }

            if (!isTimeSet)
            {
                After(within, static () => { });
                isTimeSet = true;
            }

            await _turn.NextStepAsync();
            NoteTime();
            needsCheck = hasChanged();
        }

        return true;
    }

    /// <inheritdoc/>
    public Task DelayAsync(TimeSpan time, CancellationToken cancellation = default) => CallAsync<bool>(
        time, done => After(time, () => done(true)), cancellation);

    /// <summary>Everything that is needed to have this run again.</summary>
    /// <exception cref="LabException">More was done than is recorded.</exception>
    public Task<RunRecording> GetRecordingAsync() => InTurnAsync(Record);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _turn.DisposeAsync();

        // No turn is taken any more, so this is as good as one.
        TellWaiting("the world has ended");
        _metrics.End();
    }

    /// <summary>A view of this lab for one exact run; null if it runs by itself, because its groups then share their time.</summary>
    internal ExactLab? Exactly(string group, long seed) =>
        _turn is DrivenWorld ? new ExactLab(this, new HeldSimulation(this, group), group, seed) : null;

    /// <summary>Does something between two events of the world.</summary>
    internal Task<T> InTurnAsync<T>(Func<T> action) => _turn.InvokeAsync(() =>
    {
        NoteTime();
        return action();
    });

    /// <summary>Does something that may take long, between two events of a paced world.</summary>
    internal Task InTurnAsync(PacedWorld paced, Func<Breaks, ValueTask> action) => paced.InvokeAsync(async breaks =>
    {
        NoteTime();
        await action(breaks);
        return true;
    });

    /// <inheritdoc cref="InTurnAsync{T}(Func{T})"/>
    internal Task InTurnAsync(Action action) => InTurnAsync(() =>
    {
        action();
        return true;
    });

    /// <summary>Begins something in a turn, and waits for virtual time to bring its result.</summary>
    /// <param name="begin">Begins it; gets a callback for the result. Only the first call counts.</param>
    internal async Task<T> CallAsync<T>(TimeSpan within, Action<Action<T>> begin, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await InTurnAsync(() =>
        {
            long number = ++_lastWaiting;
            _waiting.Add(number, reason => done.TrySetException(reason));
            try
            {
                begin(result =>
                {
                    NoteTime();
                    _waiting.Remove(number);
                    done.TrySetResult(result);
                });
            }
            catch
            {
                // It was refused, so nothing will ever come of it.
                _waiting.Remove(number);
                throw;
            }

        });
        return await _turn.WaitAsync(done.Task, within, cancellation);
    }

    /// <summary>Records a command and carries it out. Only in a turn.</summary>
    internal void Do(
        WorldCommand command, Action<ProposalAnswer>? proposed = null, Action<ReadAnswer>? read = null, Action<Message>? replied = null)
    {
        GoAnotherWay();
        WatchIfStopped(command, () =>
        {
            if (Carry(command, proposed, read, replied) is { } happened)
            {
                _metrics.Happened(command.Group, happened);
            }
        });
    }

    /// <summary>Records a command, carries it out, for the first time or again, and tells it. Only in a turn.</summary>
    /// <returns>The reported event, or null.</returns>
    private LabEvent? Carry(
        WorldCommand command, Action<ProposalAnswer>? proposed = null, Action<ReadAnswer>? read = null, Action<Message>? replied = null)
    {
        if (_recorded.Count < _options.RecordingLimit)
        {
            _recorded.Add(new RecordedCommand(_world.Events, _world.Now, command));
        }
        else
        {
            _isRecordingFull = true;
        }

        _runner.Run(command, proposed, read, replied);
        if (command is WorldCommand.DeleteGroup && _feeds.Remove(command.Group, out EventFeed? feed))
        {
            feed.Close();
            _messages.Remove(command.Group);
            SinksOf(command.Group).SetTrace(null);
            return null;
        }

        return Tell(command);
    }

    /// <summary>Tells the readers of its group's events of a command that was just carried out. Only in a turn.</summary>
    /// <returns>The reported event, or null.</returns>
    private LabEvent? Tell(WorldCommand command)
    {
        LabEvent? happened = CommandEvents.Of(command, Find(command.Group), _world.Now);
        if (happened is not null)
        {
            _feeds[command.Group].Add(happened);
        }

        return happened;
    }

    /// <summary>The run so far, or null where more was done than is recorded. Only in a turn.</summary>
    internal RunRecording? TryRecord() => IsRecordingFull ? null : Record();

    private bool IsRecordingFull => _isRecordingFull || _answers is { IsFull: true };

    private RunRecording Record() => IsRecordingFull
        ? throw new LabException(
            LabFailure.Unavailable,
            $"more than {_options.RecordingLimit} commands were given, or its nodes have answered millions of times, which is more than is recorded:"
            + " the run cannot be replayed")
        : new RunRecording
        {
            Seed = _options.Seed,
            World = _options.World,
            Search = _options.Search,
            States = _options.States,
            Guests = _answers?.End(_options.Guests!.Name) ?? _options.Answers,
            Commands = [.. _recorded],
            Events = _world.Events,
            Time = _world.Now,
            EventHash = FailingRun.HashText(_world.Log.Hash),
        };

    /// <summary>A new address outside all groups, the same in every repetition of a script. Only in a turn.</summary>
    internal NodeId NewOutside() => NodeId.Outside(++_lastOutside);

    /// <summary>Has something done after some virtual time. Only in a turn. See <see cref="World.Alarm"/>.</summary>
    internal void After(TimeSpan time, Action action) => _world.Alarm(_world.Now + time, () =>
    {
        NoteTime();
        action();
    });

    /// <summary>A group. Only in a turn.</summary>
    /// <exception cref="LabException">There is no such group.</exception>
    internal SimulatedGroup Find(string group) => _runner.Groups.TryGetValue(group, out SimulatedGroup? found)
        ? found
        : throw new LabException(LabFailure.NotFound, $"there is no group '{group}'");

    /// <summary>The name of what a group replicates. Only in a turn.</summary>
    internal string MachineOf(string group)
    {
        Find(group);
        return _runner.MachineOf(group);
    }

    /// <summary>A group's events. Only in a turn.</summary>
    internal EventFeed FeedOf(string group)
    {
        Find(group);
        return _feeds[group];
    }

    /// <summary>The latest messages of a group. Only in a turn.</summary>
    internal LatestMessages MessagesOf(string group) => _messages[group];

    /// <summary>How long a node's disk takes. Only in a turn.</summary>
    internal TimeSpan? SyncTimeOf(string group, SimulatedNode node) => _metrics.SyncTime(group, node, Now);

    /// <summary>How time runs. Only in a turn.</summary>
    internal ClockStatus ClockStatus(PacedWorld paced) => new(_world.Now, paced.IsPaused, paced.Speed, _world.Events, _options.Seed)
    {
        End = _known is { } known && known.Time > _world.Now ? known.Time : _world.Now,
        Commands = _recorded.Count,
    };

    private void NoteTime() => Volatile.Write(ref _now, _world.Now.Ticks);

    private void Observe(SimulatedGroup group)
    {
        EventFeed feed = new(group.Settings.Name) { Life = ++_lastLife };
        _feeds[group.Settings.Name] = feed;
        Listen(group, feed);
        group.Steps = SinkOf(group.Settings.Name);
        _metrics.Follow(group, () => group.World.Now);
        feed.Add(LabEvents.Group(group.World.Now, "Created", Plural.Of(group.Members.Count, "node")));
    }

    private void Listen(SimulatedGroup group, EventFeed feed)
    {
        LatestMessages messages = _messages[group.Settings.Name] = new LatestMessages();
        group.MessageArrived = message => messages.Note(message, group.World.Now);
        group.Tracer = trace => feed.Add(LabEvents.Of(in trace));
        group.ProcessStopped = (node, why) =>
        {
            LabEvent failed = LabEvents.Process(group.World.Now, node, "Failed", why);
            feed.Add(failed);
            _metrics.Happened(group.Settings.Name, failed);
        };
        group.ViolationSeen = violation => feed.Add(ViolationWords.EventOf(violation));
    }
}
