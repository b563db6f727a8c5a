namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the page that shows messages over time.</summary>
internal static class SpaceTimeTexts
{
    public const string Title = "Messages";
    public const string Picture = "Messages between the nodes over time";
    public const string Lost = "lost";
    public const string NoSteps = "only a silo can show the steps of its nodes, so open the silo's dashboard";
    public const string Live = "Now";
    public const string Back = "Back in time";
    public const string Forward = "Forward in time";
    public const string ZoomIn = "Zoom in";
    public const string ZoomOut = "Zoom out";
    public const string Filter = "Only";
    public const string Hint =
        "Drag the picture, or scroll over it. Click an arrow or a mark to see it on the ring and in the logs.";
    public const string GoThere = "Go to this moment";

    public static IReadOnlyList<(string Class, string Words)> Legend { get; } =
    [
        ("vote", "vote request"),
        ("vote granted", "vote given"),
        ("vote refused", "vote refused"),
        ("entries", "entries"),
        ("routine", "heartbeat, answer"),
        ("refused", "entries refused"),
        ("snapshot", "snapshot"),
        ("lost", "lost"),
    ];

    internal static string NotRecorded(TimeSpan begin) =>
        $"These messages are not known. They are recorded only while a page shows the group, this time since {Words.Seconds(begin)}.";

    public static string Shown(int shown, int all) => shown == all
        ? all == 1 ? "1 message" : $"{all:#,0} messages"
        : $"{shown:#,0} of {all:#,0} messages; zoom in to see the others";

    public static string Grid(TimeSpan time) =>
        time.TotalSeconds >= 1 ? $"{Words.Number(time.TotalSeconds)} s per line" : $"{Words.Number(time.TotalMilliseconds)} ms per line";

    /// <summary>The label of an arrow; empty for a message that says nothing new.</summary>
    public static string Label(TraceMessage message) => message switch
    {
        { Type: "RV" } => "vote for me?",
        { Type: "PV" } => "would you?",
        { Type: "RVR" or "PVR" } => message.Ok == true ? "yes" : "no",
        { Type: "AE", Count: 1 } => $"entry {message.Previous + 1}",
        { Type: "AE", Count: > 1 } => $"entries {message.Previous + 1}-{message.Previous + message.Count}",
        { Type: "AER", Ok: false } => $"no: {message.Previous} does not match",
        { Type: "IS" } => $"snapshot to {message.LastLogIndex}",
        { Type: "TN" } => "take over",
        _ => "",
    };

    public static string Describe(Flight flight)
    {
        TraceMessage message = flight.Message;
        string what = message switch
        {
            { Type: "RV" } => $"{message.From} asks {message.To} for its vote in term {message.Term}",
            { Type: "PV" } => $"{message.From} asks {message.To} whether it would vote for it in term {message.Term}",
            { Type: "RVR" } => $"{message.From} {(message.Ok == true ? "votes" : "does not vote")} for {message.To} in term {message.Term}",
            { Type: "PVR" } => $"{message.From} {(message.Ok == true ? "would vote" : "would not vote")} for {message.To}",
            { Type: "AE", Count: 0 } =>
                $"{message.From} tells {message.To} that it leads term {message.Term}, and that its commit index is {message.Commit}",
            { Type: "AE" } => $"{message.From} sends {message.To} {Label(message)}",
            { Type: "AER", Ok: true } => $"{message.From} tells {message.To} that its log is the same up to entry {message.Match}",
            { Type: "AER" } => $"{message.From} refuses entries from {message.To} because entry {message.Previous} does not match",
            { Type: "IS" } => $"{message.From} sends {message.To} its snapshot up to entry {message.LastLogIndex}",
            { Type: "ISR" } =>
                $"{message.From} has {(message.Ok == true ? "installed the snapshot" : "received a part of the snapshot")} of {message.To}",
            { Type: "TN" } => $"{message.From} hands its leadership to {message.To}",
            _ => $"{message.From} and {message.To} confirm who the leader is before a read",
        };
        string end = flight switch
        {
            { Loss: { } loss } => $"lost: {loss}",
            { Ended: { } ended } => $"arrived after {(ended - flight.Sent).TotalMilliseconds:0.##} ms",
            _ => "in flight",
        };
        return $"{Words.Seconds(flight.Sent)}: {what} ({end})";
    }

    public static string Label(TraceStep step) => step.Event switch
    {
        TraceEvents.Leader => $"leads term {step.State?.Term}",
        TraceEvents.Timeout => "heard nothing",
        TraceEvents.Commit => $"{step.Index}",
        TraceEvents.Crash => "crashed",
        TraceEvents.Wipe => "lost its disk",
        TraceEvents.Pause => "paused",
        TraceEvents.Start or TraceEvents.Restart => "started",
        TraceEvents.Resume => "resumed",
        nameof(TraceKind.LogTruncated) => $"removes from {step.Index} on",
        nameof(TraceKind.SnapshotTaken) => $"snapshot to {step.Index}",
        nameof(TraceKind.SnapshotInstalled) => $"has the snapshot to {step.Index}",
        nameof(TraceKind.MembershipChanged) => "new members",
        _ => step.Why ?? step.Event,
    };

    public static string Label(Happening happening) => Label(happening.Step) + (happening.More > 0 ? $", and {happening.More} more" : "");

    public static string Describe(Happening happening)
    {
        TraceStep step = happening.Step;
        string who = step.Node.IsNone ? "" : $"{step.Node} ";
        string what = step.Event switch
        {
            TraceEvents.Commit => $"knows that entry {step.Index} is committed",
            TraceEvents.Timeout => "times out waiting for a leader and starts an election",
            _ => Label(happening),
        };
        return $"{Words.Seconds(step.Time)}: {who}{what}{(step.Why is { } why && !what.StartsWith(why, StringComparison.Ordinal) ? $": {why}" : "")}";
    }
}
