using Orleans.Concurrency;
using Orleans.Placement;

namespace RaftOrleans.Grains;

/// <summary>
/// Documents in the memory of a few grains anywhere in the cluster, as Orleans' memory provider keeps them. A grain on this silo is used without
/// a call, which would cost more than the rest of a write.
/// </summary>
internal sealed class MemoryDocuments(IGrainFactory grains) : IDocuments
{
    private const int Shelves = 10;

    private readonly IShelfGrain?[] _references = new IShelfGrain?[Shelves];

    /// <summary>The activations on this silo, by their keys.</summary>
    public ShelfGrain?[] Local { get; } = new ShelfGrain?[Shelves];

    public async Task<DocumentVersion> ReadAsync(string name)
    {
        (long version, ReadOnlyMemory<byte> bytes) = await ShelfOf(name).Read(name);
        return new DocumentVersion(version, bytes);
    }

    public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes) => ShelfOf(name).Write(name, version, bytes);

    public Task<bool> RemoveAsync(string name, long version) => ShelfOf(name).Remove(name, version);

    public static int ShelfNumberOf(string name) => (int)(NameHash.Of(name) % Shelves);

    private IShelfGrain ShelfOf(string name)
    {
        int shelf = ShelfNumberOf(name);
        return Local[shelf] ?? (_references[shelf] ??= grains.GetGrain<IShelfGrain>(shelf));
    }
}

/// <summary>The content of a document in memory. It never changes.</summary>
internal interface IDocumentContent
{
    ReadOnlyMemory<byte> ToBytes();
}

/// <summary>A share of the <see cref="MemoryDocuments"/>.</summary>
[Alias("RaftOrleans.IShelfGrain")]
internal interface IShelfGrain : IGrainWithIntegerKey
{
    [Alias("Read")]
    Task<(long Version, ReadOnlyMemory<byte> Bytes)> Read(string name);

    [Alias("Write")]
    Task<long?> Write(string name, long version, [Immutable] ReadOnlyMemory<byte> bytes);

    [Alias("Remove")]
    Task<bool> Remove(string name, long version);
}

/// <summary>Thread-safe, because callers on its silo do not wait for a turn.</summary>
[Reentrant]
[KeepAlive]
[Immovable]
[GrainType("raft.shelf")]
internal sealed class ShelfGrain(MemoryDocuments silo) : Grain, IShelfGrain
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (long Version, IDocumentContent Content)> _documents = new(StringComparer.Ordinal);

    /// <summary>A random start keeps the versions apart from those of an earlier activation.</summary>
    private readonly long _start = Random.Shared.NextInt64(1L << 62);
    private long _writes;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        silo.Local[this.GetPrimaryKeyLong()] = this;
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        Interlocked.CompareExchange(ref silo.Local[this.GetPrimaryKeyLong()], null, this);
        return Task.CompletedTask;
    }

    public Task<(long Version, ReadOnlyMemory<byte> Bytes)> Read(string name)
    {
        (long Version, IDocumentContent? Content) found;
        lock (_lock)
        {
            found = _documents.GetValueOrDefault(name);
        }

        return Task.FromResult((found.Version, found.Content?.ToBytes() ?? default));
    }

    public Task<long?> Write(string name, long version, ReadOnlyMemory<byte> bytes) => Task.FromResult(Replace(name, version, new Encoded(bytes)));

    /// <returns>The new version, or null if the document has another one than the given.</returns>
    public long? Replace(string name, long version, IDocumentContent content)
    {
        lock (_lock)
        {
            if (!Matches(name, version))
            {
                return null;
            }

            _documents[name] = (_start + ++_writes, content);
            return _start + _writes;
        }
    }

    public Task<bool> Remove(string name, long version)
    {
        lock (_lock)
        {
            bool matches = Matches(name, version);
            if (matches)
            {
                _documents.Remove(name);
            }

            return Task.FromResult(matches);
        }
    }

    /// <summary>A node whose records were lost with an earlier activation keeps running; one whose records were removed is fenced.</summary>
    private bool Matches(string name, long version) =>
        _documents.TryGetValue(name, out var found) ? found.Version == version : version <= _start || version > _start + _writes;

    private sealed class Encoded(ReadOnlyMemory<byte> bytes) : IDocumentContent
    {
        public ReadOnlyMemory<byte> ToBytes() => bytes;
    }
}
