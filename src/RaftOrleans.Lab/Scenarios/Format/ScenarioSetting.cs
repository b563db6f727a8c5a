namespace RaftOrleans.Lab;

/// <summary>A value of a scenario that <c>--set</c> and <c>--vary</c> can change.</summary>
/// <param name="Section">The keys that lead to it in the file, with dots between them.</param>
internal sealed record ScenarioSetting(string Section, YamlMapField Field)
{
    private static readonly YamlTextShape AnyValue = YamlTextShape.Any("a value");

    private static readonly ScenarioSetting[] BuiltIn =
    [
        .. In("group", ScenarioGrammar.Group.Fields),
        .. In("network", ScenarioGrammar.Network.Fields),
        .. In("workload", ScenarioGrammar.Workload.Fields),
        .. In("group.options", ScenarioOptions.Fields),
    ];

    /// <summary>The shortest name that finds it.</summary>
    public string Name { get; init; } = Field.Name;

    public string Path => $"{Section}.{Field.Name}";

    public bool IsParameter => Section == ScenarioParameters.Key;

    /// <summary>Finds a setting by its name or path. A parameter hides a built-in name, which then needs its path.</summary>
    /// <exception cref="LabException">There is no such setting.</exception>
    public static ScenarioSetting Find(string name, IReadOnlyList<string> parameters)
    {
        ScenarioSetting[] all =
        [
            .. parameters.Select(static one => new ScenarioSetting(ScenarioParameters.Key, new YamlMapField(one, AnyValue, ""))),
            .. BuiltIn.Select(one => parameters.Contains(one.Name, StringComparer.OrdinalIgnoreCase) ? one with { Name = one.Path } : one),
        ];
        return Array.Find(all, one => one.Name == name)
            ?? Array.Find(all, one => one.Field.IsCalled(name) || $".{one.Path}".EndsWith($".{name}", StringComparison.OrdinalIgnoreCase))
            ?? ScenarioVariant.FindSetting(name)
            ?? throw new LabException(
                LabFailure.Invalid, $"there is no option '{name}'; {Spelling.Advice(name, [.. all.Select(static one => one.Name)])}");
    }

    /// <exception cref="LabException">The text is no value of this setting.</exception>
    public SettingValue Read(string text) => ((YamlTextShape)Field.Shape).Read(text) is { } value
        ? new SettingValue(this, value) { Shown = text.TrimEnd().EndsWith('%') ? text.Replace(" ", "", StringComparison.Ordinal) : value }
        : throw new LabException(LabFailure.Invalid, $"{Name} {Field.Shape.Complaint(new YamlText(text, false, 1, 1))}");

    /// <summary>Replaces or adds its value in a file that has not been checked yet.</summary>
    public YamlItem Put(YamlItem file, string value) =>
        Put(file, [.. Section.Split('.').Select(static name => new YamlMapField(name, AnyValue, "")), Field], value);

    private YamlItem Put(YamlItem item, YamlMapField[] path, string value)
    {
        if (path is not [var field, .. var rest])
        {
            return new YamlText(value, false, item.Line, item.Column);
        }

        // A parameter has its value already. The grammar reports a section that is not a mapping.
        if (IsParameter || item is not YamlMap map)
        {
            return item;
        }

        YamlItem inner = map.Entries.FirstOrDefault(entry => field.IsCalled(entry.Key.Text)).Value ?? new YamlMap([], map.Line, map.Column);
        YamlText key = new(field.Name, false, inner.Line, inner.Column);
        return map with { Entries = [.. map.Entries.Where(entry => entry.Value != inner), new(key, Put(inner, rest, value))] };
    }

    private static IEnumerable<ScenarioSetting> In(string section, IEnumerable<YamlMapField> fields) => fields
        .Select(static field => field.Shape is YamlEitherShape either ? field with { Shape = either.Shapes[0] } : field)
        .Where(static field => field.Shape is YamlTextShape)
        .Select(field => new ScenarioSetting(section, field));
}

/// <param name="Text">The value in its standard spelling.</param>
internal sealed record SettingValue(ScenarioSetting Setting, string Text)
{
    private readonly Uncompared<string> _shown;

    /// <summary>The value for a reader. A share that was typed in percent stays so, because <c>loss=1</c> reads like one percent.</summary>
    public string Shown { get => _shown.Value ?? Text; init => _shown = new(value); }

    public bool IsFlag => Text is "true" or "false";

    public static string InWords(IEnumerable<SettingValue> values) => string.Join(", ", values.Select(static value => value switch
    {
        { Text: "true" } => $"with {value.Setting.Name}",
        { Text: "false" } => $"without {value.Setting.Name}",
        { Setting.Name: "nodes" or "clients" or "keys", Text: not "1" } => $"{value.Text} {value.Setting.Name}",
        _ => $"{value.Setting.Name} {value.Shown}",
    }));

    /// <summary>As <c>--set</c> takes it.</summary>
    public override string ToString() => $"{Setting.Name}={Shown}";
}
