using System.Security.Cryptography;

namespace RaftOrleans.Web.Dashboard;

/// <summary>Keeps reports and runs that were made on pages, so that browsers can load them while the host runs.</summary>
public sealed class KeptFiles
{
    /// <summary>Most files that are kept, besides the lasting ones; the oldest go first.</summary>
    public const int Limit = 20;

    internal const string Folder = "/dashboard/files";

    private readonly Lock _lock = new();
    private readonly List<(string Key, KeptFile File)> _files = [];

    /// <returns>The address of the file, relative to the base of the pages.</returns>
    public string Keep(KeptFile file)
    {
        string key = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
        lock (_lock)
        {
            _files.Add((key, file));
            if (_files.Count(static one => !one.File.IsLasting) > Limit)
            {
                _files.RemoveAt(_files.FindIndex(static one => !one.File.IsLasting));
            }
        }

        return $".{Folder}/{key}/{Uri.EscapeDataString(file.Name)}";
    }

    /// <summary>Null for a file that is not kept any more.</summary>
    internal KeptFile? Find(string key)
    {
        lock (_lock)
        {
            return _files.Find(one => one.Key == key).File;
        }
    }
}

/// <summary>A file that a browser can load.</summary>
/// <param name="Name">Its name when it is saved; the extension tells its type.</param>
/// <param name="Make">Makes the content on request.</param>
public sealed record KeptFile(string Name, Func<string> Make)
{
    private readonly Lock _lock = new();

    /// <summary>The latest content, while a browser waits for it: a report may have megabytes.</summary>
    private WeakReference<Task<string>>? _latest;

    /// <summary>Whether it is kept as long as the host runs.</summary>
    public bool IsLasting { get; init; }

    /// <summary>Makes the content, once for all browsers that wait for it.</summary>
    public Task<string> MakeAsync()
    {
        lock (_lock)
        {
            if (_latest?.TryGetTarget(out Task<string>? latest) != true || latest!.IsFaulted)
            {
                latest = OwnThread.RunAsync(Make);
                _latest = new WeakReference<Task<string>>(latest);
            }

            return latest;
        }
    }
}
