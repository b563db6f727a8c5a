namespace RaftOrleans.Lab.Dashboard;

internal static class ChartsTexts
{
    public const string Title = "Charts";
    public const string Axis = "seconds before now";
    public const string CutLinks = "links cut";
    public const string BadLinks = "links faulty";
    public const string NoFaults = "There were no faults in this period.";
    public const string Shaded = "Shaded areas mark these faults:";
    public const string NoTime = "There is nothing to plot until some time has passed.";

    public const string Throughput = "Committed entries";
    public const string Latency = "Client latency";
    public const string Elections = "Elections";
    public const string Terms = "Terms";
    public const string Lag = "Commit lag";
    public const string Inflight = "Messages in flight";
    public const string Storage = "Storage latency";

    public const string PerSecond = "per second";
    public const string Milliseconds = "ms";
    public const string SinceBegin = "in the time shown";
    public const string Term = "highest";
    public const string EntriesBehind = "entries behind, at most";
    public const string Unacknowledged = "not acknowledged";
    public const string LatestWrite = "ms for the latest write, slowest disk";
    public const string NothingWritten = "no node has written entries yet";
    public const string NobodyLeads = "there is no leader to count them";
    public const string NobodyRuns = "no node is running";
    public const string NoClients = "Switch the load on to see how long clients wait.";
    public const string Median = "median";
    public const string P95 = "95th percentile";
    public const string P99 = "99th percentile";

    public static string More(int faults) => $"and {faults} earlier";

    /// <param name="from">Beginning, in seconds from now.</param>
    /// <param name="to">End, in seconds from now; null if it lasts.</param>
    public static string Shade(string fault, double from, double? to)
    {
        (string begin, string end) = (Second(from), Second(to ?? 0));
        return begin == Second(0) ? $"{fault} just now"
            : to is null ? $"{fault} since {begin} s"
            : begin == end ? $"{fault} at {begin} s"
            : $"{fault} from {begin} to {end} s";
    }

    /// <summary>A fault that the first sample shows already, so that its beginning is unknown.</summary>
    /// <param name="to">End, in seconds from now; null if it lasts.</param>
    public static string ShadeFromBefore(string fault, double? to) =>
        to is { } end ? $"{fault} until {Second(end)} s" : $"{fault} throughout this period";

    /// <summary>Less than half a second ago is 0, not "-0".</summary>
    private static string Second(double fromNow) => $"{Math.Round(fromNow) + 0.0:0}";
}
