namespace RaftOrleans;

/// <summary>A group whose nodes replicate an object of the application.</summary>
/// <remarks>
/// <c>services.AddRaftGroup&lt;TState&gt;("name")</c> registers it, in silos and in clients of Orleans. All methods are thread-safe. A call that takes
/// longer than <c>RaftGroupOptions.Timeout</c> ends with a <see cref="TimeoutException"/> that says what the group lacks. Tests get the same code in
/// simulated time from the package <c>RaftOrleans.Simulation</c>.
/// </remarks>
/// <typeparam name="TState">The state: its fields and properties are the snapshot, its handlers are the commands and queries.</typeparam>
public interface IRaftGroup<TState>
    where TState : class, new()
{
    /// <summary>The group's name.</summary>
    string Name { get; }

    /// <summary>Sends a command. It is applied exactly once, whichever node leads and however often it has to be sent.</summary>
    /// <param name="cancellation">Ends the wait; the command may still be applied.</param>
    /// <returns>What the state's handler returned.</returns>
    /// <exception cref="ArgumentException">The command would not arrive as it is; nothing was sent.</exception>
    /// <exception cref="RaftCommandException">The handler threw an exception, or the group has refused the command.</exception>
    /// <exception cref="TimeoutException">The group did not answer in time. The message says whether the command may still be applied.</exception>
    /// <exception cref="OutcomeUnknownException">The group cannot tell any more whether the command was applied.</exception>
    /// <exception cref="RaftOverloadedException">Too many calls wait; nothing was sent.</exception>
    /// <exception cref="RaftQuotaExceededException">The state has reached its quota, and the command would let it grow; it was not applied.</exception>
    /// <exception cref="Lab.LabException">The command is larger than the group allows; nothing was sent.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    Task<TResult> SendAsync<TResult>(ICommand<TResult> command, CancellationToken cancellation = default);

    /// <summary>Asks a query. The answer is linearizable: it contains everything that was answered before the call.</summary>
    /// <exception cref="ArgumentException">The query would not arrive as it is; nothing was sent.</exception>
    /// <exception cref="RaftCommandException">The handler threw an exception.</exception>
    /// <exception cref="TimeoutException">The group did not answer in time.</exception>
    /// <exception cref="RaftOverloadedException">Too many calls wait.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    Task<TResult> AskAsync<TResult>(IQuery<TResult> query, CancellationToken cancellation = default);

    /// <summary>Asks a query.</summary>
    /// <param name="consistency">What the answer must reflect. <see cref="ReadConsistency.Stale"/> is answered without a majority, too.</param>
    /// <inheritdoc cref="AskAsync{TResult}(IQuery{TResult}, CancellationToken)"/>
    Task<TResult> AskAsync<TResult>(IQuery<TResult> query, ReadConsistency consistency, CancellationToken cancellation = default);

    /// <summary>Follows the answer to a query: the present one first, then each new one. Answers between two may be left out.</summary>
    /// <remarks>It continues through changes of leaders, a restore and a recreation of the group, and is silent while the group cannot answer.</remarks>
    /// <param name="cancellation">Ends the sequence.</param>
    /// <exception cref="RaftCommandException">The handler threw an exception.</exception>
    /// <exception cref="TimeoutException">The group did not give the first answer in time.</exception>
    /// <exception cref="RaftOverloadedException">Too many calls waited when it began.</exception>
    /// <exception cref="ArgumentException">The query would not arrive as it is.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    IAsyncEnumerable<TResult> WatchAsync<TResult>(IQuery<TResult> query, CancellationToken cancellation = default);
}
