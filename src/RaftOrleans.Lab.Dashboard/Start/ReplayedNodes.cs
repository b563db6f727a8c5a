namespace RaftOrleans.Lab.Dashboard;

/// <summary>The nodes of a group at a past moment, from the steps and messages that are known of it.</summary>
/// <param name="samples">The group as it was seen, for what no step tells: when a timer would have run out.</param>
internal sealed class ReplayedNodes(SpaceTimeWindow window, IReadOnlyList<GroupSample> samples)
{
    /// <param name="node">The node as it was before.</param>
    public NodeStatus At(NodeStatus node, TimeSpan time)
    {
        LaneSpan? span = window.Spans.Where(span => IsSame(span.Node, node.Id) && span.From <= time).MaxBy(static span => span.From);
        if (span is null)
        {
            return node;
        }

        Flight? request = From(node.Id, "RV", "PV").LastOrDefault(flight => flight.Sent <= time);
        NodeStatus then = node with
        {
            Health = HealthOf(span),
            Role = RoleOf(span, request),
            Term = span.Term,
            Votes = [],
            Peers = [],
            Received = [],
        };
        return then with
        {
            ElectionAt = then is { Health: NodeHealth.Running, Role: not Role.Leader } ? ElectionAt(node.Id, time) : null,
            Votes = then.Role is Role.Candidate or Role.PreCandidate ? VotesFor(then, request, time) : [],
            VotedFor = then.Role == Role.Candidate ? node.Id : VoteOf(node.Id, span.Term, time),
        };
    }

    /// <summary>The messages that are on their way at a moment.</summary>
    public IReadOnlyList<PendingStep> UnderWay(TimeSpan time, string group) =>
    [
        .. window.Flights.Where(flight => flight.Sent <= time && flight.Ended > time && flight.Loss is null).Select(flight =>
        {
            TraceMessage message = flight.Message;
            string what = SpaceTimeTexts.Label(message);
            return new PendingStep(flight.Number, flight.Ended!.Value, "message", group, message.To, message.From, what, IsLost: false)
            {
                Message = KindOf(message),
            };
        }),
    ];

    private static bool IsSame(NodeId node, NodeId other) => node.Number == other.Number;

    private static NodeHealth HealthOf(LaneSpan span) => span.Class switch
    {
        "crashed" => NodeHealth.Crashed,
        "paused" => NodeHealth.Paused,
        _ => NodeHealth.Running,
    };

    private static Role RoleOf(LaneSpan span, Flight? request) => span.Class switch
    {
        "leader" => Role.Leader,

        // A PreVote is about the next term.
        "candidate" => request is { Message: { Type: "PV", Term: var next } } && next > span.Term ? Role.PreCandidate : Role.Candidate,
        _ => Role.Follower,
    };

    private static MessageKind KindOf(TraceMessage message) => message.Type switch
    {
        "RV" or "PV" => MessageKind.Vote,
        "RVR" or "PVR" => MessageKind.VoteReply,
        "AE" => message.Count > 0 ? MessageKind.Append : MessageKind.Heartbeat,
        "AER" => MessageKind.AppendReply,
        _ => MessageKind.Read,
    };

    /// <summary>The messages of some types that a node sent.</summary>
    private IEnumerable<Flight> From(NodeId node, params string[] types) =>
        window.Flights.Where(flight => IsSame(flight.Message.From, node) && types.Contains(flight.Message.Type));

    /// <summary>The messages of some types that reached a node.</summary>
    private IEnumerable<Flight> To(NodeId node, params string[] types) => window.Flights.Where(flight =>
        IsSame(flight.Message.To, node) && flight is { Loss: null, Ended: not null } && types.Contains(flight.Message.Type));

    /// <param name="request">The latest message with which the candidate asked; null or a PreVote before it asks for votes.</param>
    private IReadOnlyList<NodeId> VotesFor(NodeStatus candidate, Flight? request, TimeSpan time)
    {
        string asks = candidate.Role == Role.Candidate ? "RV" : "PV";
        if (request?.Message.Type != asks)
        {
            return [candidate.Id];
        }

        TimeSpan asked = From(candidate.Id, asks).First(flight => flight.Message.Term == request.Message.Term).Sent;
        IEnumerable<Flight> votes = To(candidate.Id, $"{asks}R")
            .Where(flight => flight.Message.Ok == true && flight.Sent >= asked && flight.Ended <= time);
        return [candidate.Id, .. votes.Select(static flight => flight.Message.From).Distinct()];
    }

    private NodeId VoteOf(NodeId node, long term, TimeSpan time) =>
        From(node, "RVR").LastOrDefault(flight => flight.Message.Ok == true && flight.Message.Term == term && flight.Sent <= time)?.Message.To
        ?? NodeId.None;

    /// <summary>
    /// When the timer of a node runs out that runs at this moment; null where neither a step nor a look at the group between two resets tells.
    /// </summary>
    private TimeSpan? ElectionAt(NodeId node, TimeSpan time)
    {
        TimeSpan[] timeouts =
        [
            .. window.Happenings.Where(one => one.Class == "timeout" && IsSame(one.Step.Node, node)).Select(static one => one.Step.Time),
        ];
        TimeSpan[] resets =
        [
            .. timeouts
                .Concat(window.Spans.Where(span => IsSame(span.Node, node) && span.Class == "candidate").Select(static span => span.From))
                .Concat(To(node, "AE", "RV").Where(flight => !IsRefused(flight.Message)).Select(static flight => flight.Ended!.Value))
                .Order(),
        ];
        TimeSpan last = resets.LastOrDefault(reset => reset <= time);
        TimeSpan next = resets.FirstOrDefault(reset => reset > time, TimeSpan.MaxValue);
        return timeouts.Contains(next)
            ? next
            : samples.FirstOrDefault(sample => sample.Time > last && sample.Time < next)?.Status.Nodes
                .FirstOrDefault(one => IsSame(one.Id, node))?.ElectionAt;
    }

    /// <summary>Whether a candidate did not get the vote; only then its message does not make the receiver wait anew.</summary>
    private bool IsRefused(TraceMessage message) => message.Type == "RV" && From(message.To, "RVR").Any(flight =>
        flight.Message.Ok == false && flight.Message.Term == message.Term && IsSame(flight.Message.To, message.From));
}
