using System.Buffers;
using System.Buffers.Binary;
using Orleans.Serialization.Cloning;

namespace RaftOrleans.Grains;

/// <summary>
/// Messages from one node to another in one call. Inside a silo the objects travel as they are; between silos
/// <see cref="MessageEnvelopeCodec"/> encodes them.
/// </summary>
/// <param name="messages">One message or more. Must not change any more.</param>
/// <param name="identity">That of the sender's group; see <see cref="GroupRecord.Identity"/>.</param>
[Immutable]
internal sealed class MessageEnvelope(Message[] messages, long identity = 0)
{
    /// <summary>The messages, in the order in which they were sent.</summary>
    public Message[] Messages { get; } = messages;

    public long Identity { get; } = identity;
}

/// <summary>Encodes messages between silos in the node's own binary format, so that Consensus needs no reference to Orleans.</summary>
[RegisterSerializer]
internal sealed class MessageEnvelopeCodec : BlockCodec<MessageEnvelope>
{
    protected override ReadOnlyMemory<byte> Encode(MessageEnvelope value)
    {
        ArrayBufferWriter<byte> buffer = new(sizeof(long) + MessageBatch.EstimateSize(value.Messages));
        BinaryPrimitives.WriteInt64LittleEndian(buffer.GetSpan(sizeof(long)), value.Identity);
        buffer.Advance(sizeof(long));
        MessageBatch.Encode(value.Messages, buffer);
        return buffer.WrittenMemory;
    }

    protected override MessageEnvelope Decode(byte[] bytes) => new(MessageBatch.Decode(bytes.AsMemory(sizeof(long))), BinaryPrimitives.ReadInt64LittleEndian(bytes));
}

/// <summary>Messages never change, so inside a silo they are not copied.</summary>
[RegisterCopier]
internal sealed class MessageEnvelopeCopier : ShallowCopier<MessageEnvelope>;
