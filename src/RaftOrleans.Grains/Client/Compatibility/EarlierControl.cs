namespace RaftOrleans.Grains;

/// <summary>Gives the control of an earlier release the call that it knows for each fault. A new kind needs no line here.</summary>
internal sealed class EarlierControl(IControlGrain control, Func<NodeId, IRaftNodeGrain> grainOf)
{
    public async Task<FaultOrder> InjectAsync(FaultOrder order)
    {
        List<Fault> done = [];
        foreach (Fault fault in order.Faults)
        {
            done.Add(await CompleteAsync(fault));
        }

        return order with { Faults = [.. done] };
    }

    private static LabException TooOld() =>
        new(LabFailure.Unsupported, "the group's control does not know this fault, because its silo has an earlier release; upgrade it");

    private async Task<Fault> CompleteAsync(Fault fault)
    {
        switch (fault)
        {
            case ProcessFault.Wipe wipe:
                return wipe with { Successor = await control.Wipe(wipe.Node) };
            case ProcessFault.Duplicate twice:
                return twice with { IsFenced = await grainOf(twice.Node).Duplicate() };
            case NetworkFault.Shape shape:
                return shape with { Around = await control.PartitionInShape(shape.Kind, shape.Around) };
            default:
                await CallAsync(fault);
                return fault;
        }
    }

    private Task CallAsync(Fault fault) => fault switch
    {
        ProcessFault.Crash(var node) => control.Crash(node),
        ProcessFault.Restart(var node) => control.Restart(node),
        ProcessFault.Pause(var node) => control.Pause(node),
        ProcessFault.Resume(var node) => control.Resume(node),
        ProcessFault.StepDown(var node) => grainOf(node).StepDown(),
        ProcessFault.Campaign(var node, var isForced) => grainOf(node).Campaign(isForced),
        ProcessFault.LoseRecords(var node) => grainOf(node).LoseRecords(),
        MachineFault.Slow(var node, var time) => control.Slow(node, time),
        MachineFault.Disk(var node, var faults) => control.SetDisk(node, faults),
        MachineFault.Clock(var node, var faults) => control.SetClock(node, faults),
        NetworkFault.Partition(var sides) => control.Partition(sides),
        NetworkFault.Isolate(var node) => IsolateAsync(node),
        NetworkFault.Heal => control.Heal(),
        LinkFault { Link.Messages: not MessageTypes.All } => throw TooOld(),
        LinkFault { Link.To.IsNone: true } => throw new LabException(LabFailure.NotFound, "a link needs a node at each end"),
        LinkFault.Cut(var link) => control.Cut(link.From, link.To, link.OneWay),
        LinkFault.Mend(var link) => control.Mend(link.From, link.To, link.OneWay),
        LinkFault.Clog(var link) => control.Clog(link.From, link.To, link.OneWay, isRelease: false),
        LinkFault.Release(var link) => control.Clog(link.From, link.To, link.OneWay, isRelease: true),
        LinkFault.Disturb(var link, var faults) => control.SetLink(link.From, link.To, faults, link.OneWay),
        _ => throw TooOld(),
    };

    private async Task IsolateAsync(NodeId node)
    {
        try
        {
            await control.Cut(node, NodeId.None, oneWay: false);
        }
        catch (LabException refusal) when (refusal.Reason == LabFailure.NotFound)
        {
            // Still earlier releases cut one link at a time. If the node is really missing, these cuts report that.
            foreach (NodeStatus other in (await control.GetStatus()).Nodes.Where(other => other.Id.Number != node.Number))
            {
                await control.Cut(node, other.Id, oneWay: false);
            }
        }
    }
}
