namespace RaftOrleans.Storage;

/// <summary>The stores of one data directory, and the engine that its silo has chosen. Any thread may call it, and most calls may block.</summary>
/// <remarks>A store stays as long as a snapshot file names it. So it is set aside, recovered and deleted with the disk of its node.</remarks>
/// <param name="load">Is called when the first store is needed, with <see cref="MemoryBytes"/>.</param>
internal sealed class StateStores(Func<long, IStateEngine> load) : IDisposable
{
    /// <summary>A store that no file names may still be filled or read, so it stays until it was not used for so many sweeps.</summary>
    public const int IdleSweeps = 20;

    public const long MinMemoryBytes = 32 << 20;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, OpenStore> _open = new(StringComparer.Ordinal);
    private IStateEngine? _engine;
    private volatile int _owned;
    private bool _isClosed;

    /// <summary>For the engine. The entries that wait for snapshots take a part of this again; see <see cref="LogBytes"/>.</summary>
    public long MemoryBytes { get; set; } = MinMemoryBytes;

    /// <summary>Whether the documents of nodes go to the disk; false if the silo has chosen the memory engine.</summary>
    public bool IsInUse { get; set; }

    /// <summary>Says why no file must be written any more, or returns null.</summary>
    public Func<string?>? FindRefusal { get; init; }

    /// <summary>Replaces <see cref="LogBytes"/>, so that a search needs few entries.</summary>
    public long? FixedLogBytes { get; init; }

    /// <summary>All nodes share a quarter of the memory, but smaller snapshots would make too many files.</summary>
    public long LogBytes => FixedLogBytes ?? Math.Max(2 << 20, MemoryBytes / 4 / Math.Max(4, _owned));

    private IStateEngine Engine => _isClosed ? throw new IOException("the data directory is closed") : _engine ??= load(MemoryBytes);

    /// <summary>Loads the engine now, so that its absence shows at the start.</summary>
    public void Load() => Locked(() => Engine);

    public StateHome NewHome(bool isScratch = false) => new(this, isScratch);

    /// <summary>Gives a node what it starts with.</summary>
    /// <param name="disk">What its files hold.</param>
    /// <param name="home">Null if the node keeps its state in memory.</param>
    /// <returns>
    /// If the state is with the other engine, a write that moves it. The caller carries that out and opens the disk again. The old form counts until the write
    /// is durable.
    /// </returns>
    public (PersistentState State, StorageWrite? Move) Open(PersistentState disk, StateHome? home)
    {
        PersistentState state = Read(disk, home);
        bool isInStore = state.Snapshot != disk.Snapshot, isMisplaced = state.Snapshot is not null && isInStore != home is { IsOpen: true };
        return (state, isMisplaced ? new StorageWrite(1, state.HardState, state.Snapshot, null, 0, []) : null);
    }

    /// <summary>The content of a disk with the documents of the store that it names, if any.</summary>
    /// <param name="home">Becomes the owner of the store; null to read only.</param>
    /// <exception cref="StorageDamagedException">The store is missing, damaged, or older than the disk.</exception>
    public PersistentState Read(PersistentState disk, StateHome? home = null)
    {
        if (StoreReference.NameIn(disk.Snapshot) is not { } name)
        {
            return disk;
        }

        long needed = Math.Max(disk.Snapshot!.Last.Index, disk.LogBase.Index);
        OpenStore store = Find(name, needed);
        Snapshot stored = home?.Take(store) ?? StoredDocuments.SnapshotIn(store, home: null);
        RequireEntry(name, stored.Last.Index, needed);

        // A crash may leave the store ahead of the log, which does no harm: it has only committed entries.
        return disk with { Snapshot = stored, HardState = disk.PromisesBeside(stored.Last) };
    }

    public OpenStore Create(StateHome owner)
    {
        RequireOwnFiles();
        lock (_gate)
        {
            OpenStore store = new(Engine.Create()) { Owner = owner };
            return _open[store.Name] = store;
        }
    }

    /// <summary>Whether a store is still open. It waits for a sweep that is running.</summary>
    public bool Holds(OpenStore store)
    {
        lock (_gate)
        {
            return _open.GetValueOrDefault(store.Name) == store;
        }
    }

    public void RequireOwnFiles()
    {
        if (FindRefusal?.Invoke() is { } refusal)
        {
            throw new IOException(refusal);
        }
    }

    /// <summary>Deletes the stores that no snapshot file names, unless they were used lately.</summary>
    /// <param name="findNamed">Gives the stores that files name; null if a file cannot be read, which might name any.</param>
    public void Sweep(Func<IReadOnlySet<string>?> findNamed)
    {
        RequireOwnFiles();
        OpenStore[] open = All();
        Array.ForEach(open, static store => store.Age());
        _owned = open.Count(static store => store.Owner?.Latest?.Store == store);

        // A file is written while its store is pinned. So a store that is idle before and after the look at the files has got none meanwhile.
        string[] unused = Locked(() => Engine.List().Where(IsIdle).ToArray());
        foreach (string name in findNamed() is { } named ? unused.Except(named) : [])
        {
            lock (_gate)
            {
                if (IsIdle(name))
                {
                    _open.Remove(name, out OpenStore? store);
                    store?.Close();
                    Engine.Delete(name);
                }
            }
        }

        bool IsIdle(string name) => _open.GetValueOrDefault(name)?.IsIdle() != false;
    }

    /// <summary>See <see cref="IStateEngine.Inspect"/>. The caller disposes it.</summary>
    /// <param name="needed">The entry that it must include.</param>
    public IStateStore Inspect(string name, long needed)
    {
        IStateStore files = Locked(() => Engine).Inspect(name);
        try
        {
            RequireEntry(name, StoredDocuments.IndexIn(files), needed);
            return files;
        }
        catch
        {
            files.Dispose();
            throw;
        }
    }

    /// <summary>Lets a damaged store that is closed be opened again.</summary>
    public void Forgive(OpenStore store) => Locked(() => Holds(store) && _open.Remove(store.Name));

    /// <summary>The stores that this process has opened, by name.</summary>
    public OpenStore[] All() => Locked(() => _open.Values.ToArray());

    /// <summary>Closes all stores. Calls on them fail from then on.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _open.Values.ToList().ForEach(static store => store.Close());
            _open.Clear();
            _engine?.Dispose();
            _engine = null;
        }
    }

    private static void RequireEntry(string name, long last, long needed)
    {
        if (last < needed)
        {
            throw new StorageDamagedException(
                $"the store {name} ends with entry {last}, and the log needs it up to entry {needed}. It may be an older copy");
        }
    }

    private T Locked<T>(Func<T> work)
    {
        lock (_gate)
        {
            return work();
        }
    }

    /// <summary>A store that has failed is opened again. A damaged one waits for <see cref="StoreVerifier.Recheck"/>.</summary>
    private OpenStore Find(string name, long needed)
    {
        RequireOwnFiles();
        lock (_gate)
        {
            OpenStore? known = _open.GetValueOrDefault(name);
            if (known is { Failure: null or StorageDamagedException })
            {
                return known.Failure is { } damage ? throw known.Fail(damage) : known;
            }

            known?.Close();
            _open.Remove(name);

            // The engine would take a short list of files for a crash, and delete the others.
            Inspect(name, needed).Dispose();
            return _open[name] = new OpenStore(Engine.Open(name));
        }
    }
}
