using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace RaftOrleans.Silo;

/// <summary>The settings of the host. A property that can be set is a key of <c>silo.json</c>, and its first value the default.</summary>
internal sealed record SiloSettings
{
    [Setting("The world that runs the nodes; Auto is Orleans.")]
    public WorldKind World { get; init; }

    [Setting("The port on which the first node answers for itself; the other nodes take the next ports.", nameof(SettingFormat.NodePorts))]
    public int? NodePorts { get; init; } = 12_000;

    [Setting("The seed of the world. The same seed and commands give the same run of the simulated world.", Default = "a new one at each start")]
    public long? Seed { get; init; }

    [Setting("Your own node in the simulated world: a program that speaks lines of JSON, such as `python3 node.py`.", nameof(SettingFormat.Command))]
    public IReadOnlyList<string>? Node { get; init; }

    [Setting("A file whose variants of Raft the host loads and runs.", Allowed = "a .cs file, a project or a .dll file")]
    public string? Variants { get; init; }

    [Setting("The variant of Raft of the groups that the host creates at its start.", Allowed = "a loaded variant", Default = "`standard`")]
    public string? Variant { get; init; }

    public HttpSettings Http { get; init; } = new();

    public TelemetrySettings Telemetry { get; init; } = new();

    public StorageSettings Storage { get; init; } = new();

    public LogSettings Logs { get; init; } = new();

    public ClusterSettings Cluster { get; init; } = new();

    public OrleansSettings Orleans { get; init; } = new();

    /// <summary>The options of the first groups, and of groups that users create without options.</summary>
    public RaftOptions Raft { get; internal set; } = RaftOptions.Default;

    /// <summary>The groups that the host creates at its start.</summary>
    public IReadOnlyList<GroupSpecification> Groups { get; internal set; } = [];

    /// <summary>The settings as users wrote them. Orleans and .NET read their sections there.</summary>
    public IConfiguration Raw { get; internal init; } = new ConfigurationBuilder().Build();

    /// <summary>The file that the settings come from, or null for the defaults alone.</summary>
    public string? File { get; internal set; }

    /// <summary>The value of <c>--preset</c>, or null.</summary>
    public string? Preset { get; internal init; }

    /// <summary>The key that the user has written for a key of the host; it may be that of the library.</summary>
    public string WrittenKey(string key) => (Raw as IConfigurationRoot)?.Find(key)?.Key ?? key;
}

internal enum WorldKind
{
    Auto,
    Orleans,
    Simulated,
}

internal sealed record HttpSettings
{
    [Setting("The address on which the API listens. Any address except loopback needs `Http:Token`.", nameof(SettingFormat.Address))]
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    [Setting("The port of the API; 0 takes a free one.", Range = "0 to 65535")]
    public int Port { get; init; } = 8080;

    [Setting("The access token, which requests carry as `Authorization: Bearer ...`.", nameof(SettingFormat.Token), IsSecret = true)]
    public string? Token { get; init; }

    [Setting(
        "Names by which clients may call the server, for any port or for one. IP addresses and `localhost` always work.",
        nameof(SettingFormat.HostName), IsList = true)]
    public IReadOnlyList<string> AllowedHosts { get; init; } = [];

    [Setting("The path below which a proxy serves the server.")]
    public string BasePath { get; init; } = "";

    [Setting(
        "Proxies whose `X-Forwarded-Proto` and `X-Forwarded-Prefix` the server trusts. It always trusts those on this machine.",
        nameof(SettingFormat.Network), IsList = true)]
    public IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    [Setting("The maximum size of a request body, in bytes.")]
    public int MaxBodyBytes { get; init; } = new RaftApiOptions().MaxBodyBytes;

    [Setting("The timeout of a request. Event streams may take longer.")]
    public TimeSpan RequestTimeout { get; init; } = new RaftApiOptions().RequestTimeout;

    [Setting("The maximum number of open connections.", Range = "1 to 1000000")]
    public int MaxConnections { get; init; } = 2_000;

    [Setting("The maximum number of groups that the API allows.")]
    public int MaxGroups { get; init; } = new RaftApiOptions().MaxGroups;

    public CertificateSettings Certificate { get; init; } = new();

    /// <summary>An address at which this machine reaches the server.</summary>
    public IPAddress OwnAddress =>
        Address.Equals(IPAddress.Any) ? IPAddress.Loopback : Address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : Address;

    public void Apply(RaftApiOptions api)
    {
        api.Token = Token;
        api.AllowedHosts = AllowedHosts;
        api.BasePath = BasePath.TrimEnd('/');
        api.TrustedProxies = TrustedProxies;
        api.MaxBodyBytes = MaxBodyBytes;
        api.RequestTimeout = RequestTimeout;
        api.MaxGroups = MaxGroups;
    }
}

internal sealed record CertificateSettings
{
    [Setting("The certificate. With it, all ports speak HTTPS and nothing else.", Allowed = "a PFX or PEM file")]
    public string? Path { get; init; }

    [Setting("The private key, if the file of the certificate does not hold it.", Allowed = "a PEM file")]
    public string? KeyPath { get; init; }

    [Setting("The password of the private key.", IsSecret = true)]
    public string? Password { get; init; }

    public X509Certificate2? Loaded { get; internal set; }

    /// <summary>All certificates of the file. A client needs the intermediate ones to reach its authority.</summary>
    public X509Certificate2Collection? Chain { get; internal set; }
}

internal sealed record TelemetrySettings
{
    [Setting(
        "The meters that `/metrics` serves and the collector gets. An empty list measures nothing.", Allowed = "meters of the process", IsList = true)]
    public IReadOnlyList<string> Meters { get; init; } = [RaftMeter.Name];

    public CollectorSettings Otlp { get; init; } = new();
}

internal sealed record CollectorSettings
{
    [Setting("The collector that gets metrics and traces.", nameof(SettingFormat.Collector))]
    public Uri? Endpoint { get; init; }

    [Setting("Headers of the requests to the collector, such as an API key.", nameof(SettingFormat.Headers), IsSecret = true)]
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    [Setting("The time between two exports of metrics.", Range = "100ms to 1h")]
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(10);
}

internal sealed record StorageSettings
{
    public const string Memory = "Memory";
    public const string File = "File";

    [Setting("Where the disks of the nodes are. The simulated world allows only `Memory`.", nameof(SettingFormat.StorageProvider))]
    public string Provider { get; init; } = Memory;

    [Setting("The directory of the disks with `Storage:Provider=File`. Each silo needs its own.", nameof(SettingFormat.Directory))]
    public string Path { get; init; } = "data";

    [Setting(
        "When files are synchronised with the disk. Only with `Batch` do acknowledged writes survive a loss of power.",
        nameof(SettingFormat.Fsync), Default = "`Batch`")]
    public WriteAheadLogOptions Fsync { get; init; } = new();

    public bool IsFile => Provider == File;

    /// <summary>The name of the Orleans grain storage provider; null for the other kinds of storage.</summary>
    public string? GrainProvider => Provider.Split(':', 2) is [_, var name] ? name : null;
}

internal sealed record LogSettings
{
    public const string All = "all";
    public const string Off = "off";

    [Setting("What the terminal prints: the elections and faults of all nodes, every step of one node, or nothing.",
        nameof(SettingFormat.Followed))]
    public string Follow { get; init; } = All;

    [Setting("A directory in which the host keeps the logs of all nodes current, as text and JSON, and the events of each node.", nameof(SettingFormat.Directory))]
    public string? Path { get; init; }
}

internal sealed record GroupSettings
{
    [Setting(
        "The name of a group that the host creates. It begins with a letter or digit.",
        Allowed = "letters, digits, '-', '_' or '.'",
        Default = "`default` for the first group")]
    public string? Name { get; init; }

    [Setting("The number of its nodes.", Range = "1 to 99")]
    public int Nodes { get; init; } = 3;

    [Setting("What the group replicates.", Allowed = "a name that `raft groups machines` lists")]
    public string StateMachine { get; init; } = StateMachineRegistry.KeyValue;

    [Setting("Names the nodes 1, 2, 3 instead of n1, n2, n3. The REST API then gives them as JSON numbers.", Default = "`false`")]
    public bool NumberedNodes { get; init; }
}

internal sealed record ClusterSettings
{
    [Setting("`Spread` moves the nodes of a lost silo to the others. `Home` ties each node to one silo, which disks in files need.")]
    public SiloPlacement Placement { get; init; }

    [Setting("The number of silos that must be running before the host creates the first groups.", Range = "1 to 100")]
    public int Silos { get; init; } = 1;

    [Setting("The time that a silo has to answer the probe of another one. Orleans adapts it unless this key or the next is set.", Range = "100ms to 1m")]
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    [Setting("The number of probes without an answer after which a silo counts as lost.", Range = "1 to 100")]
    public int MissedProbes { get; init; } = 3;
}

internal enum SiloPlacement
{
    Spread,
    Home,
}
