namespace RaftOrleans.Consensus;

/// <summary>The command that sets the quota of a <see cref="DocumentStore"/>. The store keeps these bytes as they are.</summary>
internal static class DocumentQuota
{
    /// <summary>Follows the kinds of <see cref="DocumentChange"/>.</summary>
    private const byte Kind = 3;

    public static bool IsOne(ReadOnlyMemory<byte> command) => command.Span is [CodecLimits.Version, Kind, ..];

    public static ReadOnlyMemory<byte> Encode(LoggedQuota quota) => Codec.Encode(quota, static (ref CodecWriter writer, LoggedQuota quota) =>
    {
        writer.Byte(Kind);
        writer.Unsigned(quota.Bytes);
        writer.Unsigned(quota.Setter);
    });

    /// <exception cref="CodecException">The command is malformed.</exception>
    public static LoggedQuota Decode(ReadOnlyMemory<byte> command) => Codec.Decode(command, static (ref CodecReader reader) =>
    {
        _ = reader.Byte("the kind of the command");
        return new LoggedQuota(reader.Unsigned("the quota", 1), (int)reader.Unsigned("the node that sets the quota", 0, int.MaxValue));
    });
}
