using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Reads the data directories of silos without a cluster, with all that is set aside in them.</summary>
/// <param name="preferred">See <see cref="GroupRecovery"/>.</param>
internal sealed class SurvivingFiles(string? preferred) : IDisposable
{
    private readonly List<KeyValuePair<string, ReadOnlyMemory<byte>>> _documents = [];
    private readonly SortedDictionary<string, List<NodeRemains>> _copies = new(StringComparer.Ordinal);
    private readonly List<SurvivingDirectory> _directories = [];
    private PreviousRecovery _earlier = null!;

    /// <summary>In order. Their copies may read from the files until this is disposed.</summary>
    public List<SurvivingGroup> Groups { get; } = [];

    /// <summary>The identity of their cluster; empty if the files do not say it.</summary>
    public Guid Cluster { get; private set; }

    /// <summary>The highest version of the cluster that the files name.</summary>
    public int Version { get; private set; }

    /// <summary>Whether the files have the list of all groups. The shared directory only answers for groups that are known by name.</summary>
    public bool HasList { get; private set; }

    public IEnumerable<string> Damages => _directories.SelectMany(static directory => directory.Files.Damages).Concat(_earlier.Damages);

    public IEnumerable<string> Unplaced => _directories.SelectMany(static directory => directory.Files.Unplaced);

    public List<string> Losses { get; } = [];

    /// <inheritdoc cref="RaftRecovery.Unused"/>
    public List<string> Unused { get; } = [];

    private bool HasGaps => _directories.Exists(static directory => directory.Files.HasGaps);

    /// <param name="shared">The directory of <see cref="RaftSiloOptions.Cluster"/>, or null.</param>
    /// <exception cref="LabException">A directory has no log, or they belong to different clusters or histories.</exception>
    public async Task ReadAsync(IEnumerable<string> directories, string? shared, Func<string, Stream> open)
    {
        string[] named = [.. directories.Select(FullPathOf).Distinct()];
        _earlier = new(Array.Find(named, static one => RecoveryFiles.FindOldLog(one) is not null) ?? named[0], preferred);
        await _earlier.ReadAsync(named);
        ReadDirectories(named, open);
        if (preferred is not null && !_directories.SelectMany(static one => one.Files.Nodes).Any(node => node.Source == preferred))
        {
            throw new LabException(LabFailure.Invalid, $"--prefer is '{preferred}'; it must be a directory or disk that is read");
        }

        // An earlier program must not take the backup of an unknown version for one that it can read.
        Version = _directories.Max(static directory => directory.Version);
        Version = Version == 0 && HasGaps ? VersionRange.Current.Max : Version;
        if (_earlier.Manifest is { Format: > BackupManifest.FirstFormat and var format })
        {
            Version = Math.Max(Version, BackupManifest.VersionOf(format));
        }

        _directories.ForEach(AddCopies);
        AddOwnDocuments();
        bool isCurrent = AddFounders();
        HasList = isCurrent && SurvivingDirectory.RecordsIn(_documents).Count > 0;
        if (shared is not null)
        {
            await AddSharedAsync(shared);
        }

        await AddGroupsAsync(areControlsCurrent: isCurrent || shared is not null, knowsDeleted: HasList || shared is not null);
        Losses.AddRange([.. _earlier.LossesOf(Groups).Except(Losses)]);
        Losses.AddRange(HasGaps && !HasList ? ["whole groups may be missing, because these files have no intact list of groups"] : []);
        Losses.AddRange(Unplaced.Select(static path => $"{path} is not used, because no file says which group it belongs to"));
    }

    public static string FullPathOf(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>The disks that a group has in the first directory that has any, without those of its earlier members.</summary>
    public NodeRemains[] FirstNodesOf(string group) => [.. CopiesOf(group)
        .Where(node => node.Place == CopiesOf(group)[0].Place && node.Name == FormerDisks.NodeOf(node.Name))
        .DistinctBy(static node => node.Name)];

    public void Dispose()
    {
        _directories.ForEach(static directory => directory.Files.Dispose());
        _earlier?.Dispose();
    }

    private List<NodeRemains> CopiesOf(string group) => _copies.GetValueOrDefault(group) ?? [];

    private void ReadDirectories(string[] named, Func<string, Stream> open)
    {
        string[][] places = [.. named.Select(_earlier.LogOf).Select(PendingRecovery.PlacesOf).DistinctBy(static own => own[0])];
        string[] aside = [.. named.SelectMany(SetAsideFiles.LogsIn)];
        foreach (string[] own in places)
        {
            _directories.Add(new(new DirectorySalvage(own, open), IsNamed: true, IsSetAside: aside.Intersect(named).Contains(own[0])));
            if (_directories[^1].Files.IsEmpty && SetAsideFiles.LogsIn(own[0]).Length == 0)
            {
                throw new LabException(LabFailure.Invalid, $"'{own[0]}' holds no log; name the directory of the setting Raft:Data");
            }

            _directories[^1].Read();
        }

        RequireOneCluster();

        // The last damaged log goes first, because it names the cluster if the log after it has never joined that.
        foreach (string place in aside.Except(places.SelectMany(static own => own)).OrderBy(static path => Path.GetFileName(path).Length))
        {
            ReadSetAside(new(new DirectorySalvage([place], open), IsNamed: false, IsSetAside: true));
        }
    }

    private static string WhyLeftOut(SurvivingDirectory directory) => $"{directory.Place} is left out, because it is of another cluster"
        + (directory.Files.Nodes.Exists(IsRecoverable) ? ". To recover it, name it alone" : "");

    /// <summary>A start that has failed leaves only a node of the founders.</summary>
    private static bool IsRecoverable(NodeRemains node) => node.HasData && BackupSites.HoldsData(node.Group);

    private void ReadSetAside(SurvivingDirectory found)
    {
        if (found.Files.IsEmpty)
        {
            return;
        }

        _directories.Add(found);
        found.Read();

        // A recovery founds a new cluster, so only a damaged log is of this one unless it says otherwise.
        bool isDamaged = DamagedLog.AllIn(Path.GetDirectoryName(found.Place)!).Contains(found.Place);
        bool hasData = _directories.Exists(one => one.IsNamed && one.Files.Nodes.Exists(static node => node.HasData));
        Cluster = isDamaged && Cluster == Guid.Empty && !hasData ? found.Cluster : Cluster;
        if (found.Cluster == Guid.Empty || Cluster == Guid.Empty ? !isDamaged : found.Cluster != Cluster)
        {
            (isDamaged && !_earlier.HasRead(found) ? Losses : Unused).Add(WhyLeftOut(found));
            _directories.RemoveAt(_directories.Count - 1);
            found.Files.Dispose();
        }
        else if (found.Cluster != Cluster)
        {
            // Any cluster may have a first life of that name.
            found.Files.Nodes.FindAll(static node => node.Life == Coverage.FirstLife)
                .ForEach(static node => node.Life = Coverage.UnknownLife);
        }
    }

    private void RequireOneCluster()
    {
        List<SurvivingDirectory> known = _directories.FindAll(static directory => directory.Cluster != Guid.Empty);
        Guid[] leading = [.. known.Where(one => !_earlier.GivesWay(one)).Select(static one => one.Cluster)];
        foreach (SurvivingDirectory left in known.FindAll(one => leading.Length > 0 && !leading.Contains(one.Cluster)))
        {
            Unused.Add(WhyLeftOut(left));
            known.Remove(left);
            _directories.Remove(left);
            left.Files.Dispose();
        }

        Cluster = known.Select(static directory => directory.Cluster).FirstOrDefault();
        if (known.Exists(directory => directory.Cluster != Cluster))
        {
            IEnumerable<string> clusters = known.GroupBy(static one => one.Cluster, static one => $"'{one.Place}'")
                .Select(static places => $"[{string.Join(", ", places)}]");
            throw new LabException(
                LabFailure.Invalid,
                $"{Prose.List(clusters)} belong to different clusters; name only those of the cluster that has served last");
        }
    }

    private void AddCopies(SurvivingDirectory directory)
    {
        foreach (NodeRemains node in directory.Files.Nodes)
        {
            if (node.Group is { } group && (group == ClusterView.Founders || new GroupSpecification { Name = group }.Validate().Count == 0))
            {
                _copies[group] = [.. CopiesOf(group), node];
            }
        }
    }

    /// <summary>A silo that is alone has the records in its log. An earlier copy of that log only fills the gaps of a later one.</summary>
    private void AddOwnDocuments() => _documents.AddRange(_directories
        .Where(one => one.Place == preferred || !_directories.Exists(later => !later.Files.HasGaps && one.IsEarlierCopyOf(later)))
        .OrderBy(one => (one.Place == preferred, !one.IsSetAside, one.Files.LastFrame))
        .SelectMany(static one => one.Files.Documents));

    /// <param name="areControlsCurrent">Otherwise a group that was being deleted may have been created again.</param>
    private async Task AddGroupsAsync(bool areControlsCurrent, bool knowsDeleted)
    {
        Dictionary<string, ControlState> controls = SurvivingDirectory.RecordsIn(_documents);
        string[] listed = [.. _copies.Keys.Union(controls.Keys)];
        List<string> archived = [.. _earlier.Groups];
        foreach ((string name, string[] now) in _earlier.FindSpread(listed))
        {
            if (HasList && now.All(group => CopiesOf(group).Exists(static node => node.HasData)))
            {
                archived.Remove(name);
            }
            else
            {
                Losses.Add($"group '{name}': its states may be missing or stale if its last restore has changed the number of groups");
            }
        }

        foreach (string name in listed.Union(archived).Where(BackupSites.IsSaved).Order(StringComparer.Ordinal))
        {
            ControlState? control = controls.GetValueOrDefault(name);
            if (control is { IsDeleting: true } && areControlsCurrent
                && CopiesOf(name).TrueForAll(node => Coverage.Of(control.History, new CopyMark(node.Life)) != Cover.No))
            {
                continue;
            }

            GroupRecovery recovery = new(name, control, _directories, preferred) { HasList = knowsDeleted };
            SurvivingGroup group = await _earlier.CompleteAsync(recovery.Run(CopiesOf(name)), control, recovery.Losses);
            if (group.HasData || control is not null || !knowsDeleted)
            {
                Groups.Add(group with { Specification = group.Specification ?? await FindSpecificationAsync(group) });
                Losses.AddRange(!group.HasData ? [$"ALL DATA of group '{name}': these files have no copy of it"] : []);
            }

            Losses.AddRange(recovery.Losses.Select(loss => $"group '{name}': {loss}"));
            Unused.AddRange(recovery.Unused.Select(copy => $"group '{name}': {copy}"));
        }
    }

    /// <summary>Asks the shared directory that the files name. It may have changed, so only a record of the same life counts.</summary>
    private async Task<GroupSpecification?> FindSpecificationAsync(SurvivingGroup group)
    {
        string name = SurvivingDirectory.ControlPrefix + group.Name;
        foreach (string shared in _directories.Select(static one => one.Shared).OfType<string>().Distinct())
        {
            try
            {
                DocumentVersion found = await new SharedDocuments(shared).ReadAsync(name);
                if (SurvivingDirectory.RecordsIn([new(name, found.Bytes)]).GetValueOrDefault(group.Name) is { } record
                    && record.History.Life == group.Life)
                {
                    return record.Group;
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageDamagedException)
            {
                // The next start then takes the state machine from its settings, or refuses.
            }
        }

        return null;
    }

    /// <summary>Each cluster has a subdirectory of the shared directory. A damaged log may not say which.</summary>
    private async Task AddSharedAsync(string directory)
    {
        string[] clusters = Directory.GetDirectories(directory);
        bool takesOnlyOne = Cluster == Guid.Empty && HasGaps && clusters.Length == 1;
        foreach (SharedDocuments shared in clusters.Select(static path => new SharedDocuments(path)))
        {
            DocumentVersion mark = await shared.ReadAsync(SiloGate.SharedName);
            Guid identity = mark.Version == 0 ? Guid.Empty : JsonSerializer.Deserialize<ClusterMark>(mark.Bytes.Span)!.Identity;
            if (identity == Cluster || takesOnlyOne)
            {
                Cluster = identity;
                foreach (string name in _copies.Keys.Select(static group => SurvivingDirectory.ControlPrefix + group))
                {
                    _documents.Add(new(name, (await shared.ReadAsync(name)).Bytes));
                }

                return;
            }
        }

        throw new LabException(
            LabFailure.Invalid, $"'{directory}' is not the shared directory of the cluster that these files belong to; leave it out");
    }

    /// <summary>The founding group is not restored, because it lists the old silos and disks. Only its knowledge of the groups is used.</summary>
    /// <returns>False if damage may have taken some records of groups.</returns>
    private bool AddFounders()
    {
        GroupRecovery founders = new(ClusterView.Founders, record: null, _directories, preferred);
        _documents.AddRange(SurvivingDirectory.DocumentsOf(founders.Run(CopiesOf(ClusterView.Founders)).Copy));
        _copies.Remove(ClusterView.Founders);
        return !founders.IsDamaged;
    }
}
