namespace RaftOrleans.Core;

/// <summary>A node by its name or its current role, which only the world knows: users think "the leader", not "n2".</summary>
internal sealed record NodeSelector
{
    private const string Allowed = "n1, n2, ..., leader, follower, followers, random, crashed, others or all";

    private readonly Part _part;

    private NodeSelector(Part part, NodeId node = default)
    {
        _part = part;
        Node = node;
    }

    private enum Part
    {
        Named,
        Leader,
        Follower,
        Random,
        All,
        Crashed,
        Followers,
        Others,
    }

    /// <summary>The current leader.</summary>
    public static NodeSelector Leader { get; } = new(Part.Leader);

    /// <summary>One of the members that do not lead, drawn at random.</summary>
    public static NodeSelector Follower { get; } = new(Part.Follower);

    /// <summary>One of the members, drawn at random.</summary>
    public static NodeSelector Random { get; } = new(Part.Random);

    /// <summary>Every node.</summary>
    public static NodeSelector All { get; } = new(Part.All);

    /// <summary>Every node that has crashed.</summary>
    public static NodeSelector Crashed { get; } = new(Part.Crashed);

    /// <summary>Whether it is the name of a node, not a role such as the leader.</summary>
    public bool IsNamed => _part == Part.Named;

    /// <summary>Whether it can mean more than one node.</summary>
    public bool IsMany => _part is Part.All or Part.Crashed or Part.Followers or Part.Others;

    /// <summary>The node that it names; none for a role.</summary>
    internal NodeId Node { get; }

    /// <summary>A draw of one node takes one in this state, if there is any.</summary>
    internal NodeHealth? Preferred { get; init; }

    /// <summary>The more a selector depends on the others of its request, the later it is resolved.</summary>
    private int Turn => _part switch
    {
        Part.Named => 0,
        Part.Leader => 1,
        Part.Follower or Part.Random => 2,
        Part.Others => 4,
        _ => 3,
    };

    /// <summary>This node.</summary>
    public static NodeSelector Of(NodeId node) => new(Part.Named, node);

    /// <summary>
    /// Reads <c>n3</c>, <c>3</c>, <c>leader</c>, <c>follower</c>, <c>followers</c>, <c>random</c>, <c>crashed</c>, <c>others</c> or
    /// <c>all</c>, in any case.
    /// </summary>
    /// <exception cref="LabException">It is none of these (<see cref="LabFailure.Invalid"/>).</exception>
    public static NodeSelector Parse(string? text) =>
        TryParse(text) ?? throw new LabException(LabFailure.Invalid, $"'{text}' is not a node; use {Allowed}");

    /// <summary>As <see cref="Parse"/>, but returns null for other text.</summary>
    internal static NodeSelector? TryParse(string? text) => text?.Trim().ToLowerInvariant() switch
    {
        "leader" => Leader,
        "follower" => Follower,
        "followers" => new(Part.Followers),
        "random" => Random,
        "all" => All,
        "others" => new(Part.Others),
        "crashed" => Crashed,
        var word => NodeId.TryParse(word, out NodeId node) ? Of(node) : null,
    };

    /// <summary>The nodes meant, in order. A named node is taken even if the action does not fit it: the lab will say why.</summary>
    /// <param name="random">Draws where there is a choice.</param>
    /// <param name="fits">Which nodes the action makes sense for; null for every node.</param>
    /// <exception cref="LabException">
    /// There is no such node (<see cref="LabFailure.NotFound"/>), no leader (<see cref="LabFailure.Unavailable"/>), or the action fits no
    /// node (<see cref="LabFailure.Conflict"/>).
    /// </exception>
    public IReadOnlyList<NodeId> Resolve(GroupStatus status, Random random, Func<NodeStatus, bool>? fits = null)
    {
        if (_part == Part.Named)
        {
            return [status.Node(Node).Id];
        }

        List<NodeStatus> fitting = [.. status.Nodes.Where(node => fits is null || fits(node))];
        NodeId leader = LeaderAmong(status, fitting);
        List<NodeId> candidates = _part switch
        {
            Part.Leader => leader.IsNone ? [] : [leader],
            Part.Follower or Part.Followers => Choices(status, fitting.Where(node => node.Id != leader)),
            Part.Random => Choices(status, fitting),
            Part.Crashed => [.. fitting.Where(static node => node.Health == NodeHealth.Crashed).Select(static node => node.Id)],
            _ => [.. fitting.Select(node => node.Id)],
        };

        if (candidates.Count == 0)
        {
            Diagnostic none = new($"no node of group '{status.Group}' matches '{this}' right now", Describe(status, static id => $"{id}"));
            throw _part == Part.Leader
                ? new LabException(LabFailure.Unavailable, none with { Code = FailureCode.NoLeader })
                : new LabException(LabFailure.Conflict, none);
        }

        return IsMany || _part == Part.Leader ? candidates : [candidates[random.Next(candidates.Count)]];
    }

    /// <summary>
    /// The nodes of each list of one request. A role never means a node that the request has already, so <c>follower follower</c> are two
    /// followers, and <c>others</c> are the nodes that remain.
    /// </summary>
    /// <inheritdoc cref="Resolve"/>
    internal static IReadOnlyList<NodeId>[] ResolveLists(
        IReadOnlyList<IReadOnlyList<NodeSelector>> lists, GroupStatus status, Random random, Func<NodeStatus, bool>? fits = null)
    {
        HashSet<NodeId> taken = [];
        (NodeSelector Selector, List<NodeId> Nodes)[][] found =
            [.. lists.Select(static list => list.Select(static selector => (selector, new List<NodeId>())).ToArray())];
        foreach ((NodeSelector selector, List<NodeId> nodes) in found.SelectMany(list => list).OrderBy(word => word.Selector.Turn))
        {
            if (selector._part == Part.Leader && taken.Contains(status.Leader)
                && status.Nodes.All(node => node.Role != Role.Leader || taken.Contains(node.Id)))
            {
                throw new LabException(
                    LabFailure.Conflict, $"{status.Leader} is named twice, because it is the leader; name another node, or 'follower'");
            }

            bool overlaps = selector.IsMany && selector._part != Part.Others;
            nodes.AddRange(selector.Resolve(status, random, node => fits?.Invoke(node) != false && (overlaps || !taken.Contains(node.Id))));
            taken.UnionWith(nodes);
        }

        return [.. found.Select(static list => list.SelectMany(static word => word.Nodes).Distinct().ToArray())];
    }

    /// <summary>The one node meant.</summary>
    /// <param name="random">Draws where there is a choice.</param>
    /// <param name="fits">Which nodes the action makes sense for; null for every node.</param>
    /// <exception cref="LabException">As <see cref="Resolve"/>, and for <c>all</c> and <c>crashed</c> (<see cref="LabFailure.Invalid"/>).</exception>
    public NodeId ResolveOne(GroupStatus status, Random random, Func<NodeStatus, bool>? fits = null) =>
        IsMany
            ? throw new LabException(LabFailure.Invalid, $"'{this}' can mean several nodes; name a single node here")
            : Resolve(status, random, fits)[0];

    /// <inheritdoc/>
    public override string ToString() => IsNamed ? Node.ToString() : _part.ToString().ToLowerInvariant();

    /// <summary>The members among some nodes. A wiped node stands for its former member until it starts.</summary>
    private List<NodeId> Choices(GroupStatus status, IEnumerable<NodeStatus> nodes)
    {
        Membership membership = GroupMembers.Of(status.Nodes);
        NodeStatus[] members = [.. nodes.Where(node => membership.Contains(node.Id) || IsWiped(node))];
        bool hasPreferred = !IsMany && members.Any(node => node.Health == Preferred);
        return [.. members.Where(node => !hasPreferred || node.Health == Preferred).Select(static node => node.Id)];

        bool IsWiped(NodeStatus node) => node.Health == NodeHealth.Crashed && membership.All.Any(one => one.Number == node.Id.Number);
    }

    // The leader that runs comes first. Where none fits, the node that led last: "resume leader" means the one that was paused.
    private static NodeId LeaderAmong(GroupStatus status, List<NodeStatus> fitting)
    {
        NodeId running = status.Leader;
        return fitting.Exists(node => node.Id == running)
            ? running
            : fitting
                .Where(node => node.Role == Role.Leader)
                .OrderByDescending(node => node.Term)
                .Select(node => node.Id)
                .FirstOrDefault(NodeId.None);
    }

    /// <summary>The states of all nodes, and which of them are not members.</summary>
    internal static string Describe(GroupStatus status, Func<NodeId, string> name)
    {
        Membership membership = GroupMembers.Of(status.Nodes);
        return Describe(status.Nodes, id => membership.Contains(id) ? name(id) : $"{name(id)} (not a member)");
    }

    /// <summary><c>n1 has crashed, and n2 and n3 are followers</c>.</summary>
    internal static string Describe(IEnumerable<NodeStatus> nodes, Func<NodeId, string> name)
    {
        NodeStatus[][] alike = [.. nodes.GroupBy(static node => State(node, isPlural: false)).Select(static same => same.ToArray())];
        string[] clauses =
            [.. alike.Select(same => $"{Prose.List(same.Select(node => name(node.Id)))} {State(same[0], same.Length > 1)}")];
        return clauses.Length > 1 && Array.Exists(alike, static same => same.Length > 1)
            ? $"{string.Join(", ", clauses[..^1])}, and {clauses[^1]}"
            : Prose.List(clauses);

        static string State(NodeStatus node, bool isPlural) => node.Health switch
        {
            NodeHealth.Running => isPlural ? $"are {Prose.Of(node.Role).Split(' ')[^1]}s" : $"is {Prose.Of(node.Role)}",
            NodeHealth.Crashed => isPlural ? "have crashed" : "has crashed",
            _ => $"{(isPlural ? "are" : "is")} {node.Health.ToString().ToLowerInvariant()}",
        };
    }
}
