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

    /// <summary>A scenario as a page or a link chooses it.</summary>
    /// <param name="variant">As <c>--variant</c> takes it; null for that of the file.</param>
    /// <inheritdoc cref="Apply"/>
    public static Scenario Choose(Scenario scenario, bool isOff, string? variant) =>
        Apply(scenario, isOff, Read(scenario, variant is null ? [] : [$"group.variant={variant}"]));

    /// <summary>Changes a group that no scenario has created, as the settings would change that of a scenario.</summary>
    /// <exception cref="LabException">A setting is invalid, or belongs to a workload.</exception>
    public static GroupSpecification ApplyToGroup(GroupSpecification group, IEnumerable<string> settings)
    {
        IEnumerable<string> options = GroupOptions.Describe(group.Options).Where(static option => option.Value != option.Usual)
            .Select(static option => $"{ScenarioGrammar.Camel(option.Name)}: {option.Value}");
        int nodes = Math.Min(group.Nodes, Scenario.MaxNodes);
        Scenario file = ScenarioFile.Draft(
            $$"""
            group:
              nodes: {{nodes}}
              variant: '{{group.Options.Variant ?? KnownVariants.Standard}}'
              options: { {{string.Join(", ", options)}} }
            steps: [wait: 1ms]
            """,
            "group.yaml");
        IReadOnlyList<SettingValue> values = Read(file, settings);
        if (values.FirstOrDefault(static value => value.Setting.Section == "workload") is { } ofWorkload)
        {
            throw new LabException(
                LabFailure.Unsupported, $"{ofWorkload.Setting.Name} belongs to the workload of a scenario, and this run has none");
        }

        GroupSpecification changed = Set(file, values).Group;
        (LinkFaults links, LinkFaults newLinks) = (group.Network ?? LinkFaults.None, changed.Network ?? LinkFaults.None);
        links = links with
        {
            Drop = Sets("network.loss") ? newLinks.Drop : links.Drop,
            Delay = Sets("network.delay") ? newLinks.Delay : links.Delay,
            Jitter = Sets("network.jitter") ? newLinks.Jitter : links.Jitter,
        };
        return group with
        {
            Nodes = Sets("group.nodes") ? changed.Nodes : group.Nodes,
            Options = changed.Options,
            Network = links.IsNone ? null : links,

            // Of a layout, only the bandwidth is a single value that can be set.
            Layout = Sets("network.bandwidth") && group.Layout is { } layout
                ? layout with { BytesPerSecond = changed.Layout?.BytesPerSecond ?? 0 }
                : changed.Layout ?? group.Layout,
        };

        bool Sets(string path) => values.Any(value => value.Setting.Path == path);
    }

    private static Scenario Set(Scenario scenario, IReadOnlyList<SettingValue> settings)
    {
        Scenario changed = settings.Count == 0 ? scenario : ScenarioFile.Draft(scenario.Text, scenario.Source!, settings);
        return scenario.Errors.Count == 0 && changed.Errors is [var first, ..]
            ? throw new LabException(LabFailure.Invalid, $"with {string.Join(" ", settings)}, {first.Key} {first.Message}")
            : changed.Valid() with { Changes = [.. scenario.Changes, .. settings.Select(static setting => $"{setting}")] };
    }
}
