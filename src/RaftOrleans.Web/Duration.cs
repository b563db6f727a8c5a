namespace RaftOrleans.Web;

/// <summary>
/// Durations as people write them: <c>150ms</c>, <c>2s</c>, <c>1.5m</c>, <c>1h</c>, <c>100us</c>, or <c>00:00:00.15</c>. A bare number is
/// rejected, because its unit is unknown.
/// </summary>
internal static class Duration
{
    /// <summary>What is allowed, in words for an error message.</summary>
    public const string Allowed = "a number with a unit (us, ms, s, m, h), like 150ms, or hh:mm:ss.fff";

    /// <summary>Reads a duration.</summary>
    /// <param name="value">The duration, when the answer is true; never negative.</param>
    public static bool TryParse(string? text, out TimeSpan value) => DurationText.TryParse(text, out value);

    /// <summary>Writes a duration in the largest unit that needs no fraction: <c>150ms</c>, <c>2s</c>, <c>1m</c>.</summary>
    public static string Format(TimeSpan value) => DurationText.Format(value);
}
