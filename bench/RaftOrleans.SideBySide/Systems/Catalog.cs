namespace RaftOrleans.SideBySide;

/// <summary>The systems by their names on the command line.</summary>
internal static class Catalog
{
    public const string Raft = "raft";
    public const string RocksDb = "rocksdb";
    public const string RaftPlaced = "raft-placed";
    public const string RocksDbPlaced = "rocksdb-placed";
    public const string PostgreSql = "postgresql";
    public const string Standbys = "standbys";
    public const string Redis = "redis";
    public const string RaftProviders = "raft-providers";
    public const string PostgreSqlProviders = "postgresql-providers";
    public const string Typed = "typed";
    public const string Locks = "locks";
    public const string Etcd = "etcd";
    public const string Floor = "floor";

    private const string OnDisk = "Raft:Engine=RocksDb";
    private const string Placed = "Raft:PlaceGrainsWithState=true";

    /// <summary>Raft grain storage, and the systems that it is compared with.</summary>
    public static readonly string[] Storages = [Raft, RocksDb, PostgreSql, Standbys, Redis];

    /// <summary>The same and the systems with placement, which differ only for grains without a placement of their own.</summary>
    public static readonly string[] AllStorages = [Raft, RaftPlaced, RocksDb, RocksDbPlaced, PostgreSql, Standbys, Redis];

    /// <summary>Silos that also have journals, transactions and reminders.</summary>
    public static readonly string[] Providers = [RaftProviders, PostgreSqlProviders];

    /// <summary>A typed group and locks, and the systems that they are compared with.</summary>
    public static readonly string[] Groups = [Typed, Locks, Etcd, Floor];

    /// <param name="workspace">Where the system runs.</param>
    /// <param name="name">One of the names above.</param>
    /// <param name="election">Replaces the defaults of a typed group and of etcd.</param>
    public static Contender Create(Workspace workspace, string name, ElectionTimes? election = null) => name switch
    {
        Raft => new RaftSilos(workspace, name, Role.RaftStorage, election),
        RocksDb => new RaftSilos(workspace, name, Role.RaftStorage, election, OnDisk),
        RaftPlaced => new RaftSilos(workspace, name, Role.RaftStorage, election, Placed),
        RocksDbPlaced => new RaftSilos(workspace, name, Role.RaftStorage, election, OnDisk, Placed),
        RaftProviders => new RaftSilos(workspace, name, Role.RaftStorage, election, $"{SiloTarget.AllProviders}=true"),
        PostgreSqlProviders => new PostgreSqlSilos(workspace, name, standbys: 0) { HasAllProviders = true },
        Locks => new RaftSilos(workspace, name, Role.Locks, election),
        Typed => new RaftSilos(workspace, name, Role.TypedGroup, election),
        PostgreSql => new PostgreSqlSilos(workspace, name, standbys: 0),
        Standbys => new PostgreSqlSilos(workspace, name, standbys: 2),
        Redis => new RedisSilos(workspace),
        Etcd => new EtcdMembers(workspace, election),
        Floor => new FloorProcesses(workspace),
        _ => throw new ArgumentOutOfRangeException(nameof(name), name, "There is no such system."),
    };
}

/// <summary>Times in milliseconds that both RaftOrleans and etcd can have. Etcd fixes the maximum, and accepts no slower heartbeat.</summary>
internal sealed record ElectionTimes(int Min)
{
    public int Max => 2 * Min;

    public int Heartbeat => Min / 5;
}
