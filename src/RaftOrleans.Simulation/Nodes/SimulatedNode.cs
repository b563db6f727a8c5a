namespace RaftOrleans.Simulation;

/// <summary>A server in the simulated world: a process with a <see cref="RaftNode"/> in it, and a disk.</summary>
public sealed partial class SimulatedNode
{
    private readonly World _world;
    private readonly SimulatedGroup _group;
    private readonly LocalClock _clock;
    private readonly Dictionary<NodeId, SimulatedDisk> _lostDisks = [];
    private readonly Host _host;
    private Membership _founders;
    private DeterministicRandom? _lateness;

    /// <summary>The deadline that the next timer is set for, and when it comes: timers may be late.</summary>
    private TimeSpan _timerFor = TimeSpan.MaxValue;
    private TimeSpan _timerAt = TimeSpan.MaxValue;
    private SimulatedDisk _disk;

    /// <summary>Null where work on the state takes no time.</summary>
    private StateWork? _stateWork;
    private long _starts;
    private bool _hasStarted;

    /// <summary>A server that is not running yet, with an empty disk.</summary>
    /// <param name="founders">Whom the group began with, or <see cref="Membership.None"/> for a node that is added later.</param>
    internal SimulatedNode(World world, SimulatedGroup group, NodeId id, Membership founders)
    {
        _world = world;
        _group = group;
        _founders = founders;
        _clock = new LocalClock(() => world.Now);
        Id = id;
        IsExact = group.IsExact;
        _clock.Skip(IsExact && group.Settings.Guest is null ? AgeOfGrainClocks : TimeSpan.Zero);
        _disk = NewDisk(0);
        _host = new Host(this);
    }

    /// <summary>The node. Its incarnation rises with each wiping.</summary>
    public NodeId Id { get; private set; }

    /// <summary>The state of its process.</summary>
    public ProcessState Process => Core is null ? ProcessState.Crashed : _host.IsPaused ? ProcessState.Paused : ProcessState.Running;

    /// <summary>The node in the process; null while it is crashed.</summary>
    public RaftNode? Core => _host.Core;

    /// <summary>The state that a restart would read back from its disk.</summary>
    public PersistentState Durable => Stored?.Durable ?? _disk.Durable;

    /// <summary>Why its process ended by itself or does not start; null where it runs, or a user has ended it.</summary>
    public string? Failure { get; private set; }

    /// <summary>When its process last ran.</summary>
    public TimeSpan LastSeen { get; private set; }

    /// <summary>The kind of <see cref="Failure"/>, if there is one.</summary>
    internal NodeStop Stop { get; private set; }

    /// <summary>Is told when its process ends by itself; null unless a <see cref="NodeLifecycle{TAnswer}"/> runs it.</summary>
    internal Action<Exception, FailureSource>? Supervisor { get; set; }

    /// <summary>How often its process has started.</summary>
    internal long Lives { get; private set; }

    /// <summary>The last entry that was removed at the front of the log on its disk.</summary>
    internal LogPosition DurableBase => _disk.LogBase;

    /// <summary>Whether an entry survives a crash. An earlier incarnation's promises may be under way, so its lost disk counts.</summary>
    internal bool Holds(NodeId incarnation, LogPosition position) => incarnation == Id
        ? _disk.Holds(position)
        : _lostDisks.TryGetValue(incarnation, out SimulatedDisk? lost) && lost.Holds(position);

    /// <summary>Puts something on its disk before it has ever started. Documents from another store become a file.</summary>
    internal void Load(PersistentState state) =>
        _disk.Load(state.Snapshot is { Documents.View.Stored: not null } stored ? state with { Snapshot = stored.With(stored.ToBytes()) } : state);

    internal void Start()
    {
        SimulatedGroupSettings settings = _group.Settings;
        Failure = null;
        _group.Inputs?.Starts(this);
        bool isTorn = _disk.IsTorn;
        if ((IsExact && _disk.Trouble.Fails ? _disk.WriteFailure : _disk.Recover()) is { } damage)
        {
            Tell(damage);
            return;
        }

        if (_disk.Mistake is { } mistake)
        {
            _group.OnFailed(this, "read its disk", mistake);
            return;
        }

        if (isTorn)
        {
            _world.Log.Note(Id, "cuts a torn record at the end of what its disk holds");
        }

        if (OpenDisk() is not { } state)
        {
            return;
        }

        ulong seed = IsExact ? ExactSchedule.SeedOfLife(ExactSeed, ++_starts, settings.Host)
            : settings.Host.SeedsApart() ? _world.SeedFor(RandomPurpose.Node, (_group.Number << 16) + Id.Number, ++_starts)
            : _world.SeedFor(RandomPurpose.Node, _group.Number << 16);
        IStateMachine machine = Stored?.Home is { } home ? new DocumentStore { Home = home } : settings.StateMachine();
        _stateWork = settings.StateTime <= TimeSpan.Zero || settings.Guest is not null || Stored is not null ? null : new StateWork(
            _world.RandomFor(RandomPurpose.StateWork, _group.Number, (Lives << 16) + Id.Number), settings.StateTime, settings.Options.HeartbeatInterval / 2);
        machine = _stateWork is null ? machine : TimedMachine.Of(machine, _stateWork, settings.MayFreeze, settings.StateMachine);
        RaftNode core;
        try
        {
            core = settings.Guest is { } guest
                ? new GuestNode(guest(Id), _world, settings.GuestCommands, Id, _founders, settings.Options, state, machine, seed, _clock.Now)
                : new RaftNode(Id, _founders, settings.Options, state, machine, seed, _clock.Now, settings.Rules);
            (core.IsTracing, core.ChecksMemory, core.ChecksInvariants) = (_group.IsTracing, settings.ChecksMemory, true);
            ApplyRevision(core);
            core.MayHavePromised &= Lives > 0 || !(IsExact ? settings.Disks.ContainsKey(Id) : settings.BeginsWithoutPromises);
            if (_disk.IsLog || settings.WorksBeside || _stateWork is not null || Stored is not null || (IsExact && settings.Guest is null))
            {
                core.LeaveSnapshotWorkToHost(_clock.Now);
            }
        }
        catch (NewerVersionException newer)
        {
            Tell(newer, FailureSource.Code);
            return;
        }
        catch (GuestFailedException failure)
        {
            _group.OnFailed(this, "start", failure.Message);
            return;
        }
        catch (Exception error) when (IsOfCode(error) || IsOfApplication(machine))
        {
            _group.OnFailed(this, "start", $"{error.GetType().Name}: {error.Message}");
            return;
        }

        _timerAt = _timerFor = TimeSpan.MaxValue;
        _group.Audit?.Started(core, new AuditedMachine(_clock, _disk, _host, _group));
        _host.Start(core, new StepCause("started", _hasStarted ? TraceEvents.Restart : TraceEvents.Start));
        _hasStarted = true;
        Lives++;
        _group.Watch.Changed();
    }

    /// <summary>Ends the process; what the disk had not synced may be lost.</summary>
    internal void Crash()
    {
        (IsSilo ? Stores : null)?.Follow(isUp: false);
        EndLife();
    }

    /// <summary>Ends the process and removes its disk. The node forgets its promises, so it returns as another member.</summary>
    /// <param name="keepsName">Whether it comes back under its old name all the same, which is beyond Raft's model.</param>
    internal void Wipe(bool keepsName = false)
    {
        Crash();
        Failure = null;
        if (_group.Settings.Host.RenamesWiped() && !keepsName)
        {
            _lostDisks[Id] = _disk;
            Id = Id.NextIncarnation();
            _founders = Membership.None;
        }
        else
        {
            _group.Audit?.End();
        }

        bool wasDiskFaulty = IsDiskFaulty;
        GiveUpStores();
        (_disk, Stored) = (NewDisk(_disk.Generation + 1), null);
        _hasStarted = false;
        _group.Inputs?.Wiped(this);
        if (IsExact)
        {
            WipeExactly();
            return;
        }

        Note("wipe", TraceEvents.Wipe);
        if (wasDiskFaulty)
        {
            RecordDisk(RecordedNotes.DiskReplaced);
        }
    }

    internal void Pause()
    {
        if (Process == ProcessState.Running)
        {
            LastSeen = _world.Now;
            _host.Pause();
            Reschedule();
            _group.Watch.Changed();
            Note("pause", TraceEvents.Pause);
        }
    }

    /// <summary>Lets a frozen process go on: it finds what has come meanwhile, and its timers have run out.</summary>
    internal void Resume()
    {
        if (Process != ProcessState.Paused)
        {
            return;
        }

        Note("resume", TraceEvents.Resume);
        Settle(_host.Resume);
        _group.Watch.Changed();
    }

    /// <summary>A saved run repeats with the behaviour of the version that has saved it.</summary>
    private void ApplyRevision(RaftNode core)
    {
        if (_world.Options.Revision < EarlierRules.PresentRevision)
        {
            core.LaterRules = new EarlierRules(_world.Options.Revision, core.LaterRules);
        }
    }

    private void EndLife()
    {
        if (Process == ProcessState.Crashed)
        {
            return;
        }

        LastSeen = _world.Now;
        Note("crash", TraceEvents.Crash);
        Failure = null;
        LastStatus = IsExact ? new NodeStatus { Id = Id, Health = NodeHealth.Crashed }.With(Core!, ElectionTime).AfterCrash() : null;
        _disk.Crash();
        _group.Inputs?.Crashed(this);
        Stored?.Close();
        _host.End();
        EndExactly();
        _group.Watch.Changed();
    }

    private SimulatedDisk NewDisk(long generation)
    {
        long key = ((long)Id.Incarnation << 32) + Id.Number;
        Func<StorageWrite, TimeSpan>? syncTime = _group.Settings.SyncTime is { } timeOf ? write => timeOf(Id, write) : null;
        return new SimulatedDisk(
            _world,
            _world.RandomFor(RandomPurpose.Disk, _group.Number, key),
            _world.RandomFor(RandomPurpose.BitRot, _group.Number, key),
            generation,
            _group.Settings.Host,
            _group.Settings.HasLogs ? _group.Settings.NewDisk() : null,
            syncTime)
        {
            IsExact = IsExact,
        };
    }

    /// <summary>A process that ends by itself, or does not start, says why.</summary>
    private void Tell(string why, NodeStop stop = NodeStop.None)
    {
        (Failure, Stop) = (why, stop);
        _world.Log.Note(Id, $"does not run: {why}");
        _group.OnStopped(this, why);
    }

    private void Tell(Exception error, FailureSource source)
    {
        Tell(error.Message, NodeFailure.Of(error, source).Stop);
        Supervisor?.Invoke(error, source);
    }

    /// <param name="local">The time by its clock.</param>
    private void SetTimer(TimeSpan local)
    {
        if (IsExact)
        {
            _deadline = local;
            Reschedule();
            return;
        }

        // A deadline that moves away is noticed when the old one comes; only one that comes nearer needs an event of its own.
        TimeSpan deadline = _clock.WorldTimeOf(local);
        deadline = deadline > _world.Now ? deadline : _world.Now;
        if (deadline < _timerFor)
        {
            _timerFor = deadline;
            _timerAt = deadline + Lateness();
            _world.Schedule(_timerAt, ScheduledEventKind.Timer, this, null, 0);
        }
    }

    private TimeSpan Lateness()
    {
        TimeSpan most = _world.Options.TimerLatenessMax;
        if (most == TimeSpan.Zero)
        {
            return most;
        }

        _lateness ??= _world.RandomFor(RandomPurpose.Timer, _group.Number, Id.Number);
        return _lateness.NextTime(TimeSpan.Zero, most);
    }
}

/// <summary>The state of a simulated process.</summary>
public enum ProcessState
{
    /// <summary>It runs.</summary>
    Running,

    /// <summary>It is frozen with all it has in memory.</summary>
    Paused,

    /// <summary>It is gone; its disk is left.</summary>
    Crashed,
}
