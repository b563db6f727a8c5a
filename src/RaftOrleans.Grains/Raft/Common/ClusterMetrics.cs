using System.Diagnostics.Metrics;

namespace RaftOrleans.Grains;

/// <summary>The instruments that alerts use: how one silo sees the cluster, and its own limits. Thread-safe.</summary>
/// <remarks>
/// A scrape only reads what <see cref="ClusterSampler"/> and <see cref="DiskWatch"/> have stored. A value that is missing or too old is left out. Some
/// exporters repeat the last value of such a series, so health and survived losses report their worst value instead.
/// </remarks>
internal sealed class ClusterMetrics
{
    public const string Silo = "raft.silo";

    /// <summary>The value of <c>raft.cluster.health</c> without a recent survey. It follows those of <see cref="ClusterHealth"/>.</summary>
    public const int Unknown = 3;

    /// <summary>How many groups have series of their own.</summary>
    public const int MaxGroups = 20;

    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    private readonly string _name;
    private readonly KeyValuePair<string, object?> _silo;
    private readonly TimeProvider _time;
    private readonly long[] _lostLeases = new long[Enum.GetValues<LeaseEnd>().Length];
    private long _repairedFiles;
    private long _unrepairedFiles;
    private volatile Dated<Survey>? _survey;
    private volatile Dated<DiskSpace>? _disk;
    private volatile Backups? _backups;

    public ClusterMetrics(Meter meter, string silo, TimeProvider time)
    {
        (_name, _silo, _time) = (silo, new(Silo, silo), time);
        Instruments =
        [
            meter.CreateObservableGauge(
                "raft.cluster.health",
                () => Measure(Report is { } report ? (int)report.Health : Unknown),
                "{state}",
                "0 healthy, 1 degraded, 2 unhealthy, 3 unknown because the silo has no recent survey"),
            meter.CreateObservableGauge(
                "raft.cluster.losses.survived",
                () => Measure(Report?.LossesSurvived ?? 0),
                "{silo}",
                "How many more silos can be lost before a group stops; 0 if that is unknown"),
            ByKind(
                "raft.cluster.silos",
                "{silo}",
                "Silos that are running, and silos that are away although they are needed",
                ("running", static report => report.Silos.Count(static silo => silo.IsRunning)),
                ("away", static report => report.Silos.Count(static silo => silo is { IsRunning: false, MayGo: false }))),
            Count("raft.cluster.groups", "{group}", "All groups", static report => report.Groups),
            Count("raft.cluster.groups.troubled", "{group}", "Groups that lack something", static report => report.GroupsInTrouble),
            Count(
                "raft.cluster.groups.leaderless", "{group}", "Groups without a leader, apart from withdrawn ones",
                static report => report.GroupsWithoutLeader),
            Count("raft.cluster.groups.differing", "{group}", "Groups whose copies differ", static report => report.GroupsThatDiffer),
            Count("raft.cluster.nodes.down", "{node}", "Voters that do not run", static report => report.NodesDown),
            Count("raft.cluster.nodes.behind", "{node}", "Voters that are catching up or have forgotten entries", static report => report.NodesBehind),
            ByKind(
                "raft.cluster.repairs",
                "{repair}",
                "Repairs and moves that are running, and those that are waiting",
                ("running", static report => report.Repairs.Count),
                ("waiting", static report => report.RepairsWaiting)),
            Count(
                "raft.cluster.obstacles",
                "{silo}",
                "Silos whose nodes should leave and cannot",
                static report => report.Silos.Count(static silo => silo.Obstacle is not null)),
            Count("raft.cluster.maintenance", "{state}", "1 while maintenance is on, otherwise 0", static report => report.IsInMaintenance ? 1 : 0),

            // Only some exporters append the suffix for this unit, so the name has it already.
            meter.CreateObservableGauge(
                "raft.quota.usage.ratio",
                () => Recent(_survey) is { } survey ? [new Measurement<double>(survey.Fullest.Select(UsageOf).FirstOrDefault(), _silo)] : Array.Empty<Measurement<double>>(),
                "1",
                "The highest ratio of size to quota among the nodes of the silo; 0 without quotas"),
            ByGroup("raft.state.size", $"The size of the state, for the {MaxGroups} fullest groups of the silo", static node => node.StateBytes),
            ByGroup("raft.state.quota", "The quota of the same groups; 0 for none", static node => node.QuotaBytes),
            OfDisk("raft.disk.free", "Free space on the disk of the silo's data directory", static disk => disk.FreeBytes),
            OfDisk("raft.disk.size", "The size of that disk", static disk => disk.TotalBytes),
            .. ObserveBackups(meter),

            // Observed, so that each series exists from the start. Prometheus cannot see the increase with which a series begins.
            meter.CreateObservableCounter(
                "raft.leases.lost",
                () => Enum.GetValues<LeaseEnd>().Select(reason =>
                    Measure(Interlocked.Read(ref _lostLeases[(int)reason]), RaftMeter.Kind, reason.ToString().ToLowerInvariant())),
                "{lease}",
                "Times the silo lost its lease in a grain directory, or ended its activations, by reason"),
            meter.CreateObservableCounter<long>(
                "raft.storage.damaged",
                () =>
                [
                    Measure(Interlocked.Read(ref _repairedFiles), RaftMeter.Kind, "repaired"),
                    Measure(Interlocked.Read(ref _unrepairedFiles), RaftMeter.Kind, "unrepaired"),
                ],
                "{file}",
                "Damaged files that the silo has found, by whether it can repair or replace them"),
        ];

        Instrument Count(string name, string unit, string description, Func<ClusterReport, int> count) =>
            Gauge(name, unit, description, () => Report is { } report ? [Measure(count(report))] : []);

        Instrument ByKind(string name, string unit, string description, params (string Name, Func<ClusterReport, int> Count)[] kinds) =>
            Gauge(name, unit, description, () => Report is { } report ? kinds.Select(kind => Measure(kind.Count(report), RaftMeter.Kind, kind.Name)) : []);

        Instrument ByGroup(string name, string description, Func<NodeReport, long> bytes) =>
            Gauge(name, "By", description, () => Recent(_survey)?.Fullest.Select(node => Measure(bytes(node), RaftMeter.Group, node.Group)) ?? []);

        Instrument OfDisk(string name, string description, Func<DiskSpace, long> bytes) =>
            Gauge(name, "By", description, () => Recent(_disk) is { } disk ? [Measure(bytes(disk))] : []);

        Instrument Gauge(string name, string unit, string description, Func<IEnumerable<Measurement<long>>> observe) =>
            meter.CreateObservableGauge(name, observe, unit, description);
    }

    /// <summary>All instruments, in the order of the documentation.</summary>
    public IReadOnlyList<Instrument> Instruments { get; }

    public bool IsListenedTo => Instruments.Any(static instrument => instrument.Enabled);

    private ClusterReport? Report => Recent(_survey)?.Report;

    /// <param name="cluster">Null if the survey has failed.</param>
    public void SetSurvey(ClusterView? cluster) => _survey = cluster is null ? null : new(new Survey(cluster.Report, FullestOf(cluster)), _time.GetTimestamp());

    public void SetDisk((long Free, long Total)? bytes) => _disk = bytes is { } disk ? new(new DiskSpace(disk.Free, disk.Total), _time.GetTimestamp()) : null;

    public void SetBackup(DateTimeOffset? newest, DateTimeOffset started, TimeSpan interval) =>
        _backups = new Backups(newest ?? started, IsFound: newest is not null, interval);

    public void CountLostLease(LeaseEnd reason) => Interlocked.Increment(ref _lostLeases[(int)reason]);

    public void CountDamagedFile(bool isRepaired) => Interlocked.Increment(ref isRepaired ? ref _repairedFiles : ref _unrepairedFiles);

    private static double UsageOf(NodeReport node) => node.QuotaBytes > 0 ? (double)node.StateBytes / node.QuotaBytes : 0;

    private Instrument[] ObserveBackups(Meter meter)
    {
        return
        [
            Gauge(
                "raft.backup.age",
                "s",
                "The age of the newest scheduled backup; without one, the time since the silo started",
                backups => (long)(_time.GetUtcNow() - backups.Newest).TotalSeconds),
            Gauge("raft.backup.interval", "s", "The setting Raft:Backup:Interval", static backups => (long)backups.Interval.TotalSeconds),
            Gauge(
                "raft.backup.found",
                "{state}",
                "1 if the silo has found a scheduled backup, otherwise 0",
                static backups => backups.IsFound ? 1 : 0),
        ];

        Instrument Gauge(string name, string unit, string description, Func<Backups, long> value) => meter.CreateObservableGauge(
            name, IEnumerable<Measurement<long>> () => _backups is { } backups ? [Measure(value(backups))] : [], unit, description);
    }

    /// <remarks>A silo may have several nodes of one group.</remarks>
    private NodeReport[] FullestOf(ClusterView cluster) =>
    [
        .. cluster.Reports.Where(report => report.Silo.Name == _name).SelectMany(static report => report.Nodes)
            .Where(static node => node.StateBytes > 0)
            .OrderByDescending(static node => (UsageOf(node), node.StateBytes))
            .DistinctBy(static node => node.Group, StringComparer.Ordinal)
            .Take(MaxGroups),
    ];

    private T? Recent<T>(Dated<T>? known)
        where T : class => known is not null && _time.GetElapsedTime(known.At) <= MaxAge ? known.Value : null;

    private Measurement<long> Measure(long value) => new(value, _silo);

    private Measurement<long> Measure(long value, string attribute, string text) => new(value, _silo, new(attribute, text));

    private sealed record Backups(DateTimeOffset Newest, bool IsFound, TimeSpan Interval);

    private sealed record DiskSpace(long FreeBytes, long TotalBytes);

    private sealed record Survey(ClusterReport Report, NodeReport[] Fullest);

    private sealed record Dated<T>(T Value, long At);
}
