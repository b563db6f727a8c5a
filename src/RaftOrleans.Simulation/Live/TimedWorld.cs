using System.Diagnostics;

namespace RaftOrleans.Simulation;

/// <summary>
/// A paced world that shares one thread with all else, as in a browser: a timer gives it short turns, and commands are done at once.
/// </summary>
internal sealed class TimedWorld : PacedWorld
{
    private const int EventsPerLook = 20;

    /// <summary>Milliseconds between two turns of the timer: the page is drawn no more often.</summary>
    private const int Frame = 16;

    private static readonly TimeSpan LongestTurn = TimeSpan.FromMilliseconds(8);

    private readonly Queue<Func<ValueTask>> _waiting = new();
    private readonly SynchronizationContext? _thread = SynchronizationContext.Current;
    private readonly Timer _timer;

    /// <summary>When the next turn begins; commands must not put it off for ever.</summary>
    private long? _next;

    private bool _isInTurn;

    public TimedWorld(World world)
        : base(world)
    {
        _timer = new Timer(_ => OnTimer());
        Continue(0);
    }

    public override Task<T> InvokeAsync<T>(Func<Breaks, ValueTask<T>> action)
    {
        if (Ended.IsCancellationRequested)
        {
            return Task.FromException<T>(HasEnded());
        }

        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting.Enqueue(() => DoAsync(action, Breaks.OnSharedThread(cancellation: Ended), done));
        _ = WorkAsync();
        return done.Task;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _timer.DisposeAsync();
    }

    private void OnTimer()
    {
        if (_thread is null)
        {
            Turn();
        }
        else
        {
            _thread.Post(_ => Turn(), null);
        }
    }

    private void Turn()
    {
        _next = null;
        if (Ended.IsCancellationRequested || _isInTurn)
        {
            return;
        }

        long began = Stopwatch.GetTimestamp();
        int wait;
        do
        {
            wait = HandleDueEvents(EventsPerLook);
        }
        while (wait == 0 && Stopwatch.GetElapsedTime(began) < LongestTurn);

        Continue(wait);
    }

    /// <summary>Does what is waiting, unless a long command is under way, which does the rest afterwards.</summary>
    private async Task WorkAsync()
    {
        if (_isInTurn)
        {
            return;
        }

        _isInTurn = true;
        while (_waiting.TryDequeue(out Func<ValueTask>? action))
        {
            AdvanceIdly();
            await action();
        }

        _isInTurn = false;
        Continue(0);
    }

    private void Continue(int wait)
    {
        if (Ended.IsCancellationRequested || wait == Timeout.Infinite)
        {
            return;
        }

        wait = Math.Max(wait, Frame);
        long next = Environment.TickCount64 + wait;
        if (_next is null || next < _next)
        {
            _next = next;
            _timer.Change(wait, Timeout.Infinite);
        }
    }
}
