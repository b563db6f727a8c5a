namespace RaftOrleans.Grains;

/// <summary>Writes the command of a request as bytes. <see cref="LabTypeCodec"/> would make it a third larger.</summary>
[RegisterSerializer]
internal sealed class SessionCommandCodec : BlockCodec<SessionCommandRequest>
{
    protected override ReadOnlyMemory<byte> Encode(SessionCommandRequest value) => Codec.Encode(value, Write, SessionCommand.MaxOverhead + value.Command.Length);

    protected override SessionCommandRequest Decode(byte[] bytes) => Codec.Decode(bytes, static (ref reader) => new SessionCommandRequest(
        reader.Signed("the session"), reader.Signed("the number"), reader.Signed("the first outstanding number"), reader.Slice(reader.Remaining, "the command")));

    private static void Write(ref CodecWriter writer, SessionCommandRequest request)
    {
        writer.Signed(request.Session);
        writer.Signed(request.Sequence);
        writer.Signed(request.FirstOutstanding);
        writer.Bytes(request.Command.Span);
    }
}
