using System.Text.Json.Nodes;

namespace RaftOrleans.Lab;

/// <param name="Meaning">Its meaning; editors show it.</param>
internal sealed record YamlMapField(string Name, YamlShape Shape, string Meaning, bool IsRequired = false)
{
    /// <summary>The name that the paper or the console has for the same thing, or null.</summary>
    public string? Alias { get; init; }

    public bool IsCalled(string key) =>
        key.Equals(Name, StringComparison.OrdinalIgnoreCase) || key.Equals(Alias, StringComparison.OrdinalIgnoreCase);
}

internal sealed class YamlMapShape : YamlShape
{
    private readonly string _name;
    private readonly IReadOnlyList<YamlMapField> _fields;

    public YamlMapShape(string name, params IEnumerable<YamlMapField> fields)
    {
        _name = name;
        _fields = [.. fields];
    }

    /// <summary>Keys of which no two may be there, such as the actions of a step.</summary>
    public IReadOnlyList<string> Choice { get; init; } = [];

    /// <summary>Whether one of <see cref="Choice"/> has to be there.</summary>
    public bool IsChoiceRequired { get; init; }

    public IReadOnlyList<YamlMapField> Fields => _fields;

    public override string Allowed => $"a mapping with {string.Join(", ", _fields.Select(known => known.Name))}";

    public override bool Fits(YamlItem item) => item is YamlMap || AsKeyAlone(item) is not null;

    /// <summary>People type <c>crash leader</c> as in the console, and <c>term: 5</c>.</summary>
    public override string? Suggest(YamlText text) => text.Text.Split([' ', ':'], 2, StringSplitOptions.TrimEntries) switch
    {
        [var key, var value] when Find(key) is { } field && field.Shape.Fits(text with { Text = value }) => $"{{ {field.Name}: {value} }}",
        [var key, ..] when Find(key) is { } field => $"{{ {field.Name}: ... }}",
        _ when _fields.Where(field => field.IsRequired).Select(field => $"{field.Name}: ...").ToArray() is [_, ..] required =>
            $"{{ {string.Join(", ", required)} }}",
        _ => Find("exactly")?.Shape.Fits(text) == true ? $"{{ exactly: {text.Text} }}" : null,
    };

    public override JsonObject Schema(JsonObject definitions)
    {
        if (!definitions.ContainsKey(_name))
        {
            // First the place, so that the definitions stand in the order of the file and a shape may hold itself.
            definitions[_name] = new JsonObject();
            definitions[_name] = Definition(definitions);
        }

        JsonObject reference = new() { ["$ref"] = $"#/definitions/{_name}" };
        JsonNode[] alone = [.. _fields.Where(NeedsNoValue).Select(field => (JsonNode)field.Name)];
        return alone.Length == 0 ? reference : AnyOf(reference, new JsonObject { ["enum"] = new JsonArray(alone) });
    }

    protected override YamlItem? ReadInside(YamlItem item, YamlPlace place)
    {
        YamlMap map = item as YamlMap ?? AsKeyAlone(item)!;
        List<KeyValuePair<YamlText, YamlItem>> entries = [];
        Dictionary<string, YamlText> given = new(StringComparer.Ordinal);
        foreach ((YamlText key, YamlItem value) in map.Entries)
        {
            YamlPlace inner = place.Key(key.Text) with { Outer = this };
            if ((Find(key.Text) ?? ReportUnknown(key, map, place)) is not { } field)
            {
                continue;
            }

            string? chosen = Choice.Contains(field.Name) ? given.Keys.FirstOrDefault(Choice.Contains) : null;
            if (!given.TryAdd(field.Name, key))
            {
                inner.Report(key, $"appears twice, first in line {given[field.Name].Line}");
            }
            else if (chosen is not null)
            {
                inner.Report(key, $"cannot be combined with '{chosen}'; put it in an item of its own");
            }
            else if (field.Shape.Read(value, inner) is { } read)
            {
                entries.Add(new(key with { Text = field.Name }, read));
            }
        }

        foreach (YamlMapField field in _fields.Where(field => field.IsRequired && !given.ContainsKey(field.Name)))
        {
            place.Key(field.Name).Report(map, $"is missing: {field.Meaning}");
        }

        YamlMap valid = map with { Entries = entries, HasErrors = entries.Count < map.Entries.Count };
        if (IsChoiceRequired && Choice.All(name => valid[name] is null))
        {
            place.Report(valid, $"needs one of {string.Join(", ", Choice)}");
            return null;
        }

        return _fields.Any(field => field.IsRequired && valid[field.Name] is null) ? null : valid;
    }

    private static bool NeedsNoValue(YamlMapField? field) => field?.Shape is YamlTextShape shape && shape.Read("") is not null;

    private YamlMapField? Find(string key) => _fields.FirstOrDefault(field => field.IsCalled(key));

    /// <summary>A key that needs no value, such as <c>heal</c>, needs no colon either.</summary>
    private YamlMap? AsKeyAlone(YamlItem item) => item is YamlText key && NeedsNoValue(Find(key.Text))
        ? new YamlMap([new(key, key with { Text = "" })], key.Line, key.Column)
        : null;

    /// <returns>The field that is probably meant, so that its value is checked in the same round; or null.</returns>
    private YamlMapField? ReportUnknown(YamlText key, YamlMap map, YamlPlace place)
    {
        string[] names = [.. _fields.Select(field => field.Name)];
        string? misplaced = WhereItBelongs(key.Text, map, place.Outer);
        place.Key(key.Text).Report(key, $"is not a valid key here; {misplaced ?? Spelling.Advice(key.Text, names)}");
        YamlMapField? meant = misplaced is null ? Find(Spelling.Nearest(key.Text, names) ?? "") : null;
        return meant is not null && map[meant.Name] is null && meant.Shape.Fits(map[key.Text]!) ? meant : null;
    }

    private string? WhereItBelongs(string key, YamlMap map, YamlMapShape? outer)
    {
        if (key.Contains(':', StringComparison.Ordinal))
        {
            return "put a space after the colon";
        }

        if (outer?.Find(key) is { } above && !outer.Choice.Contains(above.Name))
        {
            return $"it belongs one level up, to the {outer._name}";
        }

        string[] homes = HomesOf(key).FirstOrDefault(home => map[home] is not null) is { } beside ? [beside] : [.. HomesOf(key).Take(3)];
        return homes.Length == 0 ? null : $"it belongs inside '{string.Join("' or '", homes)}'";
    }

    private IEnumerable<string> HomesOf(string key) => _fields.SelectMany(field => field.Shape switch
    {
        YamlMapShape inner when inner.Find(key) is not null => [field.Name],
        YamlEitherShape either when either.Shapes.OfType<YamlMapShape>().Any(inner => inner.Find(key) is not null) => [field.Name],
        YamlMapShape inner => inner.HomesOf(key).Select(home => $"{field.Name}.{home}"),
        _ => [],
    });

    private JsonObject Definition(JsonObject definitions)
    {
        JsonObject properties = [];
        foreach (YamlMapField field in _fields)
        {
            JsonObject schema = field.Shape.Schema(definitions);

            // In this version of JSON schema nothing may stand beside a reference.
            properties[field.Name] = schema.ContainsKey("$ref")
                ? new JsonObject { ["description"] = field.Meaning, ["allOf"] = new JsonArray(schema) }
                : new JsonObject([new("description", field.Meaning), .. Detach(schema)]);
        }

        JsonObject definition = new() { ["type"] = "object", ["additionalProperties"] = false, ["properties"] = properties };
        if (_fields.Where(field => field.IsRequired).Select(field => (JsonNode?)field.Name).ToArray() is { Length: > 0 } required)
        {
            definition["required"] = new JsonArray(required);
        }

        if (Choice.Count > 0)
        {
            definition["oneOf"] = new JsonArray([.. ChoiceSchemas()]);
        }

        return definition;
    }

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Detach(JsonObject schema)
    {
        KeyValuePair<string, JsonNode?>[] entries = [.. schema];
        schema.Clear();
        return entries;
    }

    private IEnumerable<JsonNode> ChoiceSchemas()
    {
        foreach (string choice in Choice)
        {
            yield return Requires(choice);
        }

        if (!IsChoiceRequired)
        {
            yield return new JsonObject { ["not"] = new JsonObject { ["anyOf"] = new JsonArray([.. Choice.Select(Requires)]) } };
        }

        static JsonNode Requires(string name) => new JsonObject { ["required"] = new JsonArray(name) };
    }
}
