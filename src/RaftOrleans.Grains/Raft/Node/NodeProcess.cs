namespace RaftOrleans.Grains;

/// <summary>
/// One life of a node's process, from opening its disk to its end. It carries out what the <see cref="NodeHost"/> orders, and runs on the
/// <see cref="NodeTurns"/> of a grain or of a founding silo.
/// </summary>
/// <remarks>
/// The node's turn is queued behind all that has arrived, so simultaneous inputs share one write and one envelope to each peer.
/// </remarks>
internal sealed partial class NodeProcess : NodeHost
{
    /// <summary>Most inputs that wait for a paused or slow process. Further ones are lost or rejected, except control commands.</summary>
    public const int MaxWaiting = 10_000;

    private readonly INodeStorage _storage;
    private readonly Action<NodeProcess, Exception, bool> _failed;
    private readonly Func<bool> _hasEnded;
    private NodeEnvironment _environment;
    private NodeMetrics? _metrics;
    private LatestMessages? _messages;
    private ServerPresence[]? _presence;
    private bool _isTurnQueued;
    private bool _hasTicked;
    private TimeSpan _turnBegan;
    private TimeSpan _deadline = TimeSpan.MaxValue;
    private (TimeSpan Due, int Inputs)? _heldWork;

    /// <summary>The time of the last step. It serves all that follows from the step.</summary>
    private TimeSpan _steppedAt;

    /// <param name="failed">Told why it ends by itself, and whether it was the disk that failed.</param>
    public NodeProcess(NodeEnvironment environment, INodeStorage storage, Action<NodeProcess, Exception, bool> failed)
        : base(environment.LocalClock, environment.Group.PlantedBug?.Host ?? HostDuties.Standard)
    {
        _environment = environment;
        _storage = storage;
        _failed = failed;
        _hasEnded = () => HasEnded;
    }

    public bool HasEnded { get; private set; }

    public TimeSpan PausedAt { get; private set; }

    /// <summary>What it has received since a user first looked.</summary>
    public LatestMessages Messages => _messages ??= new LatestMessages();

    /// <summary>When the node stands for election unless it hears from a leader before, by the right time; the end of time where it does not.</summary>
    public TimeSpan ElectionTime => TimeOf(Core?.ElectionDeadline ?? TimeSpan.MaxValue);

    /// <summary>When its timer fires; the end of time if it is not set.</summary>
    public TimeSpan TimerDue => IsRunning ? TimeOf(_deadline) : TimeSpan.MaxValue;

    /// <summary>When a slow process of a held group handles its next input; the end of time if none waits.</summary>
    public TimeSpan WorkDue => _environment.Clock.TimeOf(_heldWork?.Due ?? TimeSpan.MaxValue);

    /// <summary>How long its disk takes; see <see cref="NodeStatus.SyncTime"/>.</summary>
    public TimeSpan? SyncTime => _metrics?.SyncTime(_environment.Clock.Now);

    public long Incarnation => _storage.Incarnation;

    protected override TimeSpan StepTime => _environment.Speed.Step;

    protected override int MostWaiting => MaxWaiting;

    /// <summary>Opens the disk and starts the node. Completes, always well, when it runs or has failed.</summary>
    /// <param name="earlier">Completes when no earlier life of the node writes any more.</param>
    public Task StartAsync(Task earlier) => _storageWork = OpenAsync(earlier);

    /// <summary>Ends the process. Clients that wait for it get an unknown outcome.</summary>
    public void End()
    {
        if (!HasEnded)
        {
            HasEnded = true;
            _metrics?.End();
            _environment.Disk.Awaken();
            Stop();
        }
    }

    public override void Pause()
    {
        base.Pause();
        PausedAt = _environment.Clock.Now;
    }

    public void Receive(Message[] messages)
    {
        foreach (Message message in messages)
        {
            if (Core is null)
            {
                Lost(message, "the receiver is down");
            }
            else
            {
                Receive(message);
            }
        }
    }

    public void ChangeOptions(RaftOptions options)
    {
        _environment = _environment with { Group = _environment.Group with { Options = options } };
        Input("options", (core, now) => core.ChangeOptions(options, now));
    }

    /// <summary>See <see cref="RaftNode.Watch"/>.</summary>
    public void WatchPeers(ServerPresence[]? servers)
    {
        bool isSame = servers is null || _presence is null ? servers == _presence : servers.AsSpan().SequenceEqual(_presence);
        if (!isSame && Core is not null)
        {
            _presence = servers;
            Input("watch", (core, now) => core.Watch(servers, now));
        }
    }

    /// <summary>Its clock was set, so that its deadlines may come earlier, or its disk writes again what it had only acknowledged.</summary>
    public void OnFaultsChanged()
    {
        FollowHold();
        if (_heldWork is var (due, inputs) && !_environment.Clock.IsHeld)
        {
            _heldWork = null;
            _ = WorkAtAsync(due, inputs);
        }

        if (!IsRunning)
        {
            return;
        }

        QueueTurn();
        if (_unwritten is not null && !_environment.Disk.Lies)
        {
            SyncAgain();
        }
    }

    public void OnTimer()
    {
        if (!_environment.Clock.IsHeld)
        {
            OnDeadline();
        }
    }

    /// <summary>The timer of a held node fires. If that is early, its clock jumps to the deadline.</summary>
    public void Fire()
    {
        if (TimerDue != TimeSpan.MaxValue)
        {
            _environment.LocalClock.Skip(TimeSpan.FromTicks(Math.Max(0, (_deadline - _environment.LocalClock.Now).Ticks)));
            _deadline = TimeSpan.MaxValue;
            OnDeadline();
        }
    }

    /// <summary>A held group has reached <see cref="WorkDue"/>.</summary>
    public void FinishWork()
    {
        int inputs = _heldWork!.Value.Inputs;
        _heldWork = null;
        Work(inputs);
    }

    /// <summary>A repair would hide what a planted bug does.</summary>
    protected override bool Compares(RaftNode core) => _environment.Group.PlantedBug is null;

    protected override void WantTurn(StepCause cause)
    {
        Took(cause);
        if (_environment.Clock.IsHeld)
        {
            // Which inputs share a turn must not depend on the machine.
            TakeTurn();
        }
        else
        {
            QueueTurn();
        }
    }

    protected override void Took(StepCause cause)
    {
        if (cause.Message is { } message && _messages is { } latest)
        {
            latest.Note(message, _environment.Clock.Now);
        }

        if (cause.Event == TraceEvents.Tick)
        {
            // What it is called in a trace depends on the node's reaction.
            _hasTicked = true;
        }
        else
        {
            _environment.Steps?.Met(_environment.Clock.Now, Core!, cause.Event, cause.Message, cause.Why);
        }
    }

    protected override void Stepped(NodeOutput output, StepCause cause)
    {
        RaftNode core = Core!;
        TimeSpan now = _steppedAt = output.Applied.Count == 0 ? _turnBegan : _environment.Clock.Now;
        _metrics!.Stepped(core, output, _turnBegan, now);
        _environment.Witness?.Stepped(core, output);
        if (_environment.Steps is { } steps)
        {
            if (_hasTicked)
            {
                bool isElection = output.Trace.Exists(static trace => trace.Kind == TraceKind.ElectionStarted);
                steps.Met(now, core, isElection ? TraceEvents.Timeout : TraceEvents.Tick);
            }

            steps.Followed(now, core, output.Trace);
            foreach (Message message in output.Messages)
            {
                steps.Sent(now, core, message);
            }
        }

        _hasTicked = false;
    }

    protected override void CarryOut(NodeOutput output)
    {
        // The followers write while this disk does.
        SendAll(output);
        Store(output);
        _environment.Reporter.Report(output.Trace, _steppedAt);
    }

    protected override void Send(List<Message> messages) => _environment.Network.Send(messages, _environment.Clock.SteadyOf(_steppedAt));

    protected override void WakeAt(TimeSpan deadline)
    {
        _deadline = deadline;
        if (!_environment.Clock.IsHeld)
        {
            _environment.Timer.SetAtLatest(TimeOf(deadline));
        }
    }

    protected override void WorkAfter(TimeSpan time, int inputs) => _ = WorkAtAsync(_environment.Clock.Steady + time, inputs);

    protected override void Lost(Message message, string why) =>
        _environment.Steps?.Disturbed(_environment.Clock.Now, _environment.Id, null, TraceEvents.Drop, message, why);

    protected override void Failed(string what, Exception error, bool isDisk)
    {
        if (!HasEnded)
        {
            if (!isDisk)
            {
                _environment.Witness?.Failed(_environment.Id, what, error);
            }

            // The work on a state in a store uses the disk too.
            _failed(this, error, isDisk || (error is IOException && Files?.Home is not null));
            End();
        }
    }

    /// <summary>A held node does what it does in the simulator, so that a scenario has the same verdict in both worlds.</summary>
    private void FollowHold()
    {
        bool isHeld = _environment.Clock.IsHeld;
        Gate.Hold(isHeld ? _environment.Speed.HeldWork : WorkKinds.None);
        Core?.ChecksInvariants = isHeld || RaftNode.IsDebugBuild;
    }

    private TimeSpan TimeOf(TimeSpan local) => _environment.Clock.TimeOf(_environment.LocalClock.WorldTimeOf(local));

    private void QueueTurn()
    {
        if (!_isTurnQueued)
        {
            _isTurnQueued = true;
            _environment.Turns.AfterInputs(static process => ((NodeProcess)process!).TakeTurn(), this);
        }
    }

    private void TakeTurn()
    {
        try
        {
            // The last input has just read the clock.
            _turnBegan = _environment.Clock.Latest;
            if (IsRunning && !IsBusy && Core!.NextDeadline <= _environment.LocalClock.LocalTimeOf(_environment.Clock.SteadyOf(_turnBegan)))
            {
                // On a busy machine the timer itself may be late.
                OnTimer();
            }

            _isTurnQueued = false;
            if (IsRunning)
            {
                Turn(new StepCause("turn", TraceEvents.Tick));
            }
        }
        catch (Exception error)
        {
            Failed("turn", error, isDisk: false);
        }
    }

    private async Task WorkAtAsync(TimeSpan due, int inputs)
    {
        GroupClock clock = _environment.Clock;
        if (!clock.IsHeld)
        {
            TimeSpan left = TimeSpan.FromTicks(Math.Max(0, (due - clock.Steady).Ticks));
            await PreciseClock.DelayAsync(clock.Provider, left, CancellationToken.None);
        }

        if (clock.IsHeld)
        {
            _heldWork = (due, inputs);
        }
        else if (!HasEnded)
        {
            Work(inputs);
        }
    }
}
