namespace RaftOrleans.Lab;

/// <summary>
/// Tells which safety properties of a running group hold: from the world's own judge if there is one, else from statuses, events and logs.
/// Without enough evidence the answer is <see cref="CheckState.Unsure"/>.
/// </summary>
/// <remarks>Used by one caller at a time. It remembers a bounded part of the past.</remarks>
internal sealed class SafetyWatch(ILabGroup group)
{
    private const int EventsPerLook = 5_000;
    private const int LinesPerLook = 1_000;

    /// <summary>How many known entries are read again, because committed ones must stay.</summary>
    private const int Again = 32;

    /// <summary>A log that is further ahead is not read to its end: the rest of the world has to go on too.</summary>
    private const long FurthestBehind = 10_000;

    private static readonly SafetyProperty[] Judged =
    [
        SafetyProperty.ElectionSafety, SafetyProperty.LeaderAppendOnly, SafetyProperty.LogMatching, SafetyProperty.LeaderCompleteness,
        SafetyProperty.StateMachineSafety, SafetyProperty.CommittedOnQuorum, SafetyProperty.Monotonicity,
        SafetyProperty.SnapshotWithinApplied, SafetyProperty.NodeIntegrity,
    ];

    private readonly Dictionary<NodeId, long> _next = [];
    private Findings _findings = null!;
    private ElectionObserver _elections = null!;
    private ProgressObserver _progress = null!;
    private LogObserver _logs = null!;
    private long _lastEvent;
    private bool _hasBegun;

    /// <summary>Whether a judge that sees everything was asked at the last look.</summary>
    public bool IsExact { get; private set; }

    /// <returns>The properties that this world can judge, in the order of the paper's figure 3; then other violated ones.</returns>
    /// <exception cref="LabException">The group cannot be looked at.</exception>
    public async Task<IReadOnlyList<PropertyCheck>> LookAsync(CancellationToken cancellation = default)
    {
        try
        {
            IReadOnlyList<Violation> violations = await group.GetViolationsAsync(cancellation);
            IsExact = true;
            IEnumerable<SafetyProperty> shown = Judged.Union(violations.Select(static violation => violation.Property));
            return [.. shown.Select(property => Exact(property, violations.FirstOrDefault(violation => violation.Property == property)))];
        }
        catch (LabException exception) when (exception.Reason == LabFailure.Unsupported)
        {
            IsExact = false;
            return await ObserveAsync(cancellation);
        }
    }

    /// <summary>Judges from outside, whatever the world offers.</summary>
    internal async Task<IReadOnlyList<PropertyCheck>> ObserveAsync(CancellationToken cancellation = default)
    {
        if (!_hasBegun)
        {
            Begin();
        }

        await SeeEventsAsync(cancellation);
        GroupStatus before = await group.GetStatusAsync(cancellation);
        List<(NodeStatus Node, IReadOnlyList<LogLine> Lines)> logs = [];
        foreach (NodeStatus node in before.Nodes.Where(node => node.Health == NodeHealth.Running))
        {
            logs.Add((node, await ReadAsync(node, cancellation)));
        }

        GroupStatus after = await group.GetStatusAsync(cancellation);
        _elections.See(after);
        _progress.See(after);
        foreach ((NodeStatus node, IReadOnlyList<LogLine> lines) in logs)
        {
            // One that did not run all the time may have lost what it had not written.
            if (after.Nodes.FirstOrDefault(known => known.Id == node.Id) is { Health: NodeHealth.Running } later)
            {
                bool isToEnd = lines.Count > 0 && lines.Count < LinesPerLook;
                _logs.See(new LogObservation(node, later, lines, isToEnd, after.Time));
            }
        }

        PropertyCheck[] checks = [.. _elections.Checks(), .. _logs.Checks(), _progress.Check()];
        return [.. checks.OrderBy(check => Array.IndexOf(Judged, check.Property))];
    }

    private static PropertyCheck Exact(SafetyProperty property, Violation? violation) => violation is null
        ? new PropertyCheck(property, CheckState.Holds, "checked after every step of every node")
        : new PropertyCheck(property, CheckState.Violated, $"at {violation.Time.TotalSeconds:0.000} s", violation);

    private void Begin()
    {
        _findings = new Findings();
        _elections = new ElectionObserver(_findings);
        _progress = new ProgressObserver(_findings);
        _logs = new LogObserver(_findings);
        _next.Clear();
        _lastEvent = 0;
        _hasBegun = true;
    }

    private async Task SeeEventsAsync(CancellationToken cancellation)
    {
        int left = EventsPerLook;
        await foreach (LabEvent happened in group.EventsAsync(_lastEvent, follow: false, cancellation))
        {
            if (LabEvents.IsBegunAgain(happened))
            {
                // It may be another group of the same name, which has terms of its own.
                Begin();
            }

            _lastEvent = happened.Number;
            _elections.See(happened);
            _progress.See(happened);
            if (--left == 0)
            {
                break;
            }
        }
    }

    private async Task<IReadOnlyList<LogLine>> ReadAsync(NodeStatus node, CancellationToken cancellation)
    {
        bool isKnown = _next.TryGetValue(node.Id, out long next);
        if (!isKnown || node.LastIndex - next > FurthestBehind)
        {
            long from = Math.Max(node.FirstIndex, node.LastIndex - LinesPerLook + Again);
            _logs.Skip(isKnown ? Math.Max(0, from - next) : 0);
            next = from;
        }

        // Uncommitted entries may be replaced, so they are read again.
        next = Math.Max(node.FirstIndex, Math.Min(next, node.CommitIndex) - Again);
        IReadOnlyList<LogLine> lines = await group.ReadLogAsync(node.Id, next, LinesPerLook, cancellation);
        _next[node.Id] = lines.Count == 0 ? next : lines[^1].Index;
        return lines;
    }
}

/// <summary>The check of one property of a running group.</summary>
/// <param name="Basis">The evidence, in a sentence without a full stop.</param>
/// <param name="Violation">The first two facts that conflict; null where it is not violated.</param>
internal sealed record PropertyCheck(SafetyProperty Property, CheckState State, string Basis, Violation? Violation = null);

/// <summary>The state of a property that must always hold.</summary>
internal enum CheckState
{
    /// <summary>Nothing speaks for it yet, or too much went unseen. Never to be taken for a yes.</summary>
    Unsure,

    /// <summary>It has held in all that was seen.</summary>
    Holds,

    /// <summary>It does not hold: two facts conflict.</summary>
    Violated,
}

internal sealed class Findings
{
    private readonly Dictionary<SafetyProperty, Violation> _violations = [];

    public void Report(SafetyProperty property, TimeSpan time, string fact, string conflict) =>
        _violations.TryAdd(property, new Violation(property, time, fact, conflict));

    /// <param name="unsure">Why nothing is known where it is not violated; null where enough was seen.</param>
    public PropertyCheck Check(SafetyProperty property, string basis, string? unsure) =>
        _violations.TryGetValue(property, out Violation? violation)
            ? new PropertyCheck(property, CheckState.Violated, $"seen at {violation.Time.TotalSeconds:0.000} s", violation)
            : new PropertyCheck(property, unsure is null ? CheckState.Holds : CheckState.Unsure, unsure ?? basis);
}
