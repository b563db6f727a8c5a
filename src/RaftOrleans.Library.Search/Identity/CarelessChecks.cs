namespace RaftOrleans.Library.Search;

/// <summary>The promises to a careless operator. The checks see every disk and the origin of every write, and never look at a verdict of the library.</summary>
internal sealed class CarelessChecks(ApplicationWorld run)
{
    public const string LastCopy = "last copy";
    public const string OwnCluster = "own cluster";
    public const string OneProcess = "one process";
    public const string Admitted = "admitted";
    private const string Served = "acknowledged";

    /// <summary>The acknowledged writes that the operator has neither destroyed nor replaced.</summary>
    private readonly List<(KeptGroup Group, string Name)> _protected = [];

    /// <summary>When the latest restore of a cluster has ended; the maximum while it runs. A restore or its undo may drop the writes that meet it.</summary>
    private readonly Dictionary<KeptCluster, TimeSpan> _restoredAt = [];

    private TimeSpan _destroyedAt = TimeSpan.MinValue;

    /// <summary>All directories that exist, except for the copies that the operator is about to throw away.</summary>
    public List<SimulatedVolume> Directories { get; } = [];

    public IEnumerable<StoredDisk> DisksOf(KeptGroup group) => Directories.SelectMany(static directory => directory.Disks).Where(disk => disk.Group == group);

    public string[] WritesOf(KeptCluster cluster) => [.. _protected.Where(write => write.Group.Cluster == cluster).Select(static write => write.Name)];

    public void Acknowledged(KeptGroup group, string name, TimeSpan sentAt, KeptCluster? home, string writer)
    {
        run.CommittedElsewhere++;
        run.Require(group.Cluster == home, OwnCluster, () => $"{name} of {writer} is committed in group '{group.Name}' of another cluster");

        // The operator may have destroyed all copies while the answer was on its way.
        if (sentAt >= _restoredAt.GetValueOrDefault(group.Cluster) && (sentAt > _destroyedAt || DisksOf(group).Any(disk => disk.Writes.Contains(name))))
        {
            _protected.Add((group, name));
        }
    }

    public void Restoring(KeptCluster cluster, bool isRunning) => _restoredAt[cluster] = isRunning ? TimeSpan.MaxValue : run.Now;

    /// <summary>A restore has ended. Its command has named all data of the cluster, so only the writes in its backup must stay.</summary>
    public void Replaced(KeptCluster cluster, string[] saved) => _protected.RemoveAll(write => write.Group.Cluster == cluster && !saved.Contains(write.Name));

    /// <summary>The operator throws the directory of a stopped silo away.</summary>
    public void Destroy(SimulatedVolume directory)
    {
        _destroyedAt = run.Now;
        directory.Detach();
        Directories.Remove(directory);
        List<(KeptGroup, string)> lost = LostWith(directory.Disks);
        _protected.RemoveAll(lost.Contains);
    }

    /// <summary>The library has deleted or overwritten disks, which no directory has any more.</summary>
    public void Deleted(IEnumerable<StoredDisk> disks, string what)
    {
        if (LostWith(disks) is [var (group, name), ..])
        {
            run.Fail(LastCopy, $"{what} is deleted, and had the last copy of {name} of group '{group.Name}'");
        }
    }

    /// <summary>A silo begins to run the members in its directory.</summary>
    public void Started(SimulatedStart silo)
    {
        foreach (SimulatedStart other in silo.Shared.Listed.Where(other => other != silo && !other.HasEnded && other.Shared == silo.Shared))
        {
            if (silo.Directory.Disks.FirstOrDefault(own => other.Directory.Disks.Any(disk => (disk.Group, disk.Member) == (own.Group, own.Member))) is { } twice)
            {
                run.Fail(OneProcess, $"{twice.Member} of group '{twice.Group.Name}' runs in {other} and in {silo}");
            }
        }
    }

    public void RequireOneCluster(SimulatedVolume directory) => run.Require(
        directory.Disks.Where(static disk => disk.HasData).DistinctBy(static disk => disk.Group.Cluster).Count() <= 1,
        OwnCluster,
        () => $"one cluster has stored its data in {directory}, which has that of the other");

    /// <summary>A healthy group serves all its protected writes.</summary>
    public async Task RequireServedAsync(KeptGroup group, Func<KeptGroup, Task<IEnumerable<string>>> read)
    {
        string[] writes = [.. _protected.Where(write => write.Group == group).Select(static write => write.Name)];
        string? missing = writes.Except(await read(group), StringComparer.Ordinal).FirstOrDefault();
        run.Require(missing is null, Served, () => $"group '{group.Name}' has acknowledged {missing}, and does not have it");
    }

    /// <summary>The protected writes that are on these disks, and in no directory.</summary>
    private List<(KeptGroup Group, string Name)> LostWith(IEnumerable<StoredDisk> gone)
    {
        List<(KeptGroup Group, string Name)> lost = [.. _protected.Intersect(gone.SelectMany(WritesOn))];
        foreach (StoredDisk disk in Directories.SelectMany(static directory => directory.Disks).Where(disk => lost.Exists(write => write.Group == disk.Group)))
        {
            lost = [.. lost.Except(WritesOn(disk))];
        }

        return lost;

        static IEnumerable<(KeptGroup, string)> WritesOn(StoredDisk disk) => disk.Writes.Select(name => (disk.Group, name));
    }
}
