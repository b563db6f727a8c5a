namespace RaftOrleans.Grains;

/// <content>Which silo each node is on. Nodes with a home change it only by a <see cref="Replacement"/>.</content>
internal sealed partial class ControlGrain
{
    /// <summary>The last placement of nodes without a home, by their number; homes are in the state.</summary>
    private readonly SortedDictionary<int, string> _places = [];

    /// <summary>The silos over which the nodes are known to be spread evenly.</summary>
    private IReadOnlyList<string> _settled = [];

    /// <summary>How many times a placement was asked for.</summary>
    private long _placements;

    private bool _isSpreading;

    private bool HasHomes => _options.Placement == NodePlacement.Home;

    private int HighestNumber => (State.Group?.Nodes ?? 0) + State.AddedNodes;

    /// <summary>The nodes that callers may ask, which are only those that are stored.</summary>
    private NodePlaces Places
    {
        get
        {
            int[] numbers = [.. Enumerable.Range(1, _members.Count == 0 ? 0 : _members[^1].Number)];
            int[] vacant = [.. numbers.Where(number => !_members.Contains(NodeId.Of(number)))];
            return new NodePlaces(Array.ConvertAll(numbers, number => HasHomes ? State.Homes.GetValueOrDefault(number) : null), vacant);
        }
    }

    public async Task<string?> GetPlace(NodeId node)
    {
        if (HasHomes)
        {
            return await FindHomeAsync(node.Number, ActiveSilos());
        }

        IReadOnlyList<string> silos = _hosts.Names;
        bool isKnown = _places.TryGetValue(node.Number, out string? place);
        if (Exists && silos.Count > 0 && !(isKnown && silos.Contains(place)))
        {
            place = _places[node.Number] = BestOf(silos, _places);
        }

        // A silo may be lost and back between two looks, and the caller that places the node may not know of the silo yet and take
        // another. Only a look at the nodes tells where they are.
        _placements++;
        _settled = [];
        return place;
    }

    private bool GiveHomes()
    {
        IReadOnlyList<string> silos = _hosts.Names;
        if (!HasHomes || !Exists || silos.Count == 0)
        {
            return false;
        }

        List<NodeId> homeless = [.. AllNodes().Where(node => !State.Homes.ContainsKey(node.Number))];
        foreach (NodeId node in homeless)
        {
            State.Homes[node.Number] = BestOf(silos, State.Homes);
        }

        return homeless.Count > 0;
    }

    /// <summary>Moves one node without a home away from a silo that takes none, or from the one with the most.</summary>
    /// <returns>Whether the nodes are known to be spread evenly.</returns>
    private async Task<bool> SpreadAsync()
    {
        await (Exists ? _hosts.RefreshAsync() : Task.CompletedTask);
        IReadOnlyList<string> silos = _hosts.Names;
        if (!Exists || ActiveSilos().Count < 2 || silos.SequenceEqual(_settled))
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

            string emptiest = BestOf(silos, _places);
            IGrouping<string?, NodeStatus> fullest = status.Nodes.GroupBy(node => node.Silo).MaxBy(nodes => (!silos.Contains(nodes.Key), nodes.Count()))!;
            if (silos.Contains(fullest.Key) && fullest.Count() - status.Nodes.Count(node => node.Silo == emptiest) <= 1)
            {
                // A node that was put somewhere in the meantime may have answered before from where it was.
                _settled = placements == _placements ? silos : [];
                return _settled.Count > 0;
            }

            NodeId moved = fullest.OrderBy(node => node.Id == status.Leader).First().Id;
            _places[moved.Number] = emptiest;
            await AskAsync(moved, grain => grain.Move());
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

    private IReadOnlyList<string> ActiveSilos() => _nodes.ActiveSilos;

    /// <summary>The silo for one more node. Of equally good ones, groups begin with different ones, so that all get their share.</summary>
    private string BestOf(IReadOnlyList<string> silos, SortedDictionary<int, string> places)
    {
        int first = (int)(NameHash.Of(_name) % (ulong)silos.Count);
        return new Placement([.. silos.Skip(first), .. silos.Take(first)], _hosts.Traits).Choose(_name, [.. places.Values])!;
    }

    /// <summary>The silo where a node is at home. Where files are, the silo that has them may have another name by now.</summary>
    private async Task<string?> FindHomeAsync(int number, IReadOnlyList<string> silos)
    {
        string? home = State.Homes.GetValueOrDefault(number);
        if (home is null || silos.Contains(home) || _disks is null)
        {
            return home;
        }

        string? found = await _disks.FindSiloAsync(GrainKeys.Of(_name, NodeId.Of(number)), State.Incarnations.GetValueOrDefault(number));
        if (found is not null && silos.Contains(found) && State.Homes.GetValueOrDefault(number) == home)
        {
            // Stored with the next change; until then it is found again.
            State.Homes[number] = home = found;
        }

        return home;
    }

    /// <summary>The grain of a node. If its silo is gone, the call fails at once instead of after a timeout.</summary>
    /// <exception cref="SiloUnavailableException">Its silo is not there.</exception>
    private async Task<IRaftNodeGrain> ReachAsync(NodeId node) => await FindMissingHomeAsync(node) is { } home
        ? throw new SiloUnavailableException($"silo '{home}', where node {node} of group '{_name}' is at home, is not there")
        : GrainFactory.GetNode(_name, node);

    /// <returns>The home of a node if that silo is not there, otherwise null.</returns>
    private async Task<string?> FindMissingHomeAsync(NodeId node) =>
        HasHomes && ActiveSilos() is var silos && await FindHomeAsync(node.Number, silos) is { } home && !silos.Contains(home) ? home : null;

    /// <summary>A node that a user has wiped may begin anew anywhere: if its silo is gone, takes no nodes, or has more than others.</summary>
    /// <returns>Whether it has another home.</returns>
    private bool GiveBetterHome(int number)
    {
        IReadOnlyList<string> silos = _hosts.Names;
        string? home = State.Homes.GetValueOrDefault(number);
        if (silos.Count == 0 || home is null)
        {
            return false;
        }

        string best = BestOf(silos, State.Homes);
        if (silos.Contains(home) && NodesOn(home) - NodesOn(best) <= 1)
        {
            return false;
        }

        State.Homes[number] = best;
        return true;
    }

    private int NodesOn(string silo) => State.Homes.Values.Count(place => place == silo);
}
