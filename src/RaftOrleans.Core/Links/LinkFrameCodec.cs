using System.Buffers;
using System.Text;

namespace RaftOrleans.Core;

/// <summary>The bytes of a <see cref="LinkFrame"/>.</summary>
internal static class LinkFrameCodec
{
    /// <summary>More than the numbers of a frame or of an item take.</summary>
    private const int Overhead = 48;

    /// <summary>A size in bytes that the encoded frame does not exceed.</summary>
    public static int EstimateSize(LinkFrame frame) => Overhead + frame.Items.Sum(static item =>
        Overhead + Encoding.UTF8.GetMaxByteCount(item.Lane.Length) + (item.Messages is { } messages ? MessageBatch.EstimateSize(messages) : item.Bytes.Length));

    public static void Encode(LinkFrame frame, IBufferWriter<byte> output) => Codec.Encode(frame, Write, output);

    /// <param name="bytes">The frame keeps slices of them.</param>
    /// <exception cref="CodecException">The bytes are malformed.</exception>
    public static LinkFrame Decode(ReadOnlyMemory<byte> bytes) => Codec.Decode(bytes, Read);

    /// <param name="bytes">The frame keeps none of them.</param>
    /// <exception cref="CodecException">The bytes are malformed.</exception>
    public static LinkFrame DecodeBorrowed(ReadOnlySequence<byte> bytes) => Codec.DecodeBorrowed(bytes, Read);

    private static void Write(ref CodecWriter writer, LinkFrame frame)
    {
        writer.Unsigned(frame.Number);
        writer.Unsigned(frame.Received);
        writer.Flag(frame.WantsAnswer);
        writer.Unsigned(frame.Items.Length);
        foreach (LinkItem item in frame.Items)
        {
            writer.Text(item.Lane);
            writer.Flag(item.Messages is not null);
            if (item.Messages is { } messages)
            {
                MessageBatch.Write(ref writer, messages);
            }
            else
            {
                writer.Counted(item.Bytes.Span);
                writer.Unsigned(item.Offset);
                writer.Unsigned(item.Total);
                writer.Unsigned(item.Upload);
            }
        }
    }

    private static LinkFrame Read(ref CodecReader reader)
    {
        (long number, long received) = (reader.Unsigned("the frame's number"), reader.Unsigned("the acknowledged number"));
        bool wantsAnswer = reader.Flag("whether an answer is wanted");
        LinkItem[] items = new LinkItem[reader.Count("the number of items", int.MaxValue, minSize: 3)];
        for (int i = 0; i < items.Length; i++)
        {
            string lane = reader.Text("a lane");
            items[i] = reader.Flag("whether messages follow") ? new LinkItem(lane, MessageBatch.Read(ref reader)) : ReadPiece(ref reader, lane);
        }

        return new LinkFrame(number, received, wantsAnswer, items);
    }

    private static LinkItem ReadPiece(ref CodecReader reader, string lane)
    {
        ReadOnlyMemory<byte> bytes = reader.Counted("a piece");
        int offset = (int)reader.Unsigned("the piece's offset", 0, Array.MaxLength - bytes.Length);
        int total = (int)reader.Unsigned("the length of the whole", offset + bytes.Length, Array.MaxLength);
        return new LinkItem(lane, null, bytes, offset, total, reader.Unsigned("the upload's number"));
    }
}
