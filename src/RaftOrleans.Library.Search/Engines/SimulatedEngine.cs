using System.Collections.Immutable;
using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>An engine whose files are in memory. Disposing it is a crash, after which the next process uses it again.</summary>
internal sealed class SimulatedEngine(DeterministicRandom random, StorageDuties duties) : IStateEngine
{
    private static readonly ImmutableSortedSet<Pair> Empty =
        ImmutableSortedSet.Create<Pair>(Comparer<Pair>.Create(static (one, other) => one.Key.AsSpan().SequenceCompareTo(other.Key)));

    private readonly DeterministicRandom _random = random;
    private readonly StorageDuties _duties = duties;
    private readonly SortedDictionary<string, Files> _stores = new(StringComparer.Ordinal);
    private int _created;

    /// <summary>Whether flushes and new stores fail.</summary>
    public bool IsFull { get; set; }

    /// <summary>How many more calls of <see cref="Step"/> the process survives; null for all.</summary>
    public int? StepsLeft { get; set; }

    /// <summary>Called when the process crashes in a step. The caller of that step then gets an <see cref="IOException"/>.</summary>
    public Action? Crashed { get; init; }

    /// <summary>Called before each call that would block a real engine.</summary>
    public Action? Blocks { get; init; }

    /// <summary>Called before a store is deleted.</summary>
    public Action<string>? Deleting { get; init; }

    /// <summary>Called when an open store is read although it has reported damage.</summary>
    public Action<string>? ReadAfterDamage { get; init; }

    public IReadOnlyList<string> List() => [.. _stores.Keys];

    public IStateStore Create()
    {
        RequireRoom();
        string name = FormattableString.Invariant($"store-{++_created}");
        _stores[name] = new Files(Empty);
        Step();
        return Open(name);
    }

    public IStateStore Open(string name)
    {
        Blocks?.Invoke();
        return _stores.GetValueOrDefault(name) is { IsLost: false } files
            ? Closed(name).Open = new Store(this, name, files)
            : throw new StorageDamagedException($"the store {name} is missing");
    }

    public IStateStore Inspect(string name)
    {
        Files files = _stores.GetValueOrDefault(name) is { IsLost: false } found
            ? new Files(found.Versions[0]) { Damage = found.Damage }
            : throw new StorageDamagedException($"the store {name} is missing");
        return files.Open = new Store(this, name, files);
    }

    public void Delete(string name)
    {
        Deleting?.Invoke(name);
        _ = Closed(name);
        _stores.Remove(name);
    }

    public void Dispose()
    {
        foreach (Files files in _stores.Values)
        {
            files.Open?.Dispose();
        }
    }

    /// <summary>A moment at which the process may crash.</summary>
    public void Step()
    {
        if (StepsLeft-- == 0)
        {
            StepsLeft = null;
            Dispose();
            Crashed?.Invoke();
            throw new IOException("the process has crashed");
        }
    }

    /// <summary>Makes the reads of one key, or of a range, fail from now on.</summary>
    public void Damage(string name)
    {
        ImmutableSortedSet<Pair> content = _stores[name].Latest;
        int first = _random.NextInt32(content.Count);
        _stores[name].Damage = (content[first].Key, content[_random.Chance(0.5) ? first : first + _random.NextInt32(content.Count - first)].Key);
    }

    /// <summary>Removes the files of a store. A process that has them open notices that only when it checks them.</summary>
    public void Lose(string name) => _stores[name].IsLost = true;

    /// <summary>Replaces a store that is not open by a copy from before one of its flushes.</summary>
    public void RollBack(string name) => _stores[name] = new Files(Closed(name).Older);

    public bool IsDamaged(string name) => _stores.GetValueOrDefault(name) is not { IsLost: false, Damage: null };

    /// <summary>Another engine with the present content of one store, which has no faults and tells no observer.</summary>
    public SimulatedEngine CopyOf(string name)
    {
        SimulatedEngine copy = new(_random, StorageDuties.Standard);
        if (_stores.GetValueOrDefault(name) is { IsLost: false } files)
        {
            copy._stores[name] = new Files(files.Latest);
        }

        return copy;
    }

    private Files Closed(string name) => _stores[name] is { Open: null } files ? files : throw new InvalidOperationException($"the store {name} is open");

    private void RequireRoom()
    {
        if (IsFull)
        {
            throw new IOException("the disk of the stores is full");
        }
    }

    private readonly record struct Pair(byte[] Key, byte[] Value);

    private sealed class Files(ImmutableSortedSet<Pair> flushed)
    {
        /// <summary>The content after the last flush, and after each batch since.</summary>
        public List<ImmutableSortedSet<Pair>> Versions { get; set; } = [flushed];

        public ImmutableSortedSet<Pair> Latest => Versions[^1];

        public ImmutableSortedSet<Pair> Older { get; set; } = Empty;

        public (byte[] First, byte[] Last)? Damage { get; set; }

        public bool IsLost { get; set; }

        public Store? Open { get; set; }
    }

    private sealed class Store(SimulatedEngine engine, string name, Files files) : IStateStore
    {
        private bool _hasReportedDamage;

        public string Name => name;

        public void Write(Action<IStoreBatch> fill)
        {
            Enter();
            Batch batch = new(files.Latest.ToBuilder(), engine._duties);
            fill(batch);
            Enter();
            engine.Step();
            files.Versions.Add(batch.Content.ToImmutable());
        }

        public void Flush()
        {
            Enter();
            engine.Step();
            engine.RequireRoom();
            if (engine._duties.Flushes())
            {
                files.Older = files.Older.IsEmpty || engine._random.Chance(0.5) ? files.Versions[0] : files.Older;
                files.Versions = [files.Latest];
            }
        }

        public IStoreView View()
        {
            Enter();
            return new StoreView(this, files.Latest);
        }

        public void CheckFiles()
        {
            Enter();
            if (files.IsLost)
            {
                throw Damaged("has lost its files");
            }
        }

        public void Relist() => CheckFiles();

        public long MeasureFiles() => files.Latest.Sum(static pair => (long)pair.Key.Length + pair.Value.Length);

        /// <summary>These files keep no old values.</summary>
        public void Compact() => Enter();

        public void Dispose()
        {
            if (files.Open == this)
            {
                (files.Open, files.Versions) = (null, [files.Versions[engine._random.NextInt32(files.Versions.Count)]]);
            }
        }

        private void Enter() => (files.Open == this ? engine : throw new IOException($"the store {name} is closed")).Blocks?.Invoke();

        private void BeginRead()
        {
            Enter();
            if (_hasReportedDamage)
            {
                engine.ReadAfterDamage?.Invoke(name);
            }
        }

        private void RequireIntact(ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
        {
            if (files.Damage is var (first, last) && from.SequenceCompareTo(last) <= 0 && to.SequenceCompareTo(first) >= 0)
            {
                throw Damaged("has a block that does not match its checksum");
            }
        }

        private StorageDamagedException Damaged(string how)
        {
            _hasReportedDamage = true;
            return new StorageDamagedException($"the store {name} {how}");
        }

        private sealed class StoreView(Store store, ImmutableSortedSet<Pair> content) : IStoreView
        {
            public byte[]? Find(ReadOnlySpan<byte> key)
            {
                store.BeginRead();
                store.RequireIntact(key, key);
                return content.TryGetValue(new Pair(key.ToArray(), []), out Pair found) ? [.. found.Value] : null;
            }

            public void Read(ReadOnlySpan<byte> from, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> visit)
            {
                store.BeginRead();
                int first = content.IndexOf(new Pair(from.ToArray(), []));
                for (int place = first < 0 ? ~first : first; place < content.Count; place++)
                {
                    (byte[] key, byte[] value) = content[place];
                    store.RequireIntact(from, key);
                    if (!visit(key, value))
                    {
                        return;
                    }
                }
            }
        }
    }

    private sealed record Batch(ImmutableSortedSet<Pair>.Builder Content, StorageDuties Duties) : IStoreBatch
    {
        public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            Pair pair = new(key.ToArray(), value.ToArray());
            Content.Remove(pair);
            Content.Add(pair);
        }

        public void Remove(ReadOnlySpan<byte> key) => _ = Duties.WritesRemovals() && Content.Remove(new Pair(key.ToArray(), []));
    }
}
