namespace RaftOrleans.Simulation;

/// <summary>Recordings keep the released command of each fault that has one. A new kind of fault needs no line here.</summary>
internal static class FaultCommands
{
    public static WorldCommand ToCommand(this Fault fault, string group) => fault switch
    {
        ProcessFault.Crash(var node) => new WorldCommand.Process(group, node.Number, ProcessAction.Crash),
        ProcessFault.Restart(var node) => new WorldCommand.Process(group, node.Number, ProcessAction.Restart),
        ProcessFault.Pause(var node) => new WorldCommand.Process(group, node.Number, ProcessAction.Pause),
        ProcessFault.Resume(var node) => new WorldCommand.Process(group, node.Number, ProcessAction.Resume),
        ProcessFault.Wipe wipe => new WorldCommand.Wipe(group, wipe.Node.Number),
        ProcessFault.StepDown(var node) => new WorldCommand.StepDown(group, node.Number),
        ProcessFault.Campaign(var node, var isForced) => new WorldCommand.Campaign(group, node.Number, isForced),
        MachineFault.Slow(var node, var time) => new WorldCommand.Slow(group, node.Number, time),
        MachineFault.Disk(var node, var faults) => new WorldCommand.SetDisk(group, node.Number, faults),
        MachineFault.Clock(var node, var faults) => new WorldCommand.SetClock(group, node.Number, faults),
        NetworkFault.Partition(var sides) =>
            new WorldCommand.Partition(group, [.. sides.Select(static side => side.Select(static node => node.Number).ToArray())]),
        NetworkFault.Shape(var shape, var around) => new WorldCommand.Shape(group, shape, around.Number),
        NetworkFault.Isolate(var node) => new WorldCommand.Isolate(group, node.Number),
        NetworkFault.Heal => new WorldCommand.Heal(group),
        LinkFault { Link.Messages: not MessageTypes.All } => new WorldCommand.Inject(group, fault),
        LinkFault.Cut(var link) => new WorldCommand.Cut(group, link.From.Number, link.To.Number, link.OneWay),
        LinkFault.Mend(var link) => new WorldCommand.Mend(group, link.From.Number, link.To.Number, link.OneWay),
        LinkFault.Clog(var link) => new WorldCommand.Clog(group, link.From.Number, link.To.Number, link.OneWay, IsRelease: false),
        LinkFault.Release(var link) => new WorldCommand.Clog(group, link.From.Number, link.To.Number, link.OneWay, IsRelease: true),
        LinkFault.Disturb(var link, var faults) => new WorldCommand.SetLink(group, link.From.Number, link.To.Number, faults, link.OneWay),
        _ => new WorldCommand.Inject(group, fault),
    };

    /// <param name="group">Gives the nodes their current names; null for those of their servers.</param>
    /// <returns>Null for a command that is no fault.</returns>
    public static Fault? ToFault(this WorldCommand command, SimulatedGroup? group = null)
    {
        return command switch
        {
            WorldCommand.Inject inject => inject.Fault,
            WorldCommand.Process process => process.Action.On(Id(process.Node)),
            WorldCommand.Wipe wipe => new ProcessFault.Wipe(Id(wipe.Node)),
            WorldCommand.StepDown leader => new ProcessFault.StepDown(Id(leader.Node)),
            WorldCommand.Campaign campaign => new ProcessFault.Campaign(Id(campaign.Node), campaign.Forced),
            WorldCommand.Slow slow => new MachineFault.Slow(Id(slow.Node), slow.Step),
            WorldCommand.SetDisk disk => new MachineFault.Disk(Id(disk.Node), disk.Faults),
            WorldCommand.SetClock clock => new MachineFault.Clock(Id(clock.Node), clock.Faults),
            WorldCommand.Partition(_, var sides) => new NetworkFault.Partition([.. sides.Select(side => side.Select(Id).ToArray())]),
            WorldCommand.Shape shape => new NetworkFault.Shape(shape.Kind, Id(shape.Around)),
            WorldCommand.Isolate isolate => new NetworkFault.Isolate(Id(isolate.Node)),
            WorldCommand.Heal => new NetworkFault.Heal(),
            WorldCommand.Cut link => new LinkFault.Cut(new(Id(link.From), Id(link.To), link.OneWay)),
            WorldCommand.Mend link => new LinkFault.Mend(new(Id(link.From), Id(link.To), link.OneWay)),
            WorldCommand.Clog { IsRelease: true } link => new LinkFault.Release(new(Id(link.From), Id(link.To), link.OneWay)),
            WorldCommand.Clog link => new LinkFault.Clog(new(Id(link.From), Id(link.To), link.OneWay)),
            WorldCommand.SetLink link => LinkFault.Disturb.Of(Id(link.From), Id(link.To), link.OneWay, link.Faults),
            _ => null,
        };

        NodeId Id(int number) => group?.Node(new NodeId(number)).Id ?? new NodeId(number);
    }

    public static ProcessFault On(this ProcessAction action, NodeId node) => action switch
    {
        ProcessAction.Crash => new ProcessFault.Crash(node),
        ProcessAction.Restart => new ProcessFault.Restart(node),
        ProcessAction.Pause => new ProcessFault.Pause(node),
        _ => new ProcessFault.Resume(node),
    };
}
