using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>Bandwidths as people write them.</summary>
internal static partial class AmountText
{
    public const double BytesPerMegabit = 125_000;

    /// <summary>Reads <c>100Mbit</c>, <c>1 Gbit/s</c> or <c>10Mbps</c>; null for other text.</summary>
    public static long? BytesPerSecond(string text) =>
        Rate().Match(text) is { Success: true } match ? (long?)(ValueText.Scaled(match) / 8) : null;

    public static string Bandwidth(long bytesPerSecond) => $"{GroupOptions.Format(bytesPerSecond / BytesPerMegabit)}Mbit";

    [GeneratedRegex(@"^\s*(?<number>[0-9.]+) ?(?<prefix>[kKmMgG])(?:[bB]it(?:/s)?|bps|b/s)\s*$", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Rate();
}
