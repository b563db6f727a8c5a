namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the lights that say which properties hold.</summary>
internal static class ChecksTexts
{
    public const string Title = "Checks";
    public const string Strip = "Safety of the group";
    public const string Exact = "These checks run after every step of every node, and can see all nodes and disks.";
    public const string Observed =
        "These checks use the status, events and logs that the nodes report. A light turns green once there is enough data.";
    public const string But = "but";
    public const string ShowMoment = "Show that moment";
    public const string GoThere = "Rewind to it";
    public const string GoThereHint = "Replays the run, stops just before the violation, and discards later commands";
    public const string SaveRun = "Save the run";
    public const string SaveRunHint = "Saves the seed and commands to a file that raft open can replay up to any moment";
    public const string Waiting = "Looking...";

    /// <summary>The name that the console, files and JSON have too.</summary>
    public static string Name(SafetyProperty property) => property.ToString();

    public static string Meaning(SafetyProperty property) => SafetyPromises.Of(property);

    public static string Name(CheckState state) => state switch
    {
        CheckState.Holds => "holds",
        CheckState.Violated => "violated",
        _ => "not enough data",
    };

    public static string Summary(IReadOnlyList<PropertyCheck> checks)
    {
        int violated = checks.Count(check => check.State == CheckState.Violated);
        int holding = checks.Count(check => check.State == CheckState.Holds);
        return violated == 1 ? $"{Name(checks.First(check => check.State == CheckState.Violated).Property)} is violated"
            : violated > 1 ? $"{violated} properties are violated"
            : holding == checks.Count ? "All properties hold"
            : $"Nothing is violated; there is not enough data yet for {checks.Count - holding} of {checks.Count} properties";
    }
}

/// <summary>Words of the timeline and of the built-in load.</summary>
internal static class TimelineTexts
{
    public const string Title = "Timeline of clients";
    public const string Window = "Time shown";
    public const string Live = "Back to now";
    public const string Jump = "Jump to the first violation";
    public const string Nothing =
        "No clients were active in this period. Switch the load on to have ten clients write and read a few keys.";
    public const string StartLoad = "Ten clients write and read";
    public const string LoadHint = "They use their own keys, delete them afterwards, and stop after 30,000 operations";
    public const string ByHand = "by hand";
    public const string Axis = "time, s";
    public const string AxisBefore = "s before now";
    public const string Reads = "read";
    public const string Writes = "write";
    public const string Unknown = "outcome unknown";
    public const string Failed = "did not happen";
    public const string Point = "took effect";
    public const string Leader = "a node leads";
    public const string Fault = "something is broken";
    public const string NotWatched = "no page showed the group yet";

    public static string Summary(int ok, int failed, int unknown) => $"{ok} answered, {failed} did not happen, {unknown} with unknown outcome";
}
