using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

internal static class ApiJson
{
    /// <summary>Deepest nesting of a request body. Stored values are as deep as bodies allow, and answers wrap them a little.</summary>
    public const int MaxDepth = 64;

    public static JsonSerializerOptions Options { get; } = Make(isNumbered: false);

    private static JsonSerializerOptions Numbered { get; } = Make(isNumbered: true);

    /// <summary>The options for the answer to a request.</summary>
    public static JsonSerializerOptions For(HttpContext context) => context.HasNumberedNodes ? Numbered : Options;

    /// <summary>
    /// Sets names in snake case, all values written, and as little escaping as JSON needs: no answer is ever read as HTML.
    /// </summary>
    public static void Apply(JsonSerializerOptions options)
    {
        options.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
        options.DictionaryKeyPolicy = null;
        options.Encoder = ReadableJsonEncoder.Instance;
        options.MaxDepth = MaxDepth * 2;
        options.NumberHandling = JsonNumberHandling.Strict;
    }

    private static JsonSerializerOptions Make(bool isNumbered)
    {
        JsonSerializerOptions options = new(JsonSerializerDefaults.Web);
        Apply(options);
        options.TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { type => NodeJson.Modify(type, isNumbered) } };
        options.MakeReadOnly();
        return options;
    }
}

internal static class ApiPaths
{
    public const string OpenApi = "/openapi/v1.json";

    public const string Page = "/docs";

    public const string Live = "/health/live";

    public const string Ready = "/health/ready";

    /// <summary>The routes of a group, by its name.</summary>
    public const string Group = "/api/groups/{group}";
}
