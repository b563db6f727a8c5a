namespace RaftOrleans.Storage;

/// <content>Doing without a damaged file. All live data of the log is in memory too, so it can be written again.</content>
internal sealed partial class SegmentedLog
{
    /// <summary>The files that count, oldest first.</summary>
    public IEnumerable<SegmentFile> Segments => _closed.Where(closed => closed.Key >= _firstSegment)
        .Select(static closed => new SegmentFile(closed.Key, closed.Value, closed.Value))
        .Append(new SegmentFile(_segment, _offset, _length));

    /// <summary>The file, position and number of the last frame.</summary>
    public (string File, long Offset, long Sequence) LastFrame => (SegmentStart.NameOf(_segment), _lastOffset, _sequence);

    /// <summary>About how many bytes a repair writes at most, with the files that it begins.</summary>
    public long BytesToRepair => _streams.Values.Sum(static stream => stream.LiveBytes) + (2L * _options.SegmentBytes);

    /// <summary>Takes a step towards a log that begins after a file. Other writes may come between the steps.</summary>
    /// <returns>Whether the file counts no more after the next <see cref="Commit"/>.</returns>
    public bool Retire(int number)
    {
        if (number == _segment)
        {
            // The file is not trimmed, because it may be missing. The prepared one may have been replaced too.
            DiscardNext();
            CloseAndBegin(frame: 0);
        }

        if (FirstNeeded <= number)
        {
            RewriteOldest();
        }

        _hasBegun = true;
        return FirstNeeded > number;
    }

    /// <summary>Writes an empty frame, if the file has room for one.</summary>
    public bool TryMark()
    {
        bool hasRoom = _offset + FrameHeader.Size <= _length;
        if (hasRoom)
        {
            Write(_small, LogFrameKind.Mark);
        }

        return hasRoom;
    }

    /// <summary>Writes <see cref="LogEnd"/> again if it cannot be read. Returns whether it did.</summary>
    public bool RepairEnd()
    {
        if (LogEnd.Read(_files) is not null)
        {
            return false;
        }

        Sync();
        WriteEnd();
        return true;
    }
}
