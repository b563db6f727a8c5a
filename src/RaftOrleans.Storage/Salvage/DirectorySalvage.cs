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
        _storePaths = [.. full.SelectMany(StateEngines.StoresIn)];
    }

    public string Place { get; }

    /// <summary>Null if no file says it.</summary>
    public Guid? Log { get; private set; }

    /// <summary>Orders the copies of one log.</summary>
    public long LastFrame { get; private set; }

    public bool IsEmpty => _files.Length + _storePaths.Length == 0;

    /// <summary>Whether parts of the log are lost, so that nodes and documents may be missing or stale.</summary>
    public bool HasGaps { get; private set; }

    public List<NodeRemains> Nodes { get; } = [];

    public Dictionary<string, ReadOnlyMemory<byte>> Documents { get; private set; } = new(StringComparer.Ordinal);

    public LogRuns Runs => field ??= new(LogRuns.Parse(Documents.GetValueOrDefault(LogRuns.Document)), LastFrame, HasGaps);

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

    /// <summary>Reads how far each copy goes from the log and the labels. Unlike <see cref="Read"/>, it loads no state.</summary>
    /// <returns>With a doubt, the files may have more than these copies.</returns>
    public (List<NodeRemains> Copies, string? Doubt) ReadEnds()
    {
        LogSalvage log = ReadLog();
        List<NodeRemains> ends = [.. Nodes];
        string? doubt = log.ReadFailure ?? (Log is null && !IsEmpty ? "no file says which log it is" : null);
        foreach (string path in _storePaths.Concat(_files.Where(IsSnapshot)))
        {
            if (CopyLabel.Read(path, _open) is { } label)
            {
                NodeRemains? owner = FindOwner(label);
                if (owner is null || label.Log != Log || owner.Reach < label.Last.Index)
                {
                    ends.Add(new NodeRemains(label.Stream, Place) { Life = owner?.Life ?? label.Life, LogBase = label.Last });
                }
            }
            else if (!log.Streams.Values.Any(stream => stream.Head.Snapshot is { } named && named.Number == NumberOf(path)))
            {
                doubt ??= $"no file says which group {Path.GetFileName(path)} belongs to";
            }
        }

        return (ends, doubt);
    }

    /// <summary>A disk of a group that has writes, and is not set aside.</summary>
    public NodeRemains? OwnCopyOf(string group) =>
        Nodes.Find(node => node.Group == group && node.Source == Place && node.Mark.Last.Index > 0);

    public void Dispose()
    {
        _stores.Dispose();
        _intactStores?.Dispose();
    }

    private static long? NumberOf(string path) => SnapshotFile.NumberOf(Path.GetFileName(path));

    private static bool IsSnapshot(string path) => NumberOf(path) is not null;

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
        (Log, LastFrame) = (log.Id, log.LastFrame);
        Nodes.AddRange(log.Nodes.Select(node => NodeRemains.Of(node, Place, node.State!)));
        AddByLabels(_storePaths.Concat(_files.Where(IsSnapshot)).Where(IsOfOtherLog), unsure: []);
        return true;
    }

    private LogSalvage ReadLog()
    {
        LogSalvage log = new(_open, Damages);
        log.Read(Place, _files);
        (Log, LastFrame, HasGaps) = (log.Log, log.LastFrame, log.HasGaps);
        foreach ((string name, SalvagedStream stream) in log.Streams)
        {
            if (LogDocuments.NameOf(name) is { } document)
            {
                Documents[document] = LogDocuments.ContentOf(stream.Pieces[^1]).Bytes;
            }
            else
            {
                Nodes.Add(NodeOf(name, stream, log));
            }
        }

        return log;
    }

    private void ReadDamaged()
    {
        LogWitnesses witnesses = new(_files, _storePaths, _open);
        LogSalvage log = ReadLog();
        if (witnesses.FindNewer(Log, LastFrame, log.Streams.Values.Select(static stream => stream.Head)) is { } newer)
        {
            Damages.AddRange(HasGaps ? [] : [$"the log in {Place} is an older copy: {newer} was written after its end"]);
            HasGaps = true;
            Nodes.ForEach(static node => node.MayBeLonger = true);
        }

        List<NodeRemains> unsure = Nodes.FindAll(node =>
            (log.Streams[node.Name].Head.Snapshot is { } reference && !TryAddSnapshot(node, reference)) || node.MayBeLonger);
        IEnumerable<string> unnamed = _storePaths.Concat(_files.Where(IsSnapshot).Order(StringComparer.Ordinal)).Except(_used);
        AddByLabels(HasGaps || unsure.Count > 0 ? unnamed : unnamed.Where(IsOfOtherLog), unsure);
    }

    private NodeRemains NodeOf(string name, SalvagedStream stream, LogSalvage log)
    {
        IReadOnlyList<LogEntry>[] runs = [.. stream.Pieces.Select(static piece => piece.Entries())];
        (StreamHead head, LogPosition last) = (stream.Head, runs.LastOrDefault(static run => run.Count > 0)?[^1].Position ?? default);

        // In a lost frame, a later leader may have replaced the last entries by as many others.
        bool mayBeReplaced = runs[^1].Count == 0 && head.LastIndex > head.LogBase.Index && last.Term != head.HardState.Term;
        return new NodeRemains(name, Place)
        {
            Life = head.Life,
            Owner = head.Owner,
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

    /// <summary>Places the stores and snapshots that the log does not name.</summary>
    /// <param name="unsure">The nodes whose state the log does not name for certain. Further states of other nodes are leftovers.</param>
    private void AddByLabels(IEnumerable<string> paths, List<NodeRemains> unsure)
    {
        foreach (string path in paths.ToArray())
        {
            (CopyLabel? label, bool isForeign) = (CopyLabel.Read(path, _open), IsOfOtherLog(path));
            if (IsSnapshot(path) && NamesStore(path, label))
            {
                continue;
            }

            // Only a random life proves that the file of another log is of this cluster.
            if (label is null || (isForeign && label.Life is Coverage.UnknownLife or Coverage.FirstLife))
            {
                Unplaced.Add(path);
                continue;
            }

            if (isForeign || FindOwner(label) is not { } owner)
            {
                owner = new NodeRemains(label.Stream, Place) { Life = label.Life, Source = path, MayBeLonger = true };
                Nodes.Add(owner);
                unsure.Add(owner);
            }

            if (unsure.Contains(owner))
            {
                AddState(owner, path, label);
            }
        }
    }

    private void AddState(NodeRemains owner, string path, CopyLabel label)
    {
        long known = Math.Max(owner.Reach, Math.Max(owner.LostEnd, owner.LogBase.Index));
        if (NumberOf(path) is { } number)
        {
            TryAddSnapshot(owner, label.Content with { Number = number });
        }
        else
        {
            _stores.AddTo(owner, path, owner.LogBase);
        }

        owner.MayBeLonger |= owner.Reach > known;
    }

    /// <summary>A label of an earlier release has no life, so only its name counts.</summary>
    private NodeRemains? FindOwner(CopyLabel label) =>
        Nodes.Find(node => node.Name == label.Stream && (label.Life == Coverage.UnknownLife || label.Life == node.Life));

    private bool IsOfOtherLog(string path) => Log is not null
        && (IsSnapshot(path) ? CopyLabel.Read(path, _open)?.Log ?? Log : StateEngines.LogOf(Path.GetDirectoryName(path)!)) != Log;

    /// <summary>A snapshot that only names a store ends with that name.</summary>
    private bool NamesStore(string path, CopyLabel? label)
    {
        const int nameBytes = 32;
        using ReadableFile file = new(path, _open);
        string end = Encoding.ASCII.GetString(file.Read(Math.Max(0, (label?.Content.Length ?? file.Length) - nameBytes), nameBytes));
        return Array.Exists(_storePaths, store => Path.GetFileName(store) == end);
    }
}
