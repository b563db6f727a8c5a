namespace RaftOrleans.Storage;

/// <summary>The stores of one life of a node, or of one build of a restore. Any thread may call it.</summary>
/// <param name="isScratch">Whether its stores stay until it is disposed, although no snapshot file names them.</param>
internal sealed class StateHome(StateStores stores, bool isScratch) : IStateHome, IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<OpenStore> _pinned = [];
    private bool _isDisposed;
    private volatile StoredDocuments? _latest;

    public bool IsOpen => _latest is not null || stores.IsInUse;

    public long LogBytes => stores.LogBytes;

    /// <summary>Is told on any thread that the store of the node has failed. The node must stop.</summary>
    public Action<Exception>? Failed { get; set; }

    /// <summary>The node's documents on the disk; null before its first snapshot.</summary>
    public StoredDocuments? Latest => _latest;

    public SnapshotIntake Begin()
    {
        OpenStore store = stores.Create(this);
        lock (_gate)
        {
            if (isScratch && !_isDisposed)
            {
                store.Pin();
                _pinned.Add(store);
            }
        }

        return new StoreIntake(store, this);
    }

    /// <summary>Takes a store from its earlier writer.</summary>
    /// <returns>What it holds.</returns>
    public Snapshot Take(OpenStore store)
    {
        lock (store)
        {
            store.Owner = this;
        }

        return Noted(StoredDocuments.SnapshotIn(store, this));
    }

    /// <summary>Makes a snapshot durable: its changes in the store that it comes from, or else all of it in a new one.</summary>
    /// <param name="write">Writes the small snapshot that names the store, which the node's disk keeps instead.</param>
    public T Save<T>(Snapshot snapshot, Func<Snapshot, T> write)
    {
        Snapshot saved = Noted(snapshot.Documents is (var sessions, { Stored: StoredDocuments own } view) && own.Home == this
            ? Continue(own, snapshot, sessions, view)
            : Copy(snapshot));
        StoredDocuments stored = StoredIn(saved);
        snapshot.Documents?.View.MoveTo(stored);

        // A sweep that has not seen the pin has closed the store, and then the file must not name it.
        stored.Store.Pin();
        try
        {
            return write(stores.Holds(stored.Store) ? StoreReference.To(stored.Store.Name, snapshot) : throw new IOException($"the store {stored.Store.Name} is closed"));
        }
        finally
        {
            stored.Store.Unpin(isNeeded: true);
        }
    }

    /// <exception cref="StorageTakenException">A later life of the node has the store.</exception>
    public void Commit(OpenStore store, bool isDurable, Action<IStoreBatch> fill)
    {
        lock (store)
        {
            _ = store.Owner != this ? throw new StorageTakenException($"another owner has opened the store {store.Name}") : store.Use(own =>
            {
                stores.RequireOwnFiles();
                own.Write(fill);
                if (isDurable)
                {
                    own.Flush();
                }

                return true;
            });
        }
    }

    public void OnFailed(OpenStore store, Exception failure)
    {
        if (store == _latest?.Store)
        {
            Failed?.Invoke(failure);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _pinned.ForEach(static store => store.Unpin(isNeeded: false));
            _pinned.Clear();
        }
    }

    private static StoredDocuments StoredIn(Snapshot saved) => (StoredDocuments)saved.Documents!.Value.View.Stored!;

    /// <summary>Documents, sessions and the position change in one batch, so a crash leaves the last snapshot or this one.</summary>
    private Snapshot Continue(StoredDocuments own, Snapshot snapshot, ReadOnlyMemory<byte> sessions, DocumentView view)
    {
        if (snapshot.Last.Index == own.Index)
        {
            return snapshot;
        }

        Commit(own.Store, isDurable: true, batch =>
        {
            StoredDocuments.PutAll(batch, view.Changes);
            StoredDocuments.PutHead(batch, snapshot, view.Totals, sessions);
        });
        return StoredDocuments.SnapshotIn(own.Store, this) is var saved && saved.Last == snapshot.Last
            ? saved
            : throw new StorageTakenException($"another owner has written to the store {own.Store.Name}");
    }

    private Snapshot Copy(Snapshot snapshot)
    {
        using SnapshotIntake intake = Begin();
        snapshot.Write(intake);
        return intake.End(snapshot.Last, snapshot.Membership, snapshot.MembershipIndex);
    }

    /// <summary>The node's own snapshot may be saved after a later one of its leader.</summary>
    private Snapshot Noted(Snapshot saved)
    {
        lock (_gate)
        {
            _latest = StoredIn(saved) is var stored && stored.Index >= (_latest?.Index ?? 0) ? stored : _latest;
        }

        return saved;
    }
}
