using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>The documents of the founding group for the list of silos, from which a silo can also take its leave as one of the last.</summary>
/// <remarks>
/// When all silos stop, the last ones find no majority of founders any more. Orleans would try for minutes to write that they leave. Nobody is
/// there to read it, and at its next start a silo finds its earlier life in the list anyway.
/// </remarks>
/// <param name="leaving">Cancelled when the silo begins to stop.</param>
internal sealed class LeavingDocuments(IDocuments documents, TimeProvider time, CancellationToken leaving) : IDocuments
{
    /// <summary>How long a silo that stops waits for the founders, which may be electing a leader.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, DocumentVersion> _known = new(StringComparer.Ordinal);
    private volatile bool _isLast;

    /// <summary>Told when the founders are given up; null in a client.</summary>
    public StopStages? Stop { get; init; }

    public async Task<DocumentVersion> ReadAsync(string name) =>
        _known[name] = await AskAsync(() => documents.ReadAsync(name), _known.GetValueOrDefault(name));

    public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes) =>
        AskAsync(() => documents.WriteAsync(name, version, bytes), version + 1);

    public Task<bool> RemoveAsync(string name, long version) => AskAsync(() => documents.RemoveAsync(name, version), true);

    /// <param name="otherwise">What a silo gets that stops and has no majority of founders any more.</param>
    private async Task<T> AskAsync<T>(Func<Task<T>> call, T otherwise)
    {
        if (_isLast || Stop is { IsCutOff: true })
        {
            return otherwise;
        }

        Task<T> asked = call();
        try
        {
            return await asked.WaitAsync(leaving);
        }
        catch (OperationCanceledException) when (leaving.IsCancellationRequested)
        {
            // From now on the time is short.
        }

        try
        {
            return await asked.WaitAsync(Patience, time, CancellationToken.None);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            asked.Ignore();
            _isLast = true;
            Stop?.CutOff();
            return otherwise;
        }
    }
}
