namespace RaftOrleans.RocksDb;

/// <summary>An open RocksDB database. It writes no log of its own, so only a flush makes batches durable.</summary>
internal sealed class RocksDbStore : IStateStore
{
    /// <summary>The snapshots of the views that are not finalized yet. It is also their lock.</summary>
    private readonly HashSet<nint> _snapshots = [];
    private readonly string _path;
    private readonly nint _database;
    private readonly bool _isReadOnly;
    private readonly SharedResources _shared;
    private readonly CallGate _gate;

    public RocksDbStore(string path, nint database, bool isReadOnly, SharedResources shared, Action<RocksDbStore> closed)
    {
        (_path, _database, _isReadOnly, _shared) = (path, database, isReadOnly, shared);
        _gate = new CallGate($"The store {path}", () =>
        {
            foreach (nint snapshot in _snapshots)
            {
                Native.ReleaseSnapshot(database, snapshot);
            }

            Native.Close(database);
            closed(this);
        });
    }

    public string Name => Path.GetFileName(_path);

    public bool IsReadOnly => _isReadOnly;

    /// <inheritdoc cref="RocksDbEngine.KeepsManifest"/>
    public bool KeepsManifest { get; init; }

    internal int Views => _snapshots.Count;

    public void Write(Action<IStoreBatch> fill)
    {
        using CallGate.Call call = _isReadOnly ? throw new IOException($"The store {_path} is open only for reading") : _gate.Enter();
        Backlog.WaitUntilShort(_path, _database);
        _shared.WriterSlots.Wait();
        try
        {
            using (Batch batch = new())
            {
                fill(batch);
                Status.Check(batch.WriteTo(_database), _path);
            }

            // Each writer that exceeds the budget frees its own share, before the next one gets the slot.
            if (_shared.AreBuffersFull)
            {
                Flush();
            }
        }
        finally
        {
            _shared.WriterSlots.Release();
        }
    }

    public void Flush()
    {
        using CallGate.Call call = _gate.Enter();
        (nint options, nint error) = (Native.CreateFlushOptions(), 0);
        Native.Flush(_database, options, ref error);
        Native.DestroyFlushOptions(options);
        SharedResources.ReturnFreeMemory();
        Status.Check(error, _path);
    }

    public IStoreView View()
    {
        using CallGate.Call call = _gate.Enter();
        nint snapshot = Native.CreateSnapshot(_database);
        lock (_snapshots)
        {
            _snapshots.Add(snapshot);
        }

        return new StoreView(this, snapshot);
    }

    public void CheckFiles()
    {
        using CallGate.Call call = _gate.Enter();

        // A reader has all its files open, and the owner may have deleted them since.
        if (!_isReadOnly)
        {
            StoreFiles.CheckManifest(_path);
            StoreFiles.CheckTables(_path, _database);
        }
    }

    public void Relist()
    {
        using CallGate.Call call = _gate.Enter();
        StoreFiles.CheckTables(_path, _database);
        LimitManifest(StoreOptions.NewManifestEachTime);
        try
        {
            // A flush needs a change. No store has this key.
            Write(static batch => batch.Remove([0xFF, 0xFF]));
            Flush();
        }
        finally
        {
            LimitManifest(StoreOptions.LastingManifest);
        }
    }

    public long MeasureFiles()
    {
        using CallGate.Call call = _gate.Enter();
        return StoreFiles.ListTables(_database).Sum(static table => table.Bytes);
    }

    public string[] ListTables()
    {
        using CallGate.Call call = _gate.Enter();
        return Array.ConvertAll(StoreFiles.ListTables(_database), static table => table.Name);
    }

    public void Compact()
    {
        using CallGate.Call call = _gate.Enter();
        Native.Compact(_database, first: 0, firstLength: 0, last: 0, lastLength: 0);
    }

    /// <summary>Keeps all files while a reader opens them, so that a compaction does not look like damage.</summary>
    public T WithoutDeletions<T>(Func<T> open)
    {
        using CallGate.Call call = _gate.Enter();
        nint error = 0;
        Native.PauseDeletions(_database, ref error);
        Status.Check(error, _path);
        try
        {
            return open();
        }
        finally
        {
            Native.ResumeDeletions(_database, ref error);
            Status.Check(error, _path);
        }
    }

    /// <summary>A write that waits for compactions fails instead of delaying the close.</summary>
    public void Dispose() => _gate.Close(hurry: () => Native.CancelBackgroundWork(_database, waits: 0));

    private void LimitManifest(string bytes)
    {
        if (KeepsManifest)
        {
            nint error = 0;
            Native.ChangeOptions(_database, 1, [StoreOptions.ManifestSize], [bytes], ref error);
            Status.Check(error, _path);
        }
    }

    private void Release(nint snapshot)
    {
        // Otherwise the close releases it.
        if (_gate.TryEnter(out CallGate.Call call))
        {
            using (call)
            {
                lock (_snapshots)
                {
                    _snapshots.Remove(snapshot);
                }

                Native.ReleaseSnapshot(_database, snapshot);
            }
        }
    }

    private sealed unsafe class StoreView(RocksDbStore store, nint snapshot) : IStoreView
    {
        private volatile bool _isReleased;

#pragma warning disable MA0055 // The readers of a view are not counted, so only the collector knows when the last one is gone.
        ~StoreView()
#pragma warning restore MA0055
        {
            _isReleased = true;
            store.Release(snapshot);
        }

        public byte[]? Find(ReadOnlySpan<byte> key)
        {
            using CallGate.Call call = store._gate.Enter();
            (nint options, nint error) = (CreateOptions(fillsCache: true), 0);
            nint found = Native.Find(store._database, options, key, (nuint)key.Length, ref error);
            try
            {
                Status.Check(error, store._path);
                return found == 0 ? null : new ReadOnlySpan<byte>(Native.FoundValue(found, out nuint length), (int)length).ToArray();
            }
            finally
            {
                Native.DestroyFound(found);
                Native.DestroyReadOptions(options);
                GC.KeepAlive(this);
            }
        }

        public void Read(ReadOnlySpan<byte> from, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> visit)
        {
            using CallGate.Call call = store._gate.Enter();
            (nint options, nint error) = (CreateOptions(fillsCache: false), 0);
            nint iterator = Native.CreateIterator(store._database, options);
            try
            {
                Native.Seek(iterator, from, (nuint)from.Length);
                while (Native.IsValid(iterator) != 0 && visit(
                    new ReadOnlySpan<byte>(Native.Key(iterator, out nuint keyLength), (int)keyLength),
                    new ReadOnlySpan<byte>(Native.Value(iterator, out nuint valueLength), (int)valueLength)))
                {
                    Native.Next(iterator);
                }

                // An iterator that has failed looks like one at the end.
                Native.GetError(iterator, ref error);
                Status.Check(error, store._path);
            }
            finally
            {
                Native.DestroyIterator(iterator);
                Native.DestroyReadOptions(options);
                GC.KeepAlive(this);
            }
        }

        private nint CreateOptions(bool fillsCache)
        {
            // Only the finalizer of another object can get here so late.
            nint options = _isReleased ? throw new IOException($"A view of the store {store._path} was finalized") : Native.CreateReadOptions();
            Native.SetSnapshot(options, snapshot);
            Native.SetFillsCache(options, fillsCache ? (byte)1 : (byte)0);
            return options;
        }
    }
}
