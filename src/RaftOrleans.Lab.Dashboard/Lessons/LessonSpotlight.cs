namespace RaftOrleans.Lab.Dashboard;

/// <summary>What the sentences of a lesson's moment name.</summary>
internal static class LessonSpotlight
{
    /// <param name="logs">The visible part of the logs, or null.</param>
    public static Spotlight Of(LessonMoment moment, GroupSample sample, LogWindow? logs)
    {
        // An earlier sentence of the author stays on the screen, but no longer describes the picture.
        IReadOnlyList<string> sayings = moment.IsSaidNow || moment.Question is not null ? moment.Sayings : [];
        IEnumerable<NamedMessage> messages = sayings.SelectMany(saying => SentBy(saying, sample))
            .Concat(moment.Lines.SelectMany(line => MessagesOf(line, sample.Status)));
        return Spotlight.Of([.. sayings, moment.Answer ?? "", .. moment.Lines.Select(static line => line.Words)], sample.Status, logs)
            .With([.. messages.Reverse().DistinctBy(static message => (message.From, message.To)).Reverse()]);
    }

    /// <summary>The message that the line about a fact tells, or null.</summary>
    internal static NamedMessage? MessageOf(NodeFact fact) => fact switch
    {
        NodeFact.Stands stands => new(fact.Node, NodeId.None, stands.IsPreVote ? ClusterTexts.AsksForPreVote : ClusterTexts.AsksForVote),
        NodeFact.Votes => new(fact.Node, fact.Step.Peer, fact.Step.IsPreVote ? ClusterTexts.GivesPreVote : ClusterTexts.LegendVoteReply),
        NodeFact.CountsVote => new(fact.Step.Peer, fact.Node, ClusterTexts.LegendVoteReply),
        NodeFact.RefusesVote or NodeFact.RefusesEntries => new(fact.Node, fact.Step.Peer, ClusterTexts.LegendRefusal),
        NodeFact.SendsEntries => new(fact.Node, NodeId.None, ClusterTexts.LegendAppend),
        { Step.Event: nameof(TraceKind.SnapshotSent) } => new(fact.Node, fact.Step.Peer, ClusterTexts.Snapshot),
        _ => null,
    };

    private static IEnumerable<NamedMessage> MessagesOf(LessonLine line, GroupStatus status)
    {
        if (line.Message is not { } message)
        {
            return [];
        }

        if (!message.To.IsNone)
        {
            return [message];
        }

        NodeId[] others = [.. status.Nodes.Select(static node => node.Id).Where(node => node.Number != message.From.Number)];
        NodeId[] named = [.. others.Where(node => (line.Nodes ?? []).Any(one => one.Number == node.Number))];
        return (named.Length > 0 ? named : others).Select(node => message with { To = node });
    }

    /// <summary>The entries in flight between the nodes of a sentence in which the author says that one of them sends something.</summary>
    private static IEnumerable<NamedMessage> SentBy(string saying, GroupSample sample)
    {
        Spotlight named = NameSearch.Places(saying, "sends").Any() ? Spotlight.Of([saying], sample.Status, null) : Spotlight.None;
        return sample.UnderWay.Where(step => step.Message is MessageKind.Append or MessageKind.Snapshot && named.Has(step.From) && named.Has(step.Node))
            .Select(static step => new NamedMessage(step.From, step.Node, step.Message == MessageKind.Append ? ClusterTexts.LegendAppend : ClusterTexts.Snapshot));
    }
}
