using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>The metadata at the start of a JSON object. All but <c>$comparer</c> are those of Orleans' JSON.</summary>
/// <param name="Content">The items of a collection, or a single value with its type.</param>
/// <param name="Length">How many of the object's properties are metadata.</param>
internal readonly record struct Header(string? Id, string? Reference, string? Label, string? Comparer, JsonElement? Content, int Length)
{
    public const string IdName = "$id";
    public const string ReferenceName = "$ref";
    public const string LabelName = "$type";
    public const string ComparerName = "$comparer";
    public const string ItemsName = "$values";
    public const string ValueName = "$value";

    /// <summary>The members of an entry whose key cannot be a name.</summary>
    public const string EntryKey = "Key";
    public const string EntryValue = "Value";

    public static Header Of(JsonElement stored)
    {
        Header header = default;
        if (stored.ValueKind != JsonValueKind.Object)
        {
            return header;
        }

        foreach (JsonProperty one in stored.EnumerateObject())
        {
            bool isText = one.Value.ValueKind == JsonValueKind.String;
            Header? next = true switch
            {
                _ when isText && one.NameEquals(IdName) => header with { Id = one.Value.GetString() },
                _ when isText && one.NameEquals(ReferenceName) => header with { Reference = one.Value.GetString() },
                _ when isText && one.NameEquals(LabelName) => header with { Label = one.Value.GetString() },
                _ when isText && one.NameEquals(ComparerName) => header with { Comparer = one.Value.GetString() },
                _ when one.NameEquals(ItemsName) || one.NameEquals(ValueName) => header with { Content = one.Value },
                _ => null,
            };
            if (next is null)
            {
                break;
            }

            header = next.Value with { Length = header.Length + 1 };
        }

        return header;
    }

    /// <summary>All objects of a state that have an id.</summary>
    public static Dictionary<string, JsonElement> IndexOf(JsonElement root)
    {
        Dictionary<string, JsonElement> index = new(StringComparer.Ordinal);
        for (Queue<JsonElement> open = new([root]); open.TryDequeue(out JsonElement next);)
        {
            if (Of(next).Id is { } id)
            {
                index.TryAdd(id, next);
            }

            IEnumerable<JsonElement> parts = next.ValueKind switch
            {
                JsonValueKind.Object => next.EnumerateObject().Select(static member => member.Value),
                JsonValueKind.Array => next.EnumerateArray(),
                _ => [],
            };
            parts.ToList().ForEach(open.Enqueue);
        }

        return index;
    }
}
