namespace RaftOrleans.Core;

/// <summary>
/// Puts the data of a link back in order and joins its pieces. Two silos may have several connections, so frames can overtake each other,
/// and a connection that breaks loses some.
/// </summary>
internal sealed class LinkReceiver
{
    /// <summary>Ticks after which a missing frame counts as lost. Raft then sends its data again.</summary>
    public const int MaxTicksMissing = 5;

    private readonly SortedDictionary<long, LinkFrame> _early = [];
    private readonly Dictionary<string, (byte[] Bytes, int Length, long Upload)> _parts = new(StringComparer.Ordinal);
    private long _highest;
    private int _ticksMissing;

    /// <summary>All frames up to this number have arrived or count as lost.</summary>
    public long Received { get; private set; }

    public bool IsMissingFrames => _highest > Received;

    /// <param name="arrived">Gets whole messages and whole uploads.</param>
    public void Receive(LinkFrame frame, List<LinkItem> arrived)
    {
        _highest = Math.Max(_highest, frame.Number);
        bool hasData = frame.HasData;
        if (frame.Number > Received + (hasData ? 1 : 0))
        {
            // Only data waits for the missing frames.
            arrived.AddRange(Select(frame, isData: false).Select(static item => item with { Messages = [.. item.Messages!.Select(LinkMessages.Overtaking)] }));
            if (hasData)
            {
                _early[frame.Number] = frame with { Items = [.. Select(frame, isData: true)] };
            }
        }
        else if (hasData && frame.Number <= Received)
        {
            // It was given up. Its pieces could be mistaken for those of a later message.
            arrived.AddRange(frame.Items.Where(static item => item.Messages is not null));
        }
        else
        {
            Take(frame, arrived);
            while (_early.Count > 0 && _early.Remove(Received + 1, out LinkFrame? next))
            {
                Take(next, arrived);
            }
        }
    }

    /// <returns>Whether it has given up missing frames.</returns>
    public bool Tick(List<LinkItem> arrived)
    {
        _ticksMissing = IsMissingFrames ? _ticksMissing + 1 : 0;
        if (_ticksMissing <= MaxTicksMissing)
        {
            return false;
        }

        foreach (LinkFrame frame in _early.Values)
        {
            SkipTo(frame.Number - 1);
            Take(frame, arrived);
        }

        _early.Clear();
        SkipTo(_highest);
        _ticksMissing = 0;
        return true;
    }

    private static IEnumerable<LinkItem> Select(LinkFrame frame, bool isData) => frame.Items
        .Select(item => item with { Messages = item.Messages?.Where(message => LinkMessages.IsData(message) == isData).ToArray() })
        .Where(item => item.Messages is null ? isData : item.Messages.Length > 0);

    private void SkipTo(long number)
    {
        if (number > Received)
        {
            Received = number;
            _parts.Clear();
        }
    }

    private void Take(LinkFrame frame, List<LinkItem> arrived)
    {
        if (frame.Number > Received)
        {
            (Received, _ticksMissing) = (frame.Number, 0);
        }

        foreach (LinkItem item in frame.Items)
        {
            if (item.Messages is not null)
            {
                arrived.Add(item);
            }
            else if (Join(item) is { } whole)
            {
                arrived.Add(item.Upload == 0 ? new LinkItem(item.Lane, MessageBatch.Decode(whole)) : item with { Bytes = whole, Offset = 0 });
            }
        }
    }

    /// <returns>The whole after its last piece; otherwise null.</returns>
    private ReadOnlyMemory<byte>? Join(LinkItem piece)
    {
        bool hasBegun = _parts.Remove(piece.Lane, out (byte[] Bytes, int Length, long Upload) part);
        if (piece.Offset == 0)
        {
            if (piece.IsLastPiece)
            {
                return piece.Bytes;
            }

            part = (GC.AllocateUninitializedArray<byte>(piece.Total), 0, piece.Upload);
        }
        else if (!hasBegun || (part.Length, part.Bytes.Length, part.Upload) != (piece.Offset, piece.Total, piece.Upload))
        {
            return null;
        }

        piece.Bytes.CopyTo(part.Bytes.AsMemory(part.Length));
        if (piece.IsLastPiece)
        {
            return new ReadOnlyMemory<byte>(part.Bytes);
        }

        _parts[piece.Lane] = part with { Length = part.Length + piece.Bytes.Length };
        return null;
    }
}
