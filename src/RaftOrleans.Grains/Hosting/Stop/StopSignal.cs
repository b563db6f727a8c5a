namespace RaftOrleans.Grains;

/// <summary>A token for work that begins before the silo gets the host's token. Its disposal cancels it too. Thread-safe.</summary>
internal sealed class StopSignal : IDisposable
{
    /// <summary>It has no timer, so it needs no disposal, and late callers may still use it.</summary>
    private readonly CancellationTokenSource _source = new();

    public CancellationToken Token => _source.Token;

    public void Raise() => _source.Cancel();

    /// <summary>Raises it when a token is cancelled.</summary>
    public void Follow(CancellationToken token) => token.Register(Raise);

    public void Dispose() => Raise();
}
