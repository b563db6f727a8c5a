using System.Globalization;

namespace RaftOrleans.Simulation;

/// <content>What is done to links, disks, clocks, and to how fast processes are.</content>
public sealed partial class SimulatedGroup
{
    /// <summary>From now on a node's clock runs so much faster than the world's.</summary>
    /// <param name="millionths">Above -1,000,000; negative for slower, 0 for as fast.</param>
    /// <exception cref="ArgumentOutOfRangeException">The clock would stand still or go back.</exception>
    public void SetClockDrift(NodeId node, int millionths) => Node(node).SetClockDrift(millionths);

    /// <summary>Sets a node's clock forward.</summary>
    /// <param name="by">Zero or more: a node's time does not go back.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    public void SetClockForward(NodeId node, TimeSpan by) => Node(node).SetClockForward(by);

    /// <summary>Makes a node's disk slow.</summary>
    /// <param name="factor">How many times as long as usual a sync takes; 1, for as usual, to 1,000,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The factor is none of these.</exception>
    public void SlowDisk(NodeId node, int factor) => Node(node).SlowDisk(factor);

    /// <summary>Makes every sync of a node's disk last longer.</summary>
    /// <param name="by">Added to the time of every sync; zero or more.</param>
    public void DelayDisk(NodeId node, TimeSpan by) => Node(node).DelayDisk(by);

    /// <summary>Lets a node's disk finish no write for a time.</summary>
    /// <param name="time">How long, above zero; <see cref="TimeSpan.MaxValue"/> until it is healed.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is zero or less.</exception>
    public void StallDisk(NodeId node, TimeSpan time) => Node(node).StallDisk(time);

    /// <summary>Sets the faults of a node's disk other than delays.</summary>
    public void SetDiskTrouble(NodeId node, DiskTrouble trouble) => Node(node).SetDiskTrouble(trouble);

    /// <summary>Lets a node's process take a time for every input, which then wait for each other. It outlasts a crash.</summary>
    /// <param name="time">How long; zero for as usual.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    public void SetStepTime(NodeId node, TimeSpan time) => Node(node).SetStepTime(time);

    /// <summary>Lets a node's disk go on as usual.</summary>
    /// <param name="keepsTrouble">Whether only its times are to be as usual.</param>
    public void HealDisk(NodeId node, bool keepsTrouble = false) => Node(node).HealDisk(keepsTrouble);

    /// <summary>Cuts all links between different sides and restores those within a side. Other nodes are one more side.</summary>
    /// <remarks>A side names servers. Saved runs of the search rely on it that a later incarnation is on no side.</remarks>
    public void Partition(IReadOnlyList<IReadOnlyList<NodeId>> sides) => ChangeLinks(
        new NetworkFault.Partition([.. sides.Select(static side => side.Where(static node => node.Incarnation == 0).ToArray())]),
        $"partition {ShapeNames.Describe(sides)}");

    /// <summary>Takes away all cuts and disturbances of links, and releases those that are clogged.</summary>
    public void Heal() => Inject(new NetworkFault.Heal());

    /// <param name="fault">A valid one, whose nodes are named without their incarnation.</param>
    internal void Inject(Fault fault)
    {
        Action inject = fault switch
        {
            ProcessFault.Crash(var node) => () => Crash(node),
            ProcessFault.Restart(var node) => () => Restart(node),
            ProcessFault.Pause(var node) => () => Pause(node),
            ProcessFault.Resume(var node) => () => Resume(node),
            ProcessFault.Wipe wipe => () => Wipe(wipe.Node),
            ProcessFault.StepDown(var node) => () => StepDown(node),
            ProcessFault.Campaign(var node, var isForced) => () => Campaign(node, isForced),
            MachineFault machine when IsExact => () => InjectExactly(machine),
            NetworkFault network when IsExact => () => InjectExactly(network),
            MachineFault machine => () => Node(machine.Node).Inject(machine),
            NetworkFault network => () => ChangeLinks(network, NoteOf(network)),
            _ => throw new ArgumentException($"the simulated world cannot {fault.Deed}", nameof(fault)),
        };
        inject();
    }

    /// <summary>Describes the faults of a link for the event log, whose hash depends on these words.</summary>
    internal static string Describe(LinkFaults faults) => string.Create(
        CultureInfo.InvariantCulture,
        $"drop {faults.Drop:0.###} duplicate {faults.Duplicate:0.###} reorder {faults.Reorder:0.###}")
        + string.Create(
            CultureInfo.InvariantCulture,
            $" by {faults.ReorderBy.TotalMilliseconds} ms delay {faults.Delay.TotalMilliseconds} ms")
        + string.Create(CultureInfo.InvariantCulture, $" jitter {faults.Jitter.TotalMilliseconds} ms")
        + (faults.Distribution == LatencyDistribution.Uniform ? "" : $" {faults.Distribution}") + faults.Messages?.Suffix();

    /// <summary>The words for the event log, whose hash depends on them; null if each link speaks for itself.</summary>
    private static string? NoteOf(NetworkFault fault) => fault switch
    {
        LinkFault => null,
        NetworkFault.Heal => RecordedNotes.Heal,
        NetworkFault.Isolate(var node) => $"isolate {node}",
        NetworkFault.Shape(var shape, var around) => $"partition {shape} around {around}",
        _ => $"{fault.Step.Key} {fault.Details}",
    };

    /// <param name="note">With it, a trace tells all links as one change.</param>
    private void ChangeLinks(NetworkFault fault, string? note)
    {
        LinkStatus[] changed = [.. fault is LinkFault one
            ? one.Link.Directions.Select(ends => one.Change(Link(ends.From, ends.To).Status))
            : fault.Change(new LinkTable(Members, Links.Select(static link => link.Status)))];
        _isChangingLinks = note is not null;
        foreach (LinkStatus link in changed)
        {
            if (fault is NetworkFault.Heal or LinkFault.Mend { Link.Messages: MessageTypes.All })
            {
                Link(link.From, link.To).Mend();
            }
            else
            {
                Link(link.From, link.To).Change(link);
            }
        }

        _isChangingLinks = false;
        if (note is not null)
        {
            NoteNetwork(NodeId.None, note);
        }
    }
}
