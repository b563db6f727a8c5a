using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public sealed class BorrowedFrameTests
{
    [Theory]
    [InlineData(10, true)]
    [InlineData(1_000, true)]
    [InlineData(100_000, false)]
    public async Task A_frame_keeps_nothing_of_the_buffer_in_which_it_has_arrived(int bytes, bool isInOnePiece)
    {
        byte[] data = [.. Enumerable.Range(0, bytes).Select(static number => (byte)((number % 255) + 1))];
        (NodeId leader, NodeId follower) = (NodeId.Of(1), NodeId.Of(2));
        LogEntry[] entries = [new(1, 1, TimeSpan.Zero, EntryKind.Command, data)];
        AppendEntries append = new(leader, follower, 1, leader, LogPosition.Start, entries, 0, 0);
        LinkFrame sent = new(1, 0, WantsAnswer: false, [new LinkItem("grüße", [append]), new LinkItem("call", null, data, 0, bytes, 7)]);
        Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        LinkFrameCodec.Encode(sent, pipe.Writer);
        await pipe.Writer.FlushAsync();
        ReadOnlySequence<byte> input = (await pipe.Reader.ReadAsync()).Buffer;

        LinkFrame frame = LinkFrameCodec.DecodeBorrowed(input);
        foreach (ReadOnlyMemory<byte> segment in input)
        {
            MemoryMarshal.AsMemory(segment).Span.Clear();
        }

        using IMemoryOwner<byte> reused = MemoryPool<byte>.Shared.Rent((int)input.Length);
        reused.Memory.Span.Clear();

        Assert.Equal(isInOnePiece, input.IsSingleSegment);
        Assert.Equal("grüße", frame.Items[0].Lane);
        Assert.Equal(data, Assert.IsType<AppendEntries>(Assert.Single(frame.Items[0].Messages!)).Entries.Span[0].Command.ToArray());
        Assert.Equal(data, frame.Items[1].Bytes.ToArray());
    }
}
