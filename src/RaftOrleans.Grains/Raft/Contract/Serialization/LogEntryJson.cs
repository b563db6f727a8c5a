using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>Writes the entries in a <see cref="NodeNote"/>. <see cref="LabTypeCodec"/> would skip their read-only properties.</summary>
internal sealed class LogEntryJson : JsonConverter<LogEntry>
{
    public override LogEntry? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonSerializer.Deserialize<LogEntry>(ref reader);

    public override void Write(Utf8JsonWriter writer, LogEntry value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value);
}
