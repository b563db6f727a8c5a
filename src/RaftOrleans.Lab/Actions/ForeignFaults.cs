namespace RaftOrleans.Lab;

/// <summary>Hands faults to a user's own <see cref="ILabGroup"/>, by the calls of that interface.</summary>
internal static class ForeignFaults
{
    /// <remarks>The callers of all other kinds use their methods.</remarks>
    public static Task CallAsync(ILabGroup group, Fault fault, CancellationToken cancellation) => fault switch
    {
        ProcessFault.Crash(var node) => group.CrashAsync(node, cancellation),
        ProcessFault.Restart(var node) => group.RestartAsync(node, cancellation),
        ProcessFault.Pause(var node) => group.PauseAsync(node, cancellation),
        ProcessFault.Resume(var node) => group.ResumeAsync(node, cancellation),
        MachineFault.Slow(var node, var time) => group.SlowAsync(node, time, cancellation),
        MachineFault.Disk(var node, var faults) => group.SetDiskAsync(node, faults, cancellation),
        MachineFault.Clock(var node, var faults) => group.SetClockAsync(node, faults, cancellation),
        NetworkFault.Isolate(var node) => IsolateAsync(group, node, cancellation),
        LinkFault { Link.Messages: not MessageTypes.All } => throw Unsupported("aim a fault at some messages"),
        LinkFault.Cut(var link) => group.CutAsync(link.From, link.To, link.OneWay, cancellation),
        LinkFault.Clog(var link) => group.ClogAsync(link.From, link.To, link.OneWay, cancellation),
        LinkFault.Release(var link) => group.ReleaseAsync(link.From, link.To, link.OneWay, cancellation),
        LinkFault.Mend(var link) => group.MendAsync(link.From, link.To, link.OneWay, cancellation),
        LinkFault.Disturb(var link, var faults) => group.SetLinkAsync(link.From, link.To, faults, link.OneWay, cancellation),
        _ => throw Unsupported(fault.Deed),
    };

    private static async Task IsolateAsync(ILabGroup group, NodeId node, CancellationToken cancellation)
    {
        foreach (NodeStatus other in (await group.GetStatusAsync(cancellation)).Nodes.Where(other => other.Id.Number != node.Number))
        {
            await group.CutAsync(node, other.Id, oneWay: false, cancellation);
        }
    }

    private static LabException Unsupported(string deed) => new(LabFailure.Unsupported, $"this world cannot {deed}");
}
