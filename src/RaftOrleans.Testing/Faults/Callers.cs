namespace RaftOrleans.Testing;

internal enum Pace
{
    /// <summary>Callers rest between calls. Silos that start need the processors too.</summary>
    Slow,

    /// <summary>Callers do not rest, so that a fault meets calls in flight.</summary>
    Busy,

    /// <summary>No call begins.</summary>
    Waiting,
}

/// <summary>Calls the user's work through all running silos at once, and counts how the calls end. Thread-safe.</summary>
internal sealed class Callers(RaftTestSilos silos, Func<RaftTestSilo, Random, Task> work, Timeline timeline, int seed)
{
    private const int Count = 16;
    private const int MaxOpenCalls = 200;

    /// <summary>A caller leaves a slow call open and makes the next, or a cut would soon hold all callers.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(200);

    /// <summary>A debugger stops the process for each exception, so a stream of failed calls would starve the silos.</summary>
    private static readonly TimeSpan DebuggedRest = TimeSpan.FromSeconds(5);

    private readonly Random _seeds = new(seed);
    private readonly int[] _open = new int[silos.Count + SiloFaultPlan.MaxJoins];
    private int _begun;
    private int _succeeded;
    private int _failed;
    private int _unknown;
    private Exception? _brokenAssertion;
    private Exception? _firstFailure;
    private UnansweredCall? _unanswered;
    private volatile Pace _pace;
    private volatile RaftTestSilo? _avoided;

    public RaftTestCalls Calls => new(Volatile.Read(ref _succeeded), Volatile.Read(ref _failed), Volatile.Read(ref _unknown));

    public int Begun => Volatile.Read(ref _begun);

    public int OpenCalls => silos.Sum(OpenCallsThrough);

    /// <summary>The first assertion that has failed in the work.</summary>
    public Exception? BrokenAssertion => Volatile.Read(ref _brokenAssertion);

    /// <summary>The exception of the first call that has not succeeded since <see cref="ForgetFailures"/>.</summary>
    public Exception? FirstFailure => Volatile.Read(ref _firstFailure);

    /// <summary>The first grain call since <see cref="RunAsync"/> that has cost a call its outcome without any fault.</summary>
    public UnansweredCall? Unanswered => Volatile.Read(ref _unanswered);

    public Pace Pace { get => _pace; set => _pace = value; }

    /// <summary>A silo through which no further call goes.</summary>
    public RaftTestSilo? Avoided { get => _avoided; set => _avoided = value; }

    public int OpenCallsThrough(RaftTestSilo silo) => Volatile.Read(ref _open[silo.Number]);

    public void ForgetFailures() => Volatile.Write(ref _firstFailure, null);

    /// <summary>Completes when no further call begins. Calls may still be open then.</summary>
    /// <param name="hasFaults">Without faults, a caller waits for each call, so that slow calls do not pile up and time out.</param>
    public Task RunAsync(bool hasFaults, CancellationToken stop)
    {
        _unanswered = null;
        Random[] callers = [.. Enumerable.Range(0, Count).Select(_ => new Random(_seeds.Next()))];
        return Task.WhenAll(callers.Select(random => Task.Run(() => RepeatAsync(random, hasFaults, stop))));
    }

    private async Task RepeatAsync(Random random, bool hasFaults, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            TimeSpan rest = Rest;
            bool hasSucceeded = false;
            RaftTestSilo[] running = [.. silos.Where(silo => silo.IsRunning && silo != Avoided)];
            if (Pace != Pace.Waiting && OpenCalls < MaxOpenCalls && running.Length > 0)
            {
                (RaftTestSilo silo, Random own) = (running[random.Next(running.Length)], new Random(random.Next()));
                Interlocked.Increment(ref _open[silo.Number]);
                Interlocked.Increment(ref _begun);
                Task<bool> call = Task.Run(() => CallAsync(silo, own, hasFaults), CancellationToken.None);
                await ((Task)call).WaitAsync(hasFaults ? MaxWait : Timeout.InfiniteTimeSpan, stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                hasSucceeded = call.IsCompleted && await call;
                rest = !hasSucceeded && silos.IsDebugged ? DebuggedRest : Rest;
            }

            // A thread prefers the tasks that it has begun itself. Work that ends at once would starve all timers and silos.
            await Task.Delay(hasSucceeded && Pace == Pace.Busy ? TimeSpan.Zero : rest * random.NextDouble(), CancellationToken.None);
            await Task.Yield();
        }
    }

    private async Task<bool> CallAsync(RaftTestSilo silo, Random random, bool hasFaults)
    {
        WorkCall call = new(silo);
        try
        {
            await call.RunAsync(() => work(silo, random));
            Interlocked.Increment(ref _succeeded);
            return true;
        }
        catch (Exception failure)
        {
            Note(failure, silo, call.HasLostSilo);

            // Timeouts are how Orleans' transactions resolve a deadlock of their locks.
            if (!hasFaults && CallFailures.IsUnknown(failure) && !CallFailures.IsAbort(failure))
            {
                Interlocked.CompareExchange(ref _unanswered, await call.FindUnansweredAsync(), null);
            }

            return false;
        }
        finally
        {
            Interlocked.Decrement(ref _open[silo.Number]);
        }
    }

    private void Note(Exception failure, RaftTestSilo silo, bool hasEnded)
    {
        if (CallFailures.IsAssertion(failure))
        {
            Interlocked.CompareExchange(ref _brokenAssertion, failure, null);
        }

        Interlocked.CompareExchange(ref _firstFailure, hasEnded ? null : failure, null);
        bool isUnknown = hasEnded || CallFailures.IsUnknown(failure);
        Interlocked.Increment(ref isUnknown ? ref _unknown : ref _failed);
        string cause = hasEnded ? "its silo has ended" : $"{failure.GetType().Name}: {failure.Message}";
        timeline.Add(isUnknown ? "unknown" : "failed", silo.Name, cause);
    }
}
