namespace RaftOrleans.Library;

/// <summary>Writes the state of a group, its messages and its answers so that they are read back as they were, or not at all.</summary>
internal sealed class ValueJson
{
    public ValueJson(Type state)
    {
        ApplicationTypes types = new(state);
        State = new ShapeCatalog(types, ValueUse.State);
        Messages = new ShapeCatalog(types, ValueUse.Message);
        Answers = new ShapeCatalog(types, ValueUse.Answer);
    }

    public ShapeCatalog State { get; }

    public ShapeCatalog Messages { get; }

    public ShapeCatalog Answers { get; }

    /// <summary>Writes a state or a message, and reads it back wherever its type does not prove that this works.</summary>
    /// <param name="value">The value. If ordinal comparers have replaced others, it becomes the copy that has them.</param>
    /// <param name="readsBack">Whether to read it back in any case.</param>
    /// <exception cref="ValueException">It would not be read back as it is.</exception>
    public static ReadOnlyMemory<byte> Write(ShapeCatalog catalog, ref object value, WriteMode mode, bool readsBack = false)
    {
        Shape shape = catalog.Of(value.GetType());
        ValueWriter writer = new(catalog, mode with { IsProven = true });
        ReadOnlyMemory<byte> json = writer.WriteRoot(shape, value);
        if (mode.IsOrdinal && writer.HasMetCulture)
        {
            object ordered = new ValueReader(catalog, json).ReadRoot(shape);
            json = Write(catalog, ref ordered, mode with { IsOrdinal = false });
            value = ordered;
        }
        else if (writer.NeedsProof || readsBack)
        {
            object copy = new ValueReader(catalog, json).ReadRoot(shape);
            if (writer.NeedsProof && !new ValueWriter(catalog, mode).WriteRoot(shape, copy).Span.SequenceEqual(json.Span))
            {
                throw Changed(catalog, shape, value, copy);
            }
        }

        return json;
    }

    private static ValueException Changed(ShapeCatalog catalog, Shape shape, object value, object copy)
    {
        Dictionary<string, StatePart> copied = new ValueWriter(catalog, default).WriteParts(shape, copy).ToDictionary(static part => part.Name);
        StatePart? first = new ValueWriter(catalog, default).WriteParts(shape, value)
            .FirstOrDefault(part => !copied.TryGetValue(part.Name, out StatePart? other) || !other.Json.Written.SequenceEqual(part.Json.Written));
        ValueException changed = new(
            "is not the same after it was written and read; do not change a key while it is in a sorted collection, and let constructors, setters"
            + " and callbacks restore just what was written");
        changed.Within(first is { IsRoot: false } ? $"{TypeText.Of(shape.Type)}.{first.Name}" : TypeText.Of(shape.Type));
        return changed;
    }
}
