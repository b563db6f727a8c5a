using System.Collections.Concurrent;

namespace RaftOrleans.Testing;

/// <summary>Holds writes while a silo crashes, so that some meet a real conflict. Thread-safe.</summary>
/// <remarks>
/// Orleans' directory loses the entries of that silo. It deactivates their grains, but may activate them again while the earlier
/// activation is still in its call. The write of such a call waits until the next activation has written.
/// </remarks>
internal sealed class LateWrites : IWriteFault, IDisposable
{
    /// <summary>Below Orleans' response timeout, so that the caller still gets the grain's answer.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<IGrainContext, bool> _deactivating = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _nextWrites = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _released = NewSignal(), _ended = NewSignal();
    private int _held;

    public bool HoldsAny => Volatile.Read(ref _held) > 0;

    public void OnDeactivating(IGrainContext activation) => _deactivating[activation] = true;

    public async Task<T> WriteAsync<T>(string state, IGrainContext? writer, Func<Task<T>> store)
    {
        if (writer is not null && !_released.Task.IsCompleted && !_deactivating.ContainsKey(writer) && !await HoldAsync(state, writer))
        {
            // If the write succeeded now, a next activation that has only read would show an older value than was acknowledged.
            throw WriteFaults.TimeoutOf(state, isStored: false);
        }

        T result = await store();
        _nextWrites.TryRemove(state, out TaskCompletionSource? awaited);
        awaited?.SetResult();
        return result;
    }

    /// <summary>Lets all writes pass but those whose activation has begun to end while they were held.</summary>
    public void Release() => _released.TrySetResult();

    public void Dispose() => _ended.TrySetResult();

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <returns>False if the write has waited in vain for a next activation.</returns>
    /// <remarks>It leaves the grain's scheduler, which runs nothing more if its silo is killed.</remarks>
    private Task<bool> HoldAsync(string state, IGrainContext writer) => Task.Run(async () =>
    {
        Task overtaken = _nextWrites.GetOrAdd(state, static _ => NewSignal()).Task;
        Task over = _ended.Task.EndsWithinAsync(MaxDelay, TimeProvider.System);
        Interlocked.Increment(ref _held);
        await Task.WhenAny(_released.Task, over);
        bool mayWrite = !_deactivating.ContainsKey(writer) || await Task.WhenAny(overtaken, over) == overtaken;
        Interlocked.Decrement(ref _held);
        return mayWrite;
    });
}
