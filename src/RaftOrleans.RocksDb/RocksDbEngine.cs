using System.Collections.Concurrent;

namespace RaftOrleans.RocksDb;

/// <summary>Keeps each store as a RocksDB database in a directory of its own. The library loads this class by its name.</summary>
internal sealed class RocksDbEngine : IStateEngine
{
    /// <summary>While a reader opens a store, a compaction in the owner's process may delete files, which looks like damage.</summary>
    private const int ReadOnlyAttempts = 5;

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
            PrivateDirectory.Create(path);
            try
            {
                return Open(path, StoreOptions.New);
            }
            catch (IOException)
            {
                // Otherwise each attempt on a full disk would leave a directory.
                Directory.Delete(path, recursive: true);
                throw;
            }
        });
    }

    public IStateStore Open(string name)
    {
        using CallGate.Call call = _gate.Enter();
        string path = PathOf(name);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                // RocksDB would create the directory of a missing store.
                StoreFiles.CheckManifest(path);
                return Open(path, _isReadOnly ? StoreOptions.ReadOnly : StoreOptions.Existing);
            }
            catch (StorageDamagedException) when (_isReadOnly && attempt < ReadOnlyAttempts)
            {
                // The next attempt reads the new list of files.
            }
        }
    }

    public void Delete(string name)
    {
        using CallGate.Call call = EnterToChange();
        string path = PathOf(name);
        if (_open.Keys.Any(store => store.Name == name))
        {
            throw new IOException($"The store {path} cannot be deleted, because it is open");
        }

        if (Directory.Exists(path))
        {
            Status.OfFiles(() =>
            {
                Directory.Delete(path, recursive: true);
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

    private RocksDbStore Open(string path, string settings)
    {
        (nint options, nint database, nint error) = (Native.CreateOptions(), 0, 0);
        Native.ParseOptions(_shared.Options, settings, options, ref error);
        if (error == 0)
        {
            database = _isReadOnly ? Native.OpenReadOnly(options, path, refusesLog: 0, ref error) : Native.Open(options, path, ref error);
        }

        Native.DestroyOptions(options);
        Status.Check(error, path);
        RocksDbStore store = new(path, database, _isReadOnly, _shared, closed => _open.TryRemove(closed, out _));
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
