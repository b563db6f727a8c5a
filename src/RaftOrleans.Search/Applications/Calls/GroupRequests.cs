namespace RaftOrleans.Simulation;

/// <summary>Makes the requests about the group itself, and checks their outcomes against what the nodes have done.</summary>
internal sealed class GroupRequests
{
    private const int MaxLearners = 2;

    private readonly ApplicationWorld _world;
    private readonly SortedSet<NodeId> _leaders = [];
    private readonly List<(NodeId Node, ProposalOutcome Outcome)> _learners = [];
    private readonly SortedSet<NodeId> _members = [];
    private int _added;

    public GroupRequests(ApplicationWorld world)
    {
        _world = world;
        world.Group!.Stepped += (node, _) => Note(node);
    }

    /// <summary>Changes of the faults would add and remove the same nodes.</summary>
    private bool MayAddLearner => _added < MaxLearners && (_world.Plan.Nodes.Faults & ApplicationPlan.ChangesMembers) == FaultKinds.None;

    public Task MakeAsync(CallSite site) => MayAddLearner && site.Random.Chance(0.3) ? AddLearnerAsync(site) : TransferAsync(site);

    public void Judge()
    {
        foreach ((NodeId node, ProposalOutcome outcome) in _learners)
        {
            bool isMember = _members.Contains(node);
            _world.Require(
                outcome == ProposalOutcome.Unknown || isMember == (outcome == ProposalOutcome.Applied),
                CallHistory.TrueOutcomes,
                () => $"the request to add {node} was answered {outcome}, but it is {(isMember ? "a" : "no")} member");
        }
    }

    private void Note(RaftNode node)
    {
        if (node.Role == Role.Leader)
        {
            _leaders.Add(node.Id);
        }

        if (_added > 0 && node.MembershipIndex <= node.CommitIndex)
        {
            _members.UnionWith(node.Membership.Learners);
        }
    }

    /// <summary>A deposed leader may answer from what it last knew, so the target's term may be over.</summary>
    private async Task TransferAsync(CallSite site)
    {
        NodeId target = _world.Group!.Node(site.AnyNode()).Id;
        ProposalAnswer answer = await site.RequestAsync(new TransferRequest(target));
        _world.Require(
            answer.Outcome != ProposalOutcome.Applied || (answer.Leader == target && _leaders.Contains(target)),
            CallHistory.TrueOutcomes,
            () => $"a transfer to {target} was answered {answer.Outcome} with the leader {answer.Leader}; "
                + $"the leaders were {string.Join(' ', _leaders)}");
    }

    private async Task AddLearnerAsync(CallSite site)
    {
        _added++;
        NodeId learner = _world.Group!.AddNode().Id;
        ProposalAnswer answer = await site.RequestAsync(new MembershipRequest(new MembershipChange { Learners = [learner] }));
        _learners.Add((learner, answer.Outcome));
    }
}
