using System.Collections.Frozen;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The icons as lines of an SVG with 24 units a side.</summary>
internal static class IconShapes
{
    private const string Frame = "M4 5H20V19H4Z";
    private static readonly string Ring = Circle(12, 12, 9);

    private static readonly FrozenDictionary<string, string> All = new Dictionary<string, string>
    {
        ["add"] = "M12 5V19M5 12H19",
        ["ads_click"] = "M10 10L20 14L15.5 15.5L14 20ZM9 4V6M4 9H6M5.5 5.5L7 7",
        ["arrow_back"] = "M19 12H5M11 6L5 12L11 18",
        ["arrow_forward"] = "M5 12H19M13 6L19 12L13 18",
        ["bug_report"] = "M8 10A4 4 0 0 1 16 10V15A4 4 0 0 1 8 15ZM9 6.5L7 4.5M15 6.5L17 4.5M8 12H4M20 12H16M8 16L5 18.5M16 16L19 18.5",
        ["cancel"] = $"{Ring}M9 9L15 15M15 9L9 15",
        ["check_circle"] = $"{Ring}M8 12.5L11 15.5L16.5 9.5",
        ["chevron_left"] = "M15 6L9 12L15 18",
        ["chevron_right"] = "M9 6L15 12L9 18",
        ["close"] = "M6 6L18 18M18 6L6 18",
        ["compare_arrows"] = "M9 7H20M17 4L20 7L17 10M15 17H4M7 14L4 17L7 20",
        ["contrast"] = $"{Ring}M12 3V21M12 7H19M12 11H21M12 15H20",
        ["database"] = "M5 6.5A7 3 0 0 0 19 6.5A7 3 0 0 0 5 6.5V17.5A7 3 0 0 0 19 17.5V6.5M5 12A7 3 0 0 0 19 12",
        ["description"] = "M6 3H14L18 7V21H6ZM9 11H15M9 15H15",
        ["download"] = "M12 4V15M7 10.5L12 15.5L17 10.5M5 20H19",
        ["fact_check"] = $"{Frame}M7 9.5H11M7 14.5H11M13 12L15 14L18.5 10",
        ["fullscreen"] = "M4 9V4H9M15 4H20V9M20 15V20H15M9 20H4V15",
        ["help"] = $"{Ring}M9.5 9.5A2.5 2.5 0 1 1 12 12V14M12 17V17.01",
        ["history_edu"] = "M5 4H17V20H5ZM8.5 8H13.5M8.5 12H13.5M8.5 16H11.5M20.5 7V17",
        ["hub"] = $"{Circle(12, 12, 3)}{Circle(12, 4, 1.5)}{Circle(5, 18.5, 1.5)}{Circle(19, 18.5, 1.5)}M12 9V5.5M10 14.5L6 17.5M14 14.5L18 17.5",
        ["keyboard"] = "M3 6H21V18H3ZM7 10V10.01M12 10V10.01M17 10V10.01M8 14H16",
        ["link"] = "M9.5 14.5L14.5 9.5M11 7.5L13 5.5A3.9 3.9 0 0 1 18.5 11L16.5 13M13 16.5L11 18.5A3.9 3.9 0 0 1 5.5 13L7.5 11",
        ["menu"] = "M4 7H20M4 12H20M4 17H20",
        ["monitoring"] = "M4 20V12M9.3 20V7M14.7 20V14M20 20V4",
        ["more_horiz"] = $"{Circle(5, 12, 1)}{Circle(12, 12, 1)}{Circle(19, 12, 1)}",
        ["pause"] = "M8.5 5V19M15.5 5V19",
        ["play_arrow"] = "M8 5L19 12L8 19Z",
        ["play_circle"] = $"{Ring}M10 8.5L15.5 12L10 15.5Z",
        ["remove"] = "M5 12H19",
        ["schedule"] = $"{Ring}M12 7V12L15.5 14",
        ["school"] = "M3 9L12 4.5L21 9L12 13.5ZM7 11.5V16C9 18.5 15 18.5 17 16V11.5M21 9V15",
        ["search_off"] = $"{Circle(10, 10, 6)}M14.5 14.5L20 20M8 8L12 12M12 8L8 12",
        ["skip_next"] = "M18 5V19M6 6L14.5 12L6 18Z",
        ["speaker_notes"] = "M4 4H20V16H9L4 20ZM8 8.5V8.51M8 12V12.01M11 8.5H16M11 12H16",
        ["stop_circle"] = $"{Ring}M9 9H15V15H9Z",
        ["timeline"] = $"{Circle(4, 16, 1.5)}{Circle(9.5, 10.5, 1.5)}{Circle(14.5, 14, 1.5)}{Circle(20, 7, 1.5)}M5.2 14.8L8.3 11.7M10.8 11.4L13.3 13.1M15.5 12.8L19 8.2",
        ["traffic"] = $"M8 3H16V21H8Z{Circle(12, 7, 1.5)}{Circle(12, 12, 1.5)}{Circle(12, 17, 1.5)}",
        ["tune"] = $"M4 7H9M14 7H20M4 17H11M16 17H20{Circle(11.5, 7, 2.5)}{Circle(13.5, 17, 2.5)}",
        ["view_column"] = $"{Frame}M9.3 5V19M14.7 5V19",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>The path of an icon; a dot for an unknown name.</summary>
    public static string Of(string name) => All.GetValueOrDefault(name) ?? Circle(12, 12, 2);

    private static string Circle(double x, double y, double radius) =>
        $"M{Words.Number(x - radius)} {Words.Number(y)}a{Words.Number(radius)} {Words.Number(radius)} 0 1 0 {Words.Number(2 * radius)} 0"
        + $"a{Words.Number(radius)} {Words.Number(radius)} 0 1 0 {Words.Number(-2 * radius)} 0";
}
