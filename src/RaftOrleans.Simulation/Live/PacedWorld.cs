using System.Diagnostics;

namespace RaftOrleans.Simulation;

/// <summary>Runs a simulated world so that virtual time follows the wall clock times a speed, or stands still.</summary>
internal abstract class PacedWorld : IWorldTurn
{
    /// <summary>How long a caller that cannot cancel waits for virtual time that does not pass.</summary>
    private static readonly TimeSpan StillPatience = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _end = new();
    private World _world;
    private TimeSpan _virtualAnchor;
    private TimeSpan _stop = TimeSpan.MaxValue;
    private long _wallAnchor = Stopwatch.GetTimestamp();

    private protected PacedWorld(World world) => (_world, Ended) = (world, _end.Token);

    /// <summary>Whether time stands still. Read and set only in a turn.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Virtual seconds per second of the wall clock. Read and set only in a turn.</summary>
    public double Speed { get; private set; } = 1;

    /// <summary>Cancelled at the end of the world, so that it does not finish a long command for which no caller waits.</summary>
    private protected CancellationToken Ended { get; }

    public void SetPaused(bool isPaused)
    {
        (IsPaused, _stop) = (isPaused, TimeSpan.MaxValue);
        _world.Journal?.Begin();
        Anchor();
    }

    public void SetSpeed(double speed)
    {
        Speed = speed;
        Anchor();
    }

    /// <summary>Lets time run, and stops it at a moment. Only in a turn.</summary>
    public void RunUntil(TimeSpan time, double speed)
    {
        Speed = speed;
        SetPaused(false);
        _stop = time;
    }

    /// <summary>Goes on with another world, at the time that this has. Only in a turn.</summary>
    public void GoOnWith(World world)
    {
        _world = world;
        Anchor();
    }

    public Task<T> InvokeAsync<T>(Func<T> action) => InvokeAsync(_ => ValueTask.FromResult(action()));

    /// <summary>Does something that may take long. Nothing else happens to the world until it is done.</summary>
    /// <param name="action">Gets the breaks that it should take.</param>
    public abstract Task<T> InvokeAsync<T>(Func<Breaks, ValueTask<T>> action);

    public async Task<T> WaitAsync<T>(Task<T> waited, TimeSpan within, CancellationToken cancellation)
    {
        if (cancellation.CanBeCanceled)
        {
            // The caller knows how long it wants to wait: a page waits until its user steps on.
            return await waited.WaitAsync(cancellation);
        }

        (double speed, TimeSpan began) = await InvokeAsync(() => (IsPaused ? 1 : Speed, _world.Now));
        TimeSpan wall = TimeSpan.FromSeconds(Math.Min(within.TotalSeconds / speed, 3600)) + StillPatience;
        while (true)
        {
            try
            {
                return await waited.WaitAsync(wall, cancellation);
            }
            catch (TimeoutException e) when (e != waited.Exception?.InnerException)
            {
                // A busy machine only delays the world, which is no reason to give up before the virtual time is over.
                bool isOnItsWay = await InvokeAsync(() => !IsPaused && Speed >= speed && _world.Now - began < within);
                if (!isOnItsWay && !waited.IsCompleted)
                {
                    throw new LabException(
                        LabFailure.TimedOut, "virtual time is paused or is too slow: resume the world, step it, or make it faster", e);
                }
            }
        }
    }

    public virtual ValueTask DisposeAsync()
    {
        _end.Cancel();
        _end.Dispose();
        return ValueTask.CompletedTask;
    }

    private protected static LabException HasEnded() => new(LabFailure.Unavailable, "the world has ended");

    /// <summary>Carries out an action for a caller, who gets its result or its exception; the world continues in any case.</summary>
    private protected async ValueTask DoAsync<T>(Func<Breaks, ValueTask<T>> action, Breaks breaks, TaskCompletionSource<T> done)
    {
        try
        {
            // A command that was ended early leaves a half-made world, which answers nothing.
            Ended.ThrowIfCancellationRequested();
            done.SetResult(await action(breaks));
        }
        catch (OperationCanceledException) when (Ended.IsCancellationRequested)
        {
            done.SetException(HasEnded());
        }
        catch (Exception e)
        {
            done.SetException(e);
        }
    }

    /// <param name="most">Events in a row before waiting actions get their turn.</param>
    /// <returns>Milliseconds until the next event is due; 0 where there is more to do at once.</returns>
    private protected int HandleDueEvents(int most)
    {
        if (IsPaused)
        {
            return Timeout.Infinite;
        }

        TimeSpan due = Due();
        for (int i = 0; i < most; i++)
        {
            if (_world.NextEvent is not { } next)
            {
                return Timeout.Infinite;
            }

            if (next > due && due >= _stop)
            {
                _world.AdvanceTo(due);
                SetPaused(true);
                return Timeout.Infinite;
            }

            if (next > due)
            {
                double milliseconds = (next - due).TotalMilliseconds / Speed;
                return (int)Math.Clamp(Math.Ceiling(milliseconds), 0, 1000);
            }

            _world.Step();
        }

        return 0;
    }

    /// <summary>Takes the world to the time of a command, which belongs to the moment it is given and not to that of the event before it.</summary>
    private protected void AdvanceIdly()
    {
        if (_world.Now == TimeSpan.Zero && _world.NextEvent is null)
        {
            // Time begins with the first group, so a seek to 0 keeps that group however slowly its host has started.
            Anchor();
        }
        else if (!IsPaused)
        {
            TimeSpan due = Due();
            _world.AdvanceTo(_world.NextEvent is { } next && next < due ? next : due);
        }
    }

    /// <summary>The virtual time that the wall clock asks for.</summary>
    private TimeSpan Due()
    {
        TimeSpan due = _virtualAnchor + (Stopwatch.GetElapsedTime(_wallAnchor) * Speed);

        // A world that cannot keep up does not try to catch up for ever: it is as fast as it goes. One that waits for a distant event is not behind.
        if (due - (_world.NextEvent ?? _world.Now) > TimeSpan.FromSeconds(1) * Math.Max(1, Speed))
        {
            Anchor();
            due = _world.Now;
        }

        return due < _stop ? due : _stop;
    }

    private void Anchor()
    {
        _virtualAnchor = _world.Now;
        _wallAnchor = Stopwatch.GetTimestamp();
    }
}
