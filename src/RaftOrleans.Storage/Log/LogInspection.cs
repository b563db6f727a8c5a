namespace RaftOrleans.Storage;

/// <summary>Verifies a write-ahead log without changing anything, even while another process writes to it.</summary>
internal sealed class LogInspection
{
    private const int MaxTries = 20;

    private LogInspection(string path, LogRecovery recovery, string? damage, IReadOnlyList<StoredNode> nodes)
    {
        (Path, Id, LastFrame) = (path, recovery.Log, recovery.LastSequence);
        HasLog = recovery.Log is not null || damage is not null;
        Damage = damage;
        Files = recovery.Segments.Count;
        Frames = recovery.Frames;
        Bytes = recovery.Segments.Sum(segment => segment.Length);
        TornBytes = recovery.TornBytes;
        Nodes = nodes;
        Documents = recovery.Streams.Values
            .Select(stream => (Name: LogDocuments.NameOf(stream.Name), Stream: stream))
            .Where(found => found.Name is not null && found.Stream.IsComplete && found.Stream.Log.LastIndex > found.Stream.Log.Base.Index)
            .ToDictionary(found => found.Name!, found => LogDocuments.ContentOf(found.Stream).Bytes, StringComparer.Ordinal);
    }

    /// <summary>The path of the directory.</summary>
    public string Path { get; }

    /// <summary>Whether the directory contains a log, even a damaged one.</summary>
    public bool HasLog { get; }

    /// <summary>What is damaged, with file and byte, or null. The other properties then cover what comes before that place.</summary>
    public string? Damage { get; }

    /// <summary>The number of files that were read.</summary>
    public int Files { get; }

    /// <summary>The number of frames, each written at once.</summary>
    public long Frames { get; }

    /// <summary>The number of bytes in these frames.</summary>
    public long Bytes { get; }

    /// <summary>Bytes at the end from a write that is not acknowledged: a crash has left them, or a process is writing them.</summary>
    public long TornBytes { get; }

    /// <summary>The disks of all nodes in order of their names.</summary>
    public IReadOnlyList<StoredNode> Nodes { get; }

    /// <summary>The documents in the log, by name.</summary>
    public IReadOnlyDictionary<string, ReadOnlyMemory<byte>> Documents { get; }

    /// <summary>The snapshots of nodes may read from them.</summary>
    internal StateStores? Stores { get; private init; }

    internal Guid? Id { get; }

    internal long LastFrame { get; }

    internal IReadOnlyList<string> Complaints => [.. Nodes.Select(node => node.Damage).Prepend(Damage).OfType<string>()];

    /// <summary>Inspects a directory.</summary>
    /// <exception cref="DirectoryNotFoundException">The directory does not exist.</exception>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be read.</exception>
    /// <exception cref="NotSupportedException">It has states in RocksDB, and the program lacks the package for them.</exception>
    public static LogInspection Of(string directory)
    {
        using DirectoryFiles files = DirectoryFiles.LookAt(directory);
        return Of(files);
    }

    /// <summary>
    /// Inspects any files. A process that writes meanwhile leaves incomplete frames, and deletes files after their names were read. So only
    /// what is the same at a second look counts as damage.
    /// </summary>
    internal static LogInspection Of(IStorageFiles files)
    {
        LogInspection? before = null;
        for (int i = 1; ; i++)
        {
            LogInspection? now = null;
            try
            {
                now = Read(files);
                if (now.Complaints.Count == 0 || now.Complaints.SequenceEqual(before?.Complaints ?? []) || i == MaxTries)
                {
                    return now;
                }
            }
            catch (Exception changed) when (changed is FileNotFoundException or EndOfStreamException && i < MaxTries)
            {
                // A file was deleted after its name was read, or cut while it was read.
            }

            now?.Stores?.Dispose();
            before = now;
        }
    }

    private static LogInspection Read(IStorageFiles files)
    {
        LogRecovery recovery = LogRecovery.RunToDamage(files, out StorageDamagedException? damage);
        StateStores stores = new(memory => StateEngines.Load(new EngineSetup(StateEngines.DirectoryOf(files.Path, recovery.Log!.Value), memory, IsReadOnly: true)));
        try
        {
            IEnumerable<StreamState> disks = recovery.Streams.Values.Where(stream => LogDocuments.NameOf(stream.Name) is null);
            List<StoredNode> nodes = [.. disks.Select(stream => Read(files, recovery, stream, stores))];
            return new LogInspection(files.Path, recovery, damage?.Message, nodes) { Stores = stores };
        }
        catch
        {
            stores.Dispose();
            throw;
        }
    }

    private static StoredNode Read(IStorageFiles files, LogRecovery recovery, StreamState stream, StateStores stores)
    {
        try
        {
            recovery.CheckStream(stream);
            StreamHead head = stream.Head;
            Snapshot? snapshot = head.Snapshot is { } reference ? SnapshotFile.Read(files, reference) : null;
            PersistentState state = stores.Read(new PersistentState(head.HardState, snapshot, head.LogBase, stream.Entries()));

            // A store verifies only what is read.
            state.Snapshot?.Documents?.View.Write(Stream.Null);
            return new StoredNode(stream.Name, head.Owner, state, null) { Life = head.Life };
        }
        catch (StorageDamagedException damage)
        {
            return new StoredNode(stream.Name, stream.Head.Owner, null, damage.Message);
        }
    }
}

/// <summary>The disk of a node in a directory.</summary>
/// <param name="Name">The group and the node: <c>default/n1</c>.</param>
/// <param name="Owner">The node's <see cref="NodeId.Incarnation"/>.</param>
/// <param name="State">The content; null if it is damaged.</param>
/// <param name="Damage">What is damaged, or null.</param>
internal sealed record StoredNode(string Name, int Owner, PersistentState? State, string? Damage)
{
    internal long Life { get; init; }
}
