namespace RaftOrleans.Lab;

/// <summary>Finds the steps that can lead to a violation, and that the ordinary facts would hide.</summary>
internal sealed class StrayFinder
{
    /// <summary>The end of each node's log when it was last elected.</summary>
    private readonly Dictionary<NodeId, long> _inherited = [];
    private (long Index, long Term) _committed;

    public IEnumerable<NodeFact> Find(NodeTurn turn, IEnumerable<NodeFact> facts)
    {
        (TraceState before, TraceState now) = (turn.Before.State, turn.After.State);
        if (turn.Find(TraceEvents.Role) is { } role && now.Term == before.Term && now.Vote.IsNone && !before.Vote.IsNone)
        {
            yield return new NodeFact.Strays(role, $"{role.Node} forgets that it has voted for {before.Vote} in term {now.Term}");
        }

        foreach (NodeFact fact in facts)
        {
            if (fact is NodeFact.Leads)
            {
                _inherited[fact.Node] = before.Length;
            }
            else if (fact is NodeFact.Commits && fact.Step.Index > _committed.Index)
            {
                _committed = (fact.Step.Index, fact.Term);
            }

            if (WordsOf(fact, turn) is { } words)
            {
                yield return new NodeFact.Strays(fact.Step, words);
            }
        }
    }

    private string? WordsOf(NodeFact fact, NodeTurn turn) => (fact, turn.Input) switch
    {
        (NodeFact.CountsVote, { Type: "RVR" }) when turn.IsRepeated => $"{fact.Node} counts the vote of {fact.Step.Peer} once more",
        (NodeFact.ChangesLog { Added.IsEmpty: false } change, null)
            when turn.Has(TraceEvents.Client) && turn.Before.State.Role != Role.Leader && turn.After.State.Role != Role.Leader =>
            $"{fact.Node} appends {change.Added.End} for a client although it does not lead",
        (NodeFact.Commits, { Type: "AER" } reply) when reply.Term < fact.Term =>
            $"{fact.Node} counts a reply that {reply.From} sent in term {reply.Term}, although it leads term {fact.Term}",
        (NodeFact.Commits commit, { Type: "AE" } append) when commit.Entries.Last > append.Previous + append.Count =>
            $"{fact.Node} treats {commit.Entries.End} as committed, although the message of {append.From} confirms its log only up to "
            + $"entry {append.Previous + append.Count}",
        (NodeFact.Commits { AsLeader: true } commit, _) when commit.Entries.Last <= _inherited.GetValueOrDefault(fact.Node) =>
            $"{fact.Node} commits entry {commit.Entries.Last}, which is from an earlier term, without an entry of its own term {fact.Term}",
        ({ Step.Event: nameof(TraceKind.ReadConfirmed) }, _) when fact.Step.Index < _committed.Index && fact.Term != _committed.Term =>
            $"{fact.Node} serves a read in term {fact.Term} from its state up to entry {fact.Step.Index}, "
            + $"although entry {_committed.Index} was committed in term {_committed.Term}",
        _ => null,
    };
}
