using System.Buffers;

namespace RaftOrleans.Core;

/// <summary>The data that waits for one receiver. Messages stay objects until their turn, so they share their entries with the log.</summary>
internal sealed class LinkLane(string name)
{
    private readonly LinkedList<Waiting> _waiting = new();

    public string Name => name;

    public long WaitingBytes { get; private set; }

    public long InFlight { get; set; }

    /// <summary>Whether the lane stands in the queue of those that take turns.</summary>
    public bool IsQueued { get; set; }

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>The size of what is next, or of its rest.</summary>
    public int NextSize => _waiting.First!.Value.Left;

    /// <summary>The last message that waits, whole or in part; null if there is none.</summary>
    public Message? Last => _waiting.Last?.Value.Message;

    /// <summary>Whether that message can be dropped, because no piece of it has left.</summary>
    public bool CanDropLast => _waiting.Last?.Value is { Message: not null, Offset: 0 };

    public void Add(Message message, int size) => Add(new Waiting { Message = message, Left = size });

    public void Add(long upload, ReadOnlyMemory<byte> bytes) => Add(new Waiting { Upload = upload, Bytes = bytes, Left = bytes.Length });

    public bool Holds(long upload) => _waiting.Any(waiting => waiting.Upload == upload);

    public void DropLast() => Remove(_waiting.Last!);

    public void Withdraw(long upload)
    {
        for (LinkedListNode<Waiting>? node = _waiting.First; node is not null; node = node.Next)
        {
            if (node.Value.Upload == upload)
            {
                Remove(node);
                return;
            }
        }
    }

    /// <summary>Takes the next message if it fits, and otherwise a piece.</summary>
    public (LinkItem Item, int Size) Take(int maxBytes)
    {
        Waiting next = _waiting.First!.Value;
        if (next is { Message: { } message, Offset: 0 })
        {
            if (next.Left <= maxBytes)
            {
                Remove(_waiting.First);
                return (new LinkItem(name, [message]), next.Left);
            }

            ArrayBufferWriter<byte> encoded = new(MessageBatch.EstimateSize([message]));
            MessageBatch.Encode([message], encoded);
            WaitingBytes += encoded.WrittenCount - next.Left;
            (next.Bytes, next.Left) = (encoded.WrittenMemory, encoded.WrittenCount);
        }

        int size = Math.Min(maxBytes, next.Left);
        LinkItem piece = new(name, null, next.Bytes.Slice(next.Offset, size), next.Offset, next.Bytes.Length, next.Upload);
        next.Offset += size;
        next.Left -= size;
        WaitingBytes -= size;
        if (next.Left == 0)
        {
            _waiting.RemoveFirst();
        }

        return (piece, size);
    }

    private void Add(Waiting waiting)
    {
        _waiting.AddLast(waiting);
        WaitingBytes += waiting.Left;
    }

    private void Remove(LinkedListNode<Waiting> node)
    {
        WaitingBytes -= node.Value.Left;
        _waiting.Remove(node);
    }

    private sealed class Waiting
    {
        public Message? Message { get; init; }

        public long Upload { get; init; }

        public ReadOnlyMemory<byte> Bytes { get; set; }

        public int Offset { get; set; }

        public int Left { get; set; }
    }
}
