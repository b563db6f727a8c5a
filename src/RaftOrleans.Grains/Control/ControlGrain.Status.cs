namespace RaftOrleans.Grains;

/// <content>The status of the nodes, also of those that do not answer.</content>
internal sealed partial class ControlGrain
{
    public async Task<GroupStatus> GetStatus()
    {
        CheckExists();
        NodeStatus[] nodes = await Task.WhenAll(_members.Select(StatusAsync));
        return new GroupStatus(_name, _clock.Now, _areClocksHeld ? [.. nodes.Select(WithTimeLeft)] : nodes) { StateMachine = State.Group!.StateMachine, NumberedNodes = State.Group.NumberedNodes };
    }

    private async Task<NodeStatus> StatusAsync(NodeId node)
    {
        try
        {
            NodeStatus status = await (await ReachAsync(node)).GetStatus().WaitAsync(_options.StatusTimeout, _time);
            _lastKnown[node] = status;

            // A node that waits to be placed again answers from the silo that it is leaving.
            return WithFaults(status.Health == NodeHealth.Unreachable ? status with { Silo = State.Homes.GetValueOrDefault(node.Number, status.Silo!) } : status);
        }
        catch (Exception error) when (error is TimeoutException or OrleansException or LabException)
        {
            NodeId id = new(node.Number, State.Incarnations.GetValueOrDefault(node.Number));
            NodeStatus last = _lastKnown.GetValueOrDefault(node, new NodeStatus { Id = id, Health = NodeHealth.Unreachable });
            return WithFaults(last with
            {
                Health = NodeHealth.Unreachable,
                Silo = State.Homes.GetValueOrDefault(node.Number, last.Silo!),
            });
        }
    }
}
