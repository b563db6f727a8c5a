using System.Collections.Concurrent;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Follows the product's calls in a real directory, and knows what a power cut could leave.</summary>
/// <remarks>A file keeps the content of its last sync. A new name is atomic, and certain once its directories are synced.</remarks>
internal sealed class WatchedDisk : IDisposable
{
    private static readonly ConcurrentDictionary<string, WatchedDisk> ByRoot = new(StringComparer.Ordinal);

    private readonly string _root;
    private readonly Random _random;
    private readonly Action<DiskCall>? _afterCall;
    private readonly List<Change> _changes = [];
    private readonly byte[] _block = new byte[64 << 10];
    private Dictionary<string, Node> _live;

    /// <summary>The present content of the directory is durable. No silo may run in it yet.</summary>
    public WatchedDisk(string root, int seed, Action<DiskCall>? afterCall = null)
    {
        (_root, _random, _afterCall, _live) = (root, new(seed), afterCall, new() { [root] = new Node() });
        FindNew();
        _live.Keys.ToList().ForEach(Sync);
        ByRoot[root] = this;
        DiskSync.Watch = static call => ByRoot.FirstOrDefault(disk => IsIn(call.Path, disk.Key)).Value?.Begin(call);
    }

    /// <summary>Each call holds this lock.</summary>
    public Lock Calls { get; } = new();

    /// <summary>Each unsynced change of a name survives with the probability <paramref name="share"/>.</summary>
    public PowerCut Cut(string step, double share)
    {
        List<Change> names = [];
        lock (Calls)
        {
            foreach (Change change in _changes.Where(change => change.Unsynced.Count == 0 || _random.NextDouble() < share))
            {
                names.RemoveAll(other => other.Node == change.Node || other.Place == change.Place);
                names.Add(change);
            }

            return new($"after {step}, keeping {share} of the unsynced names", Acknowledged: 0, [.. Below(_live[_root], "")]);
        }

        IEnumerable<(string, byte[]?, DateTime)> Below(Node parent, string prefix) =>
            from one in names
            where one.Place?.Parent == parent
            let path = Path.Combine(prefix, one.Place!.Value.Name)
            from entry in Below(one.Node, path).Prepend((path, one.Node.WithZeros(), one.Node.Time))
            select entry;
    }

    public void Dispose() => ByRoot.TryRemove(KeyValuePair.Create(_root, this));

    private static bool IsIn(string path, string directory) => $"{path}/".StartsWith($"{directory}/", StringComparison.Ordinal);

    private Call Begin(DiskCall call)
    {
        Calls.Enter();
        FindNew();
        return new Call(this, call);
    }

    private void FindNew()
    {
        foreach (string path in Directory.GetFileSystemEntries(_root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            if (_live.TryAdd(path, new Node { Bytes = Directory.Exists(path) ? null : [] }))
            {
                _changes.Add(new(_live[path], (ParentOf(path), Path.GetFileName(path)), [ParentOf(path)]));
            }
        }
    }

    private Node ParentOf(string path) => _live[Path.GetDirectoryName(path)!];

    private void Note(DiskCall call)
    {
        if (!_live.TryGetValue(call.Path, out Node? node))
        {
            return;
        }

        if (call.IsSync)
        {
            Sync(call.Path);
        }
        else if (call.NewPath is { } target)
        {
            _changes.Add(new(node, (ParentOf(target), Path.GetFileName(target)), [ParentOf(call.Path), ParentOf(target)]));
            _live.Remove(target);
            _live = _live.ToDictionary(one => IsIn(one.Key, call.Path) ? target + one.Key[call.Path.Length..] : one.Key, one => one.Value);
            node.Bytes = node.WasHeld ? File.ReadAllBytes(target)[..node.Length] : node.Bytes;
        }
        else
        {
            _changes.Add(new(node, Place: null, [ParentOf(call.Path)]));
            _live = _live.Where(one => !IsIn(one.Key, call.Path)).ToDictionary();
        }

        _afterCall?.Invoke(call);
    }

    private void Sync(string path)
    {
        Node node = _live[path];
        _changes.ForEach(change => change.Unsynced.Remove(node));
        if (node.Bytes is not null)
        {
            // The writer of a backup lets no reader in, so the synced part is read when the file gets its name.
            node.WasHeld = path.EndsWith(WholeFile.PartialEnding, StringComparison.Ordinal);
            (node.Length, node.Time) = ((int)new FileInfo(path).Length, File.GetLastWriteTimeUtc(path));
            node.Bytes = node.WasHeld ? [] : Read(path);
        }
    }

    /// <summary>Skips the megabytes of zeros at the end of a log file, which would slow every write.</summary>
    private byte[] Read(string path)
    {
        using MemoryStream content = new();
        using Stream file = ReadableFile.OpenShared(path);
        bool isLog = SegmentStart.NumberOf(Path.GetFileName(path)) is not null;
        while (file.Read(_block) is > 0 and int count && (!isLog || _block.AsSpan(0, count).ContainsAnyExcept((byte)0)))
        {
            content.Write(_block, 0, count);
        }

        return content.ToArray();
    }

    private sealed class Node
    {
        public int Length { get; set; }

        public byte[]? Bytes { get; set; }

        public DateTime Time { get; set; } = DateTime.UnixEpoch;

        public bool WasHeld { get; set; }

        public byte[]? WithZeros() => Bytes = Bytes?.Length < Length ? [.. Bytes, .. new byte[Length - Bytes.Length]] : Bytes;
    }

    private sealed record Change(Node Node, (Node Parent, string Name)? Place, HashSet<Node> Unsynced);

    private sealed class Call(WatchedDisk owner, DiskCall call) : IDisposable
    {
        public void Dispose()
        {
            try
            {
                owner.Note(call);
            }
            finally
            {
                owner.Calls.Exit();
            }
        }
    }
}
