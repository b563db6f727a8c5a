namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the panel with the selection and its actions.</summary>
internal static class SelectionTexts
{
    public const string Title = "Selected";
    public const string Nothing =
        "Click a node, a link between two nodes, or a message. "
        + "Drag a node away from the others to cut it off, and drag it back to reconnect it.";
    public const string Close = "Clear the selection";
    public const string Gone = "It no longer exists.";

    public const string Votes = "Votes it got";
    public const string Follows = "Follows";
    public const string StandsIn = "Election timeout in";
    public const string Log = "Log";
    public const string Durable = "On disk";
    public const string Snapshot = "Snapshot";
    public const string Members = "Members";
    public const string LastSeen = "Last heard from";
    public const string NeverSeen = "not since this program started";
    public const string Silo = "Silo";
    public const string Disk = "Disk";
    public const string Clock = "Clock";
    public const string Process = "Process";
    public const string Failure = "Why it stopped";
    public const string Warning = "What it reports";
    public const string Side = "Can reach";

    public const string Peer = "Follower";
    public const string Inflight = "In flight";
    public const string State = "State";

    public const string Crash = "Crash";
    public const string Restart = "Restart";
    public const string Pause = "Pause";
    public const string Resume = "Resume";
    public const string TimeOut = "Time out";
    public const string StepDown = "Step down";
    public const string Lead = "Make it lead";
    public const string TakeSnapshot = "Take a snapshot";
    public const string Wipe = "Wipe";
    public const string WipeQuestion = "The node will lose everything on its disk and return as a new member. Wipe it?";
    public const string Remove = "Remove";
    public const string RemoveQuestion = "The leader will remove the node from the group. Remove it?";
    public const string NotMember =
        "It does not belong to the group. A removed node may not know that it was removed, so it keeps asking for votes. "
        + "The members ignore it.";

    public const string Join = "Make it a member";
    public const string Replace = "Replace it";
    public const string ReplaceQuestion =
        "Use this if a node has lost its disk. It will rejoin as a new member with an empty disk and copy the others' data. Replace it?";
    public const string Yes = "Yes";
    public const string No = "No";
    public const string Alone = "no other node";
    public const string All = "all others";
    public const string AsUsual = "normal";
    public const string More = "Break it";
    internal const string Isolate = "Isolate";
    internal const string Reconnect = "Reconnect";

    public const string CutBoth = "Cut both ways";
    public const string Cut = "Cut";
    public const string Clog = "Clog";
    public const string Mend = "Restore";
    public const string Delay = "Delay 100 ms";
    public const string Lose = "Drop 30 %";
    public const string Duplicate = "Duplicate 30 %";
    public const string Reorder = "Reorder 30 %";
    public const string Latest = "Latest messages";

    public const string Deliver = "Deliver now";
    public const string Drop = "Drop it";
    public const string DelayIt = "Delay it by 50 ms";
    public const string Hold = "Hold it back";
    public const string HoldHint = "It waits until you deliver it";
    public const string DuplicateIt = "Duplicate it";
    public const string Said = "This message said";
    public const string SaidHint = "It has already arrived. Stop time to catch messages in flight.";
    public const string Arrived = "It has already arrived or been lost. Stop time to catch messages in flight.";

    public static IReadOnlyList<(string Name, DiskFaults Faults)> Disks { get; } =
    [
        (AsUsual, DiskFaults.None),
        ("stall", new DiskFaults(Stall: DiskFaults.UntilMended)),
        ("slow by 50 ms", new DiskFaults(Latency: TimeSpan.FromMilliseconds(50))),
        ("fail every write", new DiskFaults(Fail: true)),
        ("full", new DiskFaults(Full: true)),
    ];

    public static IReadOnlyList<(string Name, ClockFaults Faults)> Clocks { get; } =
    [
        ("on time", ClockFaults.None),
        ("1 s ahead", new ClockFaults(Offset: TimeSpan.FromSeconds(1))),
        ("twice as fast", new ClockFaults(Drift: 1)),
        ("half as fast", new ClockFaults(Drift: -0.5)),
    ];

    /// <summary>Delays of a process for every input.</summary>
    public static IReadOnlyList<(string Name, TimeSpan Step)> Processes { get; } =
    [
        (AsUsual, TimeSpan.Zero),
        ("slow by 5 ms", TimeSpan.FromMilliseconds(5)),
        ("slow by 100 ms", TimeSpan.FromMilliseconds(100)),
    ];

    internal static string RemoveEarlier(NodeId earlier) => $"Remove {earlier}";

    internal static string StillMember(NodeId earlier) =>
        $"Before it lost its disk, it was {earlier}. The group still counts {earlier} as a member, although that can never answer again.";

    public static string Heading(NodeId from, NodeId to) => $"{from} - {to}";

    public static string Way(NodeId from, NodeId to) => $"{from} to {to}";

    public static string Ago(TimeSpan time) => time < TimeSpan.FromMilliseconds(1) ? "now" : $"{Span(time)} ago";

    public static string Span(TimeSpan time) => time.TotalSeconds < 1
        ? $"{time.TotalMilliseconds:0} ms"
        : $"{Words.Number(Math.Round(time.TotalSeconds, 1))} s";
}
