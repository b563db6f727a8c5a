namespace RaftOrleans.Grains;

public sealed class RaftGrainsOptions
{
    /// <summary>Name of the in-memory provider that is added where no other is chosen.</summary>
    public const string MemoryProvider = "raft-memory";

    /// <summary>Name of the provider that is added with a write-ahead log; see <see cref="RaftGrainsExtensions.AddRaftFiles(ISiloBuilder, WriteAheadLog)"/>.</summary>
    public const string FileProvider = "raft-files";

    /// <summary>How many more leaders or nodes a silo of a laboratory may have than another one before any of them moves.</summary>
    internal const int LabTolerance = 16;

    internal const string QuotaRange = "65536 bytes or more";
    internal const string VerifyIntervals = "100 ms to 30 days, or 0 for never";
    internal const string UpgradeTimes = "1 s to 30 days, or 0 for never";

    internal static readonly TimeSpan DefaultVerifyInterval = TimeSpan.FromHours(1);
    internal static readonly TimeSpan DefaultUpgradeAfter = TimeSpan.FromHours(1);

    private readonly ulong _randomSeed = (ulong)Random.Shared.NextInt64();

    /// <summary>Name of the grain storage provider that holds the nodes' disks; default <see cref="MemoryProvider"/>.</summary>
    public string StorageProvider { get; set; } = MemoryProvider;

    /// <summary>
    /// Most log entries in one storage record; 1 to 10,000, default 128. Each write carries the end of the log up to this length, so larger
    /// numbers make single writes dearer.
    /// </summary>
    public int SegmentEntries { get; set; } = 128;

    /// <summary>Maximum bytes of a log in one record of the storage, but one entry always fits; 1 KiB to 16 MiB, default 16 KiB.</summary>
    /// <remarks>Neither this nor <see cref="SegmentEntries"/> applies to records in the memory of a node's own silo.</remarks>
    public int SegmentBytes { get; set; } = 16 << 10;

    /// <summary>How long a node may take to do what a person asks of it; 10 ms to 1 min, default 5 s.</summary>
    public TimeSpan NodeTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a node may take to say how it is before it counts as unreachable; 10 ms to 1 min, default 1 s.</summary>
    public TimeSpan StatusTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>How often each silo looks after the next 100 groups, to restart nodes that were lost; 100 ms to 1 h, default 5 s.</summary>
    public TimeSpan WakeInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Which silo a node is on; the same for all silos of a cluster. Default <see cref="NodePlacement.Automatic"/>.</summary>
    public NodePlacement Placement { get; set; }

    /// <summary>How many silos must be there before registered groups are made; 1 to 1,000, default 1.</summary>
    public int Silos { get; set; } = 1;

    /// <inheritdoc cref="RaftSiloOptions.Zone"/>
    public string? Zone { get; set; }

    /// <inheritdoc cref="RaftSiloOptions.HoldsNodes"/>
    public bool HoldsNodes { get; set; } = true;

    /// <inheritdoc cref="RaftSiloOptions.ReplaceAfter"/>
    public TimeSpan ReplaceAfter { get; set; } = new KeeperOptions().ReplaceAfter;

    /// <inheritdoc cref="RaftSiloOptions.UpgradeAfter"/>
    public TimeSpan UpgradeAfter { get; set; } = DefaultUpgradeAfter;

    /// <inheritdoc cref="RaftSiloOptions.Backup"/>
    public RaftBackupOptions Backup { get; set; } = new();

    /// <summary>Seed of election timeouts and network faults, or null for a new one with each start. Default null.</summary>
    public long? Seed { get; set; }

    /// <inheritdoc cref="RaftSiloOptions.VerifyInterval"/>
    public TimeSpan VerifyInterval { get; set; } = DefaultVerifyInterval;

    /// <inheritdoc cref="RaftSiloOptions.Quotas"/>
    public IDictionary<string, long> Quotas { get; } = new Dictionary<string, long>(StringComparer.OrdinalIgnoreCase);

    /// <summary>The memory that default quotas and the engine follow: all that the process may use, unless a test sets it.</summary>
    internal long MemoryBytes { get => field > 0 ? field : GC.GetGCMemoryInfo().TotalAvailableMemoryBytes; set; }

    /// <summary>Replaces the free bytes of the disk for the quotas; for tests.</summary>
    internal long? FreeDiskBytes { get; set; }

    /// <inheritdoc cref="RaftSiloOptions.Engine"/>
    internal RaftEngine Engine { get; set; }

    /// <inheritdoc cref="RaftSiloOptions.EngineMemory"/>
    internal long? EngineMemory { get; set; }

    /// <summary>Tests replace it to run silos of several versions in one process.</summary>
    internal VersionRange Versions { get; set; } = VersionRange.Current;

    /// <inheritdoc cref="RaftSiloOptions.AllowFounding"/>
    internal bool AllowFounding { get; set; } = true;

    internal GroupKeys GroupKeys { get; set; } = GroupKeys.None;

    /// <summary>A moved node gets another number, so the few groups of a laboratory stay where their users know them.</summary>
    internal KeeperOptions Keeper { get; set; } = new() { Tolerance = LabTolerance };

    internal ulong SeedOrRandom => Seed is { } seed ? (ulong)seed : _randomSeed;

    internal static bool IsZone(string? zone) => zone is null or { Length: > 0 and <= 100 };

    internal static bool IsAbsence(TimeSpan time) => time >= TimeSpan.FromSeconds(1) && time <= TimeSpan.FromDays(30);

    internal static bool IsUpgradeTime(TimeSpan time) => time == TimeSpan.Zero || IsAbsence(time);

    internal static bool IsVerifyInterval(TimeSpan time) => time == TimeSpan.Zero || (time >= TimeSpan.FromMilliseconds(100) && time <= TimeSpan.FromDays(30));

    /// <summary>Replaces <see cref="NodePlacement.Automatic"/> by what fits the disks.</summary>
    internal void ChoosePlacement(bool areDisksInFiles)
    {
        if (Placement == NodePlacement.Automatic)
        {
            Placement = areDisksInFiles ? NodePlacement.Home : NodePlacement.Spread;
        }
    }

    /// <returns>One line per option that is out of its range: its name, its value, the allowed range. Empty when all are valid.</returns>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [.. Backup.Validate(nameof(Backup))];
        errors.Require(StorageProvider.Length > 0, $"'{StorageProvider}'", "the name of a grain storage provider", nameof(StorageProvider));
        errors.Require(SegmentEntries is >= 1 and <= 10_000, SegmentEntries, "1 to 10000");
        errors.Require(SegmentBytes is >= 1 << 10 and <= 16 << 20, SegmentBytes, "1024 to 16777216 bytes");
        errors.Require(IsTimeout(NodeTimeout), NodeTimeout, "10 ms to 1 min");
        errors.Require(IsTimeout(StatusTimeout), StatusTimeout, "10 ms to 1 min");
        errors.Require(Silos is >= 1 and <= 1_000, Silos, "1 to 1000");
        errors.Require(Enum.IsDefined(Placement), Placement, string.Join(", ", Enum.GetNames<NodePlacement>()));
        errors.Require(WakeInterval >= TimeSpan.FromMilliseconds(100) && WakeInterval <= TimeSpan.FromHours(1), WakeInterval, "100 ms to 1 h");
        errors.Require(IsZone(Zone), $"'{Zone}'", "1 to 100 characters", nameof(Zone));
        errors.Require(IsAbsence(ReplaceAfter), ReplaceAfter, "1 s to 30 days");
        errors.Require(IsUpgradeTime(UpgradeAfter), UpgradeAfter, UpgradeTimes);
        errors.Require(IsVerifyInterval(VerifyInterval), VerifyInterval, VerifyIntervals);
        foreach ((string group, long bytes) in Quotas)
        {
            errors.Require(bytes >= QuotaPolicy.MinBytes, bytes, QuotaRange, $"{nameof(Quotas)}:{group}");
        }

        return errors;

        static bool IsTimeout(TimeSpan time) => time >= TimeSpan.FromMilliseconds(10) && time <= TimeSpan.FromMinutes(1);
    }
}
