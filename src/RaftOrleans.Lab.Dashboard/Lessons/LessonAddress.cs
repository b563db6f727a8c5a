namespace RaftOrleans.Lab.Dashboard;

/// <summary>The address of a scenario's lesson, for links and menus of all pages.</summary>
internal static class LessonAddress
{
    /// <summary>The stop with which a lesson begins.</summary>
    public const string Beginning = "start";

    /// <param name="scenario">Its name.</param>
    /// <param name="seed">The seed; null for the scenario's own.</param>
    /// <param name="stop">A stop by its name, such as <c>c</c> of figure 8, or a step by its number.</param>
    /// <param name="isOff">Whether it runs without its safeguard.</param>
    /// <param name="variant">As <c>--variant</c> takes it; null for that of the file.</param>
    public static IReadOnlyList<KeyValuePair<string, string?>> Of(
        string scenario, long? seed = null, string stop = Beginning, bool isOff = false, string? variant = null) =>
    [
        .. new RunAddress(null, scenario, seed, null) { Stop = stop, IsOff = isOff, Variant = variant }.ToParameters(),
        new("view", "scenarios"),
        new("group", null),
        new(LessonView.Parameter, "1"),
    ];
}
