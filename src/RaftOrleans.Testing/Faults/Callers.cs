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
    private readonly int[] _open = new int[silos.Count + FaultPlan.MaxJoins];
    private int _succeeded;
    private int _failed;
    private int _unknown;
    private Exception? _brokenAssertion;
    private volatile Pace _pace;
    private volatile RaftTestSilo? _avoided;

    public RaftTestCalls Calls => new(Volatile.Read(ref _succeeded), Volatile.Read(ref _failed), Volatile.Read(ref _unknown));

    public int OpenCalls => silos.Sum(OpenCallsThrough);

    /// <summary>The first assertion that has failed in the work.</summary>
    public Exception? BrokenAssertion => Volatile.Read(ref _brokenAssertion);

    public Pace Pace { get => _pace; set => _pace = value; }

    /// <summary>A silo through which no further call goes.</summary>
    public RaftTestSilo? Avoided { get => _avoided; set => _avoided = value; }

    public int OpenCallsThrough(RaftTestSilo silo) => Volatile.Read(ref _open[silo.Number]);

    /// <summary>Completes when no further call begins. Calls may still be open then.</summary>
    public Task RunAsync(CancellationToken stop) => Task.WhenAll(
        [.. Enumerable.Range(0, Count).Select(_ => new Random(_seeds.Next())).Select(random => Task.Run(() => RepeatAsync(random, stop)))]);

    private async Task RepeatAsync(Random random, CancellationToken stop)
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
                Task<bool> call = Task.Run(() => CallAsync(silo, own), CancellationToken.None);
                await ((Task)call).WaitAsync(MaxWait, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                hasSucceeded = call.IsCompleted && await call;
                rest = !hasSucceeded && silos.IsDebugged ? DebuggedRest : Rest;
            }

            await Task.Delay(hasSucceeded && Pace == Pace.Busy ? TimeSpan.Zero : rest * random.NextDouble(), CancellationToken.None);
        }
    }

    private async Task<bool> CallAsync(RaftTestSilo silo, Random random)
    {
        SiloProcess process = silo.Process!;
        Task call = Task.Run(() => work(silo, random));
        try
        {
            // A call may wait for ever for a service of a silo that has ended.
            await call.WaitAsync(process.Killed);
            Interlocked.Increment(ref _succeeded);
            return true;
        }
        catch (Exception failure)
        {
            call.Ignore();
            Note(failure, silo, hasEnded: !process.IsRunning);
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

        bool isUnknown = hasEnded || CallFailures.IsOfFault(failure);
        Interlocked.Increment(ref isUnknown ? ref _unknown : ref _failed);
        string cause = hasEnded ? "its silo has ended" : $"{failure.GetType().Name}: {failure.Message}";
        timeline.Add(isUnknown ? "unknown" : "failed", silo.Name, cause);
    }
}
