using System.Text.Json;
using System.Text.RegularExpressions;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>Texts of the frame around all pages. This folder holds every text that users read, one file for each panel.</summary>
internal static class CommonTexts
{
    public const string Title = "Raft Cluster Dashboard";
    public const string Brand = "Raft";
    public const string SkipToContent = "Skip to content";
    public const string NeedsScript = "This page shows a running group live and needs JavaScript.";
    public const string Connecting = "Connecting...";
    public const string Pages = "Pages";
    public const string AllPages = "All pages";
    public const string Group = "Group";
    public const string Theme = "Switch between light and dark";
    public const string Help = "Keys and help";
    public const string Refused = "Not done";
    public const string DoneWithWarning = "Done, with a warning";
    public const string Unavailable = "Not available here";
    public const string NoGroup = "Nothing to show yet";
    public const string OtherGroups = "Available groups:";
    public const string Looking = "Loading the group...";
    public const string Simulated = "Simulated";
    public const string Orleans = "Orleans";
    public const string PauseOrResume = "Pause or resume time";
    public const string ConnectionLost = "The connection to the host was lost. Trying again...";
    public const string PageFailed = "This page has failed.";
    public const string Reload = "Reload";
    public const string Close = "Close";
    public const string KeysIntro = "Click a node, a link or a message to see what you can do with it. Keyboard shortcuts:";

    internal const string MorePages = "More";
    internal const string FewerPages = "Less";
    internal const string Faults = "Active faults";
    internal const string Preset = "Preset";
    internal const string StartPreset = "Slow motion";
    internal const string PaperPreset = "Raft as in the paper";
    internal const string ScenarioEnded = "This scenario run has ended, and its group has been deleted.";

    internal const string ScenarioAdvice =
        "To see more of the next run, add --step, which waits at each stop, or --keep, which keeps the group. "
        + "A new run will appear here automatically.";

    /// <summary>The title of the browser's tab.</summary>
    public static string TitleOf(string page) => $"{page} - {Title}";

    public static string ComesAt(string refusal, TimeSpan time) => $"{refusal} yet; it is created at {Words.Seconds(time)}";

    public static string TakenBack(string refusal) => $"{refusal} any more; time was rewound to before it was created";

    public static string Seed(long seed) => $"seed {seed}";

    public static string Variant(string name) => $"Variant: {name}";

    internal static string WrongAddress(WrongValue value) => $"In this address, {value.Message}{(value.Message is [.., '?'] ? "" : ".")}";

    internal static string Without(WrongValue value) => $"Open it without '{value.Name}'";

    internal static string WatchScenario(string run) => $"Watch the scenario {run}";
}

internal static partial class Words
{
    private const int ShortChars = 60;
    private const int TooltipChars = 1_000;

    /// <summary>A moment in virtual time, or the time of day in real time.</summary>
    public static string Seconds(TimeSpan time) => time.TotalDays > 365
        ? (DateTimeOffset.UnixEpoch + time).ToLocalTime().ToString("HH:mm:ss.fff")
        : time.TotalSeconds.ToString("0.000") + " s";

    /// <summary>Replaces entries such as <c>3@2</c> by <c>3 of term 2</c>.</summary>
    public static string Entries(string text) => Positions().Replace(text, "${index} of term ${term}");

    public static string Short(string text) => Excerpt.Of(text, ShortChars, "…");

    /// <summary>The tooltip of a text that is shown <see cref="Short"/>; null if that is all of it.</summary>
    internal static string? Whole(string? text) => text?.Length > ShortChars ? Excerpt.Of(text, TooltipChars, "…") : null;

    /// <summary>Names, as <c>n1, n3 and n5</c>.</summary>
    public static string List(IEnumerable<NodeId> nodes) => Prose.List(nodes.Select(static node => node.ToString()));

    public static string Sentence(string words) => $"{char.ToUpperInvariant(words[0])}{words[1..]}";

    /// <summary>The name of a value in words, as <c>slow disk</c>.</summary>
    public static string Of(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()).Replace('-', ' ');

    /// <summary>A number for HTML and SVG.</summary>
    public static string Number(double number) => number.ToString("0.####");

    [GeneratedRegex(@"(?<!\d)(?<index>\d+)@(?<term>\d+)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Positions();
}
