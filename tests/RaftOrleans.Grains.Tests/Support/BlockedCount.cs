using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Grains.Tests;

/// <summary>A typed state whose snapshot a test can block.</summary>
public sealed class BlockedCount : IApply<BlockedCount.Bump, int>
{
    /// <summary>Called whenever a state is written.</summary>
    public static Action? Writing { get; set; }

    [JsonConverter(typeof(Converter))]
    public int Count { get; set; }

    public int Apply(Bump command, long index) => ++Count;

    public sealed record Bump : ICommand<int>;

    public sealed class Converter : JsonConverter<int>
    {
        public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetInt32();

        public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options)
        {
            Writing?.Invoke();
            writer.WriteNumberValue(value);
        }
    }
}
