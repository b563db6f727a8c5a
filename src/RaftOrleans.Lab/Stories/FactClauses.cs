namespace RaftOrleans.Lab;

/// <summary>Facts in a few words, for the steps of a run by hand and the comments of a found file.</summary>
internal static class FactClauses
{
    /// <param name="hasBug">Whether the nodes may break the rules.</param>
    /// <returns>Null if no fact is worth words.</returns>
    public static string? Of(IReadOnlyList<NodeFact> facts, bool hasBug)
    {
        IEnumerable<string> nodes = facts.GroupBy(static fact => fact.Node).SelectMany(static own => OfNode(Join(own)));
        IEnumerable<string> strays = facts.OfType<NodeFact.Strays>().Where(_ => hasBug).Select(static stray => stray.Words);
        return string.Join("; ", nodes.Concat(strays)) is { Length: > 0 } words ? words : null;
    }

    /// <summary>What a node does to its log, without the node as its subject.</summary>
    public static string OfLog(NodeFact.ChangesLog change) => change switch
    {
        { Removed.IsEmpty: true } => $"appends {change.Added}",
        { Added.IsEmpty: true } => $"removes {change.Removed}",
        _ => $"replaces {change.Removed} with {change.Added}",
    } + (change.WithoutConflict is { } why ? $", although {why}" : "");

    /// <summary>What a node no longer has after its restart, without the node as its subject.</summary>
    public static string Lost(NodeFact loss) => loss is NodeFact.LosesVote vote
        ? $"has lost its vote for {(vote.Candidate == vote.Node ? "itself" : vote.Candidate)} in term {vote.InTerm}"
        : $"has lost {((NodeFact.LosesEntries)loss).Entries}";

    /// <summary>A step that waits for an answer spans many turns. Their appends get one clause, and so do their commits.</summary>
    private static List<NodeFact> Join(IEnumerable<NodeFact> own)
    {
        List<NodeFact> joined = [];
        foreach (NodeFact fact in own)
        {
            int place = joined.FindLastIndex(earlier => earlier.GetType() == fact.GetType());
            switch (joined.ElementAtOrDefault(place), fact)
            {
                case (NodeFact.ChangesLog earlier, NodeFact.ChangesLog { Removed.IsEmpty: true } next)
                    when earlier.Added.Then(next.Added) is { } added:
                    joined[place] = earlier with { Added = added };
                    break;
                case (NodeFact.Commits earlier, NodeFact.Commits next) when earlier.Entries.Then(next.Entries) is { } entries:
                    joined.RemoveAt(place);
                    joined.Add(next with { Entries = entries });
                    break;
                default:
                    joined.Add(fact);
                    break;
            }
        }

        return joined;
    }

    /// <summary>A reason ends its sentence, so that the next clause is not read as a part of it.</summary>
    private static IEnumerable<string> OfNode(List<NodeFact> own)
    {
        (NodeFact Fact, string? Clause)[] told = [.. own.Where(fact => !IsImplied(fact, own)).Select(static fact => (fact, Of(fact)))];
        List<string> clauses = [];
        foreach ((NodeFact fact, string? clause) in told.Where(static one => one.Clause is not null).DistinctBy(static one => one.Clause))
        {
            clauses.Add(clause!);
            if (fact is NodeFact.RefusesVote or NodeFact.RefusesEntries or NodeFact.ChangesLog { WithoutConflict: not null })
            {
                yield return $"{fact.Node} {Prose.List(clauses)}";
                clauses.Clear();
            }
        }

        if (clauses.Count > 0)
        {
            yield return $"{own[0].Node} {Prose.List(clauses)}";
        }
    }

    /// <summary>Whether another fact of the node in the same step says more.</summary>
    private static bool IsImplied(NodeFact fact, List<NodeFact> own) => own.Exists(other => (fact, other) switch
    {
        (NodeFact.Stands { IsPreVote: true }, NodeFact.Stands { IsPreVote: false }) => true,
        (NodeFact.Votes { Step.IsPreVote: true }, NodeFact.Votes { Step.IsPreVote: false }) => true,
        (NodeFact.CountsVote, NodeFact.Leads or NodeFact.Stands) => true,
        (NodeFact.Stands, NodeFact.Leads) => fact.Term == other.Term,
        (NodeFact.EntersTerm, NodeFact.Votes or NodeFact.BecomesFollower or NodeFact.Stands) => fact.Term == other.Term,
        ({ Step.Event: nameof(TraceKind.MessageIgnored) or nameof(TraceKind.ProposalRefused) or nameof(TraceKind.ReadRefused) }, _) =>
            other is not NodeFact.Happens,
        _ => false,
    });

    private static string? Of(NodeFact fact) => fact switch
    {
        NodeFact.Stands { IsPreVote: true } => "asks for pre-votes",
        NodeFact.Stands => $"starts an election for term {fact.Term}",
        NodeFact.Votes { Step.IsPreVote: true } => $"would vote for {fact.Step.Peer}",
        NodeFact.Votes => $"votes for {fact.Step.Peer} in term {fact.Term}",
        NodeFact.RefusesVote =>
            $"{(fact.Step.IsPreVote ? "would not vote" : "does not vote")} for {fact.Step.Peer}, because {Narrator.Cause(fact.Step)}",
        NodeFact.CountsVote => $"counts the {(fact.Step.IsPreVote ? "pre-vote" : "vote")} of {fact.Step.Peer}",
        NodeFact.Leads => $"becomes leader of term {fact.Term}",
        NodeFact.BecomesFollower { Was: Role.Leader } => $"steps down in term {fact.Term}",
        NodeFact.BecomesFollower => $"becomes a follower in term {fact.Term}",
        NodeFact.EntersTerm => $"enters term {fact.Term}",
        NodeFact.RefusesEntries refusal =>
            $"refuses {(refusal.IsHeartbeat ? "a heartbeat" : "entries")} from {fact.Step.Peer}, because {Narrator.Cause(fact.Step)}",
        NodeFact.ChangesLog change => OfLog(change),
        NodeFact.LosesEntries or NodeFact.LosesVote => Lost(fact),
        NodeFact.InstallsSnapshot snapshot => $"installs a snapshot up to {snapshot.Last}",
        NodeFact.Commits commit => $"commits {commit.Entries}",
        NodeFact.Happens(var step) => OfRemark(step),
        _ => null,
    };

    private static string? OfRemark(TraceStep step) => step.Event switch
    {
        nameof(TraceKind.SnapshotTaken) => $"takes a snapshot up to entry {step.Index}",
        nameof(TraceKind.SnapshotSent) => $"sends {step.Peer} its snapshot up to entry {step.Index}",
        nameof(TraceKind.MembershipChanged) when step.EarlierMembership is { } earlier => $"returns to its old membership ({earlier})",
        nameof(TraceKind.MembershipChanged) => $"has a new membership in its log ({step.Why})",
        nameof(TraceKind.MessageIgnored) => $"ignores the message, because {Narrator.Cause(step)}",
        nameof(TraceKind.ProposalRefused) or nameof(TraceKind.ReadRefused) => $"refuses the request, because {Narrator.Cause(step)}",
        _ => null,
    };
}
