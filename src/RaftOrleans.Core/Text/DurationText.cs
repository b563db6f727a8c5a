using System.Buffers;
using System.Globalization;

namespace RaftOrleans.Core;

/// <summary>
/// Durations as people write them: <c>150ms</c>, <c>2s</c>, <c>1.5m</c>, <c>1h</c>, <c>100us</c>, or <c>00:00:00.15</c>. A bare number is
/// rejected, because its unit is unknown.
/// </summary>
internal static class DurationText
{
    /// <summary>What is allowed, in words for an error message.</summary>
    public const string Allowed = "a number with a unit (us, ms, s, m, h, d), like 150ms, or hh:mm:ss.fff";

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");

    // From short to long for writing, which takes the last one that fits; "min" and "d" are only read.
    private static readonly (string Unit, long Ticks)[] Units =
    [
        ("min", TimeSpan.TicksPerMinute),
        ("d", TimeSpan.TicksPerDay),
        ("us", TimeSpan.TicksPerMicrosecond),
        ("ms", TimeSpan.TicksPerMillisecond),
        ("s", TimeSpan.TicksPerSecond),
        ("m", TimeSpan.TicksPerMinute),
        ("h", TimeSpan.TicksPerHour),
    ];

    /// <summary>Reads a duration.</summary>
    /// <param name="value">The duration, when the answer is true; never negative.</param>
    public static bool TryParse(string? text, out TimeSpan value)
    {
        value = TimeSpan.Zero;
        ReadOnlySpan<char> trimmed = text.AsSpan().Trim();
        if (trimmed.Contains(':'))
        {
            return TimeSpan.TryParse(WithDays(trimmed), CultureInfo.InvariantCulture, out value) && value >= TimeSpan.Zero;
        }

        int digits = trimmed.IndexOfAnyExcept(NumberCharacters);
        if (digits <= 0
            || !decimal.TryParse(trimmed[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal number))
        {
            return false;
        }

        ReadOnlySpan<char> suffix = trimmed[digits..].Trim();
        foreach ((string unit, long ticks) in Units)
        {
            if (suffix.Equals(unit, StringComparison.OrdinalIgnoreCase))
            {
                // Divided, not multiplied: the product of a long number overflows.
                if (number > (decimal)long.MaxValue / ticks)
                {
                    return false;
                }

                value = new TimeSpan((long)(number * ticks));
                return true;
            }
        }

        return false;
    }

    /// <summary>Writes a duration in the largest unit that needs no fraction: <c>150ms</c>, <c>2s</c>, <c>1m</c>.</summary>
    public static string Format(TimeSpan value)
    {
        for (int i = Units.Length - 1; i > 1; i--)
        {
            (string unit, long ticks) = Units[i];
            if (value != TimeSpan.Zero && value.Ticks % ticks == 0)
            {
                return string.Create(CultureInfo.InvariantCulture, $"{value.Ticks / ticks}{unit}");
            }
        }

        return value == TimeSpan.Zero ? "0s" : value.ToString("c", CultureInfo.InvariantCulture);
    }

    /// <summary>.NET reads 23:00:00 as hours, but 24:00:00 as 24 days.</summary>
    private static ReadOnlySpan<char> WithDays(ReadOnlySpan<char> text) =>
        text.Count(':') == 2 && text.IndexOf(':') is var colon && int.TryParse(text[..colon], NumberStyles.None, CultureInfo.InvariantCulture, out int hours)
            ? string.Create(CultureInfo.InvariantCulture, $"{hours / 24}.{hours % 24}{text[colon..]}")
            : text;
}
