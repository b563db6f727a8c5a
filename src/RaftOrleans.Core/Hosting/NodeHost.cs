namespace RaftOrleans.Core;

/// <summary>
/// The host of a <see cref="RaftNode"/>: it decides what becomes of inputs, writes, callers and deadlines. It is synchronous like the node. A world
/// derives from it and carries out its orders: a silo with real disks and networks, the simulated world with events.
/// </summary>
/// <remarks>
/// An input is handed to the node at once, or waits in the inbox while the process is frozen or slow. Then the host wants a <see cref="Turn"/>. A
/// world may let several inputs share one, so that they share a write and a message to each peer.
/// </remarks>
/// <param name="clock">The clock of the process, which may be wrong.</param>
/// <param name="duties">What the host does as it should; tests break one duty at a time.</param>
internal abstract partial class NodeHost(LocalClock clock, HostDuties duties)
{
    /// <summary>The last deadline for which the host wanted to be woken; the end of time once that was reached.</summary>
    private TimeSpan _wakeAt = TimeSpan.MaxValue;

    /// <summary>A caller may call again while it is answered, which fills another output.</summary>
    private readonly Stack<NodeOutput> _outputs = new();

    /// <summary>The node; null while the process does not run.</summary>
    public RaftNode? Core { get; private set; }

    /// <summary>Whether the process is frozen with all that it has in memory.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Whether the process handles what comes to it.</summary>
    public bool IsRunning => Core is not null && !IsPaused;

    /// <summary>Begins a life of the process. The node wants a turn then.</summary>
    protected void Start(RaftNode core)
    {
        Core = core;
        if (Compares(core))
        {
            core.CompareCopies();
        }

        if (LendsState && duties.KeepsStateWorkOutOfTurns())
        {
            core.LendState();
        }

        _wakeAt = TimeSpan.MaxValue;
    }

    /// <summary>Ends the process. What waits is lost, and callers get an unknown outcome.</summary>
    protected void Stop()
    {
        NodeId leader = Core?.Leader ?? NodeId.None;
        Core = null;
        IsPaused = false;
        _inbox.Clear();
        _waitingBytes = 0;
        Gate.Clear();
        ForgetWrites();
        LoseCalls(leader);
    }

    /// <summary>Freezes the process.</summary>
    public virtual void Pause() => IsPaused = true;

    /// <summary>Lets the frozen process continue: it finds what has come meanwhile, and then that its timers have run out.</summary>
    public void Resume()
    {
        IsPaused = false;
        StepCause timer = new("timer", TraceEvents.Tick);
        if (StepTime > TimeSpan.Zero)
        {
            Wait(static (core, now) => core.Tick(now), timer);
            return;
        }

        while (Core is not null && !_isBlocked && _inbox.Count > 0)
        {
            HandleWaiting("woken", NextBatch(_inbox.Count));
        }

        HandleInTurn(0, static (core, _, now) => core.Tick(now), timer);
    }

    /// <summary>The deadline for which the host was to be woken may have come; it may also have moved.</summary>
    protected void OnDeadline()
    {
        if (!IsRunning)
        {
            return;
        }

        if (Core!.NextDeadline <= clock.Now)
        {
            _wakeAt = TimeSpan.MaxValue;
            HandleInTurn(0, static (core, _, now) => core.Tick(now), new StepCause("timer", TraceEvents.Tick));
        }
        else
        {
            Wake(Core.NextDeadline);
        }
    }

    /// <summary>Has the node draw the consequences of all inputs so far, and does what it wants.</summary>
    /// <param name="cause">The last input.</param>
    protected void Turn(StepCause cause)
    {
        if (!_outputs.TryPop(out NodeOutput? output))
        {
            output = new NodeOutput();
        }

        if (Core is { } core && Take(cause.What, output, static (core, output, _) => core.Collect(output), now: default))
        {
            Stepped(output, cause);
            CarryOut(output);
            foreach (SnapshotWork work in output.SnapshotWork)
            {
                Gate.Pass(WorkGate.KindOf(work), (Host: this, work), static held => held.Host.Begin(held.work));
            }

            if (output.Loan is { } loan && Core == core)
            {
                Gate.Pass(WorkGate.KindOf(loan), (Host: this, loan), static held => held.Host.Begin(held.loan));
            }

            if (Core == core && core.Halt is { } halt)
            {
                // No caller gets an answer from a copy that is known to be wrong.
                Failed("compare", halt, isDisk: false);
            }
            else if (Core == core)
            {
                Wake(core.NextDeadline);
                Answer(output, core);
            }
        }

        _outputs.Push(output);
    }

    /// <summary>Writes and sends what the node wants written and sent.</summary>
    protected virtual void CarryOut(NodeOutput output)
    {
        Store(output);
        SendAll(output);
    }

    /// <summary>Sends what the node wants sent.</summary>
    protected void SendAll(NodeOutput output)
    {
        if (!duties.SendsAll() && output.Messages.Count > 1)
        {
            output.Messages.RemoveRange(1, output.Messages.Count - 1);
        }

        Send(output.Messages);
    }

    /// <summary>An input was taken, and the node shall have a turn: at once, or when more has come.</summary>
    protected abstract void WantTurn(StepCause cause);

    /// <summary>An input was taken that shares a turn with the next one.</summary>
    protected abstract void Took(StepCause cause);

    /// <summary>The node has had a turn, and nothing of its output is carried out yet.</summary>
    protected abstract void Stepped(NodeOutput output, StepCause cause);

    /// <summary>Sends messages, in this order.</summary>
    protected abstract void Send(List<Message> messages);

    /// <summary>Calls <see cref="OnDeadline"/> when the clock of the process shows a time, or earlier.</summary>
    protected abstract void WakeAt(TimeSpan deadline);

    /// <summary>The process must end, because its disk or its code has failed.</summary>
    /// <param name="what">The input that it failed at.</param>
    protected abstract void Failed(string what, Exception error, bool isDisk);

    private void Wake(TimeSpan deadline)
    {
        if (duties.SetsTimersAgain() || deadline < _wakeAt)
        {
            _wakeAt = deadline;
            WakeAt(deadline);
        }
    }

    /// <summary>Whether a node takes part in the comparison of copies.</summary>
    protected virtual bool Compares(RaftNode core) => true;

    /// <summary>Whether an exception comes from the node, and not from the world around it.</summary>
    protected virtual bool IsOfNode(Exception error) => true;
}

/// <summary>Why a node takes a step.</summary>
/// <param name="What">The input in a word or two.</param>
/// <param name="Event">One of <see cref="TraceEvents"/>.</param>
/// <param name="Why">Details in words for a trace, or null.</param>
internal readonly record struct StepCause(string What, string Event, Message? Message = null, string? Why = null);
