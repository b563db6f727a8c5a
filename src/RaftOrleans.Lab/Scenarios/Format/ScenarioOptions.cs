namespace RaftOrleans.Lab;

/// <summary>All options of <see cref="RaftOptions"/> as keys of a scenario file, with the ranges that they check themselves.</summary>
internal static class ScenarioOptions
{
    public static IReadOnlyList<YamlMapField> Fields { get; } =
    [
        .. GroupOptions.Properties.Select(property => new YamlMapField(
            ScenarioGrammar.Camel(property.Name),
            ShapeOf(property.Name, property.PropertyType),
            $"RaftOptions.{property.Name}; default {GroupOptions.Format(property.GetValue(RaftOptions.Default)!)}.")),
    ];

    private static YamlTextShape ShapeOf(string name, Type type) =>
        ValueText.CountsBytes(name) ? YamlTextShape.WholeBytes(type == typeof(int) ? int.MaxValue : long.MaxValue)
        : type == typeof(bool) ? YamlTextShape.Flag()
        : type == typeof(TimeSpan) ? YamlTextShape.Duration(TimeSpan.Zero, TimeSpan.MaxValue)
        : type == typeof(int) ? YamlTextShape.Whole(0, int.MaxValue)
        : type == typeof(long) ? YamlTextShape.Whole(0, long.MaxValue)
        : type == typeof(double) ? YamlTextShape.Number(1, 10)
        : throw new NotSupportedException($"an option of type {type} has no form in scenario files yet");
}
