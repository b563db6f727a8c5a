namespace RaftOrleans.Lab;

/// <summary>Finds in a trace when each fault of each link, disk, clock and process began and ended.</summary>
internal sealed class FaultTimeline
{
    /// <summary>The part for being down or paused.</summary>
    private const string Life = "life";

    /// <summary>The part for having no disk.</summary>
    private const string Data = "data";

    private readonly Dictionary<(NodeId Node, string Part), List<FaultSpan>> _latest = [];
    private readonly List<FaultSpan> _spans = [];
    private NodeId[] _servers = [];
    private TimeSpan _now;

    public void Take(TraceStep step, TimeSpan time)
    {
        _now = time;
        NodeId server = step.Node.WithoutIncarnation();
        if (server.IsMember && !_servers.Contains(server))
        {
            _servers = [.. _servers, server];
        }

        switch (step)
        {
            case { Faults: { } faults }:
                TakeFaults(server, faults);
                break;
            case { Event: TraceEvents.Crash }:
                Set(server, Life, ("down", null));
                break;
            case { Event: TraceEvents.Pause }:
                Set(server, Life, ("paused", null));
                break;
            case { Event: TraceEvents.Wipe }:
                Set(server, TracedFaults.Disk);
                Set(server, Data, ("disk wiped", null));
                break;
            case { Event: TraceEvents.Start or TraceEvents.Restart or TraceEvents.Resume }:
                Set(server, Life);
                Set(server, Data);
                break;

            // Traces of earlier releases describe only the latest change.
            case { IsFaulty: true }:
                bool isRepair = step.Network.IsRepair;
                Set(server, step.Event, (isRepair ? "faults on other links" : step.Why ?? step.Event, null));
                break;
            case { IsFaulty: false }:
                Set(server, step.Event);
                break;
        }
    }

    /// <returns>All faults in the order of their beginnings.</returns>
    public IReadOnlyList<FaultSpan> Finish(TimeSpan end)
    {
        _spans.ForEach(span => span.EndBy(end));
        return _spans;
    }

    private void TakeFaults(NodeId server, string text)
    {
        var parts = TracedFaults.Parse(text).ToList();
        int kindsOfChange = parts
            .Select(part => (Was: IsCut(part.Part), Is: part.Faults.Contains((TracedFaults.Cut, null))))
            .Where(static cut => cut.Was != cut.Is).Distinct().Count();
        foreach ((string part, (string What, TimeSpan? Duration)[] faults) in parts)
        {
            Set(server, part, server.IsNone ? faults : [.. faults.Select(fault => ($"{part} {fault.What}", fault.Duration))]);
        }

        // Only a partition both cuts and restores links.
        if (kindsOfChange > 1)
        {
            RenewCuts();
        }
    }

    /// <summary>A partition that replaces another is a new fault, also on the links that both cut.</summary>
    private void RenewCuts()
    {
        foreach (List<FaultSpan> spans in _latest.Values)
        {
            if (spans.Find(span => IsOpenCut(span) && span.From < _now) is { } cut)
            {
                spans.Remove(cut);
                cut.EndBy(_now);
                Begin(cut.Node, cut.Part, cut.What);
            }
        }
    }

    private bool IsCut(string link) => _latest.GetValueOrDefault((NodeId.None, link))?.Exists(IsOpenCut) == true;

    private bool IsOpenCut(FaultSpan span) => span.What == TracedFaults.Cut && span.To > _now;

    /// <summary>Replaces the faults of a part. A fault that is set again at the moment of its end continues.</summary>
    private void Set(NodeId node, string part, params (string What, TimeSpan? Duration)[] faults)
    {
        _latest.TryAdd((node, part), []);
        List<FaultSpan> spans = _latest[(node, part)];
        spans.RemoveAll(span => span.To < _now);
        spans.ForEach(span => span.EndBy(_now));
        foreach ((string what, TimeSpan? duration) in faults)
        {
            FaultSpan span = spans.Find(span => span.What == what) ?? Begin(node, part, what);
            span.To = duration < TimeSpan.MaxValue - _now ? _now + duration.Value : TimeSpan.MaxValue;
        }
    }

    private FaultSpan Begin(NodeId node, string part, string what)
    {
        FaultSpan span = new(node, part, what, _now, _servers);
        _latest[(node, part)].Add(span);
        _spans.Add(span);
        return span;
    }
}

/// <summary>One fault of one part of a node, or of one direction of a link.</summary>
/// <param name="Servers">The servers of the group when it began.</param>
internal sealed record FaultSpan(NodeId Node, string Part, string What, TimeSpan From, IReadOnlyList<NodeId> Servers)
{
    public TimeSpan To { get; set; } = TimeSpan.MaxValue;

    public (NodeId From, NodeId To)? Link { get; } = TracedFaults.LinkOf(Part);

    public void EndBy(TimeSpan time) => To = To < time ? To : time;
}
