using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Client;

/// <summary>The console's JSON: names in snake case, as in the REST API.</summary>
internal static class WireJson
{
    /// <summary>Deepest nesting of a value.</summary>
    private const int MaxDepth = 512;

    /// <summary>For answers, and for documents of one line.</summary>
    public static readonly JsonSerializerOptions Compact = Make();

    /// <summary>For documents that people read.</summary>
    public static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };

    /// <summary>For requests: the server refuses a field that goes with another one, even where it is null.</summary>
    public static readonly JsonSerializerOptions Request = new(Compact) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public static readonly JsonDocumentOptions Document = new() { MaxDepth = MaxDepth };

    private static JsonSerializerOptions Make() => new(JsonSerializerDefaults.Web)
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DictionaryKeyPolicy = null,
        NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = ReadableJsonEncoder.Instance,
        MaxDepth = MaxDepth,
        TypeInfoResolver = JsonTypeInfoResolver.Combine(UsualJson.Default, new DefaultJsonTypeInfoResolver()),
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower), new NumberAsTextConverter() },
    };
}

/// <summary>What the usual commands send and get. Reflection would compile code for it at each start.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SetRequest))]
[JsonSerializable(typeof(DeleteRequest))]
[JsonSerializable(typeof(CasRequest))]
[JsonSerializable(typeof(WriteAnswer))]
[JsonSerializable(typeof(ValueAnswer))]
[JsonSerializable(typeof(GroupStatusAnswer))]
internal sealed partial class UsualJson : JsonSerializerContext;
