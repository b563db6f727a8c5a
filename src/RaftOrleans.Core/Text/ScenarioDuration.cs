using System.Globalization;

namespace RaftOrleans.Core;

/// <summary>Times as scenario files write them: a number and its unit, such as <c>150ms</c>, <c>1.5s</c>, <c>2m</c>.</summary>
internal static class ScenarioDuration
{
    /// <summary>A time in the file's own way, such as <c>1.5s</c>.</summary>
    public static string Format(TimeSpan time) => time switch
    {
        _ when time == TimeSpan.Zero => "0s",
        { TotalMilliseconds: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMicroseconds:0.#}us"),
        { TotalSeconds: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###}ms"),
        { TotalMinutes: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###}s"),
        { TotalHours: <= 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0.###}m"),
        { TotalDays: <= 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalHours:0.###}h"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{time.TotalDays:0.###}d"),
    };
}
