using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Compares a stored JSON state with what its serializer writes for the object that it has read from it.</summary>
/// <remarks>
/// It compares which members have values, and not the values themselves. A set may have another order by now, and a computed property
/// another result. For the same reason, it skips truth values: one that depends on the time turns false by itself.
/// </remarks>
internal static class JsonComparison
{
    /// <summary>No name of a member has it, as far as a comparison cares.</summary>
    private const char Separator = '\0';

    /// <returns>The members that have a value in the stored state, and none afterwards. None also if the bytes are not JSON.</returns>
    public static List<string> FindDropped(ReadOnlyMemory<byte> stored, Func<BinaryData> writeAgain)
    {
        if (JsonShapes.Of(stored.Span) is not (JsonShape.Object or JsonShape.Array or JsonShape.Metadata or JsonShape.Typed))
        {
            return [];
        }

        (HashSet<string> kept, HashSet<string> shared) = PathsIn(writeAgain().ToMemory());
        return
        [
            .. PathsIn(stored).Filled.Where(path => !kept.Contains(path))
                .Where(path => !shared.Any(start => path.StartsWith(start + Separator, StringComparison.OrdinalIgnoreCase)))
                .Select(static path => path.Split(Separator)[^1]).Distinct().Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>A path has the names from the root down to a member. All items of an array have the array's path.</summary>
    /// <returns>The paths that have a value, and those that refer to an object whose members stand elsewhere.</returns>
    private static (HashSet<string> Filled, HashSet<string> Shared) PathsIn(ReadOnlyMemory<byte> json)
    {
        HashSet<string> filled = new(StringComparer.OrdinalIgnoreCase);
        HashSet<string> shared = new(StringComparer.OrdinalIgnoreCase);
        using JsonDocument document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        Stack<(JsonElement Value, string Path)> open = new([(document.RootElement, "its items")]);
        while (open.TryPop(out (JsonElement Value, string Path) next))
        {
            if (next.Value.ValueKind == JsonValueKind.Object)
            {
                foreach (JsonProperty member in next.Value.EnumerateObject())
                {
                    Add(member, next.Path);
                }
            }
            else if (next.Value.ValueKind == JsonValueKind.Array)
            {
                next.Value.EnumerateArray().ToList().ForEach(item => open.Push((item, next.Path)));
            }
            else if (HasValue(next.Value))
            {
                filled.Add(next.Path);
            }
        }

        return (filled, shared);

        void Add(JsonProperty member, string owner)
        {
            switch (member.Name)
            {
                case "$id" or "$type":
                    break;
                case "$ref":
                    shared.Add(owner);
                    break;
                case "$values" or "$value":
                    open.Push((member.Value, owner));
                    break;
                default:
                    open.Push((member.Value, owner + Separator + member.Name));
                    break;
            }
        }
    }

    private static bool HasValue(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Number => !value.TryGetDouble(out double number) || number != 0,
        JsonValueKind.String => !value.ValueEquals(""u8),
        _ => false,
    };
}
