namespace RaftOrleans.Library;

/// <summary>The source of a token that the application gets. A callback that throws on the thread of a timer would stop the process.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and the application may keep its token.")]
internal sealed class GuardedCancellation(Action<Exception> failed)
{
    private readonly CancellationTokenSource _source = new();

    public CancellationToken Token => _source.Token;

    /// <summary>Cancels the token and runs its callbacks, which may block.</summary>
    public void Cancel()
    {
        try
        {
            _source.Cancel();
        }
        catch (AggregateException failure)
        {
            failed(failure);
        }
    }
}
