using RaftOrleans.Lab;

namespace RaftOrleans;

/// <summary>Sends the commands of a typed group: says which are checked, and finds out why the nodes refuse one for its version.</summary>
/// <param name="send">Has the group apply a command once.</param>
internal sealed class CommandSender<TState>(IRaftGroup group, Func<ReadOnlyMemory<byte>, CancellationToken, Task<ReadOnlyMemory<byte>>> send, TimeProvider time)
    where TState : class, new()
{
    /// <summary>How often a command is sent that the nodes refuse although its words were agreed on just before.</summary>
    private const int MaxAttempts = 4;

    private static readonly TimeSpan SizeWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TypedModel<TState> Model = TypedModel<TState>.Instance;

    private readonly CheckBudget _budget = new(time);
    private Task? _firstSize;

    public VersionAgreement Versions { get; } = new(group, time);

    /// <returns>The answer of the state machine.</returns>
    /// <exception cref="RaftCommandException">A node may not know the command or a part of it. It was not applied.</exception>
    public async Task<ReadOnlyMemory<byte>> SendAsync(MessageHandler<TState> handler, ReadOnlyMemory<byte> json, CancellationToken cancellation)
    {
        MessageForm form = MessageForm.Faithful | MessageForm.AfterAgreement;
        if (Model.NeedsChecks)
        {
            Task? asking = _budget.TakeTurnToAsk() ? AskSizeAsync() : null;
            if ((_firstSize ??= asking) is { IsCompleted: false } first)
            {
                await Task.WhenAny(first).WaitAsync(cancellation);
            }

            form |= _budget.TrySpend(handler.Name, json.Length) ? MessageForm.Checked : MessageForm.None;
        }

        ReadOnlyMemory<byte> command = MessageBytes.Write(handler.Name, json.Span, form);
        for (int attempt = 1; ; attempt++)
        {
            ReadOnlyMemory<byte> answer = await send(command, cancellation);
            if (attempt == MaxAttempts || !answer.Span.SequenceEqual(HandlerAnswer.NotAgreed.Span))
            {
                return answer;
            }

            VersionSurvey survey = await Versions.UpdateAsync(mayBegin: true, cancellation);
            if (WordsOf(handler, json).FirstOrDefault(word => !survey.Agreed!.Has(word)) is { } lacking)
            {
                throw new RaftCommandException(survey.Explain(lacking, group.Name));
            }
        }
    }

    private static IEnumerable<string> WordsOf(MessageHandler<TState> handler, ReadOnlyMemory<byte> json)
    {
        using InvariantCulture culture = InvariantCulture.Enter();
        ValueReader reader = new(Model.Values.Messages, json) { UsedWords = [] };
        reader.ReadRoot(Model.Values.Messages.Of(handler.Message));
        return TypedModel<TState>.Qualify(handler.Name, reader.UsedWords);
    }

    private async Task AskSizeAsync()
    {
        try
        {
            ReadAnswer answer = await group.ReadAsync(MessageBytes.Write(TypedWords.StateBytes, "{}"u8), ReadConsistency.Stale, via: null, SizeWithin);
            if (answer.Outcome == ReadOutcome.Answered)
            {
                _budget.ReportSize(HandlerAnswer.Read<long>(answer.Result));
            }
        }
        catch (Exception failure) when (failure is LabException or TimeoutException or OperationCanceledException)
        {
            // The command will meet the same trouble and report it. The estimate stays until the next question.
        }
    }
}
