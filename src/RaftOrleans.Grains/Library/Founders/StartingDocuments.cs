namespace RaftOrleans.Grains;

/// <summary>The documents of the founding group for a silo that starts. Orleans ends the silo at the first failed call, so these calls wait.</summary>
/// <param name="limited">Serves the calls before and after the start.</param>
/// <param name="unlimited">The same documents without a time limit. Repeating a limited call would never succeed on a slow enough machine.</param>
/// <param name="reportAfter">The time between two calls of <paramref name="report"/> while a call waits.</param>
internal sealed class StartingDocuments(IDocuments limited, GroupDocuments unlimited, TimeSpan reportAfter, Action report, TimeProvider time) : IDocuments, IDisposable
{
    private CancellationTokenSource? _source;
    private CancellationToken _abandoned;
    private volatile bool _isStarting;

    private bool Waits => _isStarting && !_abandoned.IsCancellationRequested;

    /// <returns>The token that ends the waiting calls: either of the given ones.</returns>
    public CancellationToken Begin(CancellationToken start, CancellationToken stop)
    {
        _source = CancellationTokenSource.CreateLinkedTokenSource(start, stop);
        _abandoned = _source.Token;
        _isStarting = true;
        return _abandoned;
    }

    public void End() => _isStarting = false;

    public Task<DocumentVersion> ReadAsync(string name) => Waits ? WaitAsync(() => unlimited.ReadAsync(name, _abandoned)) : limited.ReadAsync(name);

    public async Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes) => !Waits
        ? await limited.WriteAsync(name, version, bytes)
        : await WaitAsync(() => unlimited.PutAsync(name, version, bytes, _abandoned)) is { IsDone: true } written ? written.Version : null;

    public async Task<bool> RemoveAsync(string name, long version) =>
        Waits ? (await WaitAsync(() => unlimited.DeleteAsync(name, version, _abandoned))).IsDone : await limited.RemoveAsync(name, version);

    public void Dispose() => _source?.Dispose();

    private async Task<T> WaitAsync<T>(Func<Task<T>> call)
    {
        await using (time.CreateTimer(_ => report(), null, reportAfter, reportAfter))
        {
            while (true)
            {
                try
                {
                    return await call();
                }
                catch (OutcomeUnknownException)
                {
                    // The session has expired during the wait. A write names the version that it replaces, so it cannot apply twice.
                }
            }
        }
    }
}
