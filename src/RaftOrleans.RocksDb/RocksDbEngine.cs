using System.Collections.Concurrent;

namespace RaftOrleans.RocksDb;

/// <summary>Keeps each store as a RocksDB database in a directory of its own. The library loads this class by its name.</summary>
internal sealed class RocksDbEngine : IStateEngine, ISalvagingEngine
{
    /// <summary>While a reader opens a store, a compaction in the owner's process may delete files, which looks like damage.</summary>
    private const int ReadOnlyAttempts = 20;

    private const long InspectionCacheBytes = 1 << 20;

    private readonly ConcurrentDictionary<RocksDbStore, bool> _open = new();
    private readonly string _directory;
    private readonly bool _isReadOnly;
    private readonly SharedResources _shared;
    private readonly CallGate _gate;

    /// <exception cref="PlatformNotSupportedException">The native library cannot be loaded.</exception>
    public RocksDbEngine(EngineSetup setup)
    {
        NativeLoader.Require();
        (_directory, _isReadOnly) = (Path.GetFullPath(setup.Directory), setup.IsReadOnly);
        _shared = new SharedResources(setup.MemoryBytes);
        _gate = new CallGate($"The engine of {_directory}", CloseStores);
    }

    /// <summary>Whether a flush appends to the manifest. A new one replaces the file CURRENT, which checks and readers open.</summary>
    /// <remarks>Windows refuses to replace an open file, and RocksDB tries only once, so the flush would fail.</remarks>
    public bool KeepsManifest { get; init; } = OperatingSystem.IsWindows();

    public IReadOnlyList<string> List() => Status.OfFiles<IReadOnlyList<string>>(() =>
    {
        try
        {
            return [.. new DirectoryInfo(_directory).EnumerateDirectories().Select(static store => store.Name).Where(IsName).Order(StringComparer.Ordinal)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    });

    public IStateStore Create()
    {
        using CallGate.Call call = EnterToChange();
        string path = PathOf(Guid.NewGuid().ToString("N"));
        return Status.OfFiles(() =>
        {
            PrivateDirectory.CreateInside(Path.GetDirectoryName(_directory)!, path);
            try
            {
                return Open(path, _shared.Options, StoreOptions.New, isReadOnly: false);
            }
            catch (IOException)
            {
                // Otherwise each attempt on a full disk would leave a directory.
                DiskSync.DeleteDirectory(path, recursive: true);
                throw;
            }
        });
    }

    public IStateStore Open(string name)
    {
        using CallGate.Call call = _gate.Enter();
        string path = PathOf(name);
        return OpenExisting(path, _shared.Options, _isReadOnly ? StoreOptions.ReadOnly : StoreOptions.Existing, _isReadOnly);
    }

    public IStateStore Inspect(string name)
    {
        using CallGate.Call call = _gate.Enter();
        string path = PathOf(name);
        return FindWriter(name) is { } writer ? writer.WithoutDeletions(() => OpenUncached(path)) : OpenUncached(path);
    }

    public IStoreRemains Salvage(string name, Func<string, Stream> open)
    {
        using CallGate.Call call = _gate.Enter();
        return new SalvagedStore(PathOf(name), ListTables(PathOf(name)), open);
    }

    public void Delete(string name)
    {
        using CallGate.Call call = EnterToChange();
        string path = PathOf(name);
        if (FindWriter(name) is not null)
        {
            throw new IOException($"The store {path} cannot be deleted, because it is open");
        }

        if (Directory.Exists(path))
        {
            Status.OfFiles(() =>
            {
                DiskSync.DeleteDirectory(path, recursive: true);
                return true;
            });
        }
    }

    /// <summary>Also closes the stores that are still open.</summary>
    public void Dispose() => _gate.Close();

    private static bool IsName(string name) => name.Length == 32 && name.All(char.IsAsciiHexDigitLower);

    private string PathOf(string name) =>
        IsName(name) ? Path.Combine(_directory, name) : throw new StorageDamagedException($"{_directory} has no store '{name}'");

    private CallGate.Call EnterToChange() => _isReadOnly ? throw new IOException($"{_directory} is open only for reading") : _gate.Enter();

    private RocksDbStore? FindWriter(string name) => _open.Keys.FirstOrDefault(store => store.Name == name && !store.IsReadOnly);

    /// <returns>None if the manifest cannot be read.</returns>
    private string[] ListTables(string path)
    {
        try
        {
            using RocksDbStore store = Open(path, _shared.Options, StoreOptions.Listing, isReadOnly: true);
            return store.ListTables();
        }
        catch (Exception failure) when (failure is IOException or StorageDamagedException)
        {
            return [];
        }
    }

    private RocksDbStore OpenUncached(string path)
    {
        nint basis = Native.CreateOptions();
        SharedResources.SetCache(basis, InspectionCacheBytes);
        try
        {
            // Not with direct reads: RocksDB can then divide by a block size of zero, which ends the process.
            return OpenExisting(path, basis, StoreOptions.ReadOnly, isReadOnly: true);
        }
        finally
        {
            Native.DestroyOptions(basis);
        }
    }

    private RocksDbStore OpenExisting(string path, nint basis, string settings, bool isReadOnly)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                // RocksDB would create the directory of a missing store.
                StoreFiles.CheckManifest(path);
                return Open(path, basis, settings, isReadOnly);
            }
            catch (StorageDamagedException) when (_isReadOnly && attempt < ReadOnlyAttempts)
            {
                // The next attempt reads the new list of files.
            }
        }
    }

    private RocksDbStore Open(string path, nint basis, string settings, bool isReadOnly)
    {
        (nint options, nint database, nint error) = (Native.CreateOptions(), 0, 0);
        settings += KeepsManifest ? $"{StoreOptions.ManifestSize}={StoreOptions.LastingManifest};" : "";
        Native.ParseOptions(basis, settings, options, ref error);
        if (error == 0)
        {
            database = isReadOnly ? Native.OpenReadOnly(options, path, refusesLog: 0, ref error) : Native.Open(options, path, ref error);
        }

        Native.DestroyOptions(options);
        Status.Check(error, path);
        if (!isReadOnly)
        {
            StoreFiles.ShareLock(path);
        }

        RocksDbStore store = new(path, database, isReadOnly, _shared, closed => _open.TryRemove(closed, out _))
        {
            KeepsManifest = KeepsManifest,
        };
        _open[store] = true;
        try
        {
            // RocksDB itself opens only some of the files now.
            store.CheckFiles();
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    private void CloseStores()
    {
        foreach (RocksDbStore store in _open.Keys)
        {
            store.Dispose();
        }

        _shared.Dispose();
    }
}
