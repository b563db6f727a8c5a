namespace RaftOrleans.Simulation;

/// <content>The faults of an exact run. As on grains, each is a new plan for all nodes, which then take a turn.</content>
public sealed partial class SimulatedGroup
{
    /// <summary>The links as they will be when the last of several faults has come; otherwise null.</summary>
    private LinkTable? _plannedLinks;

    internal bool IsExact { get; }

    /// <summary>Notes a change of links that takes effect with the next one.</summary>
    internal LinkTable PlanLinks(NetworkFault fault)
    {
        _plannedLinks ??= new LinkTable(Members, Links.Select(static link => link.Status));
        _plannedLinks.Apply(fault, Recorder, _world.Now);
        return _plannedLinks;
    }

    /// <summary>A new disk comes with a new machine, which knows nothing of what the old one has sent.</summary>
    internal void RenewLinks(NodeId sender)
    {
        _world.ForgetMessages(this, sender);
        Array.ForEach(_links[sender.Number - 1], static link => link?.Renew());
    }

    private void InjectExactly(NetworkFault fault)
    {
        LinkTable planned = PlanLinks(fault);
        _plannedLinks = null;
        _world.Log.Note(NodeId.None, $"{fault.EventName} {fault.Details}");
        foreach (SimulatedLink link in Links)
        {
            link.ChangeAtOnce(planned[link.From, link.To]);
        }

        TakePlan();
    }

    private void InjectExactly(MachineFault fault)
    {
        Node(fault.Node).InjectExactly(fault);
        TakePlan();
    }

    private void TakePlan() => _nodes.ForEach(static node => node.TakePlan());
}
