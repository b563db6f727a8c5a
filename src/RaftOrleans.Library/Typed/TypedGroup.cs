using System.Runtime.CompilerServices;

namespace RaftOrleans.Library;

/// <summary>Translates the messages of an application for a <see cref="GroupClient"/>, in silos and in the simulator alike.</summary>
/// <param name="onCall">Runs at the start of each call, or null.</param>
/// <param name="quota">The quota that the settings of this process give the group, or null.</param>
internal sealed class TypedGroup<TState>(GroupClient client, Action? onCall = null, long? quota = null, ContractRules? rules = null) : IRaftGroup<TState>
    where TState : class, new()
{
    /// <summary>How often a command is sent that the nodes refuse although its words were agreed on just before.</summary>
    private const int MaxAttempts = 4;

    private static readonly TimeSpan SizeWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TypedModel<TState> Model = TypedModel<TState>.Instance;

    private readonly bool _checksCommands = (rules ?? ContractRules.Correct).ChecksCommands;
    private readonly CheckBudget _budget = new(client.Time);
    private readonly QuotaGate _quotaGate = new(client);
    private readonly QuotaAnnouncement? _announcement = quota is { } bytes ? new(client, new QuotaNote(new LoggedQuota(bytes, 0), null).ToCommand()) : null;
    private TaskCompletionSource? _first;
    private int _behindFirst;

    public string Name => client.Name;

    public VersionAgreement Versions { get; } = new(client, Model.Contract, rules ?? ContractRules.Correct) { ContractGap = Model.ContractGap };

    public async Task<TResult> SendAsync<TResult>(ICommand<TResult> command, CancellationToken cancellation = default)
    {
        onCall?.Invoke();
        TimeSpan deadline = client.Now + client.Timeout;
        MessageHandler<TState> handler = Model.Handlers.Of(command);
        ReadOnlyMemory<byte> json = Model.ToJson(command);
        TaskCompletionSource? first = _first is null ? new() : null;
        if (first is null || Interlocked.CompareExchange(ref _first, first, null) is not null)
        {
            first = null;
            await WaitForFirstAsync(cancellation);
        }

        try
        {
            return Model.ReadAnswer<TResult>(await SendAsync(handler, json, deadline, cancellation));
        }
        finally
        {
            first?.SetResult();
        }
    }

    public Task<TResult> AskAsync<TResult>(IQuery<TResult> query, CancellationToken cancellation = default) =>
        AskAsync(query, ReadConsistency.Linearizable, cancellation);

    public async Task<TResult> AskAsync<TResult>(IQuery<TResult> query, ReadConsistency consistency, CancellationToken cancellation = default)
    {
        onCall?.Invoke();
        return Model.ReadAnswer<TResult>((await client.AskAsync(Model.Encode(query), consistency, cancellation)).Result);
    }

    public async IAsyncEnumerable<TResult> WatchAsync<TResult>(
        IQuery<TResult> query, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        onCall?.Invoke();
        ReadOnlyMemory<byte> bytes = Model.Encode(query);
        ReadAnswer answer = await client.AskAsync(bytes, ReadConsistency.Linearizable, cancellation);
        while (true)
        {
            yield return Model.ReadAnswer<TResult>(answer.Result);
            onCall?.Invoke();
            answer = await client.AskNextAsync(bytes, answer, cancellation);
        }
    }

    /// <summary>Judges the bytes of a command that another client will send.</summary>
    public async Task RequireReadableAsync(ReadOnlyMemory<byte> command, CancellationToken cancellation)
    {
        if (MessageBytes.TryRead(command, out TypedMessage message) && Model.Handlers.Find(message.Name, isQuery: false) is { } handler)
        {
            await RequireReadableAsync(handler, message.Json, client.Now + client.Timeout, cancellation);
        }
    }

    private static string? Refuse(CommandCheck check, MessageHandler<TState> handler, ReadOnlyMemory<byte> json) =>
        check.Earlier.IsEmpty || Model.Fits(handler, json, check.Earlier)
            ? check.Refuse(handler.Name, json)
            : "a collection in it does not fit the class that some nodes still declare; update the application on all silos first";

    private static IEnumerable<string> WordsOf(MessageHandler<TState> handler, ReadOnlyMemory<byte> json)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        ValueReader reader = new(Model.Values.Messages, json) { UsedWords = [] };
        reader.ReadRoot(Model.Values.Messages.Of(handler.Message));
        return TypedModel<TState>.Qualify(handler.Name, reader.UsedWords);
    }

    /// <summary>
    /// The first command of a process travels alone. Nodes that have not agreed on their commands yet refuse it, and would refuse a whole burst,
    /// which then takes twice the entries.
    /// </summary>
    private async ValueTask WaitForFirstAsync(CancellationToken cancellation)
    {
        if (_first!.Task.IsCompleted)
        {
            return;
        }

        try
        {
            client.RequireRoom(Interlocked.Increment(ref _behindFirst) - 1);
            await _first.Task.WaitAsync(cancellation);
        }
        finally
        {
            Interlocked.Decrement(ref _behindFirst);
        }
    }

    private async Task<ReadOnlyMemory<byte>> SendAsync(MessageHandler<TState> handler, ReadOnlyMemory<byte> json, TimeSpan deadline, CancellationToken cancellation)
    {
        if (_checksCommands && (Versions.Commands is not { } check || Refuse(check, handler, json) is not null))
        {
            await RequireReadableAsync(handler, json, deadline, cancellation);
        }

        MessageForm form = MessageForm.Faithful | MessageForm.AfterAgreement;
        if (Model.NeedsChecks)
        {
            if (_budget.TakeTurnToAsk() && AskSizeAsync() is var asking && !_first!.Task.IsCompleted)
            {
                await asking.WaitAsync(cancellation);
            }

            form |= _budget.TrySpend(handler.Name, json.Length) ? MessageForm.Checked : MessageForm.None;
        }

        if (_announcement is not null)
        {
            await _announcement.EnsureAsync(cancellation);
        }

        ReadOnlyMemory<byte> bytes = MessageBytes.Write(handler.Name, json.Span, form);
        for (int attempt = 1; ;)
        {
            long round = _quotaGate.Round;
            ReadOnlyMemory<byte> answer = await client.SendAsync(bytes, cancellation, deadline);
            if (answer.Span.SequenceEqual(HandlerAnswer.Full.Span))
            {
                bytes = await AdmitAsync(handler.Name, bytes, round, deadline, cancellation) ? MessageBytes.Write(handler.Name, json.Span, form | MessageForm.Admitted) : bytes;
            }
            else if (attempt++ < MaxAttempts && answer.Span.SequenceEqual(HandlerAnswer.NotAgreed.Span))
            {
                await AgreeAsync(handler, json, deadline, cancellation);
            }
            else
            {
                return answer;
            }
        }
    }

    /// <summary>Judges a command by the present contract of the group.</summary>
    /// <exception cref="RaftCommandException">A node would misread the command, or stop at it.</exception>
    private async Task RequireReadableAsync(
        MessageHandler<TState> handler, ReadOnlyMemory<byte> json, TimeSpan deadline, CancellationToken cancellation)
    {
        try
        {
            await Versions.LearnContractAsync(deadline, cancellation);
        }
        catch (TimeoutException)
        {
            throw await client.NotAppliedAsync();
        }

        if (Refuse(Versions.Commands!, handler, json) is not null)
        {
            // The last silo may just have been updated.
            await BeforeDeadlineAsync(stop => Versions.UpdateAsync(mayBegin: false, stop), deadline, cancellation);
            if (Refuse(Versions.Commands!, handler, json) is { } refusal)
            {
                throw new RaftCommandException($"{handler.Name} was not sent to group '{Name}': {refusal}");
            }
        }
    }

    private Task<bool> AdmitAsync(string name, ReadOnlyMemory<byte> command, long round, TimeSpan deadline, CancellationToken cancellation) =>
        BeforeDeadlineAsync(stop => _quotaGate.AdmitAsync(name, command, round, stop), deadline, cancellation);

    /// <summary>Does work for a command that the nodes have refused.</summary>
    private async Task<T> BeforeDeadlineAsync<T>(Func<CancellationToken, Task<T>> work, TimeSpan deadline, CancellationToken cancellation)
    {
        using CancellationTokenSource late = new(TimeSpan.FromTicks(Math.Max(1, (deadline - client.Now).Ticks)), client.Time);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            return await work(stop.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw await client.NotAppliedAsync();
        }
    }

    /// <summary>Brings the nodes' agreement up to date after they have refused a command for its version.</summary>
    /// <exception cref="RaftCommandException">A node may not know the command or a part of it.</exception>
    private async Task AgreeAsync(MessageHandler<TState> handler, ReadOnlyMemory<byte> json, TimeSpan deadline, CancellationToken cancellation)
    {
        string[] words = [.. WordsOf(handler, json)];
        VersionSurvey? survey = await BeforeDeadlineAsync(stop => Versions.AgreeOnAsync(words, stop), deadline, cancellation);
        if (survey is not null && words.FirstOrDefault(word => !survey.Agreed!.Has(word)) is { } lacking)
        {
            throw new RaftCommandException(survey.Explain(lacking, Name));
        }
    }

    private async Task AskSizeAsync()
    {
        try
        {
            ReadRequest size = new(MessageBytes.Write(TypedWords.StateBytes, "{}"u8), ReadConsistency.Stale);
            if (await client.ReadAsync(size, via: null, SizeWithin, CancellationToken.None) is { Outcome: ReadOutcome.Answered } answer)
            {
                _budget.ReportSize(HandlerAnswer.Read<long>(answer.Result));
            }
        }
        catch (Exception)
        {
            // The command will meet the same trouble and report it. The estimate stays until the next question.
            return;
        }
    }
}
