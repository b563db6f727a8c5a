namespace RaftOrleans.Library.Search;

/// <summary>The calls between the silos of a <see cref="KeptCluster"/>. They can be late or lost, and can take effect after their caller has given up or died.</summary>
internal sealed class SimulatedCalls(KeptCluster cluster)
{
    /// <summary>The longest time that a call between silos takes.</summary>
    public static readonly TimeSpan MaxLatency = TimeSpan.FromMilliseconds(400);

    /// <summary>How long a silo waits for a shared record.</summary>
    public static readonly TimeSpan SharedTimeout = MaxLatency * 0.9;

    /// <summary>The defaults of a silo for a call to a node, and for its status.</summary>
    public static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5), StatusTimeout = TimeSpan.FromSeconds(1);

    private readonly ApplicationWorld _run = cluster.Run;

    /// <summary>The share of calls that are late or lost.</summary>
    public double Lateness { get; set; }

    /// <returns>The default if the call fails.</returns>
    public static async Task<T?> TryAsync<T>(Task<T> call)
    {
        await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        return call.Exception?.InnerException is LabException ? default : await call;
    }

    /// <summary>Gives a call without a result one, by which <see cref="TryAsync"/> tells success from failure.</summary>
    public static async Task<bool> DoneAsync(Task call)
    {
        await call;
        return true;
    }

    /// <summary>Waits as long as a call between silos takes.</summary>
    /// <returns>False if the call is lost.</returns>
    public async Task<bool> TravelAsync()
    {
        bool isLate = _run.Random.Chance(Lateness);
        await _run.DelayAsync(_run.Random.NextTime(TimeSpan.Zero, isLate ? MaxLatency : TimeSpan.FromMilliseconds(3)));
        return !isLate || _run.Random.Chance(0.8);
    }

    /// <summary>Runs an effect elsewhere.</summary>
    /// <param name="isReached">Whether the call, and later its answer, gets through.</param>
    /// <exception cref="LabException">There is no answer in time, or the effect has thrown this.</exception>
    public Task<T> CallAsync<T>(SimulatedProcess from, TimeSpan timeout, Func<Task<T>> effect, Func<bool>? isReached = null)
    {
        TaskCompletionSource<T> answer = new();
        from.After(timeout, () => _ = answer.Task.IsCompleted || answer.TrySetException(new LabException(LabFailure.TimedOut, "a call has no answer")));
        _run.Spawn(async () =>
        {
            if (from.IsDead || !await TravelAsync() || isReached?.Invoke() == false)
            {
                return;
            }

            Action reply;
            try
            {
                T result = await effect();
                reply = () => answer.TrySetResult(result);
            }
            catch (LabException failure)
            {
                reply = () => answer.TrySetException(failure);
            }

            if (await TravelAsync() && isReached?.Invoke() != false)
            {
                from.After(TimeSpan.Zero, reply);
            }
        });
        return answer.Task;
    }

    /// <summary>Runs an effect in another process. A frozen one runs it when it continues, and the call fails as soon as that process ends.</summary>
    public Task<T> CallAsync<T>(SimulatedSiloProcess from, SimulatedSiloProcess to, TimeSpan timeout, Func<Task<T>> effect)
    {
        return CallAsync(from.Process, timeout, UnlessEndedAsync, () => from.Silo is null || !cluster.IsCut(from.Silo, to.Silo!));

        async Task<T> UnlessEndedAsync() => WorkAsync() is var work && await Task.WhenAny(work, to.Ended) == work
            ? await work
            : throw new LabException(LabFailure.Unavailable, $"{to.Silo} has stopped");

        async Task<T> WorkAsync()
        {
            await (to.Process.IsFrozen || to.IsDead ? to.Process.DelayAsync(TimeSpan.Zero) : Task.CompletedTask);
            return await effect();
        }
    }

    /// <summary>Uses a record that all silos share. It is in reach of a silo that reaches a majority of them.</summary>
    /// <exception cref="IOException">It does not answer in time.</exception>
    public async Task<T> AskSharedAsync<T>(KeptSilo from, SimulatedProcess process, Func<T> effect)
    {
        Task<T> call = CallAsync(process, SharedTimeout, () => Task.FromResult(effect()), () =>
            2 * cluster.Silos.Count(other => cluster.IsCut(from, other)) < cluster.Silos.Count && cluster.Founders?.HaveMajority != false);
        await TryAsync(call);
        return call.IsFaulted ? throw new IOException("the shared record does not answer") : await call;
    }
}
