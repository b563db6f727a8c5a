using System.Security.Cryptography;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>Lets browsers load the reports and runs that pages offer.</summary>
/// <remarks>
/// A file lives as long as the result that holds it, so one user's files never push out those that another's page shows. It also lives
/// for <see cref="Grace"/> after it was last offered or loaded, for a tab that outlasts its page.
/// </remarks>
public sealed class KeptFiles(TimeProvider? time = null)
{
    internal const string Folder = "/dashboard/files";

    /// <summary>The maximum for all files in their grace period. Beyond it, the oldest lose that period.</summary>
    internal const long MaxGraceBytes = 64 << 20;

    internal static readonly TimeSpan Grace = TimeSpan.FromHours(1);

    /// <summary>Counted for each file, so that the number of small ones is bounded too.</summary>
    private const int MinBytes = 16 << 10;

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly Lock _lock = new();
    private readonly List<WeakReference<KeptFile>> _files = [];

    /// <summary>The end of each grace period, the earliest first.</summary>
    private readonly OrderedDictionary<KeptFile, DateTimeOffset> _recent = [];
    private long _recentBytes;

    /// <inheritdoc cref="Keep(string, long, Func{string})"/>
    public KeptFile Keep(string name, string content) => Keep(name, content.Length * sizeof(char), () => content);

    /// <inheritdoc cref="KeptFile" path="/param"/>
    /// <param name="bytes">Roughly how much memory <paramref name="make"/> holds.</param>
    /// <returns>The file, which the caller must hold while it shows its address.</returns>
    public KeptFile Keep(string name, long bytes, Func<string> make)
    {
        KeptFile file = new(name, make) { Bytes = Math.Max(bytes, MinBytes), Offered = Renew };
        lock (_lock)
        {
            _files.RemoveAll(static one => !one.TryGetTarget(out _));
            _files.Add(new WeakReference<KeptFile>(file));
            Renew(file);
        }

        return file;
    }

    /// <summary>Null for a file that no page offers any more.</summary>
    internal KeptFile? Find(string key)
    {
        lock (_lock)
        {
            KeptFile? found = _files.Select(static one => one.TryGetTarget(out KeptFile? file) ? file : null)
                .FirstOrDefault(file => file?.Key == key);
            if (found is not null)
            {
                Renew(found);
            }

            return found;
        }
    }

    private void Renew(KeptFile file)
    {
        DateTimeOffset now = _time.GetUtcNow();
        lock (_lock)
        {
            if (!_recent.Remove(file))
            {
                _recentBytes += file.Bytes;
            }

            _recent.Add(file, now + Grace);
            while (_recent.Count > 0 && _recent.GetAt(0) is var (oldest, end) && (end <= now || _recentBytes > MaxGraceBytes))
            {
                _recent.RemoveAt(0);
                _recentBytes -= oldest.Bytes;
            }
        }
    }
}

/// <summary>A file that a browser can load.</summary>
/// <param name="name">Its name when it is saved; the extension tells its type.</param>
/// <param name="make">Makes the content on request.</param>
public sealed class KeptFile(string name, Func<string> make)
{
    private readonly Lock _lock = new();

    /// <summary>The latest content, while a browser waits for it: a report may have megabytes.</summary>
    private WeakReference<Task<string>>? _latest;

    public string Name => name;

    /// <summary>Relative to the base of the pages. Reading it begins a new grace period.</summary>
    public string Address
    {
        get
        {
            Offered?.Invoke(this);
            return $".{KeptFiles.Folder}/{Key}/{Uri.EscapeDataString(name)}";
        }
    }

    internal long Bytes { get; init; }

    internal Action<KeptFile>? Offered { get; init; }

    internal string Key { get; } = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));

    /// <summary>Makes the content, once for all browsers that wait for it.</summary>
    public Task<string> MakeAsync()
    {
        lock (_lock)
        {
            if (_latest?.TryGetTarget(out Task<string>? latest) != true || latest!.IsFaulted)
            {
                latest = OwnThread.RunAsync(make);
                _latest = new WeakReference<Task<string>>(latest);
            }

            return latest;
        }
    }
}
