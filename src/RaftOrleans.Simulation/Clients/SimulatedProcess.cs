namespace RaftOrleans.Simulation;

internal sealed record SimulatedClient(SimulatedProcess Process, GroupClient Client, INodeTransport Transport);

/// <summary>The process of an application in the simulated world: its clock, its place in the network, and whether it runs.</summary>
/// <remarks>Its code runs on the world's thread. It wakes only through <see cref="After"/>, so holding those calls back freezes it.</remarks>
internal sealed class SimulatedProcess : ClientRuntime
{
    private readonly ProcessClock _clock;
    private readonly Action<TimeSpan, Action> _alarm;
    private readonly Queue<Action> _held = new();
    private readonly SynchronizationContext _context = SynchronizationContext.Current ?? new();

    /// <param name="number">Selects its random numbers.</param>
    /// <param name="alarm">Runs an action after a time; null for an alarm of the world.</param>
    public SimulatedProcess(World world, int number, Action<TimeSpan, Action>? alarm = null)
        : this(world, number, alarm, new ProcessClock(world))
    {
    }

    private SimulatedProcess(World world, int number, Action<TimeSpan, Action>? alarm, ProcessClock clock)
        : base(clock)
    {
        (World, Number, _clock, clock.Process) = (world, number, clock, this);
        _alarm = alarm ?? ((time, action) => world.Alarm(world.Now + time, action));
        Random = world.RandomFor(RandomPurpose.Client, number);
    }

    public World World { get; }

    public int Number { get; }

    public DeterministicRandom Random { get; }

    /// <summary>The node on the same machine, whose links it shares; none for a process that reaches all nodes.</summary>
    public NodeId Home { get; init; }

    /// <summary>The share of its calls and answers that are lost; 1 cuts it off.</summary>
    public double Loss { get; set; }

    /// <summary>How far its wall clock is ahead; negative for behind. Its monotonic clock is not affected.</summary>
    public TimeSpan ClockOffset
    {
        get => _clock.Offset;
        set => _clock.Offset = value;
    }

    public bool IsFrozen { get; private set; }

    /// <summary>How often it has been frozen.</summary>
    public int Freezes { get; private set; }

    public bool IsDead { get; private set; }

    public override bool IsThreadFree => true;

    public override void Post(IThreadPoolWorkItem work, bool isUrgent) => _context.Post(static work => ((IThreadPoolWorkItem)work!).Execute(), work);

    public override long NextRandom(long max) => 1 + Random.NextInt64(max);

    /// <summary>Creates the library's client of a group in this process. The world knows it, so that a report can name its calls.</summary>
    public GroupClient NewClient(string group, INodeTransport transport, ClientOptions options)
    {
        GroupClient client = new(group, transport, this, options);
        World.Clients.Add(new SimulatedClient(this, client, transport));
        return client;
    }

    /// <summary>Runs an action in this process after a time: later if it is frozen then, and never if it is dead.</summary>
    public void After(TimeSpan time, Action action) => _alarm(time, () =>
    {
        if (IsFrozen && !IsDead)
        {
            _held.Enqueue(action);
        }
        else if (!IsDead)
        {
            action();
        }
    });

    /// <summary>Runs an action outside this process after a time, as the network does.</summary>
    public void Elsewhere(TimeSpan time, Action action) => _alarm(time, action);

    /// <summary>Waits in this process.</summary>
    public Task DelayAsync(TimeSpan time)
    {
        TaskCompletionSource done = new();
        After(time, done.SetResult);
        return done.Task;
    }

    public void Freeze() => (IsFrozen, Freezes) = (true, Freezes + 1);

    /// <summary>Continues the process. Its timers and the answers that have arrived come in any order.</summary>
    public void Thaw()
    {
        IsFrozen = false;
        while (_held.TryDequeue(out Action? action))
        {
            After(TimeSpan.FromMicroseconds(Random.NextInt32(1_000)), action);
        }
    }

    /// <summary>Freezes or thaws the process with its silo.</summary>
    public void Follow(bool isFrozen) => (isFrozen ? (Action)Freeze : Thaw)();

    /// <summary>Ends the process. What its code waits for never comes.</summary>
    public void Kill() => IsDead = true;

    /// <summary>The time of the process. The wall clock begins on 1 January 2000.</summary>
    private sealed class ProcessClock(World world) : TimeProvider
    {
        private static readonly DateTimeOffset Beginning = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public SimulatedProcess Process { get; set; } = null!;

        public TimeSpan Offset { get; set; }

        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => Beginning + world.Now + Offset;

        public override long GetTimestamp() => world.Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            VirtualTimer timer = new(Process.After, () => callback(state));
            timer.Change(dueTime, period);
            return timer;
        }
    }
}
