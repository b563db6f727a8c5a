using RaftOrleans.Storage;

namespace RaftOrleans.Simulation;

/// <summary>
/// A directory in memory that ends at any of its calls. After a loss of power it holds what a disk may hold: any sectors of what was not
/// synchronised, and the first few changes of names. If only the process ends, it holds everything that was written, still not
/// synchronised.
/// </summary>
internal sealed class CrashingFiles : IStorageFiles
{
    private const int Sector = 512;

    private readonly SortedDictionary<string, Content> _names;
    private readonly List<Action<SortedDictionary<string, Content>>> _unsyncedNames;
    private SortedDictionary<string, Content> _durableNames;
    private bool _hasEnded;

    public CrashingFiles()
        : this(new(StringComparer.Ordinal), new(StringComparer.Ordinal), [])
    {
    }

    private CrashingFiles(
        SortedDictionary<string, Content> names,
        SortedDictionary<string, Content> durableNames,
        List<Action<SortedDictionary<string, Content>>> unsyncedNames)
    {
        _names = names;
        _durableNames = durableNames;
        _unsyncedNames = unsyncedNames;
    }

    /// <summary>The number of changing calls that still return; null for all.</summary>
    public int? CallsLeft { get; set; }

    /// <summary>Whether the failing call takes effect.</summary>
    public bool LastCallTakesEffect { get; set; }

    /// <summary>Whether only one call fails, as with a disk that was full for a while.</summary>
    public bool GoesOn { get; set; }

    /// <summary>The number of changing calls so far.</summary>
    public int Calls { get; private set; }

    public long WrittenBytes { get; private set; }

    public string Path => "crashing";

    /// <summary>The disk after a loss of power.</summary>
    public CrashingFiles AfterPowerLoss(DeterministicRandom random)
    {
        SortedDictionary<string, Content> names = Copy(_durableNames);
        int changes = random.NextInt32(_unsyncedNames.Count + 1);
        foreach (Action<SortedDictionary<string, Content>> change in _unsyncedNames.Take(changes))
        {
            change(names);
        }

        foreach (string name in names.Keys.ToList())
        {
            names[name] = names[name].AfterPowerLoss(random);
        }

        return new CrashingFiles(names, Copy(names), []);
    }

    /// <summary>The files after the end of the process.</summary>
    public CrashingFiles AfterKill() => new(Copy(_names), Copy(_durableNames), [.. _unsyncedNames]);

    /// <summary>A copy with one byte changed.</summary>
    public CrashingFiles WithChangedByte(string name, long offset, byte difference) => With(name, bytes =>
    {
        bytes[offset] ^= difference;
        return bytes;
    });

    /// <summary>A copy with one file changed.</summary>
    public CrashingFiles With(string name, Func<byte[], byte[]> change)
    {
        SortedDictionary<string, Content> names = Copy(_names);
        names[name] = new Content(change([.. _names[name].Bytes]));
        return new CrashingFiles(names, Copy(names), []);
    }

    /// <summary>A copy without a file.</summary>
    public CrashingFiles Without(string name)
    {
        SortedDictionary<string, Content> names = Copy(_names);
        names.Remove(name);
        return new CrashingFiles(names, Copy(names), []);
    }

    public IReadOnlyList<string> List() => [.. _names.Keys];

    public byte[] Read(string name) => _names.TryGetValue(name, out Content? content) ? [.. content.Bytes] : throw new FileNotFoundException(name);

    public IStorageFile Open(string name)
    {
        if (!_names.TryGetValue(name, out Content? content))
        {
            content = new Content([]);
            Change(names => names[name] = content);
        }

        return new OpenFile(this, content);
    }

    public void Truncate(string name, long length) => Sync(_names[name], content => content.Truncate((int)length));

    public void Rename(string name, string newName) => Change(names =>
    {
        if (names.Remove(name, out Content? content))
        {
            names[newName] = content;
        }
    });

    public void Delete(string name) => Change(names => names.Remove(name));

    public void SyncNames() => Call(() =>
    {
        _durableNames = Copy(_names);
        _unsyncedNames.Clear();
    });

    public void Dispose()
    {
    }

    private static SortedDictionary<string, Content> Copy(SortedDictionary<string, Content> names) => new(names, StringComparer.Ordinal);

    private void Change(Action<SortedDictionary<string, Content>> change) => Call(() =>
    {
        change(_names);
        _unsyncedNames.Add(change);
    });

    /// <summary>
    /// As on Linux, data stays readable after a failed synchronisation, and the next synchronisation succeeds without writing it.
    /// </summary>
    private void Sync(Content content, Action<Content> effect)
    {
        try
        {
            Call(() => effect(content));
        }
        catch (IOException)
        {
            if (!_hasEnded)
            {
                content.ForgetUnsynced();
            }

            throw;
        }
    }

    private void Call(Action effect)
    {
        if (_hasEnded)
        {
            throw new IOException("it has ended");
        }

        Calls++;
        if (CallsLeft-- == 0)
        {
            _hasEnded = !GoesOn;
            CallsLeft = null;
            if (LastCallTakesEffect)
            {
                effect();
            }

            throw new IOException("it ends here");
        }

        effect();
    }

    /// <summary>A file with its readable content, and what a loss of power leaves of it.</summary>
    private sealed class Content(byte[] durable)
    {
        private readonly List<(long Offset, byte[] Bytes)> _unsynced = [];
        private readonly List<(long Offset, byte[] Bytes)> _written = [];
        private byte[] _durable = durable;

        /// <summary>The readable content without the latest writes.</summary>
        private byte[] _bytes = durable;

        public byte[] Bytes
        {
            get
            {
                if (_written.Count > 0)
                {
                    _bytes = Apply(_bytes, _written);
                    _written.Clear();
                }

                return _bytes;
            }
        }

        public void Write(long offset, byte[] bytes)
        {
            _unsynced.Add((offset, bytes));
            _written.Add((offset, bytes));
        }

        public void Sync()
        {
            _durable = Apply(_durable, _unsynced);
            _unsynced.Clear();
        }

        public void Truncate(int length)
        {
            Sync();
            (_bytes, _durable) = (Bytes[..length], _durable[..Math.Min(length, _durable.Length)]);
        }

        public void ForgetUnsynced() => _unsynced.Clear();

        public Content AfterPowerLoss(DeterministicRandom random) =>
            new(Apply(_durable, [.. _unsynced.SelectMany(SectorsOf).Where(_ => random.Chance(0.5))]));

        private static IEnumerable<(long Offset, byte[] Bytes)> SectorsOf((long Offset, byte[] Bytes) write)
        {
            for (int at = 0; at < write.Bytes.Length;)
            {
                int length = Math.Min(write.Bytes.Length - at, Sector - (int)((write.Offset + at) % Sector));
                yield return (write.Offset + at, write.Bytes[at..(at + length)]);
                at += length;
            }
        }

        private static byte[] Apply(byte[] to, List<(long Offset, byte[] Bytes)> writes)
        {
            byte[] bytes = new byte[writes.Select(write => write.Offset + write.Bytes.Length).Append(to.Length).Max()];
            to.CopyTo(bytes, 0);
            foreach ((long offset, byte[] written) in writes)
            {
                written.CopyTo(bytes, offset);
            }

            return bytes;
        }
    }

    private sealed class OpenFile(CrashingFiles files, Content content) : IStorageFile
    {
        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            files.WrittenBytes += bytes.Length;
            byte[] copy = [.. bytes];
            files.Call(() => content.Write(offset, copy));
        }

        public void Sync() => files.Sync(content, static content => content.Sync());

        public void Dispose()
        {
        }
    }
}
