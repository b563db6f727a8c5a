using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <content>Admits faults, and records them.</content>
internal sealed partial class ControlGrain
{
    private JournalClient Journal => new(_name, GrainFactory, new NodeClock(_clock.Provider), isInSilo: false);

    public Task<NetworkStatus> GetNetwork()
    {
        CheckExists();
        return Task.FromResult(new NetworkStatus([.. State.Links]));
    }

    public async Task<FaultOrder> Inject(FaultOrder order)
    {
        Array.ForEach(order.Faults, Admit);
        _stepper?.LastStep = null;
        NodeId leader = order.Leader ?? (await GetStatus()).Leader;
        order = order with
        {
            Leader = leader,
            Faults = [.. order.Faults.Select(fault => (fault as NetworkFault.Shape)?.In(_name, Members, leader) ?? fault)],
        };
        if (order.Faults.Length > 1 && order.Faults.All(static fault => fault is NetworkFault))
        {
            await RecordAsync(order, order.Faults, () => ChangeLinksAsync([.. order.Faults.Cast<NetworkFault>()]));
            return order;
        }

        List<Fault> done = [];
        foreach (Fault fault in order.Faults)
        {
            await RecordAsync(order, [fault], async () => done.Add(await CompleteAsync(fault)));
        }

        return order with { Faults = [.. done] };
    }

    /// <exception cref="LabException">The fault is invalid, or this silo, group or world does not take it.</exception>
    private void Admit(Fault fault)
    {
        ServiceProvider.GetRequiredService<FaultGate>().Require(fault);
        CheckExists();
        fault.Nodes.ToList().ForEach(Check);
        fault.Validate().ThrowIfAny();
        switch (fault)
        {
            case ProcessFault.Duplicate when _clock.IsHeld:
                throw new LabException(LabFailure.Unsupported, "a held group cannot have a second activation of a node");
            case MachineFault.Work { IsHarmless: false } when !_clock.IsHeld:
                throw new LabException(LabFailure.Unsupported, "only an exact run can hold the background work of a node on grains");
            case ProcessFault process:
                process.Check(State.StatusOf(process.Node, _clock.Now).Health);
                break;
            case MachineFault.Disk { Faults.Unsynced: not UnsyncedLoss.Drawn }:
                throw new LabException(
                    LabFailure.Unsupported,
                    "the Orleans world writes each change atomically, so you cannot choose what a crash leaves of it; "
                    + "use the simulated world");
        }
    }

    /// <returns>The fault with its result.</returns>
    private async Task<Fault> CompleteAsync(Fault fault)
    {
        if (fault is ProcessFault.Duplicate twice)
        {
            await CallAsync(twice.Node, async grain => twice = twice with { IsFenced = await grain.Duplicate() }, LongTimeout.Time);
            return twice;
        }

        await CarryOutAsync(fault);
        return fault is ProcessFault.Wipe wipe ? wipe with { Successor = State.Current(wipe.Node.Number) } : fault;
    }

    private async Task RecordAsync(FaultOrder order, Fault[] faults, Func<Task> carryOut)
    {
        NodeClock clock = new(_clock.Provider);
        TimeSpan start = clock.Now;
        try
        {
            await carryOut();
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Unavailable && faults is [ProcessFault { Result: not null } stored])
        {
            // It is stored, and takes effect as soon as its node answers.
            await Journal.RecordAsync(order.Entry(stored, start, clock.Now, isRefused: stored is ProcessFault.Restart));
            throw;
        }

        await Task.WhenAll(faults.Select(fault => Journal.RecordAsync(order.Entry(fault, start, clock.Now))));
    }

    private NodeStatus WithFaults(NodeStatus status) =>
        State.Faults.GetValueOrDefault(status.Id.Number)?.ShowIn(status, _clock.Now) ?? status;
}
