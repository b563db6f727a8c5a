using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftOrleans.Lab;

/// <summary>Maelstrom's services for nodes: <c>lin-kv</c>, <c>seq-kv</c> and <c>lin-tso</c>. No fault reaches them.</summary>
internal sealed class MaelstromServices(MaelstromNetwork network)
{
    private const int NotSupported = 10;

    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private long _timestamp;

    /// <summary>Adds the services to the network.</summary>
    public void Start()
    {
        // A linearizable store is sequentially consistent, too.
        AddStore("lin-kv");
        AddStore("seq-kv");
        Add("lin-tso", request =>
            request.Type == "ts" ? new JsonObject { ["type"] = "ts_ok", ["ts"] = _timestamp++ } : Error(NotSupported, "allowed: ts"));
    }

    private void Add(string name, Func<MaelstromMessage, JsonObject> answer)
    {
        _names.Add(name);
        network.Add(name, request =>
        {
            // A node may give a service as the src of its request. Services would then answer each other for ever.
            if (!_names.Contains(request.From))
            {
                network.Send(request.Reply(answer(request)));
            }
        });
    }

    private void AddStore(string name)
    {
        Dictionary<string, JsonElement> values = new(StringComparer.Ordinal);
        Add(name, request => Answer(values, request));
    }

    private static JsonObject Answer(Dictionary<string, JsonElement> values, MaelstromMessage request)
    {
        string key = CanonicalJson.Canonicalize(Field(request, "key").GetRawText());
        bool isThere = values.TryGetValue(key, out JsonElement value);
        switch (request.Type)
        {
            case "read":
                return isThere ? new JsonObject { ["type"] = "read_ok", ["value"] = JsonNode.Parse(value.GetRawText()) } : NoSuchKey();
            case "write":
                values[key] = Field(request, "value");
                return new JsonObject { ["type"] = "write_ok" };
            case "cas":
                if (!isThere && Field(request, "create_if_not_exists").ValueKind != JsonValueKind.True)
                {
                    return NoSuchKey();
                }

                if (isThere && !JsonElement.DeepEquals(value, Field(request, "from")))
                {
                    return Error(LinKv.PreconditionFailed, "the key holds another value");
                }

                values[key] = Field(request, "to");
                return new JsonObject { ["type"] = "cas_ok" };
            default:
                return Error(NotSupported, "allowed: read, write, cas");
        }
    }

    private static JsonElement Field(MaelstromMessage request, string name) =>
        request.Body.TryGetProperty(name, out JsonElement value) ? value : JsonElement.Parse("null");

    private static JsonObject NoSuchKey() => Error(LinKv.NoSuchKey, "there is no such key");

    private static JsonObject Error(int code, string text) => new() { ["type"] = "error", ["code"] = code, ["text"] = text };
}
