namespace RaftOrleans.Simulation;

/// <summary>The steps of single nodes that a finished search has made.</summary>
internal sealed class StepGraph
{
    private readonly ILookup<int, NodeStep> _from;
    private readonly ILookup<int, NodeStep> _to;
    private readonly int _lastStep;

    public StepGraph(ExploredNodes nodes)
    {
        Steps = [.. nodes.Steps];
        _lastStep = Steps.Max(static step => step.Number);
        NodeStep[] changes = [.. Steps.Where(static step => step.To is not null && step.To != step.From)];
        _from = changes.ToLookup(static step => step.From.Number);
        _to = changes.ToLookup(static step => step.To!.Number);
    }

    public IReadOnlyList<NodeStep> Steps { get; }

    /// <summary>Whether the search has made a step, and not an audit after it.</summary>
    public bool Has(NodeStep step) => step.Number <= _lastStep;

    /// <summary>The steps that leave a state.</summary>
    public IEnumerable<NodeStep> ChangesOf(ExploredNode state) => _from[state.Number];

    /// <summary>The steps that lead to a state from another one.</summary>
    public IEnumerable<NodeStep> ChangesTo(ExploredNode state) => _to[state.Number];
}
