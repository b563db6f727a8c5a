namespace RaftOrleans.SideBySide;

/// <summary>The ratio that RaftOrleans aims at.</summary>
/// <param name="To">The name of the other system.</param>
/// <param name="Ratio">Our rate to that of the other system.</param>
/// <param name="Of">The name of our system; null for each of them.</param>
/// <param name="With">The delays with which it applies; null for any.</param>
internal sealed record Goal(string To, double Ratio, string? Of = null, Delays? With = null)
{
    public bool Applies(string of, string to) => To == to && (Of is null || Of == of) && (With is null || With == Delays.Current);
}

/// <summary>A load, and the systems that take it. Ours come first.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Job">The call, with the keys of one place and the callers of all places.</param>
/// <param name="Systems">The names of the systems.</param>
/// <param name="Goals">The first goal that applies to a pair of systems counts.</param>
internal sealed record Row(string Name, Job Job, string[] Systems, params Goal[] Goals)
{
    public static readonly Job SmallState = new(Call.WriteState, Bytes: 1024, Keys: 1000);
    public static readonly Job Command = new(Call.Put, Bytes: 256, Keys: 333);

    /// <summary>Large states have grains of their own.</summary>
    private static readonly Job LargeState = new(Call.WriteState, Bytes: 100 * 1024, Keys: 64) { FirstKey = 1_000_000 };

    private static readonly Job SharedState = SmallState with { Call = Call.WriteShared };
    private static readonly Job Event = new(Call.Append, Bytes: 1024, Keys: 100) { Callers = 16 };
    private static readonly Job Transaction = new(Call.Transact, Bytes: 0, Keys: 24) { Callers = 16, Grains = 2 };
    private static readonly Job Reminder = new(Call.Remind, Bytes: 0, Keys: 1000) { Callers = 16 };

    private static readonly Goal OnDisk = new(Catalog.Raft, 0.8, Of: Catalog.RocksDb);
    private static readonly Goal AsFastAcrossZones = new(Catalog.PostgreSql, 1, With: Delays.Zones);

    public static IReadOnlyList<Row> All { get; } =
    [
        Shared(callers: 1, loopback: 0.85, zones: 1, standbys: 1.44),
        Shared(callers: 16, loopback: 1.2, zones: 1.2, standbys: 1.73),
        Shared(callers: 256, loopback: 3.5, zones: 3, standbys: 3.36),
        new("write-1", SmallState, Catalog.Storages),
        new("write-16", SmallState with { Callers = 16 }, Catalog.Storages),
        new("write-256", SmallState with { Callers = 256 }, Catalog.Storages),
        new("write-large", LargeState with { Callers = 16 }, Catalog.Storages, new Goal(Catalog.PostgreSql, 1.2, With: Delays.Loopback)),
        new("read-1", SmallState with { Call = Call.ReadState }, Catalog.Storages, OnDisk, AsFastAcrossZones),
        new("activate-1", SmallState with { Call = Call.Activate }, Catalog.Storages, OnDisk, AsFastAcrossZones),
        new("activate-16", SmallState with { Call = Call.Activate, Callers = 16 }, Catalog.Storages),
        new("journal", Event, Catalog.Providers),
        new("journal-large", Event with { Bytes = 10 * Event.Bytes, FirstKey = 1_000_000 }, Catalog.Providers),
        new("transaction", Transaction, Catalog.Providers),
        new("transaction-large", Transaction with { Grains = 10 * Transaction.Grains, FirstKey = 1_000_000 }, Catalog.Providers),
        new("reminder", Reminder, Catalog.Providers),
        new("reminder-large", Reminder with { Keys = 10 * Reminder.Keys }, Catalog.Providers),
        new("lock-1", Command with { Call = Call.Lock }, [Catalog.Locks, Catalog.Etcd]),
        new("lock-10", Command with { Call = Call.Lock, Callers = 10 }, [Catalog.Locks, Catalog.Etcd]),
        new("send-1", Command, [Catalog.Typed, Catalog.Etcd, Catalog.Floor]),
        new("send-large", Command with { Bytes = 10 * Command.Bytes, FirstKey = 1_000_000 }, [Catalog.Typed, Catalog.Etcd]),
        new("send-256", Command with { Callers = 256 }, [Catalog.Typed, Catalog.Etcd]),
        new("ask-16", Command with { Call = Call.Get, Callers = 16 }, [Catalog.Typed, Catalog.Etcd]),
    ];

    public string Title => $"{Subject}, {Size}{Job.Callers} {(Job.Callers == 1 ? "caller" : "callers")}";

    private string Size => Job.Call switch
    {
        Call.Lock => "",
        Call.Transact => $"{Job.Grains} grains, ",
        Call.Remind => $"{Contender.Three * Job.Keys:N0} reminders, ",
        _ => Job.Bytes % 1024 == 0 ? $"{Job.Bytes / 1024} KB, " : $"{Job.Bytes:N0} B, ",
    };

    private string Subject => Job.Call switch
    {
        Call.WriteShared => "`WriteStateAsync` of shared grains",
        Call.WriteState => "`WriteStateAsync`",
        Call.ReadState => "`ReadStateAsync`",
        Call.Activate => "first call of a grain",
        Call.Append => "event of a journal",
        Call.Transact => "transaction",
        Call.Remind => "`RegisterOrUpdateReminder`",
        Call.Lock => "lock and release",
        Call.Put => "`SendAsync`",
        _ => "`AskAsync`",
    };

    /// <summary>Writes to shared grains. The goals are ratios to PostgreSQL: on loopback, across zones, and there with standbys.</summary>
    private static Row Shared(int callers, double loopback, double zones, double standbys) => new(
        $"shared-{callers}",
        SharedState with { Callers = callers },
        Catalog.AllStorages,
        OnDisk,
        OnDisk with { To = Catalog.RaftPlaced, Of = Catalog.RocksDbPlaced },
        new(Catalog.PostgreSql, loopback, With: Delays.Loopback),
        new(Catalog.PostgreSql, zones, With: Delays.Zones),
        new(Catalog.Standbys, standbys, With: Delays.Zones));
}
