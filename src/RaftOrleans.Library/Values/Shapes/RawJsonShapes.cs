using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>A value whose JSON other code writes. That JSON is quoted where a reader could mistake it for marks or for null.</summary>
internal abstract class RawJsonShape(Type type) : Shape(type)
{
    private static ReadOnlySpan<byte> Quoted => "$json"u8;

    public override void Write(ValueWriter writer, object value)
    {
        ReadOnlySpan<byte> json = ToJson(writer, value);
        if (json.IsEmpty || json.SequenceEqual("null"u8) || json.IndexOf("\"$"u8) >= 0 || json.IndexOf("\"\\u0024"u8) >= 0)
        {
            writer.Json.Open('{');
            writer.Json.Name(Quoted);
            writer.Json.Text(Encoding.UTF8.GetString(json));
            writer.Json.Close('}');
        }
        else
        {
            writer.Json.Raw(json);
        }
    }

    public override object? Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header)
    {
        Utf8JsonReader next = json;
        if (json.TokenType == JsonTokenType.StartObject && next.Read() && next.TokenType == JsonTokenType.PropertyName && next.ValueTextEquals(Quoted))
        {
            next.Read();
            byte[] quoted = Encoding.UTF8.GetBytes(next.GetString()!);
            json.Skip();
            return FromJson(quoted);
        }

        return FromJson(reader.TakeRaw(ref json));
    }

    protected abstract ReadOnlySpan<byte> ToJson(ValueWriter writer, object value);

    protected abstract object? FromJson(ReadOnlySpan<byte> json);
}

/// <summary>A <see cref="JsonElement"/>, a <see cref="JsonDocument"/> or a <see cref="JsonNode"/>.</summary>
internal sealed class JsonValueShape(Type type) : RawJsonShape(type)
{
    private const int MaxDepth = 1_000;

    private static readonly JsonDocumentOptions Reading = new() { MaxDepth = MaxDepth, AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
    private static readonly JsonSerializerOptions Writing = new(MessageJson.Options) { MaxDepth = MaxDepth };

    public override Identity Identity => IsNode ? Identity.AfterContent : Identity.None;

    /// <summary>A node can hold any object of .NET.</summary>
    public override bool IsCertain => !IsNode;

    /// <summary>Precedes a node whose names ignore case. It looks like a mark, so the whole text is quoted.</summary>
    private static ReadOnlySpan<byte> IgnoresCase => "\"$ignoreCase\":"u8;

    private bool IsNode => Type.IsAssignableTo(typeof(JsonNode));

    public static bool Fits(Type type) => type == typeof(JsonElement) || type == typeof(JsonDocument) || type.IsAssignableTo(typeof(JsonNode));

    protected override ReadOnlySpan<byte> ToJson(ValueWriter writer, object value) => value switch
    {
        JsonNode { Options.PropertyNameCaseInsensitive: true } node when writer.Use != ValueUse.Answer =>
            (byte[])[.. IgnoresCase, .. JsonSerializer.SerializeToUtf8Bytes(node, Writing)],
        JsonElement { ValueKind: JsonValueKind.Undefined } => [],
        JsonElement element => Plain(element),
        JsonDocument document => Plain(document.RootElement),
        _ => JsonSerializer.SerializeToUtf8Bytes((JsonNode)value, Writing),
    };

    protected override object? FromJson(ReadOnlySpan<byte> json) =>
        json.StartsWith(IgnoresCase) ? JsonNode.Parse(json[IgnoresCase.Length..], new JsonNodeOptions { PropertyNameCaseInsensitive = true }, Reading)
        : IsNode ? JsonNode.Parse(json, documentOptions: Reading)
        : Type == typeof(JsonDocument) ? JsonDocument.Parse(json.ToArray(), Reading)
        : json.IsEmpty ? default : JsonElement.Parse(json, Reading);

    /// <summary>The element's own text, unless it has comments or commas that its parser has tolerated.</summary>
    private static ReadOnlySpan<byte> Plain(JsonElement element)
    {
        ReadOnlySpan<byte> text = JsonMarshal.GetRawUtf8Value(element);
        try
        {
            Utf8JsonReader strict = new(text, new JsonReaderOptions { MaxDepth = MaxDepth });
            strict.Read();
            strict.Skip();
            return text;
        }
        catch (JsonException)
        {
            return JsonSerializer.SerializeToUtf8Bytes(element, Writing);
        }
    }
}

/// <summary>A type or a property with a <see cref="JsonConverterAttribute"/>.</summary>
internal sealed class ConvertedShape(Type type, JsonConverterAttribute attribute, JsonSerializerOptions options, ShapeCatalog catalog) : RawJsonShape(type)
{
    /// <summary>The name of the converter.</summary>
    public string Converter => MessageNames.Of(attribute.ConverterType ?? attribute.GetType()).Split('`')[0];

    public override Identity Identity => Type.IsValueType || Type == typeof(string) ? Identity.None : Identity.AfterContent;

    public override bool IsCertain => false;

    /// <summary>The shape of a property with a converter of its own.</summary>
    public static ConvertedShape Of(Type type, JsonConverterAttribute attribute, ShapeCatalog catalog)
    {
        JsonSerializerOptions options = new(MessageJson.Options);
        options.Converters.Insert(0, attribute.CreateConverter(type) ?? (JsonConverter)Activator.CreateInstance(attribute.ConverterType!)!);
        return new ConvertedShape(type, attribute, options, catalog);
    }

    protected override ReadOnlySpan<byte> ToJson(ValueWriter writer, object value)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(value, Type, options);
        if (writer.Mode.IsProven && !AreAlike(value, FromJson(json)))
        {
            throw new ValueException($"is changed by its JSON converter, which writes {Excerpt(json)}; let the converter write and read all of it, or remove it");
        }

        return json;
    }

    protected override object? FromJson(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize(json, Type, options);

    private static string Excerpt(byte[] json) => Encoding.UTF8.GetString(json, 0, Math.Min(json.Length, 100));

    /// <summary>Asks the value, then compares the fields. Where neither can tell, the converter is trusted.</summary>
    private bool AreAlike(object value, object? copy)
    {
        if (value.Equals(copy))
        {
            return true;
        }

        if (copy?.GetType() != value.GetType())
        {
            return false;
        }

        Shape fields = catalog.WithoutConverter(value.GetType());
        return ValueWriter.Fingerprint(fields, value, catalog) is not { } original
            || original.AsSpan().SequenceEqual(ValueWriter.Fingerprint(fields, copy, catalog));
    }
}

/// <summary>Anonymous objects behind <see cref="object"/> in a message or an answer. No receiver can name their types, so they arrive as JSON.</summary>
internal sealed class AnonymousShape(Type type) : RawJsonShape(type)
{
    public static bool Fits(Type? type) => type is not null && (type == typeof(System.Dynamic.ExpandoObject)
        || type.Name.Contains("AnonymousType", StringComparison.Ordinal) || Fits(type.GetElementType()) || type.GenericTypeArguments.Any(Fits));

    protected override ReadOnlySpan<byte> ToJson(ValueWriter writer, object value) => JsonSerializer.SerializeToUtf8Bytes(value, Type, MessageJson.Options);

    protected override object FromJson(ReadOnlySpan<byte> json) => JsonElement.Parse(json);
}
