using System.Text.Json.Nodes;

namespace RaftOrleans.Lab;

/// <summary>The allowed form of a part of a scenario file. Reader and JSON schema share these shapes, so they cannot disagree.</summary>
internal abstract class YamlShape
{
    /// <summary>Describes the allowed form, to follow 'it must be'.</summary>
    public abstract string Allowed { get; }

    /// <summary>Whether an item is of the right form, so that this shape reports its errors.</summary>
    public abstract bool Fits(YamlItem item);

    /// <summary>Reports all errors of an item.</summary>
    /// <returns>Its valid parts in their standard spelling, in which the builder may find more errors; null if none are usable.</returns>
    public YamlItem? Read(YamlItem item, YamlPlace place)
    {
        if (Fits(item))
        {
            return ReadInside(item, place);
        }

        place.Report(item, Complaint(item));
        return null;
    }

    /// <summary>Completes a sentence that begins with the key of an item that does not fit.</summary>
    public string Complaint(YamlItem item) => item switch
    {
        YamlText { Text: ['$', ..] } => $"is {item.Kind}; a parameter is written $name, without quotes, and declared under 'parameters'",
        YamlText text when Suggest(text) is { } meant => $"is {item.Kind}; did you mean {meant}?",
        _ => $"is {item.Kind}; it must be {Allowed}",
    };

    /// <summary>The nearest valid form of a text that does not fit, or null.</summary>
    public virtual string? Suggest(YamlText text) => null;

    /// <param name="definitions">Gets the schemas of named shapes, which are referred to.</param>
    public abstract JsonObject Schema(JsonObject definitions);

    protected static JsonObject AnyOf(params IEnumerable<JsonObject> schemas) => new() { ["anyOf"] = new JsonArray([.. schemas]) };

    /// <summary>Reads an item of the right form.</summary>
    protected virtual YamlItem? ReadInside(YamlItem item, YamlPlace place) => item;
}

/// <summary>Where an item stands in the file.</summary>
/// <param name="Path">The keys that lead to it.</param>
/// <param name="Outer">The mapping that it is a value of, or null.</param>
internal sealed record YamlPlace(ScenarioProblems Problems, string Path = "", YamlMapShape? Outer = null)
{
    public YamlPlace Key(string key) => new(Problems, Path.Length == 0 ? key : $"{Path}.{key}");

    /// <summary>People count from one, and so does the timeline of a run.</summary>
    public YamlPlace Item(int index) => new(Problems, $"{Path}[{index + 1}]");

    public void Report(YamlItem item, string message) => Problems.Add(item, Path, message);
}

/// <summary>A shape that contains itself, as a step contains steps.</summary>
internal sealed class YamlNestedShape(Func<YamlShape> shape) : YamlShape
{
    public override string Allowed => shape().Allowed;

    public override bool Fits(YamlItem item) => shape().Fits(item);

    public override JsonObject Schema(JsonObject definitions) => shape().Schema(definitions);

    protected override YamlItem? ReadInside(YamlItem item, YamlPlace place) => shape().Read(item, place);
}

/// <summary>Any value. Whether the key-value store takes it is found where the command is made.</summary>
internal sealed class YamlJsonShape : YamlShape
{
    public override string Allowed => "any value";

    public override bool Fits(YamlItem item) => true;

    public override JsonObject Schema(JsonObject definitions) => [];
}

/// <summary>One of several shapes of different forms, such as a word or a mapping.</summary>
/// <param name="shapes">The shapes, no two of which fit the same item.</param>
internal sealed class YamlEitherShape(params YamlShape[] shapes) : YamlShape
{
    public IReadOnlyList<YamlShape> Shapes => shapes;

    public override string Allowed => string.Join(", or ", shapes.Select(shape => shape.Allowed));

    public override bool Fits(YamlItem item) => shapes.Any(shape => shape.Fits(item));

    public override string? Suggest(YamlText text) => shapes[0].Suggest(text);

    public override JsonObject Schema(JsonObject definitions) => AnyOf(shapes.Select(shape => shape.Schema(definitions)));

    protected override YamlItem? ReadInside(YamlItem item, YamlPlace place) => shapes.First(shape => shape.Fits(item)).Read(item, place);
}

internal sealed class YamlListShape(string what, YamlShape item, int most) : YamlShape
{
    public YamlShape Item => item;

    /// <summary>The fewest items.</summary>
    public int Least { get; init; } = 1;

    public override string Allowed => $"a list of {Least} to {most} {what}, in [brackets] or each after '- '";

    public override bool Fits(YamlItem found) => found is YamlList;

    public override JsonObject Schema(JsonObject definitions) => new()
    {
        ["type"] = "array",
        ["items"] = item.Schema(definitions),
        ["minItems"] = Least,
        ["maxItems"] = most,
    };

    protected override YamlItem? ReadInside(YamlItem found, YamlPlace place)
    {
        YamlList list = (YamlList)found;
        if (list.Items.Count < Least || list.Items.Count > most)
        {
            place.Report(list, $"has {list.Items.Count} {what}; it must have {Least} to {most}");
            return null;
        }

        // An invalid step keeps its place, so that later errors have the right number.
        YamlMap? invalid = item is YamlMapShape ? new YamlMap([], list.Line, list.Column) { HasErrors = true } : null;
        YamlItem[] items = [.. list.Items.Select((one, index) => item.Read(one, place.Item(index)) ?? invalid).OfType<YamlItem>()];
        return items.Length == list.Items.Count ? list with { Items = items } : null;
    }
}

/// <summary>A mapping whose keys the author chooses.</summary>
internal sealed class YamlTableShape(YamlTextShape key, YamlShape value, int most) : YamlShape
{
    public (YamlShape Key, YamlShape Value) Entry => (key, value);

    public override string Allowed => $"a mapping of 1 to {most} entries";

    public override bool Fits(YamlItem item) => item is YamlMap;

    public override JsonObject Schema(JsonObject definitions) => new()
    {
        ["type"] = "object",
        ["propertyNames"] = key.Schema(definitions),
        ["additionalProperties"] = value.Schema(definitions),
        ["minProperties"] = 1,
        ["maxProperties"] = most,
    };

    protected override YamlItem? ReadInside(YamlItem item, YamlPlace place)
    {
        YamlMap map = (YamlMap)item;
        if (map.Entries.Count == 0 || map.Entries.Count > most)
        {
            place.Report(map, $"has {map.Entries.Count} entries; it must have 1 to {most}");
            return null;
        }

        List<KeyValuePair<YamlText, YamlItem>> entries = [];
        foreach ((YamlText name, YamlItem entry) in map.Entries)
        {
            if ((key.Read(name, place), value.Read(entry, place.Key(name.Text))) is (YamlText readName, { } readEntry))
            {
                entries.Add(new(readName, readEntry));
            }
        }

        return map with { Entries = entries, HasErrors = entries.Count < map.Entries.Count };
    }
}
