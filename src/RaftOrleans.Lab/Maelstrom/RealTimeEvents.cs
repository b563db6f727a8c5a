using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace RaftOrleans.Lab;

/// <summary>Everything that happens in a run in real time, one thing after the other: at once, or at a later moment.</summary>
/// <remarks>
/// Threads that read from nodes do their part here themselves. So a node that writes faster than its messages can be handled has to wait, and
/// no queue grows.
/// </remarks>
internal sealed class RealTimeEvents
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly PriorityQueue<Action, (TimeSpan At, long Number)> _later = new();
    private readonly long _start = Stopwatch.GetTimestamp();
    private ExceptionDispatchInfo? _failure;
    private Action? _wake;
    private long _lastNumber;
    private bool _isOver;

    public TimeSpan Now => Stopwatch.GetElapsedTime(_start);

    /// <summary>Does something now, unless the run is over.</summary>
    public void Do(Action action)
    {
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }

            try
            {
                action();
            }
            catch (Exception failure)
            {
                // On the thread of a reader it would end this process, and leave the nodes behind.
                _failure ??= ExceptionDispatchInfo.Capture(failure);
                End();
            }
        }
    }

    /// <summary>Does something after a time.</summary>
    public void After(TimeSpan delay, Action action) => At(Now + delay, action);

    /// <summary>Does something at a moment. Of two things for the same moment, the first one given comes first.</summary>
    public void At(TimeSpan moment, Action action)
    {
        lock (_gate)
        {
            _later.Enqueue(action, (moment, ++_lastNumber));
            _wake?.Invoke();
        }
    }

    /// <summary>Lets nothing more happen.</summary>
    public void End()
    {
        lock (_gate)
        {
            _isOver = true;
            _wake?.Invoke();
        }
    }

    /// <summary>Does what is due, until the run is over.</summary>
    /// <exception cref="Exception">Something that was done has failed, on whichever thread.</exception>
    public void Run()
    {
        using PreciseWait pause = new();
        while (DoWhatIsDue(pause) is { } time)
        {
            pause.Wait(time);
        }

        _failure?.Throw();
    }

    /// <returns>The time until the next thing; null if the run is over.</returns>
    private TimeSpan? DoWhatIsDue(PreciseWait pause)
    {
        lock (_gate)
        {
            _wake = null;
            while (!_isOver)
            {
                TimeSpan wait = _later.TryPeek(out _, out (TimeSpan At, long Number) next) ? next.At - Now : LongestWait;
                if (wait > TimeSpan.Zero)
                {
                    _wake = pause.Wake;
                    return wait;
                }

                Do(_later.Dequeue());
            }

            return null;
        }
    }
}
