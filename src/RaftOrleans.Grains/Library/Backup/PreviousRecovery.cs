namespace RaftOrleans.Grains;

/// <summary>A recovery whose restore has not ended, as the next recovery of its directory finds it.</summary>
/// <remarks>
/// Logs that have served since are newer than its archive. The archive in turn is newer than the files from before it, because it may have
/// read directories that are gone by now. It also has the groups that the restore has not reached.
/// </remarks>
/// <param name="data">Its data directory.</param>
/// <param name="preferred">See <see cref="GroupRecovery"/>.</param>
internal sealed class PreviousRecovery(string data, string? preferred) : IDisposable
{
    private readonly string? _oldLog = RecoveryFiles.FindOldLog(data);
    private readonly bool _isPending = File.Exists(Path.Combine(data, RecoveryFiles.PendingName));
    private readonly HashSet<(string Directory, Guid Cluster)> _formerClusters = [];
    private Dictionary<string, ArchivedCopy> _copies = [];
    private Stream? _file;
    private ArchiveReader? _reader;
    private bool _hasServed;

    public bool Exists => _isPending || _oldLog is not null;

    /// <summary>Null if it is missing or damaged.</summary>
    public BackupManifest? Manifest => _reader?.Manifest;

    public IEnumerable<string> Groups => _copies.Keys;

    public List<string> Damages { get; } = [];

    private string Archive => Path.Combine(data, _isPending ? RecoveryFiles.PendingName : RecoveryFiles.ArchiveName);

    /// <param name="named">All directories of the new recovery. Another silo may have served while this one was behind.</param>
    public async Task ReadAsync(string[] named)
    {
        foreach (string directory in named)
        {
            foreach (string place in SetAsideFiles.LogsIn(directory).Append(directory))
            {
                await NoteFormerClusterAsync(directory, Path.Combine(place, RecoveryFiles.ArchiveName));
                await NoteFormerClusterAsync(directory, Path.Combine(place, SetAsideFiles.RestoredArchive));
            }
        }

        if (!Exists)
        {
            return;
        }

        try
        {
            _reader = await ArchiveReader.OpenAsync(_file = ReadableFile.OpenShared(Archive), CancellationToken.None);
            _copies = _reader.Manifest.Groups.Select((_, number) => new ArchivedCopy(Archive, _reader, number))
                .ToDictionary(static copy => copy.Saved.Name);
        }
        catch (Exception failure) when (failure is LabException or IOException)
        {
            Damages.Add(Diagnostic.Because($"{Archive} is not used", failure.Message));
        }

        _hasServed = !_isPending && preferred != _oldLog && (!RecoveryFiles.IsFailedStart(data)
            || named.Except([data]).Concat(named.SelectMany(DamagedLog.AllIn)).SelectMany(ServedCopies.In).Any(node =>
                _copies.TryGetValue(node.Group!, out ArchivedCopy? copy) && MayContinue(copy.Saved, node.Life, node.Mark.Last.Index)));
    }

    /// <summary>The log to read for a directory that the operator has named.</summary>
    public string LogOf(string directory) =>
        RecoveryFiles.FindOldLog(directory) is { } old && (old == preferred || (!_hasServed && RecoveryFiles.IsFailedStart(directory)))
            ? old
            : directory;

    /// <summary>Whether a directory gives way to those of another cluster: the new one has served, or has failed to start.</summary>
    public bool GivesWay(SurvivingDirectory directory) => Exists && (directory.Cluster == Manifest?.RecoveredFrom
        ? _hasServed
        : _formerClusters.Contains((data, directory.Cluster))
            || !(directory.Files.HasGaps || directory.Files.Nodes.Exists(ServedCopies.HasServed)));

    /// <summary>Whether a recovery of the directory around a log has replaced that log's cluster. It has then read the log.</summary>
    public bool HasRead(SurvivingDirectory aside) =>
        aside.Cluster != Guid.Empty && _formerClusters.Contains((Path.GetDirectoryName(aside.Place)!, aside.Cluster));

    /// <summary>Takes a group from the archive if that has more than the files.</summary>
    /// <param name="losses">Those of the files; they become those of the result.</param>
    /// <exception cref="LabException">The group has served without the recovered data.</exception>
    public async Task<SurvivingGroup> CompleteAsync(SurvivingGroup group, GroupRecord? record, List<string> losses)
    {
        if (!_copies.TryGetValue(group.Name, out ArchivedCopy? archived))
        {
            return group;
        }

        SavedGroup saved = archived.Saved;
        bool isRestored = (record is null || record.Restore?.Backup == Manifest!.Id) && MayContinue(saved, group.Life, group.Index);
        bool isWorse = group.Index < saved.Index || (group.Index == saved.Index && group.HasLosses && Manifest!.Losses is null or []);
        bool hasAll = group.Life == saved.Life && !isWorse;
        if (group.HasData && (hasAll || (_hasServed && isRestored)))
        {
            bool hasLosses = group.HasLosses || (_hasServed && HasLost());
            return group with { Specification = group.Specification ?? saved.Specification, HasLosses = hasLosses };
        }

        if (_hasServed && preferred is null && group.Copy is { Place: var newer })
        {
            throw new LabException(
                LabFailure.Invalid,
                $"'{newer}' has served group '{group.Name}' without the data of its last recovery, so it has two histories; save the newer"
                    + $" one with --prefer '{newer}' --to <file>, and then recover this directory alone with --prefer '{_oldLog}'");
        }

        // The earlier recovery has ranked the files of its own directory, but perhaps no others.
        bool isOutranked = group.Copy is not { Place: var place }
            || ((preferred is null || preferred == _oldLog) && (place == data || Path.GetDirectoryName(place) == data));
        if (!isOutranked || !await IsIntactAsync(archived))
        {
            losses.Add($"the data in {Archive}, up to entry {saved.Index}, is left out. That file is kept");
            return group with { HasLosses = true };
        }

        losses.Clear();
        losses.AddRange(_hasServed && record is { Restore.IsDone: true } ? ["the writes since its last recovery are missing"] : []);
        return new SurvivingGroup(group.Name, saved.Specification ?? group.Specification, Copy: null)
        {
            Archived = archived,
            Life = saved.Life,
            HasLosses = losses.Count > 0 || HasLost(),
        };
    }

    /// <summary>The archive's groups that a restore has spread over another number of storage groups.</summary>
    /// <param name="listed">All groups of the cluster that has served.</param>
    /// <returns>Each with the groups that its storage has now.</returns>
    public IEnumerable<(string Group, string[] Now)> FindSpread(IEnumerable<string> listed) =>
        from storage in Groups.Where(name => _hasServed && FileDisks.IsOfStorage(name)).GroupBy(StorageOf)
        let now = listed.Where(name => StorageOf(name) == storage.Key).ToArray()
        where now.Length > 0 && !now.ToHashSet().SetEquals(storage)
        from name in storage
        select (name, now);

    /// <summary>What the earlier recovery has lost, as far as the new one builds on it.</summary>
    public IEnumerable<string> LossesOf(List<SurvivingGroup> groups) =>
        _hasServed || groups.Exists(static group => group.Archived is not null)
            ? Manifest?.Losses ?? (Manifest is null ? [$"any group that was not restored yet is only in {_oldLog}"] : [])
            : [];

    public void Dispose()
    {
        _reader?.Dispose();
        _file?.Dispose();
    }

    private static string StorageOf(string group) => group[..(group.LastIndexOf('-') + 1)];

    private static bool MayContinue(SavedGroup saved, long life, long index) =>
        life != saved.Life && index > Math.Max(saved.Index, RestoreFloor.Lead);

    /// <summary>An archive does not store which groups its losses belong to, so they count for each.</summary>
    private bool HasLost() => Manifest!.Losses is [_, ..];

    /// <summary>A repeated command may name the directories of any cluster that an earlier recovery has replaced.</summary>
    private async Task NoteFormerClusterAsync(string directory, string archive)
    {
        try
        {
            await using Stream file = ReadableFile.OpenShared(archive);
            using ArchiveReader reader = await ArchiveReader.OpenAsync(file, CancellationToken.None);
            _formerClusters.Add((directory, reader.Manifest.RecoveredFrom));
        }
        catch (Exception failure) when (failure is LabException or IOException or UnauthorizedAccessException)
        {
            // The recovery then refuses directories of that cluster, and counts its damaged logs as losses.
        }
    }

    private async Task<bool> IsIntactAsync(ArchivedCopy copy)
    {
        try
        {
            await copy.Reader.ReadAsync(copy.Number, take: null, CancellationToken.None);
            return true;
        }
        catch (Exception failure) when (failure is LabException or IOException)
        {
            Damages.Add($"{Archive}: {failure.Message}");
            return false;
        }
    }
}
