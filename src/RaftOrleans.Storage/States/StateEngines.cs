using System.Reflection;

namespace RaftOrleans.Storage;

/// <summary>Finds the engine and the stores of a data directory. The engine has native code, so it is in a package that only some applications have.</summary>
internal static class StateEngines
{
    public const string Package = "RaftOrleans.RocksDb";

    private const string DirectoryPrefix = "states-";

    /// <summary>Its name has the identity of the log, so that no other log takes these stores for leftovers of its own.</summary>
    public static string DirectoryOf(string data, Guid log) => Path.Combine(data, $"{DirectoryPrefix}{log:N}");

    /// <summary>The log that a directory of stores belongs to; empty if an operator has named it.</summary>
    public static Guid? LogOf(string directory) =>
        Guid.TryParseExact(Path.GetFileName(directory)[DirectoryPrefix.Length..], "N", out Guid log) ? log : Guid.Empty;

    /// <summary>The directories with the stores of other logs.</summary>
    public static string[] FindOthers(string data, Guid log) => [.. AllIn(data).Where(directory => directory != DirectoryOf(data, log) && HasStores(directory))];

    /// <summary>The stores of all logs in a data directory, in order.</summary>
    public static IEnumerable<string> StoresIn(string data) => AllIn(data).SelectMany(Directory.GetDirectories)
        .Where(static store => Guid.TryParseExact(Path.GetFileName(store), "N", out _)).Order(StringComparer.Ordinal);

    public static bool HasStores(string directory) => Directory.Exists(directory) && Directory.EnumerateDirectories(directory).Any();

    /// <summary>Moves all stores into a subdirectory, to which their log is moving.</summary>
    public static void MoveAll(IStorageFiles files, string subdirectory)
    {
        foreach (string stores in AllIn(files.Path))
        {
            DiskSync.Move(stores, Path.Combine(files.Path, subdirectory, Path.GetFileName(stores)));
        }
    }

    /// <exception cref="NotSupportedException">The application lacks the package, or the package lacks the platform.</exception>
    public static IStateEngine Load(EngineSetup setup)
    {
        Type engine = Type.GetType($"{Package}.RocksDbEngine, {Package}")
            ?? throw new NotSupportedException($"states in RocksDB need the package {Package}, which this application does not have. Add it with: dotnet add package {Package}");
        return (IStateEngine)engine.GetConstructor([typeof(EngineSetup)])!.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [setup], culture: null);
    }

    public static string[] AllIn(string data) => Directory.Exists(data) ? Directory.GetDirectories(data, $"{DirectoryPrefix}*") : [];
}
