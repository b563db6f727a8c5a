namespace RaftOrleans.Simulation;

/// <content>In an exact run it follows the <see cref="ExactSchedule"/>, and does what a held grain does.</content>
public sealed partial class SimulatedNode
{
    /// <summary>The turn that a grain takes when any fault of its group has changed.</summary>
    private static readonly StepCause NewPlan = new("plan", TraceEvents.Tick);

    /// <summary>The clock of a grain counts from 1970. Entries and snapshots hold its time, so their sizes depend on that.</summary>
    private static readonly TimeSpan AgeOfGrainClocks = new DateTime(2027, 1, 1) - DateTime.UnixEpoch;

    /// <summary>For each kind, its one event that is still meant. An event that has moved stays in the queue, and does nothing.</summary>
    private readonly (TimeSpan Due, long Number)[] _own = [.. Enumerable.Repeat((TimeSpan.MaxValue, 0L), 4)];

    /// <summary>Work beside the node. It takes no time, and ends after the turn that has begun it.</summary>
    private readonly Queue<Action> _unsettled = new();
    private TimeSpan _deadline = TimeSpan.MaxValue;
    private TimeSpan _inputDue = TimeSpan.MaxValue;
    private TimeSpan? _writeBegan;
    private DeterministicRandom? _linkRandom;
    private bool _isInTurn;

    internal bool IsExact { get; }

    /// <summary>What a crashed node of an exact run shows; otherwise null.</summary>
    internal NodeStatus? LastStatus { get; private set; }

    internal bool IsWriting => _writeBegan is not null;

    /// <summary>The time by its own clock.</summary>
    internal TimeSpan LocalTime => _clock.Now;

    internal DeterministicRandom LinkRandom => _linkRandom ??= new DeterministicRandom(ExactSchedule.SeedOfLinks(ExactSeed));

    private ulong ExactSeed => ExactSchedule.SeedOfNode(_group.Settings.ExactSeed!.Value, Id);

    /// <summary>Its timer, its write or its slow input is due.</summary>
    internal void HappenExactly(in ScheduledEvent due)
    {
        if (Expects(in due))
        {
            _own[(int)due.Kind] = (TimeSpan.MaxValue, due.Number + 1);
            Action happen = due.Kind switch
            {
                ScheduledEventKind.Timer => Fire,
                ScheduledEventKind.DiskSync => FinishWrite,
                _ => FinishInput,
            };
            happen();
        }
    }

    /// <summary>Lets its timer fire. If that is early, its clock jumps to the deadline.</summary>
    internal void Fire() => Settle(() =>
    {
        JumpToDeadline();
        _deadline = TimeSpan.MaxValue;
        Tick(_clock.Now);
    });

    internal void FinishWrite() => Settle(() =>
    {
        _writeBegan = null;
        _host.OnSync();
    });

    internal void InjectExactly(MachineFault fault)
    {
        Injected = fault.ApplyTo(Injected with { Disk = SimulatedStatus.DiskOf(this), Clock = SimulatedStatus.ClockOf(this) });
        _world.Log.Note(Id, fault.Line);
        Trace(fault);

        DiskFaults disk = Injected.Disk;
        _disk.Latency = disk.Latency;
        _disk.StalledUntil = disk.Stall == TimeSpan.Zero || disk.Stall == DiskFaults.UntilMended ? disk.Stall : _world.Now + disk.Stall;
        _disk.Trouble = new DiskTrouble(disk.Fail, disk.Full, disk.Lie, disk.Corrupt, disk.Unsynced);
        _clock.Apply(Injected.Clock.Offset, Injected.Clock.DriftMillionths);
    }

    /// <summary>A fault of its group has changed.</summary>
    internal void TakePlan() => Settle(() =>
    {
        _clock.Skip(TimeSpan.Zero);
        _host.Gate.Hold(Injected.HeldWork);
        _host.TakePlan();
    });

    /// <summary>Records at its sender that a user has dropped or copied a message to it.</summary>
    internal void TraceByHand(Message message, string happened, string? why)
    {
        if (IsExact && message.From.IsMember && _group.Node(message.From) is var sender)
        {
            _group.Recorder?.Disturbed(_world.Now, sender.Id, sender.Core, happened, message, why);
        }
    }

    private void FinishInput() => Settle(() =>
    {
        _inputDue = TimeSpan.MaxValue;
        _host.FinishInput();
    });

    /// <summary>Does something to the process, and then the work that this has begun.</summary>
    private void Settle(Action change)
    {
        if (_isInTurn)
        {
            change();
            return;
        }

        _isInTurn = IsExact;
        try
        {
            change();
            while (_unsettled.TryDequeue(out Action? work))
            {
                work();
            }
        }
        finally
        {
            _isInTurn = false;
            Reschedule();
        }
    }

    private void Reschedule()
    {
        if (IsExact && !_isInTurn)
        {
            TimeSpan written = _writeBegan + ExactSchedule.WriteTime + _disk.Latency ?? TimeSpan.MaxValue;
            Move(ScheduledEventKind.DiskSync, written > _disk.StalledUntil ? written : _disk.StalledUntil);
            Move(ScheduledEventKind.Action, _inputDue);
            Move(ScheduledEventKind.Timer, _host.IsRunning ? _clock.WorldTimeOf(_deadline) : TimeSpan.MaxValue);
        }
    }

    private void Move(ScheduledEventKind kind, TimeSpan due)
    {
        ref (TimeSpan Due, long Number) own = ref _own[(int)kind];
        if (own.Due == due)
        {
            return;
        }

        own = (due, own.Number + 1);
        if (due != TimeSpan.MaxValue)
        {
            _world.Schedule(due, kind, this, null, own.Number);
        }
    }

    private void EndExactly()
    {
        if (IsExact)
        {
            _unsettled.Clear();
            (_writeBegan, _deadline) = (null, TimeSpan.MaxValue);
            FinishInput();
        }
    }

    private void WipeExactly()
    {
        (_starts, LastStatus) = (0, null);
        _world.Log.Note(Id, "wipe");
        _group.Recorder?.Done(_world.Now, Id.WithoutIncarnation(), TraceEvents.Wipe);
        if (_group.Settings.Host.RenamesWiped())
        {
            (_linkRandom, Uplink) = (null, null);
            _group.RenewLinks(Id);
        }
    }

    private sealed partial class Host
    {
        public void FinishInput() => Work(1);

        public void TakePlan()
        {
            if (IsRunning && server._disk is { HasLied: true, Trouble.Lies: false })
            {
                SyncAgain();
            }

            if (IsRunning)
            {
                Turn(NewPlan);
            }
        }

        /// <summary>A grain traces an input before its turn. Only the name of a tick depends on the turn.</summary>
        private void TurnExactly(StepCause cause) => server.Settle(() =>
        {
            if (cause.Event != TraceEvents.Tick)
            {
                server._group.Recorder?.Met(server._world.Now, Core!, cause.Event, cause.Message, cause.Why);
            }

            Turn(cause);
        });

        /// <summary>A user's node takes the inputs that have waited for its disk as soon as that is done.</summary>
        private void WorkExactly(TimeSpan time)
        {
            if (WaitsForDisk && time == TimeSpan.Zero)
            {
                server.Settle(() => server._unsettled.Enqueue(FinishInput));
                return;
            }

            server._inputDue = server._world.Now + time;
            server.Reschedule();
        }
    }
}
