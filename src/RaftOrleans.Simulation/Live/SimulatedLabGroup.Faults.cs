namespace RaftOrleans.Simulation;

/// <content>Faults.</content>
internal sealed partial class SimulatedLabGroup
{
    public Task<NetworkStatus> GetNetworkAsync(CancellationToken cancellation = default) => InTurnAsync(SimulatedStatus.NetworkOf);

    public Task<FaultOrder> InjectAsync(FaultOrder order, CancellationToken cancellation) => InTurnAsync(group =>
    {
        order = order with { Leader = order.Leader ?? group.Leader?.Id };
        int together = group.IsExact && order.Faults.All(static fault => fault is NetworkFault) ? order.Faults.Length : 0;
        Array.ForEach(order.Faults[..together], fault => Check(group, fault));
        IEnumerable<Fault> done = order.Faults.Select((fault, place) => Inject(group, Check(group, fault), order, place + 1 < together));
        return order with { Faults = [.. done] };
    });

    /// <param name="isContinued">Whether its links change together with those of the next fault, as on grains.</param>
    private Fault Inject(SimulatedGroup group, Fault fault, FaultOrder order, bool isContinued)
    {
        bool isPlanned = group.IsExact && fault is NetworkFault;
        lab.Do(isPlanned ? new WorldCommand.Inject(name, fault) { IsContinued = isContinued } : fault.ToCommand(name));
        SimulatedNode? restarted = fault is ProcessFault.Restart(var node) ? group.Node(node) : null;
        lab.FeedOf(name).Journal.Add(order.Entry(fault, lab.Now, lab.Now, isRefused: restarted?.Failure is not null));
        if (restarted?.Failure is { } why)
        {
            throw new LabException(LabFailure.Unavailable, $"{restarted.Id} does not start, because {why}");
        }

        return fault is ProcessFault.Wipe wipe ? wipe with { Successor = group.Node(wipe.Node).Id } : fault;
    }

    /// <returns>The fault with all its nodes.</returns>
    private Fault Check(SimulatedGroup group, Fault fault)
    {
        switch (fault)
        {
            case ProcessFault.Duplicate or ProcessFault.LoseRecords:
                throw new LabException(LabFailure.Unsupported, $"you can {fault.Deed} in the Orleans world only");
            case ProcessFault.Wipe or ProcessFault.StepDown:
                lab.NeedOwnNodes(fault is ProcessFault.Wipe ? "lost disks" : "resignation");
                break;
            case NetworkFault.Shape shape:
                fault = shape.In(name, group.Members, group.Leader?.Id ?? NodeId.None);
                break;
        }

        SimulatedNode[] nodes = [.. fault.Nodes.Select(node => FindNode(group, node))];
        fault.Validate().ThrowIfAny();
        (fault as ProcessFault)?.Check(SimulatedStatus.Of(nodes[0], lab.Now).Health);
        if (fault is ProcessFault { Result: null })
        {
            RequireRunning(nodes[0]);
        }

        return fault;
    }
}
