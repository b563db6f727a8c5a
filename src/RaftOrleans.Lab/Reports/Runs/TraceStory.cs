namespace RaftOrleans.Lab;

/// <summary>A summary of a trace: leaders, faults and terms over time.</summary>
internal sealed class TraceStory
{
    /// <summary>A share of the run's duration.</summary>
    private const double ChartResolution = 0.02;

    private readonly List<Reign> _reigns = [];
    private readonly FaultTimeline _faults = new();
    private readonly Dictionary<NodeId, (long Term, TimeSpan From)> _leading = [];
    private readonly SortedDictionary<NodeId, List<ChartPoint>> _terms = [];

    private TraceStory()
    {
    }

    /// <summary>The leaderships in the order of their beginnings.</summary>
    public IReadOnlyList<Reign> Reigns => _reigns;

    /// <summary>The faults in the order of their beginnings.</summary>
    public IReadOnlyList<FaultBand> Faults { get; private set; } = [];

    /// <summary>The same, with links joined whose times a chart cannot tell apart: a host changes them one after the other.</summary>
    internal IReadOnlyList<FaultBand> ChartFaults { get; private set; } = [];

    /// <summary>The term of each node over the time in seconds.</summary>
    public IReadOnlyDictionary<NodeId, IReadOnlyList<ChartPoint>> Terms =>
        _terms.ToDictionary(node => node.Key, node => (IReadOnlyList<ChartPoint>)node.Value);

    public static TraceStory Of(IEnumerable<TraceStep> steps, TimeSpan end)
    {
        var story = new TraceStory();
        TimeSpan last = TimeSpan.Zero;
        foreach (TraceStep step in steps)
        {
            TimeSpan time = step.Time < TimeSpan.Zero ? TimeSpan.Zero : step.Time;
            last = time;
            story.Take(step, time);
        }

        story.Finish(end > last ? end : last);
        return story;
    }

    private void Take(TraceStep step, TimeSpan time)
    {
        if (step.State is { } state && step.Event != TraceEvents.Drop)
        {
            TakeState(step, state, time);
        }

        if (step.Event == TraceEvents.Crash)
        {
            EndReign(step.Node, time);
        }

        _faults.Take(step, time);
    }

    private void TakeState(TraceStep step, TraceState state, TimeSpan time)
    {
        bool isOtherTerm = _leading.TryGetValue(step.Node, out (long Term, TimeSpan From) leading) && leading.Term != state.Term;
        if (state.Role != Role.Leader || isOtherTerm)
        {
            EndReign(step.Node, time);
        }

        if (state.Role == Role.Leader)
        {
            _leading.TryAdd(step.Node, (state.Term, time));
        }

        NodeId server = step.Node.WithoutIncarnation();
        if (!_terms.TryGetValue(server, out List<ChartPoint>? terms))
        {
            _terms.Add(server, terms = []);
        }

        if (terms.Count == 0 || (long)terms[^1].Y != state.Term)
        {
            terms.Add(new ChartPoint(time.TotalSeconds, state.Term));
        }
    }

    private void EndReign(NodeId node, TimeSpan time)
    {
        if (_leading.Remove(node, out (long Term, TimeSpan From) leading))
        {
            _reigns.Add(new Reign(node, leading.Term, leading.From, time));
        }
    }

    private void Finish(TimeSpan end)
    {
        foreach (NodeId node in _leading.Keys.ToList())
        {
            EndReign(node, end);
        }

        foreach (List<ChartPoint> terms in _terms.Values)
        {
            terms.Add(terms[^1] with { X = Math.Max(terms[^1].X, end.TotalSeconds) });
        }

        _reigns.Sort((one, other) => one.From != other.From ? one.From.CompareTo(other.From) : one.Term.CompareTo(other.Term));
        IReadOnlyList<FaultSpan> spans = _faults.Finish(end);
        Faults = FaultBands.Of(spans, TimeSpan.Zero);
        ChartFaults = FaultBands.Of(spans, end * ChartResolution);
    }
}

/// <summary>A fault of a run, from its beginning to its end.</summary>
/// <param name="From">When it began, since the run began.</param>
/// <param name="To">When it ended; the end of the run where it did not.</param>
/// <param name="Node">The node; none for the network.</param>
internal sealed record FaultBand(TimeSpan From, TimeSpan To, NodeId Node, string What);

/// <summary>The time in which a node led a term.</summary>
/// <param name="From">When it was elected, since the run began.</param>
/// <param name="To">When it led no more, because it stepped down or did not run; the end of the run where it still led.</param>
internal sealed record Reign(NodeId Node, long Term, TimeSpan From, TimeSpan To);
