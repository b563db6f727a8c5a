namespace RaftOrleans.Simulation;

/// <summary>Gives access to the simulated world, to one caller at a time.</summary>
internal interface IWorldTurn : IAsyncDisposable
{
    /// <summary>Does something to the world between two of its events.</summary>
    Task<T> InvokeAsync<T>(Func<T> action);

    /// <summary>Whether the world waits for a caller who watches it event by event (<see cref="NextStepAsync"/>).</summary>
    bool CanBeWatched => false;

    /// <summary>Waits for the next event of the world, or the next alarm; only where it can be watched.</summary>
    Task NextStepAsync() => Task.FromException(new NotSupportedException("this world cannot be watched event by event"));

    /// <summary>Waits for something that virtual time will bring. If time may stand still, the wall clock ends the wait.</summary>
    /// <param name="within">Virtual time it should take at the most.</param>
    /// <exception cref="LabException">Time stands still.</exception>
    Task<T> WaitAsync<T>(Task<T> waited, TimeSpan within, CancellationToken cancellation);
}

/// <summary>A script waits for something that its simulated world cannot bring.</summary>
internal sealed class OutsideWorldException(string message) : InvalidOperationException(message);

/// <summary>Runs a script and a simulated world on one thread. Virtual time advances only while the script waits.</summary>
/// <param name="isClosed">Whether the script fails if it waits for something outside of the world.</param>
internal sealed class DrivenWorld(World world, bool isClosed = false) : SynchronizationContext, IWorldTurn
{
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private volatile bool _isLeft;
    private readonly Queue<(SendOrPostCallback Callback, object? State)> _posted = new();
    private TaskCompletionSource? _step;

    /// <exception cref="InvalidOperationException">The script waits for something that is not part of the world.</exception>
    public void Run(Func<Task> script) => Breaks.None.Finish(breaks => RunAsync(script, breaks));

    /// <inheritdoc cref="Run"/>
    public async ValueTask RunAsync(Func<Task> script, Breaks breaks)
    {
        Task task = InScript(script);
        while (!task.IsCompleted)
        {
            InScript(() => Continue(task, breaks));
            if (!task.IsCompleted)
            {
                await breaks.TakeAsync();
            }
        }

        await task;
    }

    /// <summary>Runs on until the script has ended, or a break is due.</summary>
    private bool Continue(Task task, Breaks breaks)
    {
        while (!task.IsCompleted && !breaks.IsDue())
        {
            if (_isLeft)
            {
                throw new OutsideWorldException(
                    "the script waits for something outside of the simulated world, or by another thread, so its run would not repeat");
            }

            if (_posted.TryDequeue(out (SendOrPostCallback Callback, object? State) next))
            {
                next.Callback(next.State);
            }
            else if (!world.Step())
            {
                throw new InvalidOperationException("the script waits, and nothing will ever happen in the world");
            }
            else
            {
                Interlocked.Exchange(ref _step, null)?.SetResult();
            }
        }

        return task.IsCompleted;
    }

    private T InScript<T>(Func<T> action)
    {
        SynchronizationContext? outer = Current;
        SetSynchronizationContext(this);
        try
        {
            return action();
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (isClosed && Environment.CurrentManagedThreadId != _thread)
        {
            _isLeft = true;
            return;
        }

        _posted.Enqueue((d, state));
    }

    public override void Send(SendOrPostCallback d, object? state) => d(state);

    public Task<T> InvokeAsync<T>(Func<T> action)
    {
        try
        {
            return Task.FromResult(action());
        }
        catch (LabException e)
        {
            return Task.FromException<T>(e);
        }
    }

    public bool CanBeWatched => true;

    public Task NextStepAsync() => (_step ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public Task<T> WaitAsync<T>(Task<T> waited, TimeSpan within, CancellationToken cancellation) => waited;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
