using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>Speaks with a group in messages of the application. All callers of the process share one client session.</summary>
internal sealed class TypedGroup<TState>(GroupClient group) : IRaftGroup<TState>
    where TState : class, new()
{
    private static readonly TypedModel<TState> Model = TypedModel<TState>.Instance;

    private readonly CommandSender<TState> _sender = group.SenderOf<TState>();

    public string Name => group.Name;

    public VersionAgreement Versions => _sender.Versions;

    public async Task<TResult> SendAsync<TResult>(ICommand<TResult> command, CancellationToken cancellation = default)
    {
        MessageHandler<TState> handler = Model.Handlers.Of(command);
        return Model.ReadAnswer<TResult>(await group.SendAsync(_sender, handler, Model.ToJson(command), cancellation));
    }

    public Task<TResult> AskAsync<TResult>(IQuery<TResult> query, CancellationToken cancellation = default) =>
        AskAsync(query, ReadConsistency.Linearizable, cancellation);

    public async Task<TResult> AskAsync<TResult>(IQuery<TResult> query, ReadConsistency consistency, CancellationToken cancellation = default) =>
        Model.ReadAnswer<TResult>((await group.AskAsync(Model.Encode(query), consistency, cancellation)).Result);

    public async IAsyncEnumerable<TResult> WatchAsync<TResult>(
        IQuery<TResult> query, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        ReadOnlyMemory<byte> bytes = Model.Encode(query);
        ReadAnswer answer = await group.AskAsync(bytes, ReadConsistency.Linearizable, cancellation);
        while (true)
        {
            yield return Model.ReadAnswer<TResult>(answer.Result);
            answer = await group.AskNextAsync(bytes, answer, cancellation);
        }
    }
}
