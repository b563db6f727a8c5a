using System.Text;
using System.Text.Json.Serialization;

namespace RaftOrleans.Core;

/// <summary>What an entry does to a key-value store, as fields.</summary>
/// <param name="Operation">Null for any other entry.</param>
internal sealed record LoggedWrite(KeyValueOperation? Operation = null, string? Key = null)
{
    /// <summary>No view shows more of a value.</summary>
    private const int MaxValueBytes = 200;

    public static readonly LoggedWrite None = new();

    /// <summary>The beginning of the new value, as JSON.</summary>
    public string Value { get; init; } = "";

    /// <summary>Tells equal commands from others; null for any other entry.</summary>
    public uint? Checksum { get; init; }

    [JsonIgnore]
    public bool IsSet => Operation == KeyValueOperation.Set;

    /// <summary>Its kind in at most six letters; null for any other entry.</summary>
    [JsonIgnore]
    public string? Word => Operation switch
    {
        KeyValueOperation.Set => "set",
        KeyValueOperation.Delete => "del",
        KeyValueOperation.Append => "add",
        KeyValueOperation.CompareAndSet => "cas",
        _ => null,
    };

    public static LoggedWrite Of(ReadOnlyMemory<byte> command)
    {
        if (KeyValueCommandView.Read(command, out KeyValueCommandView write) is not null)
        {
            return None;
        }

        return new LoggedWrite(write.Operation, Encoding.UTF8.GetString(write.Key.Span))
        {
            Value = Encoding.UTF8.GetString(write.Value.Span[..Math.Min(write.Value.Length, MaxValueBytes)]),
            Checksum = KeyValueCommand.ChecksumOf(command.Span),
        };
    }
}
