using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>Times as scenario files write them: a number and its unit, such as <c>150ms</c>, <c>1.5s</c>, <c>2m</c>.</summary>
internal static partial class ScenarioDuration
{
    /// <summary>The format as a regular expression.</summary>
    public const string Pattern = "^[0-9]+(\\.[0-9]+)?(us|ms|s|m|h)$";

    /// <summary>Longest time: a scenario is not a soak test.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <summary>Reads a time of zero or more and of an hour at most. The syntax is a part of that of <see cref="DurationText"/>.</summary>
    public static bool TryParse(string text, out TimeSpan time) =>
        DurationText.TryParse(text, out time) && time <= Longest && Syntax().Match(text).Value == text;

    /// <summary>A time in the file's own way, such as <c>1.5s</c>.</summary>
    public static string Format(TimeSpan time) => time switch
    {
        _ when time == TimeSpan.Zero => "0s",
        { TotalMilliseconds: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMicroseconds:0.#}us"),
        { TotalSeconds: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###}ms"),
        { TotalMinutes: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###}s"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0.###}m"),
    };

    [GeneratedRegex(Pattern, RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Syntax();
}
