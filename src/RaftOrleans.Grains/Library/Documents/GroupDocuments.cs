namespace RaftOrleans.Grains;

/// <summary>The documents of a Raft group, for code that also works with documents in files or in memory.</summary>
internal sealed class GroupDocuments(GroupClient client, long? quota = null) : DocumentClient(client, quota), IDocuments
{
    public Task<DocumentVersion> ReadAsync(string name) => ReadAsync(name, default);

    public async Task<DocumentVersion> ReadAsync(string name, CancellationToken cancellation)
    {
        Document found = await FindAsync(name, cancellation);
        return new DocumentVersion(found.Version, found.Content);
    }

    public async Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes) =>
        await PutAsync(name, version, bytes) is { IsDone: true } written ? written.Version : null;

    public async Task<bool> RemoveAsync(string name, long version) => (await DeleteAsync(name, version)).IsDone;
}
