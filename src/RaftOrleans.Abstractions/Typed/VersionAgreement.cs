using System.Text.Json;
using System.Text.Json.Serialization;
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
internal sealed record NodeWords(string[] Known, AgreedWords? Agreed)
{
    /// <summary>The properties that it skips with all that is in them; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Removed { get; init; }

    public bool HasRemoved(string word) => Removed?.Contains(word, StringComparer.OrdinalIgnoreCase) == true;
}

/// <summary>What the members of a group have said at one time.</summary>
/// <param name="Nodes">The answer of each member; null where it was silent.</param>
/// <param name="Agreed">The agreement in force before they were asked.</param>
internal sealed record VersionSurvey(IReadOnlyList<(NodeId Id, NodeWords? Words)> Nodes, AgreedWords? Agreed)
{
    public bool IsComplete => Nodes.All(static node => node.Words is not null);

    private IEnumerable<NodeWords> Answers => Nodes.Select(static node => node.Words).OfType<NodeWords>();

    /// <summary>
    /// The next agreement, or null if the present one stays. Any node can take a word away. A word is added only when all members have answered,
    /// because a silent one may come back with an old version. The first agreement has nothing else to go by than those that answer.
    /// </summary>
    public AgreedWords? Decide()
    {
        HashSet<string> common = new(Agreed?.Words ?? [], StringComparer.OrdinalIgnoreCase);
        common.UnionWith(Agreed is null || IsComplete ? Answers.SelectMany(static node => node.Known) : []);
        foreach (NodeWords node in Answers)
        {
            common.IntersectWith(AcceptedBy(node));
        }

        // A node that skips a property cannot refuse a word in it, so no other node may have a reason to.
        common.ExceptWith([.. Answers.SelectMany(static node => node.Removed ?? []).Where(removed => !common.IsSupersetOf(ReadWithin(removed)))]);
        return Agreed is not null && common.SetEquals(Agreed.Words) ? null : new AgreedWords((Agreed?.Revision ?? 0) + 1, [.. common.Order(StringComparer.Ordinal)]);
    }

    /// <summary>Why a word is not agreed on, with the remedy.</summary>
    public string Explain(string word, string group)
    {
        string what = word.Split(':', 2) is [var command, var part] ? $"'{part}' in the command '{command}'" : $"the command '{word}'";
        NodeId old = Nodes.FirstOrDefault(node => node.Words is { } words && !words.HasRemoved(word) && !AcceptedBy(words).Contains(word, StringComparer.OrdinalIgnoreCase)).Id;
        return !old.IsNone ? $"{old} of group '{group}' does not know {what} yet; update the application on its silo first"
            : IsComplete ? $"a newer version of the application has removed {what} of group '{group}'; update the application that sends it"
            : $"{Nodes.FirstOrDefault(static node => node.Words is null).Id} of group '{group}' does not answer, and may not know {what} yet;"
                + " start its silo with this version of the application, or replace the node";
    }

    /// <summary>A property and the words that can stand in its value, as far as they are among some words. See <see cref="Words"/> for their form.</summary>
    private static HashSet<string> Within(string property, string[] words)
    {
        HashSet<string> found = new(words.Where(word => word.Equals(property, StringComparison.OrdinalIgnoreCase)), StringComparer.OrdinalIgnoreCase);
        string command = property[..(property.IndexOf(':', StringComparison.Ordinal) + 1)];
        for (Queue<string> open = new(found); open.TryDequeue(out string? outer);)
        {
            // A stored name may have dots of its own, so the member can begin after any of them.
            string[] starts = [$"{outer}=", .. Enumerable.Range(1, outer.Length).Where(at => outer[at - 1] is ':' or '.').Select(at => $"{command}{outer[at..]}.")];
            foreach (string inner in words.Where(word => Array.Exists(starts, start => word.StartsWith(start, StringComparison.OrdinalIgnoreCase))).Where(found.Add))
            {
                open.Enqueue(inner);
            }
        }

        return found;
    }

    /// <summary>The words of a removed property on the nodes that still read it.</summary>
    private IEnumerable<string> ReadWithin(string removed) => Answers.Where(node => !node.HasRemoved(removed)).SelectMany(node => Within(removed, node.Known));

    /// <summary>The words that a node reads or skips. Agreed ones stay when all nodes skip them, because an older sender may have no node.</summary>
    private IEnumerable<string> AcceptedBy(NodeWords node) =>
        node.Known.Concat((node.Removed ?? []).SelectMany(removed => ReadWithin(removed).Concat(Within(removed, Agreed?.Words ?? []))));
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
