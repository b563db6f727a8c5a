using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Web;

/// <summary>Marks a field of an answer that changes in a group with <see cref="GroupSpecification.NumberedNodes"/>.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class NumberedAttribute(NamesIn kind = NamesIn.Server) : Attribute
{
    public NamesIn Kind => kind;

    public static NumberedAttribute? Of(JsonPropertyInfo? property) =>
        property?.AttributeProvider?.GetCustomAttributes(typeof(NumberedAttribute), inherit: true).Cast<NumberedAttribute>().SingleOrDefault();

    public string Rename(string text) => kind switch
    {
        NamesIn.Server => NumberedNodes.Server(text),
        NamesIn.Member => NumberedNodes.Member(text),
        _ => NumberedNodes.InSentence(text),
    };
}

/// <summary>How a field names nodes; see the members of <see cref="NumberedNodes"/>.</summary>
internal enum NamesIn
{
    Server,
    Member,
    Sentence,
}

/// <summary>Writes the fields that have a <see cref="NumberedAttribute"/>.</summary>
internal static class NodeJson
{
    /// <param name="isNumbered">
    /// Whether all names are renamed. An answer about several groups renames its rows itself, so digits always become a JSON number.
    /// </param>
    public static void Modify(JsonTypeInfo type, bool isNumbered)
    {
        foreach (JsonPropertyInfo property in type.Properties)
        {
            if (NumberedAttribute.Of(property) is { } field)
            {
                NameConverter one = new(field, isNumbered);
                property.CustomConverter = property.PropertyType == typeof(string) ? one : new NamesConverter(one);
            }
        }
    }

    private sealed class NameConverter(NumberedAttribute field, bool isNumbered) : NumberAsTextConverter
    {
        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            string text = isNumbered ? field.Rename(value) : value;
            if (field.Kind != NamesIn.Sentence && text is [>= '1' and <= '9', ..])
            {
                // As a double, 3.10 would become 3.1, which is another incarnation.
                writer.WriteRawValue(text);
            }
            else
            {
                writer.WriteStringValue(text);
            }
        }
    }

    private sealed class NamesConverter(NameConverter one) : JsonConverter<IReadOnlyList<string>>
    {
        public override IReadOnlyList<string>? Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<string[]>(ref reader, options);

        public override void Write(Utf8JsonWriter writer, IReadOnlyList<string> value, JsonSerializerOptions options)
        {
            writer.WriteStartArray();
            foreach (string name in value)
            {
                one.Write(writer, name, options);
            }

            writer.WriteEndArray();
        }
    }
}

/// <summary>Reads a number as text, because the name of a node may be a JSON number.</summary>
internal class NumberAsTextConverter : JsonConverter<string>
{
    public override string? Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Number ? Encoding.UTF8.GetString(reader.ValueSpan) : reader.GetString();

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
}
