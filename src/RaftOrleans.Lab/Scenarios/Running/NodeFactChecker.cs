namespace RaftOrleans.Lab;

/// <summary>Checks the vote and the membership of single nodes.</summary>
internal sealed class NodeFactChecker(ScenarioRoles roles, GroupStatus status)
{
    public Finding Check(ScenarioFact.HasVoted fact)
    {
        NodeId wanted = fact.For is null ? NodeId.None : roles.ResolveOne(fact.For, status, static _ => true);
        return Each(fact.Of, node => node.VotedFor == wanted, node => node.VotedFor.IsNone
            ? $"has not voted in term {node.Term}"
            : $"has voted for {roles.Describe(node.VotedFor)} in term {node.Term}");
    }

    public Finding CheckSettled()
    {
        if (status.Leader.IsNone || status.Node(status.Leader) is not { Membership: { } membership } leader)
        {
            return new Finding(false, "there is no leader to ask");
        }

        string known = leader.MembershipIndex <= leader.CommitIndex ? "committed" : "uncommitted";
        return new Finding(
            leader.HasSettledMembership && membership.Joining.IsEmpty, $"{leader.Id} has the {known} membership {membership}");
    }

    public Finding Check(ScenarioFact.HasMembership fact) => Each(
        fact.Of,
        node => node.Membership is { } known && Are(known.Voters, fact.Voting) && known.IsJoint == (fact.IsJoint ?? known.IsJoint)
            && (fact.Learners is null || Are(LearnersOf(known), fact.Learners)),
        node => node.Membership is { Voters: [_, ..] } known ? Describe(known) : "knows no members");

    private static NodeId[] LearnersOf(Membership membership) => [.. membership.Learners.Union(membership.Joining)];

    private string Describe(Membership known) =>
        $"has {(known.IsJoint ? "a joint" : "a")} membership with the voters {roles.List(known.Voters)}"
        + (LearnersOf(known) is [_, ..] learners ? $" and the learners {roles.List(learners)}" : "");

    private bool Are(IEnumerable<NodeId> found, NodeSet wanted) => found.Order().SequenceEqual(Resolve(wanted).Order());

    private IReadOnlyList<NodeId> Resolve(NodeSet nodes) => roles.Resolve(nodes, status, [], static _ => true);

    private Finding Each(NodeSet of, Predicate<NodeStatus> holds, Func<NodeStatus, string> describe)
    {
        List<NodeStatus> nodes = [.. Resolve(of).Select(status.Node)];
        return new Finding(nodes.TrueForAll(holds), string.Join("; ", nodes.Select(node => $"{roles.Describe(node.Id)} {describe(node)}")));
    }
}
