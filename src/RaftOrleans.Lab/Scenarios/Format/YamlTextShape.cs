using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>A single value, such as a word, a number or a time.</summary>
/// <param name="read">Returns the standard spelling of a text, or null if the text is invalid.</param>
internal sealed class YamlTextShape(string allowed, Func<string, string?> read, Func<JsonObject> schema) : YamlShape
{
    private const string Digits = "[0-9]*\\.?[0-9]+";
    private const string GroupedDigits = "[1-9][0-9]{0,2}(,[0-9]{3})+";

    public override string Allowed => allowed;

    /// <summary>Returns what an invalid text probably means, or null.</summary>
    private Func<string, string?> Guess { get; init; } = static _ => null;

    public static YamlTextShape Prose(int longest) => new(
        $"text of 1 to {longest} characters",
        text => text.Trim().Length > 0 && text.Length <= longest ? text : null,
        () => new JsonObject { ["type"] = "string", ["minLength"] = 1, ["maxLength"] = longest });

    public static YamlTextShape Matching(string pattern, string allowed)
    {
        // In .NET '$' also matches before a last line feed, in JSON schema it does not.
        string strict = pattern.Replace("$", "\\z", StringComparison.Ordinal);
        return new(
            allowed,
            text => Regex.IsMatch(text, strict, RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout) ? text : null,
            () => Pattern(pattern));
    }

    /// <summary>Text that the builder checks, because its meaning depends on the rest of the file.</summary>
    public static YamlTextShape Any(string allowed) => new(
        allowed,
        static text => text.Trim().Length > 0 ? text : null,
        static () => new JsonObject { ["type"] = new JsonArray("string", "number", "boolean") });

    public static YamlTextShape Word(params string[] words) => new(
        words is [var only] ? only : $"{string.Join(", ", words[..^1])} or {words[^1]}",
        text => ValueText.Word(text, words),
        () => AnyOf(new JsonObject { ["enum"] = new JsonArray([.. words.Select(word => JsonValue.Create(word))]) }, ParameterOr(null)))
    {
        Guess = text => Spelling.Nearest(text, words),
    };

    public static YamlTextShape Flag() => new(
        ValueText.Allowed(typeof(bool)),
        static text => ValueText.Flag(text) is { } flag ? GroupOptions.Format(flag) : null,
        static () => ParameterOr("on|off|yes|no", "boolean"));

    /// <summary>Yes, where leaving it out says no.</summary>
    public static YamlTextShape True() => new(
        "true", static text => ValueText.Flag(text) == true ? "true" : null, static () => new JsonObject { ["const"] = true });

    public static YamlTextShape Whole(long least, long most) => new(
        most == long.MaxValue ? $"a whole number from {least}" : $"a whole number from {least} to {most}",
        text => ValueText.Amount(text) is { } number && number >= least && number <= most ? GroupOptions.Format(number) : null,
        () => InRange(ParameterOr(GroupedDigits, "integer"), least, most));

    public static YamlTextShape WholeBytes(long most) => new(
        $"a whole number of bytes{(most == long.MaxValue ? "" : $" up to {most}")}, such as 4096 or 64 MiB",
        text => ValueText.WholeBytes(text) is >= 0 and var bytes && bytes <= most ? GroupOptions.Format(bytes) : null,
        () => InRange(ParameterOr($"{GroupedDigits}|{Digits} ?([kKmMgG][iI]?)?[bB]", "integer"), 0, most));

    public static YamlTextShape Share() => Number(0, 1);

    public static YamlTextShape Number(double least, double most)
    {
        return new(
            FormattableString.Invariant($"a number from {least} to {most}"),
            Read,
            () => InRange(ParameterOr($"-?{Digits} ?%", "number"), least, most))
        {
            Guess = text => least > 0 || ValueText.Whole(text) is null || Read($"{text}%") is null ? null : $"{text}%",
        };

        string? Read(string text) =>
            ValueText.Number(text) is { } number && number >= least && number <= most ? GroupOptions.Format(number) : null;
    }

    /// <param name="most">Null for an hour.</param>
    /// <param name="bareUnit">The unit that the console's option for the same value gives a bare number.</param>
    public static YamlTextShape Duration(TimeSpan least, TimeSpan? most = null, string? bareUnit = null)
    {
        TimeSpan longest = most ?? TimeSpan.FromHours(1);
        string range = longest == TimeSpan.MaxValue ? "" : $" from {DurationText.Format(least)} to {DurationText.Format(longest)}";
        return new(
            $"a time{range} with its unit (us, ms, s, m, h, d), such as 150ms",
            text => ValueText.Time(text, bareUnit) is { } time && time >= least && time <= longest ? DurationText.Format(time) : null,
            () => TimeSchema(takesNumber: bareUnit is not null, takesZero: least <= TimeSpan.Zero))
        {
            Guess = static text => double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double number)
                && number > 0 ? $"{text}ms or {text}s" : null,
        };
    }

    /// <summary>A time, or two with <c>..</c> between them.</summary>
    public static YamlTextShape DurationRange(YamlTextShape time)
    {
        return new($"{time.Allowed}, or a range such as 1s..2s", Read, () => AnyOf(time.Schema([]), Pattern(@"\.\.")))
        {
            Guess = text => Read(text.Replace("-", "..", StringComparison.Ordinal)) ?? time.Guess(text),
        };

        string? Read(string text) => Array.ConvertAll(text.Split("..", StringSplitOptions.TrimEntries), time.Read) switch
        {
            _ when text.Contains("...", StringComparison.Ordinal) => null,
            [var only] => only,
            [{ } from, { } to] when ValueText.Time(from) <= ValueText.Time(to) => $"{from}..{to}",
            _ => null,
        };
    }

    public static YamlTextShape Size(int most) => new(
        $"a size from 1 byte to {most >> 10}KiB, such as 100 or 4KB",
        text => ValueText.Bytes(text) is >= 1 and var bytes && bytes <= most ? GroupOptions.Format(bytes) : null,
        static () => ParameterOr($"{Digits} ?[kKMi]*B?", "integer"));

    public static YamlTextShape Bandwidth() => new(
        "a bandwidth from 0.1Mbit to 1000Gbit, such as 100Mbit",
        static text => AmountText.BytesPerSecond(text) is >= 12_500 and <= 125_000_000_000 and var rate ? AmountText.Bandwidth(rate) : null,
        static () => ParameterOr($"{Digits} ?[kMG](bit(/s)?|bps)"));

    /// <summary>For a key that needs no value.</summary>
    public static YamlTextShape Empty() => new(
        "empty", static text => ValueText.Word(text, ["", "true"]), static () => new() { ["enum"] = new JsonArray(null, true) });

    /// <returns>The standard spelling, or null if the text is invalid.</returns>
    public string? Read(string text) => read(text);

    public override bool Fits(YamlItem item) => item is YamlText text && read(text.Text) is not null;

    public override string? Suggest(YamlText text) => Guess(text.Text);

    public override JsonObject Schema(JsonObject definitions) => schema();

    protected override YamlItem? ReadInside(YamlItem item, YamlPlace place) => (YamlText)item with { Text = read(((YamlText)item).Text)! };

    private static JsonObject Pattern(string pattern) => new() { ["type"] = "string", ["pattern"] = pattern };

    /// <summary>The schema of a value that a parameter may stand for.</summary>
    private static JsonObject ParameterOr(string? pattern, string? type = null)
    {
        JsonObject schema = Pattern(pattern is null ? "^\\$" : $"^\\$|^({pattern})$");
        if (type is not null)
        {
            schema["type"] = new JsonArray(type, "string");
        }

        return schema;
    }

    /// <summary>The time 0 needs no unit.</summary>
    private static JsonObject TimeSchema(bool takesNumber, bool takesZero)
    {
        const string withUnit = $"{Digits} ?(us|ms|s|m|min|h|d)|[0-9.]+:[0-9:.]+";
        if (takesNumber)
        {
            return ParameterOr($"{withUnit}|{Digits}", "number");
        }

        return takesZero ? InRange(ParameterOr($"{withUnit}|0", "integer"), 0, 0) : ParameterOr(withUnit);
    }

    private static JsonObject InRange(JsonObject schema, double least, double most)
    {
        if (least > long.MinValue)
        {
            schema["minimum"] = least;
        }

        if (most < long.MaxValue)
        {
            schema["maximum"] = most;
        }

        return schema;
    }
}
