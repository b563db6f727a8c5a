namespace RaftOrleans.Grains;

/// <summary>Documents in the memory of this process, which outlive its silos.</summary>
internal sealed class ProcessDocuments : IDocuments
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, DocumentVersion> _documents = new(StringComparer.Ordinal);
    private long _writes;

    public Task<DocumentVersion> ReadAsync(string name)
    {
        lock (_lock)
        {
            return Task.FromResult(_documents.GetValueOrDefault(name));
        }
    }

    public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes)
    {
        lock (_lock)
        {
            if (_documents.GetValueOrDefault(name).Version != version)
            {
                return Task.FromResult<long?>(null);
            }

            _documents[name] = new DocumentVersion(++_writes, bytes);
            return Task.FromResult<long?>(_writes);
        }
    }

    public Task<bool> RemoveAsync(string name, long version)
    {
        lock (_lock)
        {
            bool matches = _documents.GetValueOrDefault(name).Version == version;
            if (matches)
            {
                _documents.Remove(name);
            }

            return Task.FromResult(matches);
        }
    }
}
