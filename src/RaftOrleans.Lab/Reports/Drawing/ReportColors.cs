namespace RaftOrleans.Lab;

internal static class ReportColors
{
    /// <summary>How many <see cref="ReportColor.Series1"/> and following there are; the next one is the first again.</summary>
    public const int SeriesCount = 9;

    // Against the paper of their side all but grid and panel have a contrast of 3:1, those of texts 4.5:1 (WCAG 2.2, 1.4.3 and 1.4.11).
    private static readonly (ReportColor Color, string Light, string Dark)[] Values =
    [
        (ReportColor.Ink, "#1c2430", "#e6e9ee"),
        (ReportColor.Muted, "#5b6675", "#9aa5b4"),
        (ReportColor.Grid, "#d9dee5", "#333b47"),
        (ReportColor.Paper, "#ffffff", "#14181f"),
        (ReportColor.Panel, "#f5f7fa", "#1c222b"),
        (ReportColor.Good, "#1a7f45", "#4cc38a"),
        (ReportColor.Bad, "#c62f38", "#ff7b80"),
        (ReportColor.Unsure, "#946200", "#e2b04a"),
        (ReportColor.Fault, "#d1495b", "#ff8a94"),
        (ReportColor.Leader, "#1a7f45", "#4cc38a"),
        (ReportColor.Candidate, "#b86e00", "#f0b44c"),
        (ReportColor.Follower, "#3b6fb6", "#7fb0f0"),
        (ReportColor.Down, "#8a94a1", "#707b89"),
        (ReportColor.Series1, "#2f6db5", "#6fa8f0"),
        (ReportColor.Series2, "#c05a12", "#f0965a"),
        (ReportColor.Series3, "#2b8a4b", "#5fca86"),
        (ReportColor.Series4, "#8a4fb0", "#c294e8"),
        (ReportColor.Series5, "#b0392f", "#f28379"),
        (ReportColor.Series6, "#0f8590", "#4cc4cf"),
        (ReportColor.Series7, "#a34a7d", "#e892c2"),
        (ReportColor.Series8, "#7a6b1c", "#cdbb5c"),
        (ReportColor.Series9, "#56616e", "#b9c3ce"),
    ];

    /// <summary>The CSS values of the colours, light or dark as the reader prefers.</summary>
    public static string Css { get; } =
        $":root{{color-scheme:light dark;{Declarations(isDark: false)}}}\n@media (prefers-color-scheme:dark){{:root{{{Declarations(isDark: true)}}}}}\n";

    public static string Variable(ReportColor color) => $"var({Name(color)})";

    /// <summary>One of the nine colours without a meaning of their own, by number from 0; beyond the ninth they begin again.</summary>
    public static ReportColor Series(long number) => ReportColor.Series1 + (int)(((number % SeriesCount) + SeriesCount) % SeriesCount);

    private static string Name(ReportColor color) => $"--{color.ToString().ToLowerInvariant()}";

    private static string Declarations(bool isDark) => string.Concat(Values.Select(value => $"{Name(value.Color)}:{(isDark ? value.Dark : value.Light)};"));
}

/// <summary>The colours of reports by meaning. Pictures use CSS variables (<see cref="ReportColors"/>) for light and dark.</summary>
internal enum ReportColor
{
    Ink,

    /// <summary>Text and lines beside the point.</summary>
    Muted,

    Grid,

    Paper,

    /// <summary>A background a little apart from the page's.</summary>
    Panel,

    Good,

    Bad,

    Unsure,

    Fault,

    Leader,

    /// <summary>The node stands for election, or asks whether it might.</summary>
    Candidate,

    Follower,

    Down,

    /// <summary>The first of nine distinct colours without a meaning of their own, for series, terms and clients.</summary>
    Series1,

    Series2,

    Series3,

    Series4,

    Series5,

    Series6,

    Series7,

    Series8,

    Series9,
}
