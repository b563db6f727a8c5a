namespace RaftOrleans.Simulation;

/// <summary>A fault that a minority may keep for ever.</summary>
internal enum Absence
{
    Crashed,
    Isolated,

    /// <summary>It is heard, and hears nothing.</summary>
    Deaf,

    /// <summary>Its disk finishes no write.</summary>
    Stalled,
}

internal static class Absences
{
    /// <summary>Without these options, a deaf node may disturb the others for ever, and a leader with a stalled disk stays.</summary>
    public static bool IsToleratedBy(this Absence absence, RaftOptions options) => absence switch
    {
        Absence.Deaf => RemovedNodes.AreHarmlessWith(options),
        Absence.Stalled => options.DiskStallTimeout > TimeSpan.Zero,
        _ => true,
    };

    public static void Begin(this Absence absence, SimulatedGroup group, SimulatedNode node)
    {
        switch (absence)
        {
            case Absence.Crashed:
                node.Crash();
                break;
            case Absence.Stalled:
                group.Inject(new MachineFault.Disk(node.Id, new DiskFaults(DiskFaults.UntilMended)));
                break;
            default:
                foreach (NodeId other in group.Members.Where(other => other != node.Id))
                {
                    group.Inject(new LinkFault.Cut(new LinkTarget(other, node.Id, OneWay: absence == Absence.Deaf)));
                }

                break;
        }
    }
}
