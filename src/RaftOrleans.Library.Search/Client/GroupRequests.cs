namespace RaftOrleans.Library.Search;

/// <summary>Makes the requests about the group itself, and checks their outcomes against what the nodes have done.</summary>
internal sealed class GroupRequests
{
    private const int MaxAdded = 2;

    private readonly ApplicationWorld _world;
    private readonly SortedSet<NodeId> _leaders = [];
    private readonly List<(NodeId Node, ProposalOutcome Outcome)> _changes = [];
    private readonly SortedSet<NodeId> _members = [];
    private int _added;

    public GroupRequests(ApplicationWorld world)
    {
        _world = world;
        world.Group!.Stepped += (node, _) => Note(node);
    }

    /// <summary>Changes of the faults would add and remove the same nodes.</summary>
    private bool MayAdd => _added < MaxAdded && (_world.Plan.Nodes.Faults & ApplicationPlan.ChangesMembers) == FaultKinds.None;

    public Task MakeAsync(CallSite site) => MayAdd && site.Random.Chance(0.3) ? AddAsync(site) : TransferAsync(site);

    public void Judge()
    {
        foreach ((NodeId node, ProposalOutcome outcome) in _changes)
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
            _members.UnionWith(node.Membership.All);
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

    private async Task AddAsync(CallSite site)
    {
        _added++;
        NodeId node = _world.Group!.AddNode().Id;
        MembershipChange change = site.Random.Chance(0.5) ? new() { Learners = [node] } : new() { Voters = [node] };
        _changes.Add((node, (await site.RequestAsync(new MembershipRequest(change))).Outcome));
    }
}
