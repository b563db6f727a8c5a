using System.Buffers;
using FsCheck;
using FsCheck.Fluent;

namespace RaftOrleans.Consensus.Tests.Codec;

public class MessageBatchTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public void Messages_are_decoded_in_order() =>
        Prop.ForAll(Gen.ArrayOf(CodecGenerators.Message).ToArbitrary(), static messages =>
        {
            byte[] bytes = Encode(messages);
            Assert.Equal(messages.Select(Fields.Of), MessageBatch.Decode(bytes).Select(Fields.Of));
            Assert.InRange(bytes.Length, 1, MessageBatch.EstimateSize(messages));
        }).Check(Quiet.Config);

    [Fact]
    public void An_empty_batch_is_valid() => Assert.Empty(MessageBatch.Decode(Encode([])));

    [Fact]
    public void Too_many_messages_are_rejected()
    {
        Message[] messages = new Message[CodecLimits.MaxMessagesPerBatch + 1];
        Array.Fill(messages, Samples.RequestVote);
        ArgumentException error = Assert.Throws<ArgumentException>(() => Encode(messages));
        Assert.Contains("65537 messages", error.Message, StringComparison.Ordinal);
        Assert.Equal(CodecLimits.MaxMessagesPerBatch, MessageBatch.Decode(Encode(messages[1..])).Length);
    }

    [Fact]
    public void One_invalid_message_rejects_the_batch_and_nothing_is_written()
    {
        ArrayBufferWriter<byte> output = new();
        Message bad = new ReadIndexRequest(NodeId.Of(1), NodeId.Of(2), -1, 0);
        Assert.Throws<ArgumentException>(() => MessageBatch.Encode([Samples.RequestVote, bad], output));
        Assert.Equal(0, output.WrittenCount);
    }

    internal static byte[] Encode(Message[] messages)
    {
        ArrayBufferWriter<byte> output = new();
        MessageBatch.Encode(messages.AsSpan(), output);
        return output.WrittenSpan.ToArray();
    }
}
