namespace RaftOrleans.Simulation;

/// <summary>
/// Makes the inputs of nodes from the steps of a search. The search may have replaced messages by simpler ones, and leaves out answers that
/// change no node; here each message is one that was sent.
/// </summary>
internal sealed class WayPlan
{
    private readonly ExploredNodes _nodes;
    private readonly ExploredNode[] _now;
    private readonly Dictionary<KnownMessage, int> _senders = []; // the step that sent each message first
    private readonly List<KnownMessage> _sent = [];
    private readonly List<(NodeId Node, NodeInput Input, KnownMessage? Message, bool IsNeeded)> _steps = [];

    private WayPlan(ExplorationBounds bounds, ExploredNodes nodes)
    {
        _nodes = nodes;
        _now = [.. Enumerable.Range(1, bounds.Nodes).Select(number => nodes.Start(NodeId.Of(number)))];
    }

    /// <summary>The inputs; null if a message was never sent.</summary>
    public static IReadOnlyList<(NodeId Node, NodeInput Input, KnownMessage? Message)>? Of(
        ExplorationBounds bounds, ExploredNodes nodes, IReadOnlyList<NodeStep> steps)
    {
        WayPlan plan = new(bounds, nodes);
        return steps.All(plan.TryAdd) ? plan.Needed() : null;
    }

    private bool TryAdd(NodeStep step)
    {
        if (step.Input.Kind != InputKind.Message)
        {
            Add(step, null, isNeeded: true);
            return true;
        }

        do
        {
            foreach (KnownMessage message in _sent)
            {
                if (message.Message.To == step.From.Id && _nodes.Receive(_now[message.Receiver], message) is var real && real.To == step.To
                    && (real.To != real.From || !real.IsPrivate))
                {
                    Add(real, message, isNeeded: true);
                    return true;
                }
            }
        }
        while (Answer());
        return false;
    }

    /// <summary>Has the nodes answer what does not change them. Returns whether that is new.</summary>
    private bool Answer()
    {
        int before = _sent.Count;
        for (int i = 0; i < before; i++)
        {
            NodeStep answer = _nodes.Receive(_now[_sent[i].Receiver], _sent[i]);
            if (answer.IsSilent && answer.Sent.Except(_sent).Any())
            {
                Add(answer, _sent[i], isNeeded: false);
            }
        }

        return _sent.Count > before;
    }

    private void Add(NodeStep step, KnownMessage? message, bool isNeeded)
    {
        foreach (KnownMessage sent in step.Sent)
        {
            if (_senders.TryAdd(sent, _steps.Count))
            {
                _sent.Add(sent);
            }
        }

        _steps.Add((step.From.Id, message is null ? step.Input : step.Input with { Message = message.Message }, message, isNeeded));
        _now[step.From.Id.Number - 1] = step.To ?? step.From;
    }

    /// <summary>Leaves out the answers that no later step needs.</summary>
    private List<(NodeId Node, NodeInput Input, KnownMessage? Message)> Needed()
    {
        List<(NodeId Node, NodeInput Input, KnownMessage? Message)> needed = [];
        for (int i = _steps.Count - 1; i >= 0; i--)
        {
            (NodeId node, NodeInput input, KnownMessage? message, bool isNeeded) = _steps[i];
            if (!isNeeded)
            {
                continue;
            }

            needed.Add((node, input, message));
            if (message is not null)
            {
                int sender = _senders[message];
                _steps[sender] = _steps[sender] with { IsNeeded = true };
            }
        }

        needed.Reverse();
        return needed;
    }
}
