namespace RaftOrleans;

/// <summary>How <see cref="RaftSiloExtensions.AddRaftSilo"/> sets up a silo: the section <c>Raft</c> of the configuration.</summary>
/// <remarks>
/// Silos find each other by <see cref="Members"/>, by <see cref="Cluster"/>, or by what the section <c>Orleans:Clustering</c> says. Without
/// any of them the silo is alone, on a loopback address. Names and ports that are not set come from the section <c>Orleans</c>, too.
/// </remarks>
public sealed class RaftSiloOptions
{
    private TimeSpan _lostAfter = TimeSpan.FromSeconds(15);
    private TimeSpan? _probeTimeout;

    /// <summary>
    /// The name of the silo. Its nodes and its files belong to this name, so it must stay the same. Default: the name of the machine, with the
    /// port where several silos share the machine.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>
    /// The directory with the disks of the silo's nodes. Default: in Development, one in the user's local application data. In any other
    /// environment, the silo needs this or <see cref="AllowInMemory"/>.
    /// </summary>
    public string? Data { get; set; }

    /// <summary>Where this silo keeps the states of Raft grain storage. It moves them at the first start after a change. Default: in memory.</summary>
    public RaftEngine Engine { get; set; }

    /// <summary>
    /// The bytes for the cache and the buffers of <see cref="RaftEngine.RocksDb"/>; 33,554,432 or more. Default: an eighth of the memory that the process may use, at
    /// most 256 MiB.
    /// </summary>
    public long? EngineMemory { get; set; }

    /// <summary>The IP address under which other silos find this one. Default: the one that leads to the members, or loopback.</summary>
    public string? Address { get; set; }

    /// <summary>The port for other silos; 1 to 65535. Default: 11111, or the own member's port + 100 where members share a machine.</summary>
    public int? Port { get; set; }

    /// <summary>
    /// The port for clients of Orleans; 1 to 65535, 0 for none. Default: 30000, or the own member's port + 200 where members share a machine.
    /// </summary>
    public int? GatewayPort { get; set; }

    /// <summary>
    /// How many silos must be there before registered groups are made; 1 to 1,000. Default: the number of <see cref="Members"/>, or of the
    /// nodes of the largest group.
    /// </summary>
    public int? Silos { get; set; }

    /// <summary>
    /// How long a silo may be silent before the others declare it dead; 1 s to 5 min. Unless it is set, Orleans' own probes decide. It replaces the
    /// application's options for probes, with a warning. A silo whose process has ended is declared dead at once in either case.
    /// </summary>
    public TimeSpan LostAfter
    {
        get => _lostAfter;
        set => (_lostAfter, _probeTimeout, SetsProbes) = (value, null, true);
    }

    /// <summary>
    /// The name of what may fail together with this silo, such as a rack. The nodes of a group are in different zones if there are enough. Default: none; the
    /// silo is a zone of its own.
    /// </summary>
    public string? Zone { get; set; }

    /// <summary>Whether nodes may live on this silo. Set it to false on silos that are stopped without a drain. Default: true.</summary>
    public bool HoldsNodes { get; set; } = true;

    /// <summary>
    /// Whether a grain with Raft state and no placement of its own is activated where the group of that state leads. Default: false.
    /// </summary>
    public bool PlaceGrainsWithState { get; set; }

    /// <summary>How long a silo may stay away before other silos take its nodes; 1 s to 30 days, the same on all silos. Default: 5 min.</summary>
    public TimeSpan ReplaceAfter { get; set; } = new KeeperOptions().ReplaceAfter;

    /// <summary>
    /// How long all silos must have run a newer RaftOrleans before the cluster uses its formats. Until then the old program can come back. 1 s to 30 days, or 0 to
    /// wait for <see cref="IRaftCluster.FinishUpgradeAsync"/>; the same on all silos. Default: 1 h.
    /// </summary>
    public TimeSpan UpgradeAfter { get; set; } = RaftGrainsOptions.DefaultUpgradeAfter;

    /// <summary>Backups on a schedule, and a restore at the first start.</summary>
    public RaftBackupOptions Backup { get; } = new();

    /// <summary>A directory that all silos of the cluster share, by which they find each other.</summary>
    public string? Cluster { get; set; }

    /// <summary>The founding silos as <c>host:port</c>, the same list for all silos. They need nothing else to find each other.</summary>
    public IList<string> Members { get; set; } = [];

    /// <summary>Which of the <see cref="Members"/> this silo is, or <c>none</c>. Default: the one that its files or its addresses show.</summary>
    public string? Self { get; set; }

    /// <inheritdoc cref="RaftClusteringOptions.Seat"/>
    public string? Seat { get; set; }

    /// <summary>
    /// Whether this silo may take part in founding a new, empty cluster. Set it to false after the first start, so that silos without their volumes do
    /// not start. A silo with an empty directory can still join. Default: true.
    /// </summary>
    public bool AllowFounding { get; set; } = true;

    /// <summary>A secret that all silos and clients share, and that protects every port. Members on other machines need it.</summary>
    public string? Secret { get; set; }

    /// <summary>
    /// Whether <see cref="Secret"/> also encrypts and authenticates <see cref="Port"/> and <see cref="GatewayPort"/>. All silos and clients must
    /// agree on it. Default: true if there is a secret. Only false lets a silo listen beyond loopback without a secret or its own TLS.
    /// </summary>
    public bool? ProtectPorts { get; set; }

    /// <summary>
    /// Whether the silo accepts the faults of the laboratory, such as crashes and partitions, from clients and from the console. Default: only in
    /// the environment Development.
    /// </summary>
    public bool? AllowFaults { get; set; }

    /// <summary>
    /// Whether the silo starts although a later registration replaces one of Raft's providers, as a fake does. Test clusters and the test
    /// server of ASP.NET Core always allow that. Default: false.
    /// </summary>
    public bool AllowReplacedProviders { get; set; }

    /// <summary>
    /// Whether a silo without <see cref="Data"/> keeps its data in memory, and loses it when it stops. Test clusters and the test server of
    /// ASP.NET Core always allow that. Default: false.
    /// </summary>
    public bool AllowInMemory { get; set; }

    /// <inheritdoc cref="RaftClusteringOptions.Listen"/>
    public string? Listen { get; set; }

    /// <summary>The pause between two verifications of the silo's files; 100 ms to 30 days, or 0 for never. Default: 1 h.</summary>
    public TimeSpan VerifyInterval { get; set; } = RaftGrainsOptions.DefaultVerifyInterval;

    /// <summary>
    /// The maximum size of typed groups by their names, in bytes of JSON; 65,536 or more. Beyond it, a command that lets the state grow fails with a
    /// <see cref="RaftQuotaExceededException"/>. Default: the states of all groups on a silo may take 34 % to 45 % of its memory.
    /// </summary>
    public IDictionary<string, long> Quotas { get; } = new Dictionary<string, long>(StringComparer.OrdinalIgnoreCase);

    /// <summary>A silo is lost when it has missed so many answers in a row.</summary>
    internal int MissedProbes { get; set; } = 3;

    /// <summary>The time for one answer. It replaces <see cref="LostAfter"/> until that is set again.</summary>
    internal TimeSpan ProbeTimeout
    {
        get => _probeTimeout ?? (LostAfter / MissedProbes);
        set => (_probeTimeout, SetsProbes) = (value, true);
    }

    /// <summary>Whether the user has set <see cref="LostAfter"/> or <see cref="ProbeTimeout"/>.</summary>
    internal bool SetsProbes { get; private set; }

    /// <summary>Whether each node belongs to one silo although its disk is not in files.</summary>
    internal bool HasHomes { get; set; }

    /// <summary>The grain storage provider that holds the disks of nodes in place of <see cref="Data"/>.</summary>
    internal string? GrainStorage { get; set; }

    internal WriteAheadLogOptions? Files { get; set; }

    internal GroupKeys Groups { get; set; } = GroupKeys.None;

    /// <summary>Surrounds the opening of <see cref="Data"/>, for a program that has its own checks and messages.</summary>
    internal Func<Func<WriteAheadLog>, WriteAheadLog> OpenData { get; set; } = static open => open();

    /// <summary>Whether this is <c>raft-silo</c>. It may keep the disks of a cluster in memory, and its code never adds clustering.</summary>
    internal bool IsLaboratory { get; set; }
}
