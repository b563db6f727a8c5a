using System.Collections.Concurrent;

namespace RaftOrleans.Core;

/// <summary>Runs a script and a held group in turns, so that the speed of the machine cannot change the order of anything.</summary>
/// <remarks>
/// It does the first of these that is possible: continue the script, make its next call to the silos, ring an alarm that is due, or step
/// the group. The script sees only the group's time.
/// </remarks>
internal sealed class ExactDriver(IHeldWorld world) : SynchronizationContext
{
    private readonly ConcurrentQueue<Action> _ready = new();
    private readonly ConcurrentQueue<Func<Task>> _calls = new();
    private readonly PriorityQueue<Action, (TimeSpan Due, long Number)> _alarms = new();
    private TaskCompletionSource? _step;
    private long _lastAlarm;

    public TimeSpan Now { get; private set; }

    /// <summary>Fetches the answers that wait at a node.</summary>
    public Func<NodeId, Task>? FetchAnswers { get; set; }

    public override void Post(SendOrPostCallback d, object? state) => _ready.Enqueue(() => d(state));

    public void After(TimeSpan time, Action action)
    {
        // A cancellation sets timers from another thread.
        lock (_alarms)
        {
            _alarms.Enqueue(action, (Now + time, ++_lastAlarm));
        }
    }

    /// <summary>Completes after the next step or alarm.</summary>
    public Task NextStepAsync() => (_step ??= new TaskCompletionSource()).Task;

    /// <summary>Waits for something outside the group, whose time stands still meanwhile.</summary>
    public Task<T> OutsideAsync<T>(Func<Task<T>> call)
    {
        TaskCompletionSource<T> result = new();
        _calls.Enqueue(async () =>
        {
            try
            {
                T value = await call();
                _ready.Enqueue(() => result.SetResult(value));
            }
            catch (LabException refusal) when (!world.IsSilence(refusal))
            {
                // A refusal belongs to the script. A silent silo ends the run without a verdict.
                _ready.Enqueue(() => result.SetException(refusal));
            }
        });
        return result.Task;
    }

    /// <summary>The same for a call that changes the group. The nodes finish what it has begun, and are judged.</summary>
    public Task<T> ChangeAsync<T>(Func<Task<T>> call) => OutsideAsync(async () =>
    {
        T value = await call();
        await FollowAsync(world.LookAsync());
        return value;
    });

    /// <inheritdoc cref="ChangeAsync{T}"/>
    public Task ChangeAsync(Func<Task> call) => ChangeAsync(async () =>
    {
        await call();
        return true;
    });

    /// <inheritdoc cref="ExactLab.DriveAsync"/>
    public async Task<T> DriveAsync<T>(Func<Task<T>> script, CancellationToken cancellation)
    {
        await FollowAsync(world.LookAsync());
        Task<T> running = null!;
        _ready.Enqueue(() => running = script());
        for (Continue(); !running.IsCompleted; Continue())
        {
            cancellation.ThrowIfCancellationRequested();
            await (_calls.TryDequeue(out Func<Task>? call) ? call() : AdvanceAsync());
        }

        // The script may have failed only because a silo is gone.
        await FollowAsync(world.LookAsync());
        return await running;
    }

    private void Continue()
    {
        SynchronizationContext? outer = Current;
        SetSynchronizationContext(this);
        try
        {
            while (_ready.TryDequeue(out Action? next))
            {
                next();
            }
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    private async Task AdvanceAsync()
    {
        if (RingOrFindNext() is { } until)
        {
            await FollowAsync(world.StepAsync(until));
        }

        _ready.Enqueue(() => Interlocked.Exchange(ref _step, null)?.SetResult());
    }

    /// <returns>The time of the next alarm; null if one was due.</returns>
    private TimeSpan? RingOrFindNext()
    {
        lock (_alarms)
        {
            if (!_alarms.TryPeek(out _, out (TimeSpan Due, long) next))
            {
                throw new InvalidOperationException("the script waits without a timeout");
            }

            if (next.Due > Now)
            {
                return next.Due;
            }

            _ready.Enqueue(_alarms.Dequeue());
            return null;
        }
    }

    private async Task FollowAsync(Task<HeldMoment> step)
    {
        (Now, IReadOnlyList<NodeId> answering) = await step;
        foreach (NodeId node in answering)
        {
            await FetchAnswers!(node);
        }
    }
}

/// <summary>Gives a client of an exact run the group's time, the driver's turns, and random numbers from the seed.</summary>
internal sealed class ExactRuntime(ExactDriver driver, DeterministicRandom random) : ClientRuntime(new GroupTime(driver))
{
    public override bool IsThreadFree => true;

    public override void Post(IThreadPoolWorkItem work, bool isUrgent) => driver.Post(_ => work.Execute(), null);

    public override long NextRandom(long max) => 1 + random.NextInt64(max);

    private sealed class GroupTime(ExactDriver driver) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + driver.Now;

        public override long GetTimestamp() => driver.Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            VirtualTimer timer = new(driver.After, () => callback(state));
            timer.Change(dueTime, period);
            return timer;
        }
    }
}
