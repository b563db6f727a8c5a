namespace RaftOrleans.Core;

/// <summary>The exceptions for the failed calls of a client. A timeout says what the group lacks.</summary>
internal sealed class ClientFailures(string name, CallPump pump)
{
    private static readonly TimeSpan ExplainWithin = TimeSpan.FromSeconds(2);

    private (Task<string> Text, TimeSpan At)? _explanation;

    /// <summary>The exception for a call whose time is up. It says what the group lacks.</summary>
    /// <param name="outcome">What became of a command, or empty.</param>
    public async Task<Exception> LateAsync(string outcome) => pump.Options.Late(pump.StopReason is { } reason
        ? $"group '{name}' {reason}{outcome}"
        : FormattableString.Invariant(
            $"group '{name}' did not answer within {pump.Options.Timeout.TotalSeconds} s: {await ExplainAsync()}{outcome}"));

    /// <summary>The same for a command that no node can have got.</summary>
    public async Task<Exception> NotAppliedAsync() => (await LateAsync("; the command was not applied")).AsNotApplied();

    public async Task<Exception> OfAsync(PendingCall call)
    {
        bool isCommand = call.Query is null && call.Request is null;
        if (call.IsLate && isCommand && call.Unanswered <= 0)
        {
            return await NotAppliedAsync();
        }

        if (call.IsLate)
        {
            return await LateAsync(isCommand ? "; the command may still be applied" : "");
        }

        string refused = isCommand ? "command" : "session";
        return call.Answer.Outcome == ProposalOutcome.Unknown
            ? new OutcomeUnknownException(name, call.Answer.Reason ?? ReplyReader.SessionEnded)
            : new LabException(LabFailure.Conflict, $"group '{name}' refused the {refused}: {call.Answer.Reason}");
    }

    /// <summary>Thousands of calls can time out together. They share one question for the status.</summary>
    private Task<string> ExplainAsync()
    {
        TaskCompletionSource<string> text = new();
        lock (pump.Lock)
        {
            if (_explanation is { } recent && (!recent.Text.IsCompleted || pump.Now - recent.At < TimeSpan.FromSeconds(1)))
            {
                return recent.Text;
            }

            _explanation = (text.Task, pump.Now);
        }

        pump.Later(async () => text.SetResult(await FindReasonAsync()));
        return text.Task;
    }

    private async Task<string> FindReasonAsync()
    {
        if (pump.Options.Searches is { Searching: > SearchBudget.MaxExplained and var groups })
        {
            return $"this process waits for the leaders of {groups} groups; `raft cluster` shows what they lack";
        }

        try
        {
            TimeSpan late = pump.Now + ExplainWithin;
            Task<GroupStatus> AskAsync() =>
                pump.Now < late ? pump.Transport.GetStatusAsync(CancellationToken.None) : throw new TimeoutException();
            Task<GroupStatus> asking = pump.Options.Searches?.Explanations.RunAsync(AskAsync, CancellationToken.None) ?? AskAsync();
            GroupStatus status = await asking.WaitAsync(ExplainWithin, pump.Runtime.Time);
            return GroupTrouble.Explain(status, pump.LastFailure is { } failure
                ? $"and calls to it fail: {failure}"
                : $"and is overloaded, has a slow disk, or cannot be reached from here or by a {QuorumLack.Noun(status.Variant)}");
        }
        catch (Exception failure)
        {
            return failure is LabException { Reason: LabFailure.NotFound }
                ? pump.Options.WhyMissing
                : $"its nodes do not report their status: {failure.Message}";
        }
    }
}
