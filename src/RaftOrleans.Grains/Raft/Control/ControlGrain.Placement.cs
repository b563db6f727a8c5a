namespace RaftOrleans.Grains;

/// <content>Spreads the activations of nodes without a home over the silos. A home changes only by a <see cref="Replacement"/>.</content>
internal sealed partial class ControlGrain
{
    /// <summary>The last placement of nodes without a home, by their number; homes are in the state.</summary>
    private readonly SortedDictionary<int, string> _places = [];

    /// <summary>The silos over which the nodes are known to be spread evenly.</summary>
    private IReadOnlyList<string> _settled = [];

    /// <summary>How many times a placement was asked for.</summary>
    private long _placements;

    private bool _isSpreading;

    public async Task<string?> GetPlace(NodeId node)
    {
        if (_nodes.HasHomes)
        {
            return await Control.FindHomeAsync(node);
        }

        HostList hosts = FindHosts();
        IReadOnlyList<string> silos = hosts.Names;
        bool isKnown = _places.TryGetValue(node.Number, out string? place);
        if (State.Exists && silos.Count > 0 && !(isKnown && silos.Contains(place)))
        {
            place = _places[node.Number] = hosts.BestFor(_name, _places.Values)!;
        }

        // A silo may be lost and back between two looks, and the caller that places the node may not know of the silo yet and take
        // another. Only a look at the nodes tells where they are.
        _placements++;
        _settled = [];
        return place;
    }

    /// <summary>The silos that take nodes, without those that lack the group's state machine, unless all do.</summary>
    private HostList FindHosts()
    {
        HostList all = _nodes.Hosts.Known;
        return State.Group is { } group && all.Possible(group.StateMachine) is { Names.Count: > 0 } fit ? fit : all;
    }

    /// <summary>Moves one node without a home away from a silo that takes none, or from the one with the most.</summary>
    /// <returns>Whether the nodes are known to be spread evenly.</returns>
    private async Task<bool> SpreadAsync()
    {
        await (State.Exists ? _nodes.Hosts.RefreshAsync() : Task.CompletedTask);
        HostList hosts = FindHosts();
        IReadOnlyList<string> silos = hosts.Names;
        if (!State.Exists || _nodes.ActiveSilos.Count < 2 || silos.SequenceEqual(_settled))
        {
            return true;
        }

        if (_isSpreading)
        {
            return false;
        }

        long placements = _placements;
        _isSpreading = true;
        try
        {
            GroupStatus status = await GetStatus();
            if (status.Leader.IsNone || status.Nodes.Any(node => node.Health == NodeHealth.Unreachable))
            {
                // One node less at a time is all that a group should have to bear.
                return false;
            }

            foreach (NodeStatus node in status.Nodes)
            {
                _places[node.Id.Number] = node.Silo!;
            }

            string emptiest = hosts.BestFor(_name, _places.Values)!;
            IGrouping<string?, NodeStatus> fullest = status.Nodes.GroupBy(node => node.Silo).MaxBy(nodes => (!silos.Contains(nodes.Key), nodes.Count()))!;
            if (silos.Contains(fullest.Key) && fullest.Count() - status.Nodes.Count(node => node.Silo == emptiest) <= 1)
            {
                // A node that was put somewhere in the meantime may have answered before from where it was.
                _settled = placements == _placements ? silos : [];
                return _settled.Count > 0;
            }

            NodeId moved = fullest.OrderBy(node => node.Id == status.Leader).First().Id;
            _places[moved.Number] = emptiest;
            await _nodes.AskAsync(moved, grain => grain.Move());
            return false;
        }
        catch (LabException)
        {
            // The group is being deleted, or a node does not answer: the next wake comes.
            return false;
        }
        finally
        {
            _isSpreading = false;
        }
    }
}
