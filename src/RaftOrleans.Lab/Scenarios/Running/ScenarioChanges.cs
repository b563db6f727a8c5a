namespace RaftOrleans.Lab;

/// <summary>The changes that a user asks for when starting a scenario. The console and the host both apply them.</summary>
internal static class ScenarioChanges
{
    /// <summary>Reads <c>name=value</c>.</summary>
    /// <exception cref="LabException">A setting is invalid.</exception>
    public static IReadOnlyList<SettingValue> Read(Scenario scenario, IEnumerable<string> settings) =>
    [
        .. settings.Select(setting => setting.Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } name, var value]
            ? ScenarioSetting.Find(name, scenario.Parameters).Read(value)
            : throw new LabException(LabFailure.Invalid, $"'{setting}' is not option=value, for example preVote=false")),
    ];

    /// <param name="scenario">As it was read from its file.</param>
    /// <param name="isOff">Whether to apply the scenario's own <c>off</c>, before the settings.</param>
    /// <exception cref="LabException">The values do not fit each other or the file.</exception>
    public static Scenario Apply(Scenario scenario, bool isOff, IReadOnlyList<SettingValue> settings)
    {
        if (!isOff)
        {
            return Set(scenario, settings);
        }

        ScenarioOff off = scenario.Off ?? scenario.Valid().Off
            ?? throw new LabException(LabFailure.Invalid, $"{scenario.Name} has no key 'off'");
        IEnumerable<SettingValue> options = off.Options.Select(static option => ScenarioSetting.Find(option.Key, []).Read(option.Value));
        Scenario changed = Set(scenario, [.. options, .. settings]);
        return off.BrokenRule is { } rule ? ScenarioFile.WithBrokenRule(changed, rule) : changed;
    }

    private static Scenario Set(Scenario scenario, IReadOnlyList<SettingValue> settings)
    {
        Scenario changed = settings.Count == 0 ? scenario : ScenarioFile.Draft(scenario.Text, scenario.Source!, settings);
        return scenario.Errors.Count == 0 && changed.Errors is [var first, ..]
            ? throw new LabException(LabFailure.Invalid, $"with {string.Join(" ", settings)}, {first.Key} {first.Message}")
            : changed.Valid() with { Changes = [.. scenario.Changes, .. settings.Select(static setting => $"{setting}")] };
    }
}
