namespace RaftOrleans.Lab;

/// <summary>
/// Works out what the steps of a trace have done. It does not know which bug a node has, so it tells only what the run shows.
/// </summary>
internal sealed class FactReader
{
    private readonly Dictionary<int, Server> _servers = [];
    private readonly StrayFinder _strays = new();
    private bool _isNetworkFaulty;

    /// <summary>The facts of an event that was watched alone, without the trace before it.</summary>
    public static IReadOnlyList<NodeFact> Of(WatchedEvent happened)
    {
        if (happened is not { Cause: { State: not null } cause, Node: { } node })
        {
            return [];
        }

        FactReader reader = new();
        reader.ServerOf(cause.Node).View = TracedNode.Of(node.Before);
        return reader.Read([cause with { Terms = cause.Terms ?? node.After.Terms }, .. happened.Effects]);
    }

    /// <param name="steps">The next steps of the trace. They must not end within the turn of a node.</param>
    public IReadOnlyList<NodeFact> Read(IEnumerable<TraceStep> steps)
    {
        List<NodeFact> facts = [];
        foreach (NodeTurn turn in Divide(steps))
        {
            TraceStep first = turn.Steps[0];
            facts.AddRange(first.State is null ? OfOutside(first) : OfTurn(turn));
        }

        return facts;
    }

    private static bool IsInput(TraceStep step) => step.Event
        is TraceEvents.Recv or TraceEvents.Client or TraceEvents.Control or TraceEvents.Synced or TraceEvents.Tick or TraceEvents.Timeout;

    /// <summary>The steps of grains on one silo interleave, so each node has an open turn of its own.</summary>
    private List<NodeTurn> Divide(IEnumerable<TraceStep> steps)
    {
        List<NodeTurn> turns = [];
        Dictionary<NodeId, NodeTurn> open = [];
        TraceStep? previous = null;
        foreach (TraceStep step in steps)
        {
            // A busy node takes several inputs before it remarks on all of them.
            bool isBatched =
                previous is not null && IsInput(previous) && IsInput(step) && (previous.Node, previous.Time) == (step.Node, step.Time);
            Server server = ServerOf(step.Node);
            if (!open.TryGetValue(step.Node, out NodeTurn? turn) || step.State is null || (WatchedEvent.IsCause(step) && !isBatched))
            {
                turn = new NodeTurn(step.Event == TraceEvents.Start ? null : server.View);
                turns.Add(turn);
            }

            turn.Steps.Add(step);
            if (step.State is { } state)
            {
                open[step.Node] = turn;
                server.Take(step, state, turn);
            }

            previous = step;
        }

        return turns;
    }

    private IEnumerable<NodeFact> OfOutside(TraceStep step)
    {
        Server server = ServerOf(step.Node);
        switch (step.Event)
        {
            case TraceEvents.Drop or TraceEvents.Dup:
                return [];
            case TraceEvents.Network:
                // The search heals the network at the end of every run, also if it has no fault.
                bool healsNothing = step.IsHealing && !_isNetworkFaulty;
                _isNetworkFaulty = step.IsFaulty == true;
                return healsNothing ? [] : [new NodeFact.Happens(step)];
            case TraceEvents.Wipe:
                // The step names the successor of the node.
                server.IsWiped = true;
                return [new NodeFact.Happens(server.Id.IsNone ? step : step with { Node = server.Id })];
            case TraceEvents.Crash:
                server.LedTerm = null;
                return [new NodeFact.Happens(step)];
            default:
                return [new NodeFact.Happens(step)];
        }
    }

    private IEnumerable<NodeFact> OfTurn(NodeTurn turn)
    {
        TraceStep first = turn.Steps[0];
        Server server = ServerOf(first.Node);
        List<NodeFact> facts = [.. TurnFacts.Of(turn, sender => ServerOf(sender).LedTerm)];
        if (server.IsWiped && first.Event is TraceEvents.Start or TraceEvents.Restart)
        {
            server.IsWiped = false;
            facts.RemoveAll(static fact => fact is NodeFact.LosesEntries or NodeFact.LosesVote);
        }

        facts.AddRange([.. _strays.Find(turn, facts)]);
        server.Id = first.Node;
        server.LedTerm = turn.After.State.Role == Role.Leader ? turn.After.State.Term : null;
        return facts.Select(fact => fact with { Members = turn.After.Members });
    }

    private Server ServerOf(NodeId node) => _servers.TryGetValue(node.Number, out Server? known) ? known : _servers[node.Number] = new();

    private sealed class Server
    {
        private readonly HashSet<(NodeId From, long Term, long? Previous, int? Count)> _received = [];
        private long _newestEntries;

        public NodeId Id { get; set; }

        public TracedNode? View { get; set; }

        /// <summary>The term that it runs and leads in, or null.</summary>
        public long? LedTerm { get; set; }

        public bool IsWiped { get; set; }

        public void Take(TraceStep step, TraceState state, NodeTurn turn)
        {
            turn.After = View = new TracedNode(state, step.Terms ?? View?.Terms, step.Members ?? View?.Members ?? Membership.None);
            if (step.Event is TraceEvents.Start or TraceEvents.Restart)
            {
                _received.Clear();
                _newestEntries = 0;
            }

            if (step is not { Event: TraceEvents.Recv, Message: { } input })
            {
                return;
            }

            bool hasEntries = input is { Type: "AE", Count: > 0 };
            turn.Input = input;
            turn.IsRepeated = (hasEntries || input is { Type: "RVR", Ok: true })
                && !_received.Add((input.From, input.Term, input.Previous, input.Count));
            turn.IsOvertaken = hasEntries && input.Id < _newestEntries;
            if (hasEntries)
            {
                _newestEntries = Math.Max(input.Id ?? 0, _newestEntries);
            }
        }
    }
}
