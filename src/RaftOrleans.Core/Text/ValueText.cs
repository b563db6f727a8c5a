using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Core;

/// <summary>
/// Reads values as people type them, for the console, settings and scenario files. Each method returns null for other text.
/// </summary>
internal static partial class ValueText
{
    /// <summary>A value of an option: a flag, a time or a number.</summary>
    /// <param name="name">The name of the option, which says whether it counts bytes.</param>
    public static object? Parse(string name, Type type, string text)
    {
        long? whole = CountsBytes(name) ? WholeBytes(text) : Amount(text);
        return Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => Flag(text),
            TypeCode.Int32 => whole is >= int.MinValue and <= int.MaxValue ? (int)whole : null,
            TypeCode.Int64 => whole,
            TypeCode.Double => Number(text),
            _ when type == typeof(TimeSpan) => Time(text),
            _ => throw new NotSupportedException($"a value of type {type} has no text form"),
        };
    }

    /// <summary>Whether an option is shown with units such as MiB, and takes them.</summary>
    public static bool CountsBytes(string name) => name.Contains("Bytes", StringComparison.Ordinal);

    /// <summary>What <see cref="Parse"/> accepts, to follow "it must be".</summary>
    public static string Allowed(Type type) => Type.GetTypeCode(type) switch
    {
        TypeCode.Boolean => "true or false",
        TypeCode.Int32 or TypeCode.Int64 => "a whole number",
        TypeCode.Double => "a number",
        _ => DurationText.Allowed,
    };

    public static bool? Flag(string? text) => text?.Trim().ToLowerInvariant() switch
    {
        "true" or "on" or "yes" => true,
        "false" or "off" or "no" => false,
        _ => null,
    };

    public static long? Whole(string text) =>
        long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out long number) ? number : null;

    /// <summary>A whole number as the tables of options show it: <c>10000</c> or <c>10,000</c>.</summary>
    public static long? Amount(string text) =>
        Whole(GroupedDigits().IsMatch(text) ? text.Replace(",", "", StringComparison.Ordinal) : text);

    /// <summary>An <see cref="Amount"/>, or a size with its unit that has no fraction of a byte, such as <c>1.5 MiB</c>.</summary>
    public static long? WholeBytes(string text)
    {
        if (text.TrimEnd() is not [.., 'b' or 'B'] || Size().Match(text) is not { Success: true } size)
        {
            return Amount(text);
        }

        // As a double, 1.1 KB would be a little more than 1100.
        bool isNumber = decimal.TryParse(size.Groups["number"].Value, CultureInfo.InvariantCulture, out decimal number);
        decimal? bytes = isNumber && number <= long.MaxValue ? number * (long)FactorOf(size) : null;
        return bytes <= long.MaxValue && bytes % 1 == 0 ? (long)bytes : null;
    }

    /// <summary>A size such as <c>100</c>, <c>4KB</c> or <c>64 KiB</c>.</summary>
    public static long? Bytes(string text) => Size().Match(text) is { Success: true } match ? (long?)Scaled(match) : null;

    /// <summary>The group <c>number</c> of a match, times the factor of its group <c>prefix</c>, such as k or Mi.</summary>
    public static double? Scaled(Match match) => Number(match.Groups["number"].Value) * FactorOf(match);

    /// <summary>A number such as <c>0.3</c>, <c>30%</c> or <c>1e-3</c>.</summary>
    public static double? Number(string text)
    {
        ReadOnlySpan<char> trimmed = text.AsSpan().Trim();
        bool isPercent = trimmed.EndsWith('%');

        // As a double, 1.1 / 100 would differ from 0.011.
        if (!decimal.TryParse(isPercent ? trimmed[..^1] : trimmed, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number))
        {
            return null;
        }

        return (double)(isPercent ? number / 100 : number);
    }

    /// <summary>A <see cref="Number"/> from 0 to 1.</summary>
    public static double? Share(string text) => Number(text) is >= 0 and <= 1 and var share ? share : null;

    /// <summary>A time in the forms of <see cref="DurationText"/>. Zero needs no unit.</summary>
    /// <param name="bareUnit">The unit of a bare number, where the place has one.</param>
    public static TimeSpan? Time(string text, string? bareUnit = null)
    {
        string trimmed = text.Trim();
        if (trimmed == "0")
        {
            return TimeSpan.Zero;
        }

        bool isBare = trimmed.All(static c => char.IsAsciiDigit(c) || c == '.');
        return DurationText.TryParse(isBare ? trimmed + bareUnit : trimmed, out TimeSpan time) ? time : null;
    }

    /// <summary>One of some words, whatever its case and hyphens: <c>heavy-tail</c> is <c>heavyTail</c>.</summary>
    public static string? Word(string text, IEnumerable<string> words)
    {
        return words.FirstOrDefault(word => Letters(word).Equals(Letters(text), StringComparison.OrdinalIgnoreCase));

        static string Letters(string word) => word.Replace("-", "", StringComparison.Ordinal);
    }

    private static double FactorOf(Match match)
    {
        string prefix = match.Groups["prefix"].Value;
        int power = prefix.Length == 0 ? 0 : 1 + "kmg".IndexOf(prefix[0], StringComparison.OrdinalIgnoreCase);
        return Math.Pow(prefix.Length == 2 ? 1_024 : 1_000, power);
    }

    [GeneratedRegex(@"^\s*[1-9][0-9]{0,2}(,[0-9]{3})+\s*$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex GroupedDigits();

    [GeneratedRegex(@"^\s*(?<number>[0-9.]+) ?(?<prefix>[kmg]i?)?b?\s*$", RegexOptions.IgnoreCase, Timeout.Infinite)]
    private static partial Regex Size();
}
