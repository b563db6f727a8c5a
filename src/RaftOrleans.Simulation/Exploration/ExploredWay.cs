namespace RaftOrleans.Simulation;

/// <summary>A way to a violation, taken once more by real nodes with messages that they have really sent.</summary>
/// <param name="Steps">The steps, in order; the last one violates the property.</param>
/// <param name="Trace">Everything that the nodes did, for diagrams.</param>
internal sealed record ExploredWay(IReadOnlyList<ExploredStep> Steps, Violation Violation, IReadOnlyList<TraceStep> Trace)
{
    /// <summary>The same steps for a scenario.</summary>
    public required Sketch Sketch { get; init; }

    /// <summary>Takes a way again, without the steps that it does not need; null if it violates nothing.</summary>
    public static ExploredWay? Of(ExplorationBounds bounds, ExploredNodes nodes, IReadOnlyList<NodeStep> steps)
    {
        if (WayPlan.Of(bounds, nodes, steps) is not { } plan || new Rerun(bounds, nodes, plan).Run() is not { } way)
        {
            return null;
        }

        for (int i = plan.Count - 1; i >= 0; i--)
        {
            (NodeId Node, NodeInput Input, KnownMessage? Message)[] rest = [.. plan.Take(i), .. plan.Skip(i + 1)];
            if (new Rerun(bounds, nodes, rest).Run() is { } shorter && shorter.Violation.Property == way.Violation.Property)
            {
                (plan, way) = (rest, shorter);
            }
        }

        return way;
    }

    /// <summary>A group of real nodes that takes given inputs, as the usual invariants watch.</summary>
    private sealed class Rerun : IDurableLogs
    {
        private readonly ExploredNodes _nodes;
        private readonly IReadOnlyList<(NodeId Node, NodeInput Input, KnownMessage? Message)> _plan;
        private readonly HashSet<KnownMessage> _wanted;
        private readonly Dictionary<KnownMessage, Message> _sent = [];
        private readonly HashSet<KnownMessage> _delivered = [];
        private readonly LiveNode[] _group;
        private readonly List<TraceEvent> _remarks = [];
        private readonly List<TraceStep> _trace = [];
        private readonly List<ExploredStep> _steps = [];
        private readonly WayMoves _moves;
        private readonly StepRecorder _recorder;
        private readonly GroupInvariants _invariants;
        private TimeSpan _time;

        public Rerun(
            ExplorationBounds bounds, ExploredNodes nodes, IReadOnlyList<(NodeId Node, NodeInput Input, KnownMessage? Message)> plan)
        {
            _nodes = nodes;
            _plan = plan;
            _wanted = [.. plan.Select(step => step.Message).OfType<KnownMessage>()];
            _moves = new WayMoves(bounds);
            _recorder = new StepRecorder(_trace.Add);
            _invariants = new GroupInvariants(this);
            _group =
            [
                .. Enumerable.Range(1, bounds.Nodes).Select(
                    number => new LiveNode(bounds, NodeId.Of(number), PersistentState.Empty) { Remarks = _remarks.AddRange }),
            ];
        }

        public bool Holds(NodeId node, LogPosition position) => _group[node.Number - 1].Disk.Holds(position);

        public ExploredWay? Run()
        {
            foreach (LiveNode node in _group)
            {
                _invariants.Started(node.Core, _time);
                _recorder.Met(_time, node.Core, TraceEvents.Start);
            }

            foreach ((NodeId node, NodeInput input, KnownMessage? message) in _plan)
            {
                _time += TimeSpan.FromMilliseconds(10);
                if (!TryTake(_group[node.Number - 1], input, message))
                {
                    return null;
                }

                if (_invariants.Violations is [var violation, ..])
                {
                    _recorder.Done(
                        _time, NodeId.None, TraceEvents.Violation, $"{violation.Property}: {violation.Fact}; but {violation.Conflict}");
                    return new ExploredWay(_steps, violation, _trace) { Sketch = _moves.Sketch };
                }
            }

            return null;
        }

        /// <summary>Takes a step, unless it needs a message that no node has sent.</summary>
        private bool TryTake(LiveNode node, NodeInput input, KnownMessage? message)
        {
            if (message is not null)
            {
                if (!_sent.TryGetValue(message, out Message? sent))
                {
                    return false;
                }

                input = input with { Message = sent };
                if (!_delivered.Add(message))
                {
                    _recorder.Disturbed(_time, sent.From, _group[sent.From.Number - 1].Core, TraceEvents.Dup, sent, null);
                }
            }
            else if (input.IsStart)
            {
                _recorder.Done(_time, node.Core.Id, TraceEvents.Crash);
            }

            node.Take(input, _invariants);
            _moves.Add(node, input);
            _recorder.Met(_time, node.Core, EventOf(input), input.Message);
            _recorder.Followed(_time, node.Core, _remarks);
            _remarks.Clear();
            foreach (Message sent in node.Sent)
            {
                // Thousands of others are never delivered.
                KnownMessage known = _nodes.Know(sent);
                if (_wanted.Contains(known) && _sent.TryAdd(known, sent))
                {
                    _recorder.Sent(_time, node.Core, sent);
                }
            }

            _steps.Add(new ExploredStep(node.Core.Id, $"{input}", TraceState.Of(node.Core)));
            return true;
        }

        private static string EventOf(NodeInput input) => input.Kind switch
        {
            InputKind.Message => TraceEvents.Recv,
            InputKind.ElectionTimeout => TraceEvents.Timeout,
            InputKind.Write => TraceEvents.Client,
            InputKind.DiskWrite => TraceEvents.Synced,
            _ => TraceEvents.Restart,
        };
    }
}

/// <summary>A step on the way to a violation.</summary>
/// <param name="What">What the node does, as a sentence without its subject.</param>
/// <param name="After">The node after the step.</param>
internal sealed record ExploredStep(NodeId Node, string What, TraceState After);
