using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>The first line of the snapshot of a typed group. The state follows as JSON. Released versions wrote the state alone.</summary>
/// <param name="Machine">The name of the state machine.</param>
/// <param name="Bytes">The length of the state.</param>
/// <param name="IsOrdinal">Whether the state has given up the comparers of cultures that released versions used.</param>
/// <param name="Agreed">The words that all nodes know; null before the first agreement.</param>
internal sealed record TypedSnapshot(string Machine, int Bytes, bool IsOrdinal, AgreedWords? Agreed)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TypedQuota? Quota { get; init; }

    /// <summary>Names the format. No JSON begins so, which keeps released versions from reading a part of the state.</summary>
    private static ReadOnlySpan<byte> Format => "typed 2 "u8;

    /// <summary>The state in a snapshot of any version.</summary>
    public static ReadOnlyMemory<byte> StateOf(ReadOnlyMemory<byte> snapshot) =>
        snapshot.Span.StartsWith(Format) ? snapshot[(snapshot.Span.IndexOf((byte)'\n') + 1)..] : snapshot;

    /// <summary>Reads the first line; null for a snapshot of a released version.</summary>
    /// <exception cref="InvalidDataException">The snapshot is cut, or belongs to another state machine.</exception>
    public static TypedSnapshot? Read(ReadOnlyMemory<byte> snapshot, string machine)
    {
        if (!snapshot.Span.StartsWith(Format))
        {
            return null;
        }

        try
        {
            int length = StateOf(snapshot).Length;
            TypedSnapshot? head = length == snapshot.Length ? null : JsonSerializer.Deserialize<TypedSnapshot>(snapshot.Span[Format.Length..^length], MessageJson.Options);
            return head?.Bytes != length ? throw new JsonException("it does not have its stated length")
                : head.Machine != machine ? throw new JsonException($"it belongs to {head.Machine}")
                : head;
        }
        catch (JsonException error)
        {
            throw new InvalidDataException($"this is no snapshot of {machine}: {error.Message}", error);
        }
    }

    public void Write(Stream output, ReadOnlySpan<byte> state)
    {
        output.Write(Format);
        output.Write(JsonSerializer.SerializeToUtf8Bytes(this, MessageJson.Options));
        output.Write("\n"u8);
        output.Write(state);
    }
}
