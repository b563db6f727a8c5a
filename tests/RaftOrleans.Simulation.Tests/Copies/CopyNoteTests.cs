using System.Buffers;
using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests.Copies;

public class CopyNoteTests
{
    private static readonly AppendEntries Heartbeat = new(NodeId.Of(1), NodeId.Of(2), 1, NodeId.Of(1), default, default, 0, 0)
    {
        Note = new CopyNote
        {
            Asked = [7, 9],
            Digests = [new CopyDigest(7, ulong.MaxValue, -1, 5, [new CopyPart("Größe", ulong.MaxValue - 1)])],
            Finding = new CopyFinding(7, 3, [new NodeId(2, 1)], true, "differs") { IsOfAnswers = true },
            Order = CopyOrder.StopAndBeReplaced,
        },
    };

    [Fact]
    public void A_note_travels_with_its_message_in_a_batch()
    {
        Message[] sent = [Heartbeat, new TimeoutNow(NodeId.Of(1), NodeId.Of(2), 1)];
        ArrayBufferWriter<byte> bytes = new();
        MessageBatch.Encode(sent, bytes);

        Message[] received = MessageBatch.Decode(bytes.WrittenMemory);

        Assert.InRange(bytes.WrittenCount, 1, MessageBatch.EstimateSize(sent));
        Assert.Equal(sent.Select(static message => message.ToString()), received.Select(static message => message.ToString()));
        Assert.Equal(CopyNoteCodec.Wrap(Heartbeat).Data.ToArray(), CopyNoteCodec.Wrap(received[0]).Data.ToArray());
        Assert.Equal(Heartbeat.Note!.Digests[0].Parts[0], received[0].Note!.Digests[0].Parts[0]);
        Assert.Null(received[1].Note);
    }

    [Fact]
    public void A_node_that_knows_no_notes_reads_one_as_a_message_for_another_node()
    {
        ArrayBufferWriter<byte> bytes = new();
        MessageCodec.Encode(CopyNoteCodec.Wrap(Heartbeat), bytes);
        Membership members = Membership.Of(NodeId.Of(1), NodeId.Of(2));
        RaftNode node = new(NodeId.Of(2), members, RaftOptions.Default, PersistentState.Empty, new KeyValueStore(), 1, default) { IsTracing = true };
        NodeOutput output = new();

        node.Receive(MessageCodec.Decode(bytes.WrittenMemory), default);
        node.Collect(output);

        Assert.Equal(TraceKind.MessageIgnored, Assert.Single(output.Trace).Kind);
        Assert.Empty(output.Messages);
    }

    [Fact]
    public void A_hash_depends_on_every_byte_and_not_on_how_the_bytes_are_split()
    {
        byte[] bytes = [.. Enumerable.Range(0, 37).Select(static value => (byte)value)];

        Assert.Single(Enumerable.Range(1, bytes.Length).Select(size => HashOf(bytes.Chunk(size))).Distinct());
        Assert.Distinct(Enumerable.Range(-1, bytes.Length + 1).Select(wrong => HashOf([[.. bytes.Select(value => value == wrong ? (byte)255 : value)]])));

        static ulong HashOf(IEnumerable<byte[]> pieces) => StateDigests.Of(output => pieces.ToList().ForEach(piece => output.Write(piece))).Parts[0].Hash;
    }
}
