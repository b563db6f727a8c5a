using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>What the bytes of a state say about their writer by themselves.</summary>
internal enum JsonShape
{
    NotJson,
    Null,

    /// <summary>A number, a string or a truth value.</summary>
    Scalar,
    Array,

    /// <summary>An object that does not begin with metadata.</summary>
    Object,

    /// <summary>An object whose first name begins with <c>$</c>.</summary>
    Metadata,

    /// <summary>An object whose metadata names a type with its assembly, as Orleans' JSON serializer does by default.</summary>
    Typed,
}

internal static class JsonShapes
{
    public static JsonShape Of(ReadOnlySpan<byte> bytes)
    {
        try
        {
            Utf8JsonReader reader = new(bytes, new JsonReaderOptions { MaxDepth = int.MaxValue });
            reader.Read();
            if (reader.TokenType == JsonTokenType.StartObject && OfMetadata(reader) is { } metadata)
            {
                return metadata;
            }

            JsonShape shape = reader.TokenType switch
            {
                JsonTokenType.StartObject => JsonShape.Object,
                JsonTokenType.StartArray => JsonShape.Array,
                JsonTokenType.Null => JsonShape.Null,
                _ => JsonShape.Scalar,
            };
            reader.Skip();
            return reader.Read() ? JsonShape.NotJson : shape;
        }
        catch (JsonException)
        {
            // The reader has no other way to say so.
            return JsonShape.NotJson;
        }
    }

    /// <param name="reader">A copy, which stands at the start of an object.</param>
    private static JsonShape? OfMetadata(Utf8JsonReader reader)
    {
        if (!reader.Read() || reader.TokenType != JsonTokenType.PropertyName || !reader.ValueSpan.StartsWith("$"u8))
        {
            return null;
        }

        if (reader.ValueTextEquals("$id"u8))
        {
            reader.Skip();
            reader.Read();
        }

        bool hasType = reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("$type"u8) && reader.Read();
        return hasType && reader.ValueSpan.IndexOf(", "u8) > 0 ? JsonShape.Typed : JsonShape.Metadata;
    }
}
