namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// The places of nodes on a ring, clockwise from the top. The nodes of a side stand together, with a gap to the next side, which makes a
/// partition visible.
/// </summary>
public sealed class RingLayout
{
    public const double Size = 640;

    private const double Centre = Size / 2;
    private const double Gap = 0.7;
    private const double MaxNodeRadius = 46;

    private readonly Dictionary<NodeId, (double X, double Y)> _places = [];
    private readonly List<NodeId> _order;

    /// <param name="dropped">A node that the user has dragged to another side, and its place: the ring turns to keep it there.</param>
    public RingLayout(IReadOnlyList<IReadOnlyList<NodeId>> sides, (NodeId Node, double X, double Y)? dropped = null)
        : this(sides, dropped, isTight: false)
    {
    }

    /// <param name="isTight">Whether a small group stands closer together, which makes its nodes larger in a picture that it fills.</param>
    internal RingLayout(IReadOnlyList<IReadOnlyList<NodeId>> sides, (NodeId Node, double X, double Y)? dropped, bool isTight)
    {
        _order = [.. sides.SelectMany(static side => side)];
        int nodes = _order.Count;
        double gap = sides.Count > 1 ? Gap : 0;
        double slots = nodes + (gap * sides.Count);
        double radius = nodes == 1 ? 0 : isTight && nodes <= 5 ? (nodes == 5 ? 185 : 160) : nodes <= 4 ? 190 : 225;
        NodeRadius = nodes <= 1 ? MaxNodeRadius : Math.Min(MaxNodeRadius, radius * Math.Sin(Math.PI / slots) * 0.62);
        Dictionary<NodeId, double> angles = [];
        double slot = 0;
        foreach (IReadOnlyList<NodeId> side in sides)
        {
            foreach (NodeId node in side)
            {
                angles[node] = 2 * Math.PI * slot++ / slots;
            }

            slot += gap;
        }

        double turn = sides.Count > 1 && dropped is { } at && angles.TryGetValue(at.Node, out double before)
            ? Math.Atan2(at.X - Centre, Centre - at.Y) - before
            : 0;
        foreach ((NodeId node, double angle) in angles)
        {
            _places[node] = (Centre + (radius * Math.Sin(angle + turn)), Centre - (radius * Math.Cos(angle + turn)));
        }
    }

    public double NodeRadius { get; }

    /// <summary>The place of a client: the middle, from where it reaches every node without crossing another. A single node stands there itself.</summary>
    public (double X, double Y) Client => (_places.Count == 1 ? Centre - 220 : Centre, Centre);

    public (double X, double Y) Of(NodeId node) => _places[node];

    /// <summary>The smallest rectangle around the nodes with their crowns and labels, and around the client.</summary>
    internal (double X, double Y, double Width, double Height) Bounds()
    {
        (double X, double Y)[] places = [.. _places.Values, Client];
        (double beside, double above) = (NodeRadius + 28, NodeRadius + 40);
        (double left, double top) = (places.Min(static place => place.X) - beside, places.Min(static place => place.Y) - above);
        return (left, top, places.Max(static place => place.X) + beside - left, places.Max(static place => place.Y) + above - top);
    }

    /// <summary>Divides a side into rows of neighbours on the ring, so that its colour covers no node of another side.</summary>
    internal IEnumerable<IReadOnlyList<NodeId>> Neighbourhoods(IReadOnlyList<NodeId> side)
    {
        int other = Math.Max(0, _order.FindIndex(node => !side.Contains(node)));
        List<NodeId> row = [];
        foreach (NodeId node in _order.Skip(other).Concat(_order.Take(other)).Append(NodeId.None))
        {
            if (side.Contains(node))
            {
                row.Add(node);
            }
            else if (row.Count > 0)
            {
                yield return row;
                row = [];
            }
        }
    }
}

/// <summary>The look of a node. Its shape alone tells its state, for users who do not see colours.</summary>
internal static class NodeAppearance
{
    public const int LeaderCorners = 6;
    public const int CandidateCorners = 4;

    /// <summary>CSS class.</summary>
    /// <param name="members">The members of the group: only voters can be candidates.</param>
    public static string ClassOf(NodeStatus node, Membership members) => node switch
    {
        { Health: not NodeHealth.Running } => ClusterTexts.HealthOf(node),
        { Role: Role.Leader } => "leader",
        _ when !members.IsVoter(node.Id) => "learner",
        { Role: Role.Candidate } => "candidate",
        { Role: Role.PreCandidate } => "candidate pre",
        _ => "follower",
    };

    /// <summary>The outline as an SVG path: a hexagon for a leader, a diamond for a candidate, else a circle.</summary>
    public static string OutlineOf(NodeStatus node, Membership members, double radius)
    {
        int corners = node switch
        {
            { Health: not NodeHealth.Running } => 0,
            { Role: Role.Leader } => LeaderCorners,
            { Role: Role.Candidate or Role.PreCandidate } when members.IsVoter(node.Id) => CandidateCorners,
            _ => 0,
        };
        return OutlineOf(corners, radius);
    }

    /// <summary>A polygon, or a circle for no corners.</summary>
    public static string OutlineOf(int corners, double radius)
    {
        return corners == 0
            ? $"M{radius:0.#} 0A{radius:0.#} {radius:0.#} 0 1 1 {-radius:0.#} 0A{radius:0.#} {radius:0.#} 0 1 1 {radius:0.#} 0Z"
            : $"M{string.Join('L', Enumerable.Range(0, corners).Select(Corner))}Z";

        string Corner(int number)
        {
            double angle = 2 * Math.PI * number / corners;
            double reach = radius * 1.06;
            return $"{reach * Math.Sin(angle):0.#} {-reach * Math.Cos(angle):0.#}";
        }
    }
}
