using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>The source of a token that the application gets. A callback that throws on the thread of a timer would stop the process.</summary>
internal sealed partial class GuardedCancellation : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly TaskCompletionSource _called = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenRegistration _cause;
    private readonly ILogger _logger;
    private int _isCancelled;

    /// <param name="cause">Cancels this token, too.</param>
    public GuardedCancellation(ILogger logger, CancellationToken cause)
    {
        _logger = logger;
        Token = _source.Token;
        _cause = cause.Register(() => CancelAsync().Ignore());
    }

    public CancellationToken Token { get; }

    /// <summary>Cancels the token at once, and runs its callbacks on the thread pool.</summary>
    /// <returns>Completes when they have run, and never fails.</returns>
    public Task CancelAsync()
    {
        if (Interlocked.Exchange(ref _isCancelled, 1) == 0)
        {
            CallAsync().Ignore();
        }

        return _called.Task;
    }

    /// <remarks>The source has no timer, and stays usable: disposing of it would drop the callbacks that have not run yet.</remarks>
    public void Dispose() => _cause.Dispose();

    private async Task CallAsync()
    {
        try
        {
            await _source.CancelAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            LogFailed(failure);
        }

        _called.SetResult();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A callback on the cancellation token of a lock or a leader service has failed")]
    private partial void LogFailed(Exception failure);
}
