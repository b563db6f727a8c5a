namespace RaftOrleans.SideBySide;

/// <summary>A load, and the systems that take it. The first system is ours.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Job">The call, with the keys of one place and the callers of all places.</param>
/// <param name="Systems">The names of the systems.</param>
/// <param name="Goals">The ratio that RaftOrleans aims at, by the name of the other system.</param>
internal sealed record Row(string Name, Job Job, string[] Systems, params (string System, double Ratio)[] Goals)
{
    public static readonly Job SmallState = new(Call.WriteState, Bytes: 1024, Keys: 1000);
    public static readonly Job Command = new(Call.Put, Bytes: 256, Keys: 333);

    /// <summary>Large states have grains of their own.</summary>
    private static readonly Job LargeState = new(Call.WriteState, Bytes: 100 * 1024, Keys: 64) { FirstKey = 1_000_000 };

    public static IReadOnlyList<Row> All { get; } =
    [
        new("write-1", SmallState, Catalog.Storages, (Catalog.PostgreSql, 1)),
        new("write-16", SmallState with { Callers = 16 }, Catalog.Storages, (Catalog.PostgreSql, 1.5)),
        new("write-256", SmallState with { Callers = 256 }, Catalog.Storages, (Catalog.PostgreSql, 3), (Catalog.Redis, 1)),
        new("write-large", LargeState with { Callers = 16 }, Catalog.Storages, (Catalog.PostgreSql, 0.8)),
        new("send-1", Command, Catalog.Groups, (Catalog.Etcd, 2.5), (Catalog.Floor, 2)),
        new("send-256", Command with { Callers = 256 }, [Catalog.Typed, Catalog.Etcd], (Catalog.Etcd, 10)),
        new("ask-16", Command with { Call = Call.Get, Callers = 16 }, [Catalog.Typed, Catalog.Etcd], (Catalog.Etcd, 10)),
    ];

    public string Title =>
        $"`{Job.Call switch { Call.WriteState => "WriteStateAsync", Call.Put => "SendAsync", _ => "AskAsync" }}`,"
        + $" {(Job.Bytes < 1024 ? $"{Job.Bytes} B" : $"{Job.Bytes / 1024} KB")}, {Job.Callers} {(Job.Callers == 1 ? "caller" : "callers")}";
}
