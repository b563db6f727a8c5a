namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>What a disk has after a power cut, and how many writes were acknowledged by then.</summary>
/// <remarks>Parents come first. A directory has no bytes.</remarks>
internal sealed record PowerCut(string Name, int Acknowledged, (string Path, byte[]? Bytes, DateTime Time)[] Entries)
{
    public void WriteTo(string root)
    {
        Directory.CreateDirectory(root);
        foreach ((string name, byte[]? bytes, DateTime time) in Entries)
        {
            string path = Path.Combine(root, name);
            if (bytes is null)
            {
                Directory.CreateDirectory(path);
                continue;
            }

            File.WriteAllBytes(path, bytes);
            File.SetLastWriteTimeUtc(path, time);
        }
    }

    public override string ToString() => $"{Name}: {string.Join(' ', Entries.Select(static entry => entry.Path))}";
}

/// <summary>Notes after each call in a directory what a power cut could leave: with none, all or some of the unsynced names.</summary>
internal sealed class PowerCuts : IDisposable
{
    private readonly WatchedDisk _disk;
    private readonly List<PowerCut> _cuts = [];
    private int _acknowledged;

    /// <summary>The present content of the directory is durable.</summary>
    public PowerCuts(string root, int seed) => _disk = new(root, seed, call => Cut($"{call}"));

    /// <summary>Counts a write, which must survive from now on.</summary>
    public void Acknowledge()
    {
        lock (_disk.Calls)
        {
            _acknowledged++;
            Cut("an acknowledgement");
        }
    }

    public PowerCut[] End()
    {
        Dispose();
        lock (_disk.Calls)
        {
            return [.. _cuts];
        }
    }

    public void Dispose() => _disk.Dispose();

    private void Cut(string step)
    {
        foreach (double share in (double[])[1, 0.5, 0])
        {
            PowerCut cut = _disk.Cut(step, share) with { Acknowledged = _acknowledged };
            if (!_cuts.Exists(other => other.Acknowledged == cut.Acknowledged && other.Entries.SequenceEqual(cut.Entries)))
            {
                _cuts.Add(cut);
            }
        }
    }
}
