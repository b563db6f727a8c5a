using System.Globalization;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Lab;

/// <summary>Writes values as a scenario file reads them. A field that is null is left out.</summary>
internal static class SavedYaml
{
    public static string Map(params IEnumerable<string?> fields) => $"{{ {string.Join(", ", fields.OfType<string>())} }}";

    public static string List(IEnumerable<string> items) => $"[{string.Join(", ", items)}]";

    public static string OneOrList(IReadOnlyList<string> items) => items is [var one] ? one : List(items);

    public static string Word(Enum value) => ScenarioGrammar.Camel(value.ToString());

    public static string Time(TimeSpan time) =>
        time.Ticks % (TimeSpan.TicksPerSecond / 100) == 0 && time.TotalSeconds >= 1
            ? $"{Number(time.TotalSeconds)}s"
            : $"{Number(time.TotalMilliseconds)}ms";

    /// <summary>Quotes all but simple words, and escapes what YAML would fold or reject.</summary>
    public static string Text(string text)
    {
        bool isWord = text is [>= 'a' and <= 'z', ..] and not ("true" or "false" or "null") && text.All(char.IsAsciiLetterOrDigit);
        return isWord ? text : $"\"{string.Concat(text.EnumerateRunes().Select(Escape))}\"";
    }

    public static string Json(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => Map(value.EnumerateObject().Select(static field => $"{Text(field.Name)}: {Json(field.Value)}")),
        JsonValueKind.Array => List(value.EnumerateArray().Select(Json)),
        JsonValueKind.String => Text(value.GetString()!),
        _ => value.GetRawText(),
    };

    public static string[] ChangedOptions(RaftOptions before, RaftOptions after) =>
    [
        .. GroupOptions.Properties
            .Where(option => !Equals(option.GetValue(before), option.GetValue(after)))
            .Select(option => $"{ScenarioGrammar.Camel(option.Name)}: {Value(option.GetValue(after)!)}"),
    ];

    public static string Key(GroupAction action) => action.Fault?.Step.Key ?? Word(action.Kind);

    /// <summary>The fields of an action's step other than its nodes.</summary>
    public static IEnumerable<string?> Fields(GroupAction action) =>
        action.Fault?.Step.Fields.Select(static field => field.Value is null ? null : $"{field.Key}: {Value(field.Value)}")
        ?? action.Flags.Select(static flag => $"{flag}: true");

    public static string Kinds(WorkKinds kinds) => OneOrList($"{kinds}".ToLowerInvariant().Split(", "));

    private static string Value(object value) => value switch
    {
        TimeSpan time => Time(time),
        double number => Number(number),
        MessageTypes messages => OneOrList($"{messages}".Split(", ")),
        WorkKinds kinds => Kinds(kinds),
        Enum word => Word(word),
        _ => GroupOptions.Format(value),
    };

    private static string Number(double number) => number.ToString("0.###############", CultureInfo.InvariantCulture);

    private static string Escape(Rune rune) => rune.Value switch
    {
        '"' or '\\' => $"\\{rune}",
        '\n' => "\\n",
        _ when rune.Value is >= ' ' and <= '~' || Rune.IsLetterOrDigit(rune) || Rune.IsPunctuation(rune) => $"{rune}",
        <= char.MaxValue => $"\\u{rune.Value:X4}",
        _ => $"\\U{rune.Value:X8}",
    };
}
