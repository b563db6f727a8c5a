using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>The entries of the configuration group, and the changes of them that set or remove a key of <see cref="IConfiguration"/>.</summary>
/// <remarks>
/// An entry holds the JSON of one <c>SetAsync</c>, and defines a key for each simple value in it. A change takes the keys that it defines out of
/// all other entries, so their order does not matter. If the console or an earlier version has defined a key twice, the entry that sorts last wins.
/// </remarks>
internal sealed class ConfigurationEntries(IReadOnlyList<(string Key, string Json)> entries)
{
    private static readonly StringComparer Keys = StringComparer.OrdinalIgnoreCase;

    public static async Task<ConfigurationEntries> ReadAsync(Func<ReadOnlyMemory<byte>, Task<ReadAnswer>> ask)
    {
        List<(string Key, string Json)> entries = [];
        KeyValueResult page;
        do
        {
            page = KeyValueResult.Parse((await ask(KeyValueQuery.List("", entries.Count == 0 ? "" : entries[^1].Key, KeyValueQuery.MaxEntries))).Result);
            foreach ((string key, string json) in page.Entries)
            {
                entries.Add((key, json));
            }
        }
        while (page.HasMore);

        entries.Sort(static (one, other) => string.CompareOrdinal(one.Key, other.Key));
        return new ConfigurationEntries(entries);
    }

    /// <summary>All keys with their values.</summary>
    public Dictionary<string, string?> ToValues()
    {
        Dictionary<string, string?> values = new(Keys);
        foreach ((string key, string json) in entries)
        {
            foreach ((string path, JsonElement value) in Walk(key, Parse(json)).Where(static part => IsSimple(part.Value)))
            {
                values[path] = value.ValueKind == JsonValueKind.Null ? null : value.ToString();
            }
        }

        return values;
    }

    public List<(string Key, string? Found, string? Json)> Set(string key, JsonElement value)
    {
        (string Path, JsonElement Value)[] parts = [.. Walk(key, value)];
        HashSet<string> defined = new(parts.Where(static part => IsSimple(part.Value)).Select(static part => part.Path), Keys);
        HashSet<string> arrays = new(parts.Where(static part => part.Value.ValueKind == JsonValueKind.Array).Select(static part => part.Path), Keys);
        return
        [
            .. Without(key, entry => Keys.Equals(entry, key), path => defined.Contains(path) || ParentsOf(path).Any(arrays.Contains))
                .Where(change => change.Key != key),
            (key, null, value.GetRawText()),
        ];
    }

    public List<(string Key, string? Found, string? Json)> Remove(string key) =>
        [.. Without(key, entry => IsWithin(entry, key), path => IsWithin(path, key))];

    /// <summary>Changes the entries above, at and below a key.</summary>
    private IEnumerable<(string Key, string? Found, string? Json)> Without(string key, Func<string, bool> dropsEntry, Func<string, bool> dropsKey)
    {
        foreach ((string entry, string json) in entries.Where(entry => IsWithin(entry.Key, key) || IsWithin(key, entry.Key)))
        {
            if (dropsEntry(entry))
            {
                yield return (entry, json, null);
            }
            else if (Parse(json) is var value && Walk(entry, value).Any(part => IsSimple(part.Value) && dropsKey(part.Path)))
            {
                yield return (entry, json, Prune(entry, value, dropsKey));
            }
        }
    }

    /// <returns>The JSON without these keys, or null if no key is left. An array that loses an element becomes an object, to keep its indexes.</returns>
    private static string? Prune(string path, JsonElement value, Func<string, bool> drops)
    {
        if (IsSimple(value))
        {
            return drops(path) ? null : value.GetRawText();
        }

        (string Name, JsonElement Value, string? Json)[] children =
            [.. ChildrenOf(value).Select(child => (child.Name, child.Value, Prune(ConfigurationPath.Combine(path, child.Name), child.Value, drops)))];
        string[] kept = [.. children.Where(static child => child.Json is not null).Select(static child => $"{JsonSerializer.Serialize(child.Name)}:{child.Json}")];
        return kept.Length == 0 ? null
            : Array.TrueForAll(children, static child => child.Json == child.Value.GetRawText()) ? value.GetRawText()
            : $"{{{string.Join(',', kept)}}}";
    }

    /// <summary>Reads an entry. One that is no valid JSON text counts as plain text, so that it cannot keep the others from the silos.</summary>
    private static JsonElement Parse(string json)
    {
        try
        {
            JsonElement value = JsonElement.Parse(json);

            // Half of a surrogate pair fails only when its text is read.
            _ = Walk("", value).Count(static part => IsSimple(part.Value) && part.Value.ToString().Length > 0);
            return value;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            return JsonSerializer.SerializeToElement(json);
        }
    }

    private static IEnumerable<(string Path, JsonElement Value)> Walk(string path, JsonElement value) =>
        ChildrenOf(value).SelectMany(child => Walk(ConfigurationPath.Combine(path, child.Name), child.Value)).Prepend((path, value));

    private static IEnumerable<(string Name, JsonElement Value)> ChildrenOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().Select(static member => (member.Name, member.Value)),
        JsonValueKind.Array => value.EnumerateArray().Select(static (element, index) => (index.ToString(CultureInfo.InvariantCulture), element)),
        _ => [],
    };

    private static bool IsSimple(JsonElement value) => value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array);

    private static bool IsWithin(string path, string section) =>
        path.StartsWith(section, StringComparison.OrdinalIgnoreCase) && (path.Length == section.Length || path[section.Length] == ':');

    private static IEnumerable<string> ParentsOf(string path)
    {
        for (string? parent = ConfigurationPath.GetParentPath(path); parent is not null; parent = ConfigurationPath.GetParentPath(parent))
        {
            yield return parent;
        }
    }
}
