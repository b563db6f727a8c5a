namespace RaftOrleans.Grains;

/// <summary>The control of one group. It injects partitions and crashes, and runs the <see cref="GroupControl"/> that places, repairs and restores the nodes.</summary>
/// <remarks>
/// It stores a fault, and then tells the nodes: <see cref="NodeNetwork"/> drops the messages of cut links, and <see cref="RaftNodeGrain"/> ends its process. A node
/// that cannot be told asks when it is activated, so a fault holds even if its silo was gone.
/// </remarks>
[KeepAlive]
[GrainType("raft.control")]
internal sealed partial class ControlGrain : Grain, IControlGrain
{
    /// <summary>Carries out a fault that <see cref="Inject"/> has checked, or a part of another fault.</summary>
    private Task CarryOutAsync(Fault fault) => fault switch
    {
        ProcessFault.Crash(var node) => SetConditionAsync(node, NodeCondition.Crashed, grain => grain.Crash()),
        NetworkFault partitionOrLink => ChangeLinksAsync(partitionOrLink),
        MachineFault diskOrClock => ChangeMachineAsync(diskOrClock),
        ProcessFault.Restart(var node) => SetConditionAsync(node, NodeCondition.Running, grain => grain.Restart()),
        ProcessFault.Pause(var node) => SetConditionAsync(node, NodeCondition.Paused, grain => grain.Pause()),
        ProcessFault.Resume(var node) => SetConditionAsync(node, NodeCondition.Running, grain => grain.Resume()),
        ProcessFault.Wipe wipe when State.Group!.PlantedBug?.Host.RenamesWiped() == false => WipeUnderOldNameAsync(wipe.Node),
        ProcessFault.Wipe wipe => WipeAsync(wipe.Node, isReplaced: false),
        ProcessFault.StepDown(var node) => CallAsync(node, grain => grain.StepDown()),
        ProcessFault.Campaign(var node, var isForced) => CallAsync(node, grain => grain.Campaign(isForced)),
        ProcessFault.LoseRecords(var node) => CallAsync(node, grain => grain.LoseRecords(), LongTimeout.Time),
        _ => throw new LabException(LabFailure.Unsupported, $"the Orleans world cannot {fault.Deed}"),
    };

    private async Task SetConditionAsync(NodeId node, NodeCondition condition, Func<IRaftNodeGrain, Task> command)
    {
        await ChangeAsync(state => state.With(node, condition));
        await _nodes.AskAsync(node, command);
    }

    private Task ChangeLinksAsync(params NetworkFault[] faults) => PutIntoForceAsync(
        state =>
        {
            LinkTable links = new(Members, state.Links);
            Array.ForEach(faults, fault => links.Apply(fault, Steps, _clock.Now));
            return state with { Links = [.. links.Faulty] };
        },
        [.. faults.Select(fault => fault.EventAt(_clock.Now))]);

    private Task ChangeMachineAsync(MachineFault fault)
    {
        TimeSpan now = _clock.Now;
        NodeStatus changed = fault.ApplyTo(State.StatusOf(fault.Node, now));
        if (Steps is { } trace)
        {
            fault.Trace(trace, now, changed);
        }

        return PutIntoForceAsync(state => state.With(NodeFaults.Of(changed, now)), fault.EventAt(now));
    }

    /// <summary>Completes when all nodes that can be reached know the faults; the others ask when they wake.</summary>
    /// <param name="events">Their time is taken before the nodes hear of the change, so that they precede its effects.</param>
    private async Task PutIntoForceAsync(Func<ControlState, ControlState> change, params LabEvent[] events)
    {
        await ChangeAsync(state => change(state) with { PlanVersion = state.PlanVersion + 1 });
        FaultPlan plan = Plan;
        Task told = Task.WhenAll(Members.Select(node => GrainFactory.GetNode(_name, node).Apply(plan)));
        await told.EndsWithinAsync(_nodes.StatusTimeout, _clock.Provider);
        await (events.Length == 0 ? Task.CompletedTask : ReportAsync(events));
    }

    /// <param name="isReplaced">Whether the next incarnation becomes a member in the place of this one.</param>
    private async Task<NodeId> WipeAsync(NodeId node, bool isReplaced)
    {
        Check(node);

        // The node stays crashed until its disk is cleared. The new disk is well; the clock and the speed are the same.
        NodeFaults kept = NodeFaults.Of(State.StatusOf(node, _clock.Now) with { Disk = DiskFaults.None }, _clock.Now);
        (NodeId old, string? home) = (State.Current(node.Number), State.Homes.GetValueOrDefault(node.Number));
        (NodeId next, bool isMoved) = await Control.RenewAsync(node, isReplaced, record =>
            ((ControlState)record).With(node, NodeCondition.Crashed).With(kept) with { PlanVersion = State.PlanVersion + 1 });
        if (isMoved)
        {
            await _nodes.RetireAsync(old, home!);
        }

        await _nodes.AskAsync(node, grain => grain.Wipe(), LongTimeout.Time);
        if (isMoved)
        {
            await _nodes.AskAsync(node, grain => grain.Move());
        }

        await ReportAsync(LabEvents.Process(_clock.Now, next, "Wiped"));
        return next;
    }

    private async Task WipeUnderOldNameAsync(NodeId node)
    {
        await CarryOutAsync(new ProcessFault.Crash(node));
        await CarryOutAsync(new ProcessFault.LoseRecords(node));
        Steps?.Done(_clock.Now, node, TraceEvents.Wipe);
    }

    /// <summary>For an order that is not stored, and so has no effect on a node that does not answer.</summary>
    private Task CallAsync(NodeId node, Func<IRaftNodeGrain, Task> call, TimeSpan? within = null) => GrainCall.Run(
        call(GrainFactory.GetNode(_name, node)), $"node {node} of group '{_name}'", _clock.Provider, CancellationToken.None, within);
}
