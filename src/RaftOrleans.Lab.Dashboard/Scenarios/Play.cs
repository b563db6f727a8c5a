namespace RaftOrleans.Lab.Dashboard;

/// <summary>A scenario or a search that a user has started. Any thread may read it, also when it is over.</summary>
public abstract class Play : IDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop;
    private IDisposable? _place;

    private protected Play(TimeSpan longest) => _stop = new CancellationTokenSource(longest);

    /// <summary>Why there is no result, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether the user has stopped it.</summary>
    public bool IsStopped { get; private set; }

    public bool IsRunning { get; private set; } = true;

    private protected CancellationToken Stopped => _stop.Token;

    /// <summary>Stops it if it runs, so that another one may start at once. What it has found stays.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            if (IsRunning)
            {
                IsStopped = true;
                _stop.Cancel();
                _place?.Dispose();
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _stop.Dispose();
            _place?.Dispose();
        }

        GC.SuppressFinalize(this);
    }

    /// <summary>Runs it to its end and gives its place back. It never fails: the page shows what went wrong.</summary>
    internal async Task RunAsync(IDisposable? place, Func<Task> run)
    {
        _place = place;
        try
        {
            await run();
        }
        catch (OperationCanceledException)
        {
            Problem = ScenarioTexts.Stopped;
        }
        catch (Exception failure)
        {
            Problem = failure.Message;
        }

        lock (_lock)
        {
            IsRunning = false;
        }

        Dispose();
    }
}

/// <summary>Lets only a few plays run at once, of all browsers together, so that the world of the host continues as usual.</summary>
internal sealed class Places(int count)
{
    private int _taken;

    public int Taken => Volatile.Read(ref _taken);

    /// <returns>A place, until it is disposed.</returns>
    /// <exception cref="LabException">All places are taken.</exception>
    public IDisposable Take(string refusal)
    {
        if (Interlocked.Increment(ref _taken) <= count)
        {
            return new Registration(() => Interlocked.Decrement(ref _taken));
        }

        Interlocked.Decrement(ref _taken);
        throw new LabException(LabFailure.Conflict, refusal);
    }
}
