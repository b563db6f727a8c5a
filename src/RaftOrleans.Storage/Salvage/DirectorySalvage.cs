using System.Text;

namespace RaftOrleans.Storage;

/// <summary>All that is readable in a data directory. It changes no file, and keeps the stores open until it is disposed.</summary>
internal sealed class DirectorySalvage : IDisposable
{
    private readonly Func<string, Stream> _open;
    private readonly StoreSalvage _stores;
    private readonly string[] _files;
    private readonly string[] _storePaths;
    private readonly HashSet<string> _used = new(StringComparer.Ordinal);
    private readonly bool _isSplit;
    private StateStores? _intactStores;

    /// <param name="places">The directory, and the subdirectory into which an interrupted move has put some of its files.</param>
    public DirectorySalvage(IReadOnlyList<string> places, Func<string, Stream> open)
    {
        using DirectoryFiles directory = DirectoryFiles.LookAt(places[0]);
        (Place, _isSplit, _open, _stores) = (directory.Path, places.Count > 1, open, new StoreSalvage(open, Damages));
        string[] full = [.. places.Select(static place => Path.GetFullPath(place))];
        _files = [.. full.SelectMany(Directory.GetFiles).Where(static file => DamagedLog.IsOfLog(Path.GetFileName(file)))];
        _storePaths =
        [
            .. full.SelectMany(StateEngines.AllIn).SelectMany(Directory.GetDirectories)
                .Where(static store => Guid.TryParseExact(Path.GetFileName(store), "N", out _)).Order(StringComparer.Ordinal),
        ];
    }

    public string Place { get; }

    public bool IsEmpty => _files.Length + _storePaths.Length == 0;

    /// <summary>Whether parts of the log are lost, so that nodes and documents may be missing or stale.</summary>
    public bool HasGaps { get; private set; }

    public List<NodeRemains> Nodes { get; } = [];

    public Dictionary<string, ReadOnlyMemory<byte>> Documents { get; private set; } = new(StringComparer.Ordinal);

    public List<string> Damages { get; } = [];

    /// <summary>The stores and snapshots that may have data of an unknown node.</summary>
    public List<string> Unplaced { get; } = [];

    /// <exception cref="StorageDamagedException">A file has a newer format.</exception>
    public void Read()
    {
        if (_isSplit || !TryReadIntact())
        {
            ReadDamaged();
        }
    }

    public void Dispose()
    {
        _stores.Dispose();
        _intactStores?.Dispose();
    }

    /// <summary>Only an inspection can tell damage from the writes of a running silo, and from the torn end that a crash leaves.</summary>
    private bool TryReadIntact()
    {
        LogInspection log;
        try
        {
            log = LogInspection.Of(Place);
        }
        catch (IOException)
        {
            return false;
        }

        if (!log.HasLog || log.Complaints.Count > 0)
        {
            log.Stores!.Dispose();
            return false;
        }

        (_intactStores, Documents) = (log.Stores, log.Documents.ToDictionary(StringComparer.Ordinal));
        Nodes.AddRange(log.Nodes.Select(node => NodeRemains.Of(node.Name, Place, node.State!)));
        Unplaced.AddRange(StateEngines.FindOthers(Place, log.Id!.Value));
        return true;
    }

    private void ReadDamaged()
    {
        LogSalvage log = new(_open, Damages);
        log.Read(Place, _files);
        HasGaps = log.HasGaps;
        List<NodeRemains> unsure = [];
        foreach ((string name, SalvagedStream stream) in log.Streams)
        {
            if (LogDocuments.NameOf(name) is { } document)
            {
                Documents[document] = LogDocuments.ContentOf(stream.Pieces[^1]).Bytes;
                continue;
            }

            NodeRemains node = NodeOf(name, stream, log);
            Nodes.Add(node);
            if ((stream.Head.Snapshot is { } reference && !TryAddSnapshot(node, reference)) || node.MayBeLonger)
            {
                unsure.Add(node);
            }
        }

        // A snapshot that is newer than the whole log suggests that the log is an older copy.
        long named = log.Streams.Values.Max(static stream => stream.Head.Snapshot?.Number) ?? 0;
        string[] names = Array.ConvertAll(_files, static file => Path.GetFileName(file));
        if (SnapshotFile.FindNewerThanLog(names) is not null || (unsure.Count > 0 && names.Max(SnapshotFile.NumberOf) > named))
        {
            (HasGaps, unsure) = (true, [.. Nodes]);
            Nodes.ForEach(static node => node.MayBeLonger = true);
        }

        if (HasGaps || unsure.Count > 0)
        {
            _storePaths.Except(_used).ToList().ForEach(store => AddByLabel(store, log, unsure));
            Unplaced.AddRange(_files.Except(_used).Where(IsSnapshotWithState).Order(StringComparer.Ordinal));
        }
    }

    private NodeRemains NodeOf(string name, SalvagedStream stream, LogSalvage log)
    {
        IReadOnlyList<LogEntry>[] runs = [.. stream.Pieces.Select(static piece => piece.Entries())];
        (StreamHead head, LogPosition last) = (stream.Head, runs.LastOrDefault(static run => run.Count > 0)?[^1].Position ?? default);

        // In a lost frame, a later leader may have replaced the last entries by as many others.
        bool mayBeReplaced = runs[^1].Count == 0 && head.LastIndex > head.LogBase.Index && last.Term != head.HardState.Term;
        return new NodeRemains(name, Place)
        {
            Runs = runs,
            LogBase = head.LogBase,
            LostEnd = last.Index < head.LastIndex ? head.LastIndex : 0,
            MayBeLonger = log.MayHaveChanged(stream) || mayBeReplaced,
        };
    }

    /// <returns>False if the file is missing or damaged, or if its store is missing.</returns>
    private bool TryAddSnapshot(NodeRemains node, SnapshotReference reference)
    {
        if (Take(_files, SnapshotFile.NameOf(reference.Number), $"the snapshot of {node.Name}") is not { } path)
        {
            return false;
        }

        using ReadableFile file = new(path, _open);
        SnapshotSalvage snapshot = new(file, reference);
        Damages.AddRange(snapshot.Damage is null ? [] : [snapshot.Damage]);
        if (snapshot.Whole is not { } whole)
        {
            node.Parts.AddRange(DocumentScan.Run(snapshot, node.LogBase) is { } part ? [part] : []);
            return false;
        }

        if (StoreReference.NameIn(whole) is not { } name)
        {
            node.Snapshots.Add(whole);
        }
        else if (Take(_storePaths, name, $"the store of {node.Name}") is { } store)
        {
            _stores.AddTo(node, store, whole.Last);
        }

        return node.SnapshotEnds.Any();
    }

    private string? Take(string[] paths, string name, string role)
    {
        if (Array.Find(paths, path => Path.GetFileName(path) == name) is not { } found)
        {
            Damages.Add($"{Place} lacks {name}, {role}");
            return null;
        }

        _used.Add(found);
        return found;
    }

    /// <param name="unsure">The nodes whose store the log does not name for certain. Further stores of other nodes are leftovers.</param>
    private void AddByLabel(string store, LogSalvage log, List<NodeRemains> unsure)
    {
        bool isForeign = log.Log is not null && StateEngines.LogOf(Path.GetDirectoryName(store)!) != log.Log;
        if (isForeign || StoreLabel.Read(store, _open) is not { } name)
        {
            Unplaced.Add(store);
            return;
        }

        if (!Nodes.Exists(node => node.Name == name))
        {
            Nodes.Add(new NodeRemains(name, Place) { MayBeLonger = true });
            unsure.Add(Nodes[^1]);
        }

        if (unsure.Find(node => node.Name == name) is { } owner)
        {
            _stores.AddTo(owner, store, owner.LogBase);
            owner.MayBeLonger |= owner.SnapshotEnds.Any(end => end.Index > log.Streams.GetValueOrDefault(name)?.Head.LastIndex);
        }
    }

    /// <summary>A file that only names a store ends with that name.</summary>
    private bool IsSnapshotWithState(string path)
    {
        const int nameBytes = 32;
        if (SnapshotFile.NumberOf(Path.GetFileName(path)) is null)
        {
            return false;
        }

        using ReadableFile file = new(path, _open);
        string end = Encoding.ASCII.GetString(file.Read(Math.Max(0, file.Length - nameBytes), nameBytes));
        return !Array.Exists(_storePaths, store => Path.GetFileName(store) == end);
    }
}
