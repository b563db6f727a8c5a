using System.Text.Json;
using RaftOrleans.Lab;

namespace RaftOrleans;

/// <summary>The commands, and the words in them, that all nodes of a group know. It is a part of the replicated state.</summary>
/// <param name="Revision">Counts the agreements from 1. One that was decided on an older revision has no effect.</param>
internal sealed record AgreedWords(long Revision, string[] Words)
{
    private readonly HashSet<string> _words = new(Words, StringComparer.OrdinalIgnoreCase);

    public bool Has(string word) => _words.Contains(word);
}

/// <summary>What a node says of its version.</summary>
internal sealed record NodeWords(string[] Known, AgreedWords? Agreed);

/// <summary>What the members of a group have said at one time.</summary>
/// <param name="Nodes">The answer of each member; null where it was silent.</param>
/// <param name="Agreed">The agreement in force before they were asked.</param>
internal sealed record VersionSurvey(IReadOnlyList<(NodeId Id, NodeWords? Words)> Nodes, AgreedWords? Agreed)
{
    public bool IsComplete => Nodes.All(static node => node.Words is not null);

    /// <summary>
    /// The next agreement, or null if the present one stays. Any node can take a word away. A word is added only when all members have answered,
    /// because a silent one may come back with an old version. The first agreement has nothing else to go by than those that answer.
    /// </summary>
    public AgreedWords? Decide()
    {
        string[][] known = [.. Nodes.Select(static node => node.Words?.Known).OfType<string[]>()];
        IEnumerable<string> candidates = Agreed is null || IsComplete ? known.FirstOrDefault() ?? [] : Agreed.Words;
        string[] common = [.. known.Aggregate(candidates, static (all, words) => all.Intersect(words, StringComparer.OrdinalIgnoreCase)).Order(StringComparer.Ordinal)];
        return Agreed is not null && common.Length == Agreed.Words.Length && common.All(Agreed.Has) ? null : new AgreedWords((Agreed?.Revision ?? 0) + 1, common);
    }

    /// <summary>Why a word is not agreed on, with the remedy.</summary>
    public string Explain(string word, string group)
    {
        string what = word.Split(':', 2) is [var command, var part] ? $"'{part}' in the command '{command}'" : $"the command '{word}'";
        NodeId old = Nodes.FirstOrDefault(node => node.Words?.Known.Contains(word, StringComparer.OrdinalIgnoreCase) == false).Id;
        return !old.IsNone ? $"{old} of group '{group}' does not know {what} yet; update the application on its silo first"
            : $"{Nodes.FirstOrDefault(static node => node.Words is null).Id} of group '{group}' does not answer, and may not know {what} yet;"
                + " start its silo with this version of the application, or replace the node";
    }
}

/// <summary>Asks the members of a typed group what they know, and writes what all of them know into the log.</summary>
internal sealed class VersionAgreement(GroupClient group)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private readonly AsyncGate _gate = new();
    private (long Number, VersionSurvey? Survey) _last;
    private long _begun;

    /// <summary>Brings the agreement up to date. It waits for a majority. Callers that wait at the same time share one survey.</summary>
    /// <param name="mayBegin">Whether the first agreement may leave out silent members.</param>
    public async Task<VersionSurvey> UpdateAsync(bool mayBegin, CancellationToken cancellation)
    {
        long before = Interlocked.Read(ref _begun);
        await _gate.EnterAsync(cancellation);
        try
        {
            while (_last.Number <= before || (mayBegin && _last.Survey!.Agreed is null))
            {
                long number = Interlocked.Increment(ref _begun);
                if (await TryUpdateAsync(mayBegin, cancellation) is { } survey)
                {
                    _last = (number, survey);
                }
                else
                {
                    await Task.Delay(RetryAfter, group.Time, cancellation);
                }
            }

            return _last.Survey!;
        }
        finally
        {
            _gate.Leave();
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

            Membership members = GroupMembers.Of((await group.GetStatusAsync(cancellation)).Nodes);
            VersionSurvey survey = new(await Task.WhenAll(members.All.Select(async node => (node, await AskAsync(node, cancellation)))), leader.Agreed);
            if (!GroupMembers.IsMajority(members, survey.Nodes.Where(static node => node.Words is not null).Select(static node => node.Id)))
            {
                return null;
            }

            if (survey.Decide() is not { } next || (survey is { Agreed: null, IsComplete: false } && !mayBegin))
            {
                return survey;
            }

            // The form of released versions makes such a version stop at this entry. It would skip the entries that follow as malformed.
            ReadOnlyMemory<byte> entry = MessageBytes.Write(TypedWords.Agree, JsonSerializer.SerializeToUtf8Bytes(next, MessageJson.Options), MessageForm.Released);
            ProposalAnswer answer = await group.ProposeAsync(entry, via: null, group.Timeout / 4, cancellation);
            return answer.Outcome == ProposalOutcome.Refused ? throw new RaftCommandException($"group '{group.Name}' cannot note its commands: {answer.Reason}")
                : answer.Outcome == ProposalOutcome.Applied && HandlerAnswer.Read<bool>(answer.Result) ? survey with { Agreed = next }
                : null;
        }
        catch (LabException failure) when (failure.Reason is LabFailure.NotFound or LabFailure.Unavailable or LabFailure.TimedOut)
        {
            return null;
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
