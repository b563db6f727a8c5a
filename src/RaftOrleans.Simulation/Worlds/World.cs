using System.Text.Json.Serialization;

namespace RaftOrleans.Simulation;

/// <summary>
/// The deterministic world: one thread, virtual time, one event queue, one seed. Random streams derive from the seed by a key, so the same
/// seed and the same calls at the same moments give the same run.
/// </summary>
public sealed partial class World
{
    private readonly EventQueue _queue = new();
    private readonly EventQueue _alarms = new();
    private readonly List<SimulatedGroup> _groups = [];
    private readonly Dictionary<(int From, int To), NarrowWire> _wires = [];

    /// <summary>Begins at time zero with nothing in it.</summary>
    /// <param name="options">The usual speed of network and disks.</param>
    public World(long seed, WorldOptions? options = null)
    {
        Seed = seed;
        Options = options ?? WorldOptions.Default;
        Log = new EventLog(this);
    }

    /// <summary>Everything random derives from it.</summary>
    public long Seed { get; }

    /// <summary>The usual speed of network and disks.</summary>
    public WorldOptions Options { get; }

    /// <summary>The virtual time.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>Events handled so far.</summary>
    public long Events { get; private set; }

    /// <summary>Messages that have arrived so far.</summary>
    public long Deliveries { get; internal set; }

    /// <summary>The log of all events, as text and as a hash.</summary>
    public EventLog Log { get; }

    /// <summary>The groups, in the order in which they were created.</summary>
    public IReadOnlyList<SimulatedGroup> Groups => _groups;

    /// <summary>When the next event happens or the next alarm rings, or null where nothing will ever happen again.</summary>
    public TimeSpan? NextEvent => IsRepetitionNext ? _repetitions.Peek().At
        : IsAlarmNext ? _alarms.NextTime
        : _queue.Count == 0 ? null : _queue.NextTime;

    /// <summary>Ends a run of a search that throws or floods; null in other worlds.</summary>
    internal RunGuard? Guard { get; set; }

    /// <summary>The library's clients in the processes of a search.</summary>
    internal List<SimulatedClient> Clients { get; } = [];

    private bool IsAlarmNext => _alarms.Count > 0 && (_queue.Count == 0 || _alarms.NextTime <= _queue.NextTime);

    /// <summary>Creates a group and starts its nodes.</summary>
    /// <exception cref="ArgumentException">Its options are out of range.</exception>
    /// <param name="prepare">Called with the group before its nodes start, to add observers of their first steps.</param>
    public SimulatedGroup CreateGroup(SimulatedGroupSettings settings, Action<SimulatedGroup>? prepare = null)
    {
        if (settings.Options.Validate() is [var error, ..])
        {
            throw new ArgumentException(error, nameof(settings));
        }

        SimulatedGroup group = new(this, settings);
        _groups.Add(group);
        prepare?.Invoke(group);
        group.Start();
        return group;
    }

    /// <summary>Takes a group out of the world; its nodes handle nothing any more.</summary>
    public void RemoveGroup(SimulatedGroup group)
    {
        group.Stop();
        _groups.Remove(group);
    }

    /// <summary>Has something done at a time; at once in the order of events where that time is over.</summary>
    public void At(TimeSpan time, Action action) => Schedule(time, ScheduledEventKind.Action, null, action, 0);

    /// <summary>Has something done after a time.</summary>
    public void After(TimeSpan time, Action action) => At(Now + time, action);

    /// <summary>
    /// Tells a caller outside that a time has come. An alarm is no event of the world, so it may change nodes and links only by recorded
    /// commands.
    /// </summary>
    public void Alarm(TimeSpan time, Action action) => _alarms.Add(time, ScheduledEventKind.Action, null, action, 0);

    /// <summary>Handles the next event or alarm, or first repeats a recorded command.</summary>
    /// <returns>False where there was none.</returns>
    public bool Step()
    {
        if (Guard is not { } guard)
        {
            return TakeStep();
        }

        try
        {
            guard.Count(_queue.Count + _alarms.Count);
            return TakeStep();
        }
        catch (Exception error) when (guard.Catches(error))
        {
            guard.Threw(error);
            return true;
        }
    }

    private bool TakeStep()
    {
        if (_repetitions.Count > 0 && IsRepetitionNext)
        {
            DoRepetition();
            return true;
        }

        if (IsAlarmNext)
        {
            ScheduledEvent alarm = _alarms.Take();
            Now = alarm.At > Now ? alarm.At : Now;
            ((Action)alarm.Payload!)();
            Finish(in alarm, EventFate.Happened);
            return true;
        }

        if (_queue.Count == 0)
        {
            return false;
        }

        ScheduledEvent next = _queue.Take();
        Now = next.At;
        Happen(in next);
        return true;
    }

    /// <summary>Handles all events up to a time, which it then is.</summary>
    public void RunUntil(TimeSpan time) => Breaks.None.Finish(breaks => RunUntilAsync(time, breaks));

    /// <inheritdoc cref="RunUntil(TimeSpan)"/>
    internal async ValueTask RunUntilAsync(TimeSpan time, Breaks breaks)
    {
        while (NextEvent <= time)
        {
            Step();
            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        AdvanceTo(time);
    }

    /// <summary>Lets time pass in which nothing happens; time does not go back.</summary>
    /// <exception cref="ArgumentOutOfRangeException">Something happens before.</exception>
    public void AdvanceTo(TimeSpan time)
    {
        if (_queue.Count > 0 && _queue.NextTime < time)
        {
            throw new ArgumentOutOfRangeException(nameof(time), time, $"an event happens before, at {_queue.NextTime}");
        }

        Now = time > Now ? time : Now;
    }

    /// <summary>Handles events until a condition holds.</summary>
    /// <param name="condition">Asked after every event.</param>
    /// <param name="within">How much virtual time it may take.</param>
    /// <returns>Whether it came to hold.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan within)
    {
        TimeSpan end = Now + within;
        while (!condition())
        {
            if (!(NextEvent <= end))
            {
                Now = end;
                return condition();
            }

            Step();
        }

        return true;
    }

    /// <summary>The wire from the server of one node to that of another; null if links have no limit.</summary>
    internal NarrowWire? WireBetween(NodeId from, NodeId to) => Options.NarrowLinks is not { } narrow
        ? null
        : _wires.GetValueOrDefault((from.Number, to.Number)) ?? (_wires[(from.Number, to.Number)] = new NarrowWire(this, narrow, from, to));

    /// <summary>A stream of random numbers for one purpose.</summary>
    internal DeterministicRandom RandomFor(RandomPurpose purpose, long key1 = 0, long key2 = 0) => new(SeedFor(purpose, key1, key2));

    internal ulong SeedFor(RandomPurpose purpose, long key1 = 0, long key2 = 0) =>
        DeterministicRandom.Derive((ulong)Seed, (ulong)purpose, (ulong)key1, (ulong)key2);

    internal void Schedule(TimeSpan at, ScheduledEventKind kind, SimulatedNode? node, object? payload, long number)
    {
        if (node is { IsExact: true })
        {
            _queue.AddExact(at, Now, kind, node, (Message?)payload, number);
        }
        else
        {
            _queue.Add(at > Now ? at : Now, kind, node, payload, number);
        }
    }
}

/// <summary>The speed of network and disks without faults.</summary>
public sealed record WorldOptions : IJsonOnDeserializing
{
    /// <summary>The options with nothing changed.</summary>
    public static WorldOptions Default { get; } = new();

    /// <summary>Shortest one-way time of a message; default 0.5 ms.</summary>
    public TimeSpan LatencyMin { get; init; } = TimeSpan.FromMicroseconds(500);

    /// <summary>Longest one-way time of a message, where it has one; default 2 ms.</summary>
    public TimeSpan LatencyMax { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>How one-way times are spread; default uniform. Others begin at the shortest, have the same mean, and no longest.</summary>
    public LatencyDistribution Latency { get; init; }

    /// <summary>Shortest time of a sync of a disk; default 0.1 ms.</summary>
    public TimeSpan SyncMin { get; init; } = TimeSpan.FromMicroseconds(100);

    /// <summary>Longest time of a sync of a disk, drawn evenly; default 1 ms.</summary>
    public TimeSpan SyncMax { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>Most lateness of a node's timers, drawn evenly: operating systems wake processes late. Default zero.</summary>
    public TimeSpan TimerLatenessMax { get; init; }

    /// <summary>
    /// Most inputs that wait for a paused or slow process, or messages in a clogged link. Further messages are lost, and calls refused. Default 10,000.
    /// </summary>
    public int PausedInboxLimit { get; init; } = 10_000;

    /// <summary>The rate of the links between servers; null for no limit.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal NarrowLinks? NarrowLinks { get; init; }

    /// <summary>
    /// The behaviour of the nodes: 0 for the first builds, 1 without <see cref="RaftOptions.FollowerReads"/>,
    /// 2 with rounds of earlier terms and without the <see cref="GroupAudit"/>, 3 without a failover in the calm phase and without the
    /// <see cref="RemovedNodeStopper"/>, 4 for today's. A saved run names it, so that it repeats in later versions.
    /// </summary>
    [JsonInclude]
    internal int Revision { get; set; } = 4;

    /// <summary>The files of the first releases name no revision.</summary>
    void IJsonOnDeserializing.OnDeserializing() => Revision = 0;
}

/// <summary>The purposes of random numbers. Each has its own stream.</summary>
internal enum RandomPurpose
{
    Link = 1,
    Disk = 2,
    Node = 3,
    Plan = 4,
    Faults = 5,
    Workload = 6,
    Timer = 7,
    BitRot = 8,
    Batch = 9,
    Watch = 10,
    Moves = 11,
    StateWork = 20,
    Client = 30,
    Application = 31,
    Engines = 32,
}
