using System.Buffers;
using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus.Tests.StateMachines.Documents;

/// <summary>A document and its log entry share their bytes. These tests change an entry, which nothing else may do, to see whether they do.</summary>
public class DocumentMemoryTests
{
    private readonly DocumentStore _store = new();
    private readonly ReplicatedState _state;

    public DocumentMemoryTests()
    {
        _state = new ReplicatedState(_store, SafetyRules.Standard);
        _state.Apply(new LogEntry(1, 1, default, EntryKind.OpenSession, SessionOptions.Default.Encode()));
    }

    [Fact]
    public void On_a_leader_a_document_keeps_the_buffer_of_its_entry() => Assert.True(IsShared(Entry(2, 1_000)));

    [Fact]
    public void On_a_follower_a_document_keeps_the_buffer_of_its_entry_and_not_the_whole_message()
    {
        ArrayBufferWriter<byte> message = new();
        EntryCodec.EncodeRun([Entry(2, 1_000), Entry(3, 1_000), Entry(4, 10)], message);
        byte[] bytes = message.WrittenSpan.ToArray();

        LogEntry[] entries = EntryCodec.DecodeRun(bytes);

        Assert.Equal([false, false, true], entries.Select(entry => entry.Command.Span.Overlaps(bytes)));
        Assert.Equal([true, true, false], entries.Select(IsShared));
    }

    [Fact]
    public void The_buffer_of_a_caller_is_never_kept()
    {
        Assert.False(IsShared(new LogEntry(2, 1, default, EntryKind.Command, Write(2, 1_000))));
    }

    [Fact]
    public void Shared_and_copied_documents_give_the_same_snapshot()
    {
        DocumentStore copying = new();
        foreach ((int index, int bytes) in new[] { (2, 1_000), (3, 0), (4, 5_000) })
        {
            _state.Apply(Entry(index, bytes));
            copying.Apply(index, Write(index, bytes));
        }

        Assert.Equal(SnapshotOf(copying), SnapshotOf(_store));
    }

    private static ReadOnlyMemory<byte> Write(long index, int bytes) => DocumentCommand.Write($"state/{index}", 0, Enumerable.Repeat((byte)index, bytes).ToArray());

    private static LogEntry Entry(long index, int bytes) =>
        new(index, 1, default, EntryKind.SessionCommand, new SessionCommand(1, index, index, Write(index, bytes)).Encode());

    private static byte[] SnapshotOf(DocumentStore store)
    {
        using MemoryStream snapshot = new();
        store.WriteSnapshot(snapshot);
        return snapshot.ToArray();
    }

    private bool IsShared(LogEntry entry)
    {
        _state.Apply(entry);
        MemoryMarshal.AsMemory(entry.Command).Span[^1] = 0;
        return Assert.Single(DocumentAnswer.Read(_store.Query(DocumentCommand.Read($"state/{entry.Index}"))).Documents).Content.Span[^1] == 0;
    }
}
