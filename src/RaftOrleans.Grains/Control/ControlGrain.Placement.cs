using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <content>Which silo each node is on.</content>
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

    public async Task<string?> GetPlace(NodeId node)
    {
        IReadOnlyList<string> silos = ActiveSilos();
        if (HasHomes)
        {
            return await FindHomeAsync(node.Number, silos);
        }

        bool isKnown = _places.TryGetValue(node.Number, out string? place);
        if (Exists && silos.Count > 0 && !(isKnown && silos.Contains(place)))
        {
            place = _places[node.Number] = EmptiestOf(silos, _places);
        }

        // A silo may be lost and back between two looks, and the caller that places the node may not know of the silo yet and take
        // another. Only a look at the nodes tells where they are.
        _placements++;
        _settled = [];
        return place;
    }

    private bool GiveHomes()
    {
        IReadOnlyList<string> silos = ActiveSilos();
        if (!HasHomes || !Exists || silos.Count == 0)
        {
            return false;
        }

        List<NodeId> homeless = [.. AllNodes().Where(node => !State.Homes.ContainsKey(node.Number))];
        foreach (NodeId node in homeless)
        {
            State.Homes[node.Number] = EmptiestOf(silos, State.Homes);
        }

        return homeless.Count > 0;
    }

    /// <summary>Moves one node from the silo with the most nodes to the one with the fewest. It is called until all are even.</summary>
    private async Task SpreadAsync()
    {
        IReadOnlyList<string> silos = ActiveSilos();
        if (_isSpreading || IsSettled(silos))
        {
            return;
        }

        long placements = _placements;
        _isSpreading = true;
        try
        {
            GroupStatus status = await GetStatus();
            if (status.Leader.IsNone || status.Nodes.Any(node => node.Health == NodeHealth.Unreachable))
            {
                // One node less at a time is all that a group should have to bear.
                return;
            }

            foreach (NodeStatus node in status.Nodes)
            {
                _places[node.Id.Number] = node.Silo!;
            }

            string emptiest = EmptiestOf(silos, _places);
            IGrouping<string?, NodeStatus> fullest = status.Nodes.GroupBy(node => node.Silo).MaxBy(nodes => nodes.Count())!;
            if (fullest.Count() - status.Nodes.Count(node => node.Silo == emptiest) <= 1)
            {
                // A node that was put somewhere in the meantime may have answered before from where it was.
                _settled = placements == _placements ? silos : [];
                return;
            }

            NodeId moved = fullest.OrderBy(node => node.Id == status.Leader).First().Id;
            _places[moved.Number] = emptiest;
            await AskAsync(moved, grain => grain.Move());
        }
        catch (LabException)
        {
            // The group is being deleted, or a node does not answer: the next wake comes.
        }
        finally
        {
            _isSpreading = false;
        }
    }

    private IReadOnlyList<string> ActiveSilos() => _nodes.ActiveSilos;

    /// <summary>The silo with the fewest nodes of this group. Of several, groups begin with different ones, so that all get their share.</summary>
    private string EmptiestOf(IReadOnlyList<string> silos, SortedDictionary<int, string> places)
    {
        int first = (int)(GrainKeys.StableHash(_name) % (ulong)silos.Count);
        return silos.Skip(first).Concat(silos.Take(first)).MinBy(silo => places.Values.Count(place => place == silo))!;
    }

    private static readonly TimeSpan MovePatience = TimeSpan.FromMinutes(1);

    private bool _isSettling;
    private string? _lastRefusal;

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

    /// <summary>Whether the nodes are known to be spread evenly over these silos.</summary>
    private bool IsSettled(IReadOnlyList<string> silos) =>
        !Exists || silos.Count < 2 || (HasHomes ? State.Moved.Count == 0 && !IsCrowded(silos) : silos.SequenceEqual(_settled));

    private bool IsCrowded(IReadOnlyList<string> silos) => silos.Max(NodesOn) - silos.Min(NodesOn) > 1;

    /// <summary>A node that has lost its disk may begin anew anywhere: where its silo is gone, or has more nodes than others.</summary>
    /// <returns>Whether it has another home.</returns>
    private bool GiveBetterHome(int number)
    {
        IReadOnlyList<string> silos = ActiveSilos();
        string? home = State.Homes.GetValueOrDefault(number);
        if (silos.Count == 0 || home is null)
        {
            return false;
        }

        string emptiest = EmptiestOf(silos, State.Homes);
        if (silos.Contains(home) && NodesOn(home) - NodesOn(emptiest) <= 1)
        {
            return false;
        }

        State.Homes[number] = emptiest;
        State.Moved.Add(number);
        return true;
    }

    /// <summary>
    /// If several nodes of a group share a silo, moves one as a new member, because its disk stays there. It is called until they are
    /// spread evenly.
    /// </summary>
    private async Task SettleAsync()
    {
        IReadOnlyList<string> silos = ActiveSilos();
        if (_isSettling || IsSettled(silos))
        {
            return;
        }

        _isSettling = true;
        try
        {
            if (await FindCrowdedAsync(silos) is { } node)
            {
                OrleansLab lab = ServiceProvider.GetRequiredService<SiloLab>().Lab;
                NodeId next = await Task.Run(() => ReplacedNode.ReplaceAsync(lab, lab.Group(_name), node, MovePatience));
                string? home = State.Homes.GetValueOrDefault(node.Number);
                LogMoved(_name, node, next, home);
                _lastRefusal = null;
            }
        }
        catch (Exception failure) when (failure is LabException or TimeoutException or OrleansException)
        {
            // The next wake tries again. A lasting reason is logged once.
            if (failure.Message != _lastRefusal)
            {
                _lastRefusal = failure.Message;
                LogCrowded(_name, failure.Message);
            }
        }
        finally
        {
            _isSettling = false;
        }
    }

    /// <summary>Finds a node that should live elsewhere: a follower, while all is well.</summary>
    private async Task<NodeId?> FindCrowdedAsync(IReadOnlyList<string> silos)
    {
        GroupStatus status = await GetStatus();
        if (status.Leader.IsNone || status.Node(status.Leader).Membership is not { } membership)
        {
            return null;
        }

        // One whose move was cut short is no member, and the one that it was is.
        NodeStatus? unfinished = status.Nodes.FirstOrDefault(node => State.Moved.Contains(node.Id.Number)
            && !membership.All.Contains(node.Id) && membership.All.Any(member => member.Number == node.Id.Number));
        if (unfinished is not null)
        {
            return unfinished.Id;
        }

        if (status.Nodes.Any(node => node.Health != NodeHealth.Running) || State.Links.Count > 0 || State.Faults.Count > 0)
        {
            return null;
        }

        foreach (NodeStatus node in status.Nodes)
        {
            State.Homes[node.Id.Number] = node.Silo!;
        }

        State.Moved.Clear();
        return IsCrowded(silos) ? status.Nodes.LastOrDefault(node => node.Id != status.Leader && node.Silo == silos.MaxBy(NodesOn))?.Id : null;
    }

    private int NodesOn(string silo) => State.Homes.Values.Count(place => place == silo);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Node} of group '{Group}' shared a silo with others; it goes on as {Next} on '{Silo}'")]
    private partial void LogMoved(string group, NodeId node, NodeId next, string? silo);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Nodes of group '{Group}' share a silo although there are others, and are lost together: {Reason}")]
    private partial void LogCrowded(string group, string reason);
}
