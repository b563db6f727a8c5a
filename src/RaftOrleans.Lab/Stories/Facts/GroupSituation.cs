namespace RaftOrleans.Lab;

/// <summary>Which nodes run and reach each other after some facts.</summary>
internal sealed class GroupSituation
{
    private readonly HashSet<int> _stopped = [];
    private readonly Dictionary<(int From, int To), string[]> _links = [];
    private readonly string? _variant;

    public GroupSituation(IEnumerable<NodeFact> facts, string? variant)
    {
        _variant = variant;
        foreach (NodeFact fact in facts)
        {
            Take(fact);
        }
    }

    /// <summary>Those of the latest leader; before the first, the founders.</summary>
    public Membership Members { get; private set; } = Membership.None;

    public IReadOnlyList<NodeId> Running => [.. Voters.Where(node => !_stopped.Contains(node.Number))];

    /// <summary>The voters that have crashed or are paused.</summary>
    public IReadOnlyList<NodeId> Stopped => [.. Voters.Except(Running)];

    /// <summary>The running voters that have open links to enough others to lead.</summary>
    public IReadOnlyList<NodeId> Connected => [.. Running.Where(node =>
        Quorum.CanServe(Members, _variant, [.. Running.Where(other => IsOpen(node, other) && IsOpen(other, node))]))];

    /// <summary>Whether an open link loses or delays some messages.</summary>
    public bool HasDisturbedLinks => _links.Values.Any(static faults => faults.Length > 0 && !faults.Any(Closes));

    private IEnumerable<NodeId> Voters => Members.All.Where(Members.IsVoter);

    private static bool Closes(string fault) => fault is TracedFaults.Cut or TracedFaults.Clogged;

    private bool IsOpen(NodeId from, NodeId to) => !_links.GetValueOrDefault((from.Number, to.Number), []).Any(Closes);

    private void Take(NodeFact fact)
    {
        if (Members.IsEmpty || fact.Step.State?.Role == Role.Leader)
        {
            Members = fact.Members;
        }

        switch (fact.Step.Event)
        {
            case TraceEvents.Crash or TraceEvents.Pause:
                _stopped.Add(fact.Node.Number);
                break;
            case TraceEvents.Start or TraceEvents.Restart or TraceEvents.Resume:
                _stopped.Remove(fact.Node.Number);
                break;
            case TraceEvents.Network:
                foreach ((string part, (string What, TimeSpan? Duration)[] faults) in TracedFaults.Parse(fact.Step.Faults ?? ""))
                {
                    if (TracedFaults.LinkOf(part) is var (from, to))
                    {
                        _links[(from.Number, to.Number)] = [.. faults.Select(static fault => fault.What)];
                    }
                }

                break;
        }
    }
}
