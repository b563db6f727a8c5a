namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the strip that controls time.</summary>
internal static class TimeTexts
{
    public const string Title = "Time";
    public const string Pause = "Stop time";
    public const string Resume = "Let time run";
    public const string Back = "Go back to the previous election or fault";
    public const string NextEvent = "Next event";
    public const string NextMessage = "Next message";
    public const string Moment = "Moment";
    public const string Speed = "Speed";
    public const string Pending = "What comes next";
    public const string PendingHint = "Time is stopped. Choose what happens next.";
    public const string NothingPending = "Nothing is pending.";
    public const string Deliver = "Deliver";
    public const string Drop = "Drop";
    public const string Fire = "Fire";
    public const string Again = "The commands you gave after this moment will be replayed until you do something different.";

    public const string Fork = "Start a new run here and discard later commands";
    public const string Faster = "Time runs faster";
    public const string Slower = "Time runs slower";
    public const string RealTime = "Time runs as fast as real time";

    public const string Unavailable =
        "The nodes run in real time. To stop, slow or rewind time, start the host with --world simulated.";
    internal const string OfScenario = "With --step, the nodes' timers wait at each stop until you press Enter in the console.";
    internal const string Running = "The grains run in real time. To slow or rewind time, start the host with --world simulated.";
    internal const string Held = "This group is held; other groups keep running.";

    internal const string LastStep = "Last step";

    public static string SpeedOf(double speed) => speed >= 100_000 ? "as fast as possible" : speed == 1 ? "real time"
        : speed < 1 ? $"1/{Words.Number(Math.Round(1 / speed))} of real time"
        : $"{Words.Number(speed)} times real time";

    public static string In(TimeSpan time) => time.TotalMilliseconds < 1000
        ? $"in {Math.Max(0, time.TotalMilliseconds):0.0} ms"
        : $"in {time.TotalSeconds:0.0} s";

    public static string Arrives(TimeSpan time) =>
        time >= IWorldStepping.LongestHold / 2 ? "It is delayed until you deliver it." : $"It arrives {In(time)}.";

    public static string More(int count) => $"and {count} more";

    /// <param name="node">The node of the event, or null.</param>
    public static string What(PendingStep step, NodeStatus? node) => step.Kind switch
    {
        "message" => $"{Message(step)}{(step.IsLost ? " (will be lost)" : "")}",
        "timer" when node?.Role == Role.Leader => $"{step.Node} sends its next heartbeat, or checks whether enough nodes still answer",
        "timer" => $"{step.Node} times out waiting for a leader and starts an election",
        "disk_sync" => $"{step.Node}'s disk finishes a write",
        _ => "a client, a fault, or the end of a disk's stall",
    };

    internal static string Message(PendingStep step) => step.Fields is { } fields ? MessageWords.Travelling(fields) : step.What;

    internal static string EventsOf(StepAccount step) =>
        step.Events.Count == 1 ? "" : $"{(step.IsComplete ? "" : "the last ")}{step.Events.Count} events, newest first";

    /// <param name="group">The group on the page. A step may reach any group of the world.</param>
    internal static string What(StepEvent happened, string group) =>
        happened.Group.Length == 0 || happened.Group == group ? happened.What : $"In group '{happened.Group}': {happened.What}";

    internal static string[] Effects(StepEvent happened) =>
    [
        VariableChange.Describe(happened.Changes.Select(static change => (change.Name, change.Before, change.After))).Replace("->", "→", StringComparison.Ordinal),
        .. happened.Reactions,
    ];
}
