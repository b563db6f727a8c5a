using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Compares a stored JSON state with what its serializer writes for the object that it has read from it.</summary>
internal static class JsonComparison
{
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    /// <returns>A member that has a value in the stored state, and none afterwards. Null also if the bytes are not JSON.</returns>
    public static string? FindDropped(ReadOnlyMemory<byte> stored, Func<BinaryData> writeAgain)
    {
        if (JsonShapes.Of(stored.Span) is not (JsonShape.Object or JsonShape.Array or JsonShape.Metadata or JsonShape.Typed))
        {
            return null;
        }

        using JsonDocument before = JsonDocument.Parse(stored, AnyDepth);
        using JsonDocument after = JsonDocument.Parse(writeAgain().ToMemory(), AnyDepth);
        Stack<(JsonElement Before, JsonElement After, string Member)> open = new([(before.RootElement, after.RootElement, "its items")]);
        while (open.TryPop(out (JsonElement Before, JsonElement After, string Member) pair))
        {
            (JsonElement was, JsonElement now) = (Unwrap(pair.Before), Unwrap(pair.After));
            if (was.ValueKind == JsonValueKind.Object)
            {
                PairMembers(was, now).ForEach(open.Push);
            }
            else if (was.ValueKind == JsonValueKind.Array)
            {
                PairItems(was, now, pair.Member).ForEach(open.Push);
            }
            else if (!IsEmpty(was) && IsEmpty(now))
            {
                return pair.Member;
            }
        }

        return null;
    }

    /// <summary>Metadata wraps a collection or bytes in an object.</summary>
    private static JsonElement Unwrap(JsonElement value) =>
        value.ValueKind == JsonValueKind.Object
        && (value.TryGetProperty("$values", out JsonElement inner) || value.TryGetProperty("$value", out inner))
            ? inner
            : value;

    private static List<(JsonElement, JsonElement, string)> PairMembers(JsonElement was, JsonElement now)
    {
        Dictionary<string, JsonElement> exact = new(StringComparer.Ordinal);
        Dictionary<string, JsonElement> anyCase = new(StringComparer.OrdinalIgnoreCase);
        foreach (JsonProperty member in now.ValueKind == JsonValueKind.Object ? [.. now.EnumerateObject()] : (JsonProperty[])[])
        {
            exact[member.Name] = anyCase[member.Name] = member.Value;
        }

        // A shared object has its members where it appears first.
        if (exact.ContainsKey("$ref"))
        {
            return [];
        }

        return
        [
            .. was.EnumerateObject().Where(static member => member.Name is not ("$id" or "$ref" or "$type"))
                .Select(member => (member.Value, Find(member.Name), member.Name)),
        ];

        JsonElement Find(string name) => exact.GetValueOrDefault(name, anyCase.GetValueOrDefault(name));
    }

    /// <summary>
    /// A set may have another order now, so the items of a collection that has kept its length are only compared as objects.
    /// </summary>
    private static List<(JsonElement, JsonElement, string)> PairItems(JsonElement was, JsonElement now, string member)
    {
        JsonElement[] items = now.ValueKind == JsonValueKind.Array ? [.. now.EnumerateArray()] : [];
        return
        [
            .. was.EnumerateArray().Index()
                .Where(item => item.Index >= items.Length || item.Item.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
                .Select(item => (item.Item, items.ElementAtOrDefault(item.Index), member)),
        ];
    }

    private static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined or JsonValueKind.Null or JsonValueKind.False => true,
        JsonValueKind.Number => value.TryGetDouble(out double number) && number == 0,
        JsonValueKind.String => value.ValueEquals(""u8),
        _ => false,
    };
}
