using System.Globalization;
using System.Text.Json;
using Newtonsoft.Json;
using JsonConverter = Newtonsoft.Json.JsonConverter;
using JsonSerializer = Newtonsoft.Json.JsonSerializer;

namespace RaftOrleans.Grains;

/// <summary>Hands one value to Orleans' JSON serializer, or to the converter of its member.</summary>
internal static class ForeignJson
{
    public static string Write(JsonSerializer serializer, object value, Type declared, JsonConverter? converter)
    {
        using StringWriter text = new(CultureInfo.InvariantCulture);
        using (JsonTextWriter writer = new(text))
        {
            if (converter is { CanWrite: true })
            {
                (writer.Culture, writer.DateTimeZoneHandling) = (serializer.Culture, serializer.DateTimeZoneHandling);
                converter.WriteJson(writer, value, serializer);
            }
            else
            {
                serializer.Serialize(writer, value, declared);
            }
        }

        return text.ToString();
    }

    public static object? Read(
        JsonSerializer serializer, JsonElement stored, Type declared, JsonConverter? converter = null, object? initial = null)
    {
        using JsonTextReader reader = new(new StringReader(stored.GetRawText()));
        if (converter is not { CanRead: true })
        {
            return serializer.Deserialize(reader, declared);
        }

        (reader.Culture, reader.DateTimeZoneHandling) = (serializer.Culture, serializer.DateTimeZoneHandling);
        (reader.DateParseHandling, reader.FloatParseHandling) = (serializer.DateParseHandling, serializer.FloatParseHandling);
        reader.Read();
        return converter.ReadJson(reader, declared, initial, serializer);
    }
}
