using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Grains;

/// <summary>Speaks with a group in bytes. Every call ends: after a time limit it says what the group lacks.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The session expires by itself, and containers may dispose of their services synchronously.")]
internal sealed class GroupClient(IRaftGroup group, TimeSpan timeout)
{
    private readonly GroupSession _session = new(group);
    private readonly GroupReader _reader = new(group);

    public string Name => group.Name;

    /// <summary>Sends a command, which is applied once.</summary>
    public Task<ReadOnlyMemory<byte>> SendAsync(ReadOnlyMemory<byte> command, CancellationToken cancellation) =>
        LimitAsync(stop => _session.SendAsync(command, stop), "; the command may still be applied", cancellation);

    /// <summary>A sender of typed commands that uses the session of this client.</summary>
    public CommandSender<TState> SenderOf<TState>()
        where TState : class, new() => new(group, _session.SendAsync, TimeProvider.System);

    /// <summary>Sends a command of a typed group, which is applied once.</summary>
    public Task<ReadOnlyMemory<byte>> SendAsync<TState>(
        CommandSender<TState> sender, MessageHandler<TState> handler, ReadOnlyMemory<byte> json, CancellationToken cancellation)
        where TState : class, new() =>
        LimitAsync(stop => sender.SendAsync(handler, json, stop), "; the command may still be applied", cancellation);

    /// <summary>Asks a query.</summary>
    public Task<ReadAnswer> AskAsync(ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellation) =>
        LimitAsync(stop => _reader.ReadAsync(query, consistency, stop), "", cancellation);

    /// <summary>Waits for the first answer to a query that is another one than the last.</summary>
    public async Task<ReadAnswer> AskNextAsync(ReadOnlyMemory<byte> query, ReadAnswer last, CancellationToken cancellation)
    {
        ReadAnswer next = last;
        while (next.Result.Span.SequenceEqual(last.Result.Span))
        {
            next = await _reader.ReadNextAsync(query, next, cancellation);
        }

        return next;
    }

    private async Task<TResult> LimitAsync<TResult>(
        Func<CancellationToken, Task<TResult>> call, string otherwise, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        try
        {
            return await call(limit.Token);
        }
        catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            GroupCondition condition = await GroupCondition.FindAsync(group, cancellation);
            throw new TimeoutException($"group '{Name}' did not answer within {timeout.TotalSeconds} s: {condition.Reason}{otherwise}", late);
        }
    }
}
