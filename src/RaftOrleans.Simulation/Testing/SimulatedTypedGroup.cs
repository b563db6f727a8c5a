using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Simulation;

/// <summary>A typed group in a simulated world. It sends commands as the one of an application does, in a session that applies each once.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The session ends with the world.")]
internal sealed class SimulatedTypedGroup<TState>(TestWorld world, IRaftGroup group) : IRaftGroup<TState>
    where TState : class, new()
{
    /// <summary>How long a call may take, as in an application that does not change it.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait for a leader before the next one is asked.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(20);

    private static readonly TypedModel<TState> Model = TypedModel<TState>.Instance;

    private readonly GroupSession _session = new(group, world.DelayAsync);

    public string Name => group.Name;

    public async Task<TResult> SendAsync<TResult>(ICommand<TResult> command, CancellationToken cancellation = default)
    {
        ReadOnlyMemory<byte> bytes = Model.Encode(command);
        return Model.ReadAnswer<TResult>(await LimitAsync(stop => _session.SendAsync(bytes, stop), "; the command may still be applied", cancellation));
    }

    public Task<TResult> AskAsync<TResult>(IQuery<TResult> query, CancellationToken cancellation = default) =>
        AskAsync(query, ReadConsistency.Linearizable, cancellation);

    public async Task<TResult> AskAsync<TResult>(IQuery<TResult> query, ReadConsistency consistency, CancellationToken cancellation = default) =>
        Model.ReadAnswer<TResult>(await ReadAsync(query, consistency, cancellation));

    public async IAsyncEnumerable<TResult> WatchAsync<TResult>(IQuery<TResult> query, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        ReadOnlyMemory<byte> last = await ReadAsync(query, ReadConsistency.Linearizable, cancellation);
        while (true)
        {
            yield return Model.ReadAnswer<TResult>(last);
            ReadOnlyMemory<byte> next = last;
            while (next.Span.SequenceEqual(last.Span))
            {
                await world.DelayAsync(BetweenLooks, cancellation);
                next = await AskUntilAnsweredAsync(query, ReadConsistency.Linearizable, cancellation);
            }

            last = next;
        }
    }

    private Task<ReadOnlyMemory<byte>> ReadAsync(object query, ReadConsistency consistency, CancellationToken cancellation) =>
        LimitAsync(stop => AskUntilAnsweredAsync(query, consistency, stop), "", cancellation);

    private async Task<ReadOnlyMemory<byte>> AskUntilAnsweredAsync(object query, ReadConsistency consistency, CancellationToken cancellation)
    {
        ReadOnlyMemory<byte> bytes = Model.Encode(query);
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            ReadAnswer answer = await group.ReadAsync(bytes, consistency, via: null, Patience, cancellation);
            if (answer.Outcome == ReadOutcome.Answered)
            {
                return answer.Result;
            }
        }
    }

    private async Task<T> LimitAsync<T>(Func<CancellationToken, Task<T>> call, string otherwise, CancellationToken cancellation)
    {
        world.RequireThread();
        using CancellationTokenSource late = new(Longest, world.Time);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            return await call(stop.Token).WaitAsync(stop.Token);
        }
        catch (OperationCanceledException expired) when (!cancellation.IsCancellationRequested)
        {
            string reason = GroupMembers.WhyNoMajority(await group.GetStatusAsync(cancellation)) ?? "no leader reaches a majority";
            throw new TimeoutException($"group '{Name}' did not answer within {Longest.TotalSeconds} s: {reason}{otherwise}", expired);
        }
    }
}
