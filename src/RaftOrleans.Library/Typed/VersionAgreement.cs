using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>Asks the members of a typed group what they know, and writes what all of them know into the log.</summary>
/// <param name="own">The contract of this process.</param>
internal sealed class VersionAgreement(GroupClient group, StoredContract own, ContractRules rules)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AskLeaderAfter = 2 * AnswerWithin;
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private readonly AsyncGate _gate = new();
    private (long Number, VersionSurvey? Survey) _last;
    private long _begun;
    private volatile CommandCheck? _commands;
    private volatile string? _whyNotRecorded;

    /// <summary>Judges commands by the contract that the group had when it last answered; null before that.</summary>
    public CommandCheck? Commands => _commands;

    /// <summary>Why the contract that this process records does not protect all stored values, with the remedy; null if it does.</summary>
    public string? ContractGap { get => _whyNotRecorded ?? field; init; }

    /// <summary>Asks the leader for the contract of the group.</summary>
    /// <exception cref="TimeoutException">The time is up.</exception>
    public async Task LearnContractAsync(TimeSpan deadline, CancellationToken cancellation)
    {
        ReadAnswer answer = await group.AskAsync(MessageBytes.Write(TypedWords.Vocabulary, "{}"u8), ReadConsistency.Linearizable, cancellation, deadline);
        _commands = new CommandCheck(HandlerAnswer.Read<NodeWords>(answer.Result).Agreed?.Contract, own);
    }

    /// <summary>Brings the agreement up to date. It waits for a majority. Callers that wait at the same time share one survey.</summary>
    /// <param name="mayBegin">Whether the first agreement may leave out silent members.</param>
    public async Task<VersionSurvey> UpdateAsync(bool mayBegin, CancellationToken cancellation)
    {
        long before = Interlocked.Read(ref _begun);
        await _gate.EnterAsync(cancellation);
        try
        {
            Backoff backoff = new(group.Time, RetryAfter);
            while (_last.Number <= before || (mayBegin && _last.Survey!.Agreed is null))
            {
                long number = Interlocked.Increment(ref _begun);
                if (await TryUpdateAsync(mayBegin, cancellation) is { } survey)
                {
                    (_last, _commands) = ((number, survey), new CommandCheck(survey.Agreed?.Contract, own));
                }
                else
                {
                    await Task.Delay(backoff.Pause, group.Time, cancellation);
                }
            }

            return _last.Survey!;
        }
        finally
        {
            _gate.Leave();
        }
    }

    /// <summary>Waits for an agreement on some words.</summary>
    /// <remarks>A survey needs the group's control, which only other processes may be able to reach.</remarks>
    /// <returns>This process's survey; null if the words were agreed on before its end.</returns>
    public async Task<VersionSurvey?> AgreeOnAsync(IEnumerable<string> words, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<VersionSurvey> surveying = UpdateAsync(mayBegin: true, stop.Token);
        try
        {
            while (!surveying.IsCompleted)
            {
                await surveying.EndsWithinAsync(AskLeaderAfter, group.Time, CancellationToken.None);
                if (!surveying.IsCompleted && await AskAsync(node: null, cancellation) is { Agreed: { } agreed } && words.All(agreed.Has))
                {
                    return null;
                }
            }

            return await surveying;
        }
        finally
        {
            stop.Cancel();
        }
    }

    private async Task<VersionSurvey?> TryUpdateAsync(bool mayBegin, CancellationToken cancellation)
    {
        try
        {
            if (await AskAsync(node: null, cancellation) is not { } leader)
            {
                return null;
            }

            // Only a group that serves takes a place.
            return await (group.Surveys?.RunAsync(() => TrySurveyAsync(leader, mayBegin, cancellation), cancellation)
                ?? TrySurveyAsync(leader, mayBegin, cancellation));
        }
        catch (LabException failure) when (failure.Reason is LabFailure.NotFound or LabFailure.Unavailable or LabFailure.TimedOut)
        {
            return null;
        }
    }

    private async Task<VersionSurvey?> TrySurveyAsync(NodeWords leader, bool mayBegin, CancellationToken cancellation)
    {
        Membership members = GroupMembers.Of((await group.GetStatusAsync(cancellation)).Nodes);
        VersionSurvey survey = new(
            await Task.WhenAll(members.All.Select(async node => (node, await AskAsync(node, cancellation)))), leader.Agreed, rules);
        if (!GroupMembers.IsMajority(members, survey.Nodes.Where(static node => node.Words is not null).Select(static node => node.Id)))
        {
            return null;
        }

        if (survey.Decide(recordsContract: _whyNotRecorded is null) is not { } next
            || (survey is { Agreed: null, IsComplete: false } && !mayBegin))
        {
            return survey;
        }

        return await TryWriteAsync(next, cancellation) ? survey with { Agreed = next.After(survey.Agreed) } : null;
    }

    private async Task<bool> TryWriteAsync(AgreedWords next, CancellationToken cancellation)
    {
        try
        {
            // The form of released versions makes such a version stop at this entry. It would skip the entries that follow as malformed.
            ReadOnlyMemory<byte> entry = MessageBytes.Write(TypedWords.Agree, JsonSerializer.SerializeToUtf8Bytes(next, MessageJson.Options), MessageForm.Released);
            ProposalAnswer answer = await group.ProposeAsync(entry, via: null, group.Timeout / 4, cancellation);
            return answer.Outcome == ProposalOutcome.Refused
                ? throw new RaftCommandException($"group '{group.Name}' cannot note its commands: {answer.Reason}")
                : answer.Outcome == ProposalOutcome.Applied && HandlerAnswer.Read<bool>(answer.Result);
        }
        catch (LabException tooLarge) when (tooLarge.Reason == LabFailure.Invalid && next.Contract is not null)
        {
            // The group must serve all the same, so the next attempt has only the words.
            _whyNotRecorded = $"it does not fit into an entry ({tooLarge.Message}); raise {nameof(RaftOptions.MaxCommandBytes)}";
            return false;
        }
    }

    /// <param name="node">The node to ask, or null for a linearizable answer.</param>
    private async Task<NodeWords?> AskAsync(NodeId? node, CancellationToken cancellation)
    {
        try
        {
            ReadRequest request = new(MessageBytes.Write(TypedWords.Vocabulary, "{}"u8), node is null ? ReadConsistency.Linearizable : ReadConsistency.Stale);
            ReadAnswer answer = await group.ReadAsync(request, node, node is null ? group.Timeout / 4 : AnswerWithin, cancellation);
            return answer.Outcome == ReadOutcome.Answered ? HandlerAnswer.Read<NodeWords>(answer.Result) : null;
        }
        catch (LabException)
        {
            return null;
        }
    }
}
