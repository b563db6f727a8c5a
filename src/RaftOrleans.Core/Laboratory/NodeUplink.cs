namespace RaftOrleans.Core;

/// <summary>What a scenario's network does to the messages of one node, in both worlds and beneath all faults.</summary>
/// <remarks>Its links share the bandwidth evenly, as TCP connections do, so one long queue does not hold up the others.</remarks>
internal sealed class NodeUplink(LinkFaults links, NetworkLayout? layout)
{
    /// <summary>For each receiver, the ticks that its queue would take at the full bandwidth.</summary>
    private readonly SortedDictionary<int, long> _queued = [];
    private TimeSpan _drainedAt;

    /// <returns>Null if the scenario says nothing about the network.</returns>
    public static NodeUplink? Of(LinkFaults? links, NetworkLayout? layout) =>
        links is null && layout is null ? null : new NodeUplink(links ?? LinkFaults.None, layout);

    public bool Loses(DeterministicRandom random) => random.Chance(links.Drop);

    /// <summary>Queues a message behind the earlier ones to its receiver.</summary>
    /// <returns>The time until it arrives.</returns>
    public TimeSpan Send(Message message, TimeSpan now, DeterministicRandom random)
    {
        if (layout is { BytesPerSecond: > 0 })
        {
            Drain(now);
            int to = message.To.Number;
            _queued[to] = _queued.GetValueOrDefault(to) + layout.TimeToSend(MessageCodec.EstimateSize(message)).Ticks;
        }

        TimeSpan jitter = links.DrawDelay(random) - links.Delay;
        return Backlog(message.To) + Delay(message.From, message.To) + jitter;
    }

    /// <summary>The time in which all that was sent to a node has arrived.</summary>
    public TimeSpan TimeToDrain(NodeId from, NodeId to) => Backlog(to) + Delay(from, to) + links.Jitter;

    private TimeSpan Backlog(NodeId to) =>
        _queued.TryGetValue(to.Number, out long own) ? new TimeSpan(_queued.Values.Sum(other => Math.Min(other, own))) : TimeSpan.Zero;

    /// <summary>Divides the time since the last call among the queues. What a short one does not need goes to the longer ones.</summary>
    private void Drain(TimeSpan now)
    {
        (long time, int sharers) = (Math.Max(0, (now - _drainedAt).Ticks), _queued.Count);
        _drainedAt = now;
        foreach ((int to, long queued) in _queued.OrderBy(static queue => queue.Value).ToList())
        {
            long sent = Math.Min(queued, time / sharers--);
            _queued[to] = queued - sent;
            time -= sent;
        }
    }

    private TimeSpan Delay(NodeId from, NodeId to) => layout?.Between(layout.RegionOf(from), layout.RegionOf(to)) ?? links.Delay;
}
