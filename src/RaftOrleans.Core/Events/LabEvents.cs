namespace RaftOrleans.Core;

/// <summary>Makes events out of what happens in a world, with the same words in every world.</summary>
internal static class LabEvents
{
    /// <summary>Name of the event that tells that the world was taken back to an earlier moment: what was told of later ones has not happened.</summary>
    public const string TakenBack = nameof(TakenBack);

    /// <summary>A step of a node. Number and group are set by the feed.</summary>
    public static LabEvent Of(in TraceEvent trace)
    {
        string because = trace.Reason.Length == 0 ? "" : $": {trace.Reason}";
        EventFacts? facts = !EventFacts.ExistFor(trace.Kind) ? null : new()
        {
            What = Describe(in trace, ""),
            Role = trace.Role,
            Peer = trace.Peer,
            Reason = because.Length == 0 ? null : trace.Cause ?? StoredTraceText.ReasonOfStep(trace.Reason),
        };
        string details = facts is null ? Describe(in trace, because) : facts.What + because;
        return new(0, trace.Time, "", LabEventKind.Node, trace.Kind.ToString(), trace.Node, trace.Term, details) { Facts = facts };
    }

    /// <summary>Something that happened to a process: started, crashed, paused, resumed, failed, and why.</summary>
    public static LabEvent Process(TimeSpan time, NodeId node, string what, string why = "") => new(
        0, time, "", LabEventKind.Process, what, node, 0, $"{node} {what.ToLowerInvariant()}{(why.Length == 0 ? "" : $": {why}")}");

    internal static LabEvent LostRecords(TimeSpan time, NodeId node) =>
        new(0, time, "", LabEventKind.Process, "LostRecords", node, 0, $"{node} has lost its records in the grain storage");

    /// <summary>A change of how fast a node's process is.</summary>
    public static LabEvent Slow(TimeSpan time, NodeId node, TimeSpan step) => new(
        0, time, "", LabEventKind.Process, "SpeedSet", node, 0,
        step == TimeSpan.Zero ? $"{node} runs at normal speed" : $"{node} takes {ScenarioDuration.Format(step)} for every input");

    /// <summary>A change of a node's clock.</summary>
    public static LabEvent Clock(TimeSpan time, NodeId node, ClockFaults faults) =>
        new(0, time, "", LabEventKind.Process, "ClockSet", node, 0, $"clock of {node}: {faults.DescribeChange()}");

    /// <summary>A change of the network.</summary>
    public static LabEvent Network(TimeSpan time, string what, string details) =>
        new(0, time, "", LabEventKind.Network, what, NodeId.None, 0, details);

    /// <summary>A group was created or deleted.</summary>
    public static LabEvent Group(TimeSpan time, string what, string details) =>
        new(0, time, "", LabEventKind.Group, what, NodeId.None, 0, details);

    /// <summary>The reader knows higher numbers than there are, so the numbers have begun again. All kept events follow it.</summary>
    /// <param name="time">When the first event that is kept happened.</param>
    /// <param name="after">Number of the last event that the reader has.</param>
    /// <param name="last">Number of the last event that there is.</param>
    public static LabEvent BegunAgain(TimeSpan time, string group, long after, long last) => new(
        0, time, group, LabEventKind.Lost, "Lost", NodeId.None, 0,
        $"events after {after} were requested, but the last is {last}: the numbering has restarted");

    /// <summary>Events that a reader wants are not kept any more.</summary>
    /// <param name="time">When the first event that is kept happened.</param>
    /// <param name="after">Number of the last event that the reader has.</param>
    /// <param name="first">Number of the first event that is kept.</param>
    public static LabEvent NotKept(TimeSpan time, string group, long after, long first) => new(
        first - 1, time, group, LabEventKind.Lost, "Lost", NodeId.None, 0,
        $"the history has discarded {Plural.Of(first - 1 - after, "event")}");

    /// <summary>Whether an event says that the numbers have begun again, and with them perhaps the group.</summary>
    public static bool IsBegunAgain(LabEvent labEvent) => labEvent is { Kind: LabEventKind.Lost, Number: 0 };

    /// <summary>Whether an event tells that its node has become the leader of its term.</summary>
    public static bool IsElection(LabEvent labEvent) =>
        labEvent is { Kind: LabEventKind.Node, Name: nameof(TraceKind.RoleChanged) }
            && labEvent.ReadFacts().Role == Role.Leader;

    /// <summary>Whether an event is kept although many follow it: faults and controls, elections, memberships, violations.</summary>
    public static bool Matters(LabEvent labEvent) => labEvent.Kind switch
    {
        LabEventKind.Node => labEvent.Name is nameof(TraceKind.MembershipChanged) or nameof(TraceKind.CopiesDiffer) || IsElection(labEvent),
        LabEventKind.Lost => false,
        _ => true,
    };

    /// <param name="place">Where and with which log the process starts.</param>
    internal static LabEvent Start(TimeSpan time, NodeId node, long restarts, string place)
    {
        LabEvent bare = Process(time, node, restarts == 0 ? "Started" : "Restarted");
        return bare with
        {
            Details = $"{bare.Details}: {(restarts == 0 ? "" : $"restart {restarts}, ")}{place}",
            Facts = new EventFacts { What = bare.Details, Restarts = restarts, Place = place },
        };
    }

    private static string Describe(in TraceEvent trace, string because)
    {
        return trace.Kind switch
        {
            TraceKind.RoleChanged => $"{trace.Node} is {Prose.Of(trace.Role)} in term {trace.Term}{because}",
            TraceKind.TermChanged => $"{trace.Node} enters term {trace.Index}{because}",
            TraceKind.LeaderChanged when trace.Peer.IsNone => $"{trace.Node} knows no leader in term {trace.Term}",
            TraceKind.LeaderChanged when trace.Peer == trace.Node => $"{trace.Node} leads in term {trace.Term}",
            TraceKind.LeaderChanged => $"{trace.Node} follows {trace.Peer} in term {trace.Term}",
            TraceKind.ElectionStarted => $"{trace.Node} starts an election{because}",
            TraceKind.VoteGranted => $"{trace.Node} votes for {trace.Peer}{because}",
            TraceKind.VoteRefused => $"{trace.Node} does not vote for {trace.Peer}{because}",
            TraceKind.VoteReceived => $"{trace.Node} has the vote of {trace.Peer}{because}",
            TraceKind.AppendRefused => $"{trace.Node} rejects the entries after index {trace.Index}{because}",
            TraceKind.LogTruncated when because.Length > 0 => $"{trace.Node} removes its entries from index {trace.Index} on{because}",
            TraceKind.LogTruncated => $"{trace.Node} removes its entries from index {trace.Index} on, as they conflict with the leader's",
            TraceKind.Committed => $"{trace.Node} knows that entry {trace.Index} is committed",
            TraceKind.ReadConfirmed => $"{trace.Node} still leads: reads up to {trace.Index} may be answered",
            TraceKind.ProposalRefused => $"{trace.Node} refuses a proposal{because}",
            TraceKind.ReadRefused => $"{trace.Node} refuses a read{because}",
            TraceKind.MessageIgnored => $"{trace.Node} ignores a message from {trace.Peer}{because}",
            TraceKind.SnapshotTaken => $"{trace.Node} has taken a snapshot up to entry {trace.Index}",
            TraceKind.SnapshotSent => $"{trace.Node} sends {trace.Peer} its snapshot up to entry {trace.Index}",
            TraceKind.SnapshotInstalled => $"{trace.Node} has installed the snapshot of {trace.Peer} up to entry {trace.Index}",
            TraceKind.MembershipChanged => $"{trace.Node} uses the membership of entry {trace.Index}{because}",
            TraceKind.TransferStarted => $"{trace.Node} hands its leadership over to {trace.Peer}",
            TraceKind.TransferEnded when trace.Reason.Length == 0 => $"{trace.Node} has handed its leadership over to {trace.Peer}",
            TraceKind.TransferEnded => $"{trace.Node} has not handed its leadership over to {trace.Peer}{because}",
            TraceKind.SnapshotFailed => $"{trace.Node} continues and will try again{because}",
            TraceKind.CopiesDiffer => $"{trace.Node} reports that copies differ{because}",
            TraceKind.CopiesAgree => $"{trace.Node} no longer reports that copies differ",
            _ => $"{trace.Node} {trace.Kind}{because}",
        };
    }
}
