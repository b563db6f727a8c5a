namespace RaftOrleans;

/// <summary>Locks that hold for the whole cluster. <c>AddRaftLocks</c> registers them.</summary>
/// <remarks>A call that throws leaves the queue, and releases the lock if it got it meanwhile.</remarks>
public interface IRaftLocks
{
    /// <summary>Waits for a lock, behind those who asked earlier, and takes it. It also waits while the group has no leader.</summary>
    /// <param name="name">1 to 100 letters (a-z, A-Z), digits, <c>-</c>, <c>_</c>, <c>.</c> or <c>/</c>.</param>
    /// <param name="cancellation">Ends the wait, which has no other time limit.</param>
    /// <returns>The lock, which is released when this is disposed of.</returns>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="RaftCommandException">The group is at its limit of locks, waiters or sessions.</exception>
    /// <exception cref="RaftOverloadedException">Too many calls of this process wait for an answer from the group.</exception>
    /// <exception cref="RaftException">The group rejects the call for another reason; the base of the two before.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    Task<IRaftLockHandle> AcquireAsync(string name, CancellationToken cancellation = default);

    /// <summary>Takes a lock if it is free.</summary>
    /// <param name="name">1 to 100 letters (a-z, A-Z), digits, <c>-</c>, <c>_</c>, <c>.</c> or <c>/</c>.</param>
    /// <param name="cancellation">Ends the wait for the group's answer.</param>
    /// <returns>The lock; null only if another holder has it.</returns>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="TimeoutException">The group did not answer within <c>RaftGroupOptions.Timeout</c>. The message says why.</exception>
    /// <exception cref="RaftCommandException">The group is at its limit of locks or sessions.</exception>
    /// <exception cref="RaftOverloadedException">Too many calls of this process wait for an answer from the group.</exception>
    /// <exception cref="RaftException">The group rejects the call for another reason; the base of the two before.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    Task<IRaftLockHandle?> TryAcquireAsync(string name, CancellationToken cancellation = default);
}

/// <summary>A lock that the process holds until it disposes of this, or loses it. Disposing never throws.</summary>
public interface IRaftLockHandle : IAsyncDisposable
{
    /// <summary>The name of the lock.</summary>
    string Name { get; }

    /// <summary>
    /// A number that rises with each holder. Send it to what the lock protects, and let that reject lower numbers than it has seen: a process
    /// that was suspended may believe that it still holds the lock.
    /// </summary>
    long Token { get; }

    /// <summary>
    /// Is cancelled when the process cannot be sure any more that it keeps the lock. The group gives the lock to another holder after as much
    /// time again, half of <see cref="RaftLockOptions.SessionTimeout"/>.
    /// </summary>
    CancellationToken Lost { get; }
}

/// <summary>The options of locks and of leader services.</summary>
public sealed class RaftLockOptions
{
    /// <summary>
    /// After this time without a keep-alive from its holder, a lock is free; 1 s to 10 min, default 10 s. Time without a leader does
    /// not count.
    /// </summary>
    public TimeSpan SessionTimeout { get; set; } = TimeSpan.FromSeconds(10);

    internal bool IsValid => SessionTimeout >= TimeSpan.FromSeconds(1) && SessionTimeout <= TimeSpan.FromMinutes(10);
}
