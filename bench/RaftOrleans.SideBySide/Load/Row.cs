namespace RaftOrleans.SideBySide;

/// <summary>The ratio that RaftOrleans aims at.</summary>
/// <param name="To">The name of the other system.</param>
/// <param name="Ratio">Our rate to that of the other system.</param>
/// <param name="Of">The name of our system; null for each of them.</param>
/// <param name="States">The number of stored states from which the goal applies.</param>
internal sealed record Goal(string To, double Ratio, string? Of = null, int States = 0);

/// <summary>A load, and the systems that take it. Ours come first.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Job">The call, with the keys of one place and the callers of all places.</param>
/// <param name="Systems">The names of the systems.</param>
/// <param name="Goals">The first goal that applies to a pair of systems counts.</param>
internal sealed record Row(string Name, Job Job, string[] Systems, params Goal[] Goals)
{
    public static readonly Job SmallState = new(Call.WriteState, Bytes: 1024, Keys: 1000);
    public static readonly Job Command = new(Call.Put, Bytes: 256, Keys: 333);

    private const int ManyStates = 5_000_000;

    /// <summary>Large states have grains of their own.</summary>
    private static readonly Job LargeState = new(Call.WriteState, Bytes: 100 * 1024, Keys: 64) { FirstKey = 1_000_000 };

    private static readonly Job SharedState = SmallState with { Call = Call.WriteShared };

    private static readonly Goal OnDisk = new(Catalog.Raft, 0.8, Of: Catalog.RocksDb);
    private static readonly Goal BeyondMemory = new(Catalog.PostgreSql, 2, Of: Catalog.RocksDb, ManyStates);

    public static IReadOnlyList<Row> All { get; } =
    [
        new("shared-1", SharedState, Catalog.Storages, OnDisk, new(Catalog.PostgreSql, 1)),
        new("shared-16", SharedState with { Callers = 16 }, Catalog.Storages, OnDisk, new(Catalog.PostgreSql, 1.5)),
        new("shared-256", SharedState with { Callers = 256 }, Catalog.Storages, OnDisk, BeyondMemory, new(Catalog.PostgreSql, 4)),
        new("write-1", SmallState, Catalog.Storages, OnDisk, new(Catalog.PostgreSql, 0.58)),
        new("write-16", SmallState with { Callers = 16 }, Catalog.Storages, OnDisk, new(Catalog.PostgreSql, 1.07)),
        new("write-256", SmallState with { Callers = 256 }, Catalog.Storages, OnDisk, BeyondMemory, new(Catalog.PostgreSql, 3.11)),
        new("write-large", LargeState with { Callers = 16 }, Catalog.Storages),
        new("activate-16", SmallState with { Call = Call.Activate, Callers = 16 }, Catalog.Storages, BeyondMemory with { Ratio = 1 }),
        new("send-1", Command, Catalog.Groups),
        new("send-256", Command with { Callers = 256 }, [Catalog.Typed, Catalog.Etcd], new Goal(Catalog.Etcd, 5.6)),
        new("ask-16", Command with { Call = Call.Get, Callers = 16 }, [Catalog.Typed, Catalog.Etcd]),
    ];

    public string Title =>
        $"{Subject}, {(Job.Bytes < 1024 ? $"{Job.Bytes} B" : $"{Job.Bytes / 1024} KB")},"
        + $" {Job.Callers} {(Job.Callers == 1 ? "caller" : "callers")}";

    private string Subject => Job.Call switch
    {
        Call.WriteShared => "`WriteStateAsync` of shared grains",
        Call.WriteState => "`WriteStateAsync`",
        Call.Activate => "first call of a grain",
        Call.Put => "`SendAsync`",
        _ => "`AskAsync`",
    };
}
