using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>
/// Makes the record of a request. The serializer does it, once the JSON is known to fit: its own errors would not say in plain words which field
/// is wrong and which values are allowed.
/// </summary>
/// <remarks>The binding of minimal APIs names a missing field only in its message, and accepts null in a list.</remarks>
internal static class RequestBinder
{
    private static readonly JsonSerializerOptions Options = Make();

    /// <exception cref="ApiException">A field is unknown, missing, of another type or out of range.</exception>
    public static object Bind(HttpContext context, JsonElement body, Type type)
    {
        Check(context, body, type, "");
        return body.Deserialize(type, Options)!;
    }

    /// <param name="prefix">The names of the objects around it: <c>command.</c></param>
    private static void Check(HttpContext context, JsonElement value, Type type, string prefix)
    {
        JsonTypeInfo record = Options.GetTypeInfo(type);
        if (record.Kind != JsonTypeInfoKind.Object)
        {
            return;
        }

        RequestField[] fields = RequestField.Of(record);
        RequestNames.CheckFields(context, value, prefix, fields.Select(static field => field.Name));
        foreach (RequestField field in fields)
        {
            string name = prefix + field.Name;
            if (value.TryGetProperty(field.Name, out JsonElement given) && (given.ValueKind != JsonValueKind.Null || field.Type == typeof(JsonElement)))
            {
                Check(context, given, field, field.Type, name, name);
            }
            else if (field.IsRequired)
            {
                throw ApiException.Invalid(name, $"{name} is missing; it must be {field.Allowed}");
            }
        }
    }

    /// <param name="type">The type of the value: the field's, or that of its elements.</param>
    /// <param name="name">The field.</param>
    /// <param name="place">The field, with the place of the element: <c>entries[1]</c>.</param>
    private static void Check(HttpContext context, JsonElement value, RequestField field, Type type, string name, string place)
    {
        if (!field.Takes(value, type))
        {
            throw ApiException.Invalid(name, $"{name} is {RequestBody.Describe(value)}; it must be {field.Allowed}");
        }

        if (value.ValueKind == JsonValueKind.String && type == typeof(string))
        {
            RequestBody.TextOf(name, value);
        }
        else if (value.ValueKind == JsonValueKind.Array && type.IsGenericType)
        {
            int i = 0;
            foreach (JsonElement element in value.EnumerateArray())
            {
                Check(context, element, field, type.GenericTypeArguments[0], name, FormattableString.Invariant($"{place}[{i++}]"));
            }
        }
        else if (value.ValueKind == JsonValueKind.Object && type != typeof(JsonElement))
        {
            Check(context, value, type, place + ".");
        }
    }

    private static JsonSerializerOptions Make()
    {
        JsonSerializerOptions options = new(ApiJson.Options)
        {
            // Only names of nodes may be numbers, which was checked before.
            Converters = { new NumberAsTextConverter() },
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { TakeNullAsAbsent } },
        };
        options.MakeReadOnly();
        return options;
    }

    private static void TakeNullAsAbsent(JsonTypeInfo type)
    {
        foreach (JsonPropertyInfo property in type.Properties)
        {
            if (property.AssociatedParameter is { HasDefaultValue: true, DefaultValue: { } usual })
            {
                property.CustomConverter = (JsonConverter)Activator.CreateInstance(typeof(NullConverter<>).MakeGenericType(property.PropertyType), usual)!;
            }
        }
    }

    /// <summary>Reads null as the default of a field.</summary>
    private sealed class NullConverter<T>(T usual) : JsonConverter<T>
    {
        public override bool HandleNull => true;

        public override T? Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Null ? usual : JsonSerializer.Deserialize<T>(ref reader, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => JsonSerializer.Serialize(writer, value, options);
    }
}
