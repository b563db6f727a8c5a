namespace RaftOrleans.Lab;

/// <summary>
/// Names the nodes of a saved scenario by their roles, because another node may lead in a replay. It adds the steps that keep these names
/// true: picks, waits for a leader, and a transfer where it matters which node has won.
/// </summary>
/// <param name="keepsNumbers">Whether nodes stay n1, n2 and so on. Shapes and changes of members depend on the numbers.</param>
internal sealed class SavedRoles(List<string> steps, FaultyNodes faulty, bool keepsNumbers)
{
    private readonly SortedDictionary<int, string> _names = [];
    private readonly Dictionary<NodeId, string> _wiped = [];
    private readonly Dictionary<string, int> _used = new(StringComparer.Ordinal);

    /// <summary>The number of the latest leader in the session; 0 before the first.</summary>
    private int _leader;
    private bool _stillLeads;

    /// <summary>Whether even the leader is called by its number.</summary>
    public bool AvoidsRoles { get; init; }

    /// <summary>Makes the replay wait for the election by which this node has come to lead, if there was one.</summary>
    /// <param name="within">The key of a step that allows enough time for an election, or empty.</param>
    public void Observe(NodeId leader, string within)
    {
        if (leader.IsNone || Leads(leader))
        {
            _stillLeads = !leader.IsNone;
            return;
        }

        bool mayWinAgain = !_stillLeads && faulty.Electable.Contains(_leader);
        bool deposes = _leader != leader.Number && faulty.Contains(_leader) && !mayWinAgain;
        bool winnerMatters = keepsNumbers || mayWinAgain || faulty.Contains(leader.Number) || faulty.Electable.Any(node => node != _leader);
        string fact = faulty.CanAgree && (!keepsNumbers || _leader == 0) ? "agreed" : "any";
        if (deposes && fact == "any")
        {
            fact = $"{{ not: {Name(NodeId.Of(_leader))} }}";
        }

        steps.Add($"when: {{ leader: {fact} }}{within}");
        foreach (int node in _names.Keys.Where(node => !faulty.Contains(node)).ToList())
        {
            _names.Remove(node);
        }

        (_leader, _stillLeads) = (leader.Number, false);
        if (winnerMatters)
        {
            Pick([leader]);
            steps.Add($"transfer: {Name(leader)}  # this node led in the session");
        }

        _stillLeads = true;
    }

    /// <summary>Notes what a step has done to the leadership.</summary>
    public void Apply(GroupAction action)
    {
        switch (action)
        {
            case { Kind: ActionKind.Transfer }:
                (_leader, _stillLeads) = (action.Nodes[0][0].Number, true);
                break;
            case { Fault: ProcessFault.Campaign }:
            case { Fault: ProcessFault and not ProcessFault.Resume } when action.Nodes[0].Any(Leads):
                _stillLeads = false;
                break;
        }
    }

    /// <summary>Names all nodes, because steps by hand may change their roles without a trace in the journal.</summary>
    public void PickAll(int size)
    {
        Pick(Enumerable.Range(1, size).Select(NodeId.Of).Where(node => !faulty.Has<ProcessFault.Crash>(node.Number)));
        _stillLeads = false;
    }

    /// <summary>Whether a step can call this node <c>leader</c>.</summary>
    public bool IsPlainLeader(NodeId node) => !AvoidsRoles && Leads(node) && !faulty.Contains(node.Number);

    /// <summary>The key by which a step on <c>leader</c> names it for later steps.</summary>
    public string NameLeader() => keepsNumbers ? "" : $"\n    as: {_names[_leader] = NewName("L")}";

    /// <summary>Names a member before it loses its disk, after which its number means its successor.</summary>
    public void PickWiped(NodeId node) => steps.Add($"pick: {{ {_wiped[node] = NewName("wiped")}: n{node.Number} }}");

    /// <summary>Adds a step that names those of the nodes that have no name yet.</summary>
    public void Pick(IEnumerable<NodeId> nodes)
    {
        NodeId[] unnamed = [.. nodes.Distinct().Where(node => !_names.ContainsKey(node.Number)).OrderByDescending(Leads)];
        if (keepsNumbers || unnamed is [])
        {
            return;
        }

        // A pick avoids only the nodes that its own step mentions.
        string[] rivals = [.. _names.Where(name => MayBePicked(name.Key)).Select(static name => name.Value)];
        List<string> picks = rivals is [] || unnamed.All(Leads) ? [] : [$"{NewName("except")}: {SavedYaml.OneOrList(rivals)}"];
        foreach (NodeId node in unnamed)
        {
            (string letter, string role) = (_stillLeads, Leads(node)) switch
            {
                (true, true) => ("L", "leader"),
                (true, false) when !faulty.Has<NetworkFault.Isolate>(_leader) => ("F", "follower"),
                _ => ("R", "random"),
            };
            _names[node.Number] = NewName(letter);
            picks.Add($"{Name(node)}: {role}");
        }

        steps.Add($"pick: {SavedYaml.Map(picks)}  # {string.Join(", ", unnamed)} in the session");
    }

    public string Name(NodeId node) => _names.GetValueOrDefault(node.Number) ?? $"n{node.Number}";

    public string MemberName(NodeId member) => _wiped.GetValueOrDefault(member) ?? Name(member);

    private bool Leads(NodeId node) => _stillLeads && node.Number == _leader;

    private bool MayBePicked(int node) => !IsPlainLeader(NodeId.Of(node)) && !faulty.Has<ProcessFault.Crash>(node);

    private string NewName(string stem)
    {
        int count = _used[stem] = _used.GetValueOrDefault(stem) + 1;
        return count == 1 ? stem : $"{stem}{count}";
    }
}
