namespace RaftOrleans;

/// <summary>
/// Sends commands to a group, each applied exactly once. Any number of callers share one client session, which opens with the first command
/// and is replaced when it has expired.
/// </summary>
public sealed class GroupSession : IAsyncDisposable
{
    private readonly GroupClient? _client;
    private readonly ForeignSession? _foreign;

    /// <summary>Creates a session, which is not opened yet.</summary>
    /// <param name="group">The group.</param>
    /// <param name="delay">Waits between attempts if the group is simulated or a mock; null for real time.</param>
    public GroupSession(IRaftGroup group, Func<TimeSpan, CancellationToken, Task>? delay = null)
    {
        _client = (group as IClientGroup)?.NewClient(new ClientOptions { Timeout = ClientOptions.NoTimeout });
        _foreign = _client is null ? new ForeignSession(group, delay ?? Task.Delay) : null;
    }

    /// <summary>Sends a command, again until its outcome is known. There is no time limit.</summary>
    /// <param name="command">The state machine's command.</param>
    /// <param name="cancellation">Ends the wait; the command may still be applied.</param>
    /// <returns>The answer of the state machine.</returns>
    /// <exception cref="OutcomeUnknownException">The session expired before the outcome was known.</exception>
    /// <exception cref="RaftOverloadedException">100,000 commands already wait.</exception>
    /// <exception cref="LabException">The group rejects the command, because it is too large for instance.</exception>
    public Task<ReadOnlyMemory<byte>> SendAsync(ReadOnlyMemory<byte> command, CancellationToken cancellation = default) =>
        _client?.SendAsync(command, cancellation) ?? _foreign!.SendAsync(command, cancellation);

    /// <summary>Closes the session, so that the group need not remember it until it expires.</summary>
    public ValueTask DisposeAsync() => _client is null ? _foreign!.DisposeAsync() : new ValueTask(_client.CloseAsync());
}
