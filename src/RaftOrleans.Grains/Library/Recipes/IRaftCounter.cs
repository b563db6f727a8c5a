namespace RaftOrleans;

/// <summary>A whole number that all silos share. <see cref="RaftRecipes.AddRaftCounter"/> registers it.</summary>
public interface IRaftCounter
{
    /// <summary>Adds a number, once.</summary>
    /// <param name="number">The number, which may be negative.</param>
    /// <param name="cancellation">Ends the wait; the number may still be added.</param>
    /// <returns>The sum. No other caller gets the same one if all numbers are positive, so it can serve as an identity.</returns>
    /// <exception cref="RaftCommandException">The sum would not fit into 64 bits; nothing was added.</exception>
    /// <exception cref="TimeoutException">The group did not answer in time. The message says whether the number may still be added.</exception>
    /// <exception cref="OutcomeUnknownException">The group cannot tell any more whether the number was added.</exception>
    /// <exception cref="RaftOverloadedException">Too many calls wait; nothing was added.</exception>
    Task<long> AddAsync(long number, CancellationToken cancellation = default);

    /// <summary>Reads the number. The answer is linearizable.</summary>
    /// <exception cref="TimeoutException">The group did not answer in time.</exception>
    /// <exception cref="RaftOverloadedException">Too many calls wait.</exception>
    Task<long> ReadAsync(CancellationToken cancellation = default);
}
