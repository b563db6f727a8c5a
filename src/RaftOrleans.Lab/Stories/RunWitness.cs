namespace RaftOrleans.Lab;

/// <summary>
/// Follows the steps of a run and says what they show, for lessons and for the console. It does not know which rule is broken, so it cannot
/// give a reason that the run lacks. Its sentences have no full stop.
/// </summary>
internal sealed class RunWitness
{
    private readonly Dictionary<NodeId, NodeRecord> _nodes = [];
    private readonly Dictionary<NodeId, NodeId> _incarnations = [];
    private (long Index, long Term) _committed;
    private bool _wasNetworkFaulty;
    private bool _isNetworkFaulty;

    /// <summary>Takes the next step. The other members speak of the step that was taken last.</summary>
    public void Take(TraceStep step)
    {
        if (step.Event == TraceEvents.Network)
        {
            (_wasNetworkFaulty, _isNetworkFaulty) = (_isNetworkFaulty, step.IsFaulty == true);
        }
        else if (step.Event == TraceEvents.Crash)
        {
            _nodes.Remove(step.Node);
        }
        else if (step.State is { } state)
        {
            _incarnations[step.Node.WithoutIncarnation()] = step.Node;
            RecordOf(step.Node).Take(step, state);
            _committed = step.Event == TraceEvents.Commit && step.Index > _committed.Index ? (step.Index, state.Term) : _committed;
        }
    }

    /// <summary>The message that a node is handling, or null.</summary>
    public TraceMessage? InputOf(NodeId node) => RecordOf(node).Input;

    /// <summary>Whether a node runs and leads a term before this one.</summary>
    public bool LeadsBefore(NodeId node, long term) => RecordOf(node).Now is { Role: Role.Leader } state && state.Term < term;

    /// <summary>Whether a step heals a network that has no fault, as the search does at the end of every run.</summary>
    public bool HealsNothing(TraceStep step) => step.IsHealing && !_wasNetworkFaulty;

    /// <summary>The node that has lost its disk. The step names its successor.</summary>
    public NodeId Wiped(TraceStep step) => _incarnations.GetValueOrDefault(step.Node.WithoutIncarnation(), step.Node);

    /// <summary>A removal of entries. The node gives a reason only where it is not a conflict.</summary>
    public static string Removal(TraceStep step) => $"{step.Node} removes its entries from index {step.Index} on, "
        + (step.Why is null ? "because they conflict with those of the leader" : $"although {step.Why}");

    /// <summary>A removal of entries; without a conflict also the message that caused it, and what is left.</summary>
    public string ExplainRemoval(TraceStep step)
    {
        NodeRecord node = RecordOf(step.Node);
        if (step.Why is null || node.Input is not { Type: "AE", Count: > 0 } message)
        {
            return Removal(step);
        }

        string result = node.Now.Length == node.Before.Length
            ? "is as long as before"
            : $"ends with entry {node.Now.Length} instead of {node.Before.Length}";
        return $"{step.Node} receives {Entries(message)} from {message.From}{(node.IsRepeated ? " once more" : "")}. {Removal(step)}. "
            + $"It then appends the entries of the message, so its log {result}";
    }

    /// <summary>The arrival of entries that later ones have overtaken; null for other steps.</summary>
    public string? LateEntries(TraceStep step) =>
        step is { Event: TraceEvents.Recv, Message: { Type: "AE", Count: > 0 } message } && RecordOf(step.Node) is { IsOvertaken: true } node
        && message.Previous + message.Count < node.Now.Length
            ? $"A late message of {message.From} with {Entries(message)} reaches {step.Node}, which keeps its log up to entry {node.Now.Length}"
            : null;

    /// <summary>What a step shows that can lead to a violation; null for most steps.</summary>
    public string? Suspicion(TraceStep step)
    {
        NodeRecord node = RecordOf(step.Node);
        (TraceState before, TraceState now) = (node.Before, node.Now);
        return (step.Event, node.Input) switch
        {
            (TraceEvents.Role, _) when now.Term == before.Term && now.Vote.IsNone && !before.Vote.IsNone =>
                $"{step.Node} forgets that it has voted for {before.Vote} in term {now.Term}",
            (nameof(TraceKind.VoteReceived), { Type: "RVR" }) when node.IsRepeated =>
                $"{step.Node} counts the vote of {step.Peer} once more",
            (TraceEvents.Client, _) when before.Role != Role.Leader && now.Length > before.Length =>
                $"{step.Node} appends entry {now.Length} for a client although it does not lead",
            (TraceEvents.Commit, { Type: "AER" } reply) when reply.Term < now.Term =>
                $"{step.Node} counts a reply that {reply.From} sent in term {reply.Term}, although it leads term {now.Term}",
            (TraceEvents.Commit, { Type: "AE" } append) when step.Index > append.Previous + append.Count =>
                $"{step.Node} treats entry {step.Index} as committed, although the message of {append.From} confirms its log only up to "
                + $"entry {append.Previous + append.Count}",
            (TraceEvents.Commit, _) when now.Role == Role.Leader && step.Index <= node.Inherited =>
                $"{step.Node} commits entry {step.Index}, which is from an earlier term, without an entry of its own term {now.Term}",
            (nameof(TraceKind.ReadConfirmed), _) when step.Index < _committed.Index && now.Term != _committed.Term =>
                $"{step.Node} serves a read in term {now.Term} from its state up to entry {step.Index}, although entry {_committed.Index} was committed in term {_committed.Term}",
            _ => null,
        };
    }

    private static string Entries(TraceMessage message) =>
        message.Count == 1 ? $"entry {message.Previous + 1}" : $"entries {message.Previous + 1} to {message.Previous + message.Count}";

    private NodeRecord RecordOf(NodeId node) => _nodes.TryGetValue(node, out NodeRecord? record) ? record : _nodes[node] = new NodeRecord();

    /// <summary>What one process has done since it started.</summary>
    private sealed class NodeRecord
    {
        private readonly HashSet<(NodeId From, long Term, long? Previous, int? Count)> _received = [];
        private long _newestEntries;

        /// <summary>The state before the latest input. Steps carry only the state after it.</summary>
        public TraceState Before { get; private set; }

        public TraceState Now { get; private set; }

        public TraceMessage? Input { get; private set; }

        /// <summary>Whether the input has the same entries, or the same vote, as an earlier one.</summary>
        public bool IsRepeated { get; private set; }

        /// <summary>Whether entries that were sent after the input have arrived before it.</summary>
        public bool IsOvertaken => Input?.Id < _newestEntries;

        /// <summary>The end of the log when the node was last elected.</summary>
        public long Inherited { get; private set; }

        public void Take(TraceStep step, TraceState state)
        {
            if (step.Event is TraceEvents.Recv or TraceEvents.Client or TraceEvents.Control or TraceEvents.Synced or TraceEvents.Tick or TraceEvents.Timeout)
            {
                (Before, Input) = (Now, step.Message);
                IsRepeated = Input is { Type: "AE", Count: > 0 } or { Type: "RVR", Ok: true } && !_received.Add((Input.From, Input.Term, Input.Previous, Input.Count));
                _newestEntries = Input is { Type: "AE", Count: > 0, Id: { } id } ? Math.Max(id, _newestEntries) : _newestEntries;
            }

            Inherited = step.Event == TraceEvents.Leader ? Before.Length : Inherited;
            Now = state;
        }
    }
}
