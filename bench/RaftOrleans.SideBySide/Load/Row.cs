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

    private static readonly Goal OnDisk = new(Catalog.Raft, 0.8, Of: Catalog.RocksDb);
    private static readonly Goal AsFastAcrossZones = new(Catalog.PostgreSql, 1, With: Delays.Zones);

    public static IReadOnlyList<Row> All { get; } =
    [
        Shared(callers: 1, loopback: 0.8, zones: 1, standbys: 1.44),
        Shared(callers: 16, loopback: 1.2, zones: 1.2, standbys: 1.73),
        Shared(callers: 256, loopback: 2.6, zones: 3, standbys: 3.36),
        new("write-1", SmallState, Catalog.Storages),
        new("write-16", SmallState with { Callers = 16 }, Catalog.Storages),
        new("write-256", SmallState with { Callers = 256 }, Catalog.Storages),
        new("write-large", LargeState with { Callers = 16 }, Catalog.Storages),
        new("read-1", SmallState with { Call = Call.ReadState }, Catalog.Storages, OnDisk, AsFastAcrossZones),
        new("activate-1", SmallState with { Call = Call.Activate }, Catalog.Storages, OnDisk, AsFastAcrossZones),
        new("activate-16", SmallState with { Call = Call.Activate, Callers = 16 }, Catalog.Storages),
        new("send-1", Command, Catalog.Groups),
        new("send-256", Command with { Callers = 256 }, [Catalog.Typed, Catalog.Etcd]),
        new("ask-16", Command with { Call = Call.Get, Callers = 16 }, [Catalog.Typed, Catalog.Etcd]),
    ];

    public string Title =>
        $"{Subject}, {(Job.Bytes < 1024 ? $"{Job.Bytes} B" : $"{Job.Bytes / 1024} KB")},"
        + $" {Job.Callers} {(Job.Callers == 1 ? "caller" : "callers")}";

    private string Subject => Job.Call switch
    {
        Call.WriteShared => "`WriteStateAsync` of shared grains",
        Call.WriteState => "`WriteStateAsync`",
        Call.ReadState => "`ReadStateAsync`",
        Call.Activate => "first call of a grain",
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
