using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>Joins the pages of a state. Those of the key-value store have different keys; those of a document store repeat its two members.</summary>
internal sealed class WholeStateBuilder
{
    private const string Documents = "documents";
    private const string HasMore = "has_more";

    private readonly List<IReadOnlyDictionary<string, JsonElement>> _pages = [];

    /// <returns>The documents by name, or null if the state is not that of a document store.</returns>
    public static JsonElement? DocumentsOf(IReadOnlyDictionary<string, JsonElement> state) =>
        state.Count == 2 && state.ContainsKey(HasMore) && state.GetValueOrDefault(Documents) is { ValueKind: JsonValueKind.Object } documents
        && documents.EnumerateObject().All(static document => document.Value.ValueKind == JsonValueKind.Object && document.Value.TryGetProperty("version", out _))
            ? documents
            : null;

    /// <summary>Whether the answer to a query of a built-in store is only one page.</summary>
    public static bool IsPage(JsonElement answer) =>
        answer.ValueKind == JsonValueKind.Object && answer.TryGetProperty(HasMore, out JsonElement more) && more.ValueKind == JsonValueKind.True;

    public void Add(IReadOnlyDictionary<string, JsonElement> page) => _pages.Add(page);

    public IReadOnlyDictionary<string, JsonElement> Build()
    {
        SortedDictionary<string, JsonElement> state = new(StringComparer.Ordinal);
        foreach ((string key, JsonElement value) in _pages.SelectMany(static page => page))
        {
            state[key] = value;
        }

        if (_pages.Count > 1 && _pages.TrueForAll(static page => DocumentsOf(page) is not null))
        {
            state[Documents] = JsonSerializer.SerializeToElement(
                _pages.SelectMany(static page => page[Documents].EnumerateObject()).ToDictionary(static each => each.Name, static each => each.Value),
                WireJson.Compact);
            state[HasMore] = JsonElement.Parse("false");
        }

        return state;
    }
}
