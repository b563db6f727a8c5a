namespace RaftOrleans.Grains;

/// <summary>The documents for one call with a token. A change that is in flight at the cancellation may still apply.</summary>
internal sealed class CancellableDocuments(IDocuments documents, CancellationToken cancellation) : IDocuments
{
    public static IDocuments Of(IDocuments documents, CancellationToken cancellation) =>
        cancellation.CanBeCanceled ? new CancellableDocuments(documents, cancellation) : documents;

    public Task<DocumentVersion> ReadAsync(string name) => Cancellable.RunAsync(() => documents.ReadAsync(name), cancellation);

    public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes) =>
        Cancellable.RunAsync(() => documents.WriteAsync(name, version, bytes), cancellation);

    public Task<bool> RemoveAsync(string name, long version) =>
        Cancellable.RunAsync(() => documents.RemoveAsync(name, version), cancellation);
}
