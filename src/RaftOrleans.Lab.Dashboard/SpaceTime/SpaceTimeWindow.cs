namespace RaftOrleans.Lab.Dashboard;

/// <summary>The content of the picture for a stretch of time, no more than a browser draws easily.</summary>
/// <param name="Flights">Messages, in the order of sending.</param>
/// <param name="Happenings">Elections, commits, faults, in order.</param>
/// <param name="FlightCount">Number of all messages, including those that are left out.</param>
public sealed record SpaceTimeWindow(
    TimeSpan From,
    TimeSpan To,
    IReadOnlyList<LaneSpan> Spans,
    IReadOnlyList<Flight> Flights,
    IReadOnlyList<Happening> Happenings,
    int FlightCount)
{
    public const int MostFlights = 200;

    public static SpaceTimeWindow Empty { get; } = new(TimeSpan.Zero, TimeSpan.Zero, [], [], [], 0);
}

/// <summary>A time in which the state of a node did not change.</summary>
/// <param name="Class">The state as a CSS class: <c>follower</c>, <c>candidate</c>, <c>leader</c>, <c>crashed</c>, <c>paused</c>.</param>
public sealed record LaneSpan(NodeId Node, TimeSpan From, string Class, long Term)
{
    /// <summary>Whether the node entered the term at its beginning.</summary>
    public bool IsNewTerm { get; init; }

    /// <summary>Null while it lasts.</summary>
    public TimeSpan? To { get; init; }
}

/// <summary>An event of a node or of the group with a mark of its own in the picture.</summary>
public sealed record Happening(long Number, TraceStep Step)
{
    /// <summary>Number of other events of its kind at the same time.</summary>
    public int More { get; init; }

    /// <summary>Whether it is one of many: a commit.</summary>
    public bool IsRoutine => Step.Event == TraceEvents.Commit;

    /// <summary>Whether it concerns the whole group.</summary>
    public bool IsForAll => Step.Node.IsNone;

    public string Class => Step.Event switch
    {
        TraceEvents.Leader => "leads",
        TraceEvents.Timeout => "timeout",
        TraceEvents.Commit => "commits",
        TraceEvents.Crash or TraceEvents.Wipe or TraceEvents.Violation => "bad",
        TraceEvents.Network or TraceEvents.Disk or TraceEvents.Clock or TraceEvents.Pause => Step.IsFaulty == false ? "good" : "fault",
        TraceEvents.Start or TraceEvents.Restart or TraceEvents.Resume => "good",
        _ => "other",
    };

    public Selection ToSelection() => new() { Node = Step.Node, Entry = Step.Event == TraceEvents.Commit ? Step.Index : 0, Moment = Step.Time };

    /// <summary>Whether a step gets a mark. Messages get arrows, which also show votes.</summary>
    public static bool IsOne(TraceStep step) =>
        step.Event is TraceEvents.Leader or TraceEvents.Timeout or TraceEvents.Commit or TraceEvents.Start or TraceEvents.Restart
            or TraceEvents.Crash or TraceEvents.Wipe or TraceEvents.Pause or TraceEvents.Resume or TraceEvents.Network or TraceEvents.Disk
            or TraceEvents.Clock or TraceEvents.Violation or nameof(TraceKind.LogTruncated) or nameof(TraceKind.SnapshotTaken)
            or nameof(TraceKind.SnapshotInstalled) or nameof(TraceKind.MembershipChanged);
}

/// <summary>A copy of a message on its way from one node to another.</summary>
/// <param name="Ended">When it arrived or was lost; null for one under way.</param>
/// <param name="Loss">Why it was lost, or null.</param>
public sealed record Flight(long Number, TraceMessage Message, TimeSpan Sent, TimeSpan? Ended = null, string? Loss = null)
{
    /// <summary>Whether it says nothing new: a heartbeat, an answer to one, or a repetition of a lost message.</summary>
    public bool IsRoutine => Message is { Type: "AE", Count: 0 } or { Type: "AER", Ok: true } or { Type: "RI" or "RIR" }
        || (Loss is not null && Message.Type is "AE" or "PV");

    /// <summary>Whether it carries or acknowledges an entry.</summary>
    public bool IsAbout(long entry) => entry > 0 && Message switch
    {
        { Type: "AE", Previous: { } previous, Count: { } count } => entry > previous && entry <= previous + count,
        { Type: "AER", Match: { } match } => entry == match,
        _ => false,
    };

    public string Class => Message switch
    {
        _ when Loss is not null => IsRoutine ? "lost routine" : "lost",
        { Type: "RV" or "PV" or "TN" } => "vote",
        { Type: "RVR" or "PVR", Ok: true } => "vote granted",
        { Type: "RVR" or "PVR" } => "vote refused",
        { Type: "AE", Count: > 0 } => "entries",
        { Type: "AER", Ok: false } => "refused",
        { Type: "IS" or "ISR" } => "snapshot",
        _ => "routine",
    };

    public Selection ToSelection() => new()
    {
        Node = Message.From,
        Peer = Message.To,
        Entry = Message switch
        {
            { Type: "AE", Previous: { } previous, Count: { } count and > 0 } => previous + count,
            { Type: "AER", Match: { } match } => match,
            _ => 0,
        },
        Moment = Sent,
    };
}
