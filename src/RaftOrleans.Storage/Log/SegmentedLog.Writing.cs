namespace RaftOrleans.Storage;

/// <content>Frames, and the files they go to.</content>
internal sealed partial class SegmentedLog
{
    private const string NextName = "next.tmp";
    private const int FillStep = 256 << 10;
    private const int StartFrameSize = FrameHeader.Size + SegmentStart.Size;

    /// <summary>From this mean size of frames on, in bytes, writing a file twice costs more than the file system's records do.</summary>
    private const int LargeFrames = 64 << 10;

    private static readonly byte[] Zeros = new byte[FillStep];

    private bool HasLargeFrames => _changeFrames > 0 && _offset / _changeFrames >= LargeFrames;

    /// <summary>Fills the next file with zeros, twice as far as the current one is used. Called when no write waits.</summary>
    public void Prepare()
    {
        long target = Math.Min(_options.SegmentBytes, 2 * _offset);
        if (!HasLargeFrames && target - _nextLength >= Math.Min(FillStep, _options.SegmentBytes - _nextLength) && _nextLength < _options.SegmentBytes)
        {
            try
            {
                FillNext(target);
            }
            catch (IOException)
            {
                // There is time: the next write that needs the file tries again.
                DiscardNext();
            }
        }
    }

    /// <summary>Continues after the last complete frame, in a new file.</summary>
    private void Resume()
    {
        _firstSegment = Recovery.FirstSegment;
        _sequence = Recovery.LastSequence;
        foreach ((int number, long length) in Recovery.Segments)
        {
            _closed[number] = length;
        }

        long previousLength = 0;
        if (Recovery.Segments is [.., var (last, whole)])
        {
            // All of it counts from now on. Only then may the parts be deleted that it declares obsolete.
            WriteAnew(last, Recovery.LastFile, Recovery.LastFileMade);
            previousLength = whole;
            _segment = last;
        }

        _durable = _sequence;
        CleanUp();
        Begin(previousLength, 0);
        Sync();
        foreach (int number in Recovery.Untrimmed.Append(_segment - 1).Where(_closed.ContainsKey).Distinct())
        {
            _files.Truncate(SegmentStart.NameOf(number), _closed[number]);
        }

        Recovery.Forget();
        WriteEnd();
        _hasBegun = true;
    }

    /// <summary>Stores how far the log goes, in case its last file is missing at the next opening. Everything must be durable.</summary>
    private void WriteEnd()
    {
        _end = Math.Max(_end, _lastChange == 0 ? _sequence : _lastChange);
        LogEnd.Write(_files, _log, _segment, _end);
    }

    /// <summary>
    /// Writes the frames of a file to a new one, which replaces it. What the old file shows may not be on the disk: the operating system
    /// keeps in memory what it could not write, and reports success when it is asked to synchronise that again.
    /// </summary>
    private void WriteAnew(int number, ReadOnlyMemory<byte> frames, long made)
    {
        // The disk may have no other room.
        Array.ForEach([NextName, .. _files.List().Where(SnapshotFile.IsTemporary)], _files.Delete);
        _files.Replace(SegmentStart.NameOf(number), NextName, file =>
        {
            file.Write(0, frames.Span);
            if (made > frames.Length)
            {
                // The last file keeps its original length until the next one exists.
                file.Write(made - 1, Zeros.AsSpan(0, 1));
            }
        });
    }

    /// <summary>Deletes what an earlier process has left unfinished.</summary>
    private void CleanUp()
    {
        HashSet<long> snapshots = [.. _streams.Values.Select(stream => stream.Head.Snapshot?.Number).OfType<long>()];
        int last = Recovery.Segments is [.., var (number, _)] ? number : 0;
        IReadOnlyList<string> names = _files.List();

        // No crash loses a snapshot that counts. Another one may then be its successor, and the last copy.
        bool hasAll = snapshots.IsSubsetOf(names.Select(SnapshotFile.NumberOf).OfType<long>());
        foreach (string name in names)
        {
            LastSnapshot = Math.Max(LastSnapshot, SnapshotFile.NumberOf(name) ?? 0);
            if (name is NextName or SyncProbe.Name or LogEnd.TemporaryName || SnapshotFile.IsTemporary(name)
                || (SegmentStart.NumberOf(name) is { } segment && (segment < _firstSegment || segment > last))
                || (hasAll && SnapshotFile.NumberOf(name) is { } snapshot && !snapshots.Contains(snapshot) && !IsOfOtherLog(name)))
            {
                _files.Delete(name);
            }
        }
    }

    private bool IsOfOtherLog(string snapshot) => CopyLabel.Read(snapshot, _files.OpenRead) is { } label && label.Log != _log;

    private void WriteChanges()
    {
        if (_offset + _frame.Size > _length)
        {
            Roll(_frame.Size);
        }

        Write(_frame, LogFrameKind.Changes);
        _lastChange = _sequence;
        _changeFrames++;
        _abandoned.AddRange(_stagedAbandoned);
        _stagedAbandoned.Clear();
    }

    private void Write(FrameWriter frame, LogFrameKind kind)
    {
        ReadOnlySpan<byte> bytes = frame.Complete(kind, _sequence + 1, _durable, _firstSegment);
        _file.Write(_offset, bytes);
        _sequence++;
        _lastOffset = _offset;
        _offset += bytes.Length;
        _vouched = _durable;
    }

    /// <summary>Closes the current file, which makes it durable, and starts the next one with room for a frame of this size.</summary>
    private void Roll(int frame)
    {
        (int closed, long length) = (_segment, _offset);
        CloseAndBegin(frame);

        try
        {
            // Only now, because the last file must keep its original length: a shorter one was cut, or is not the last.
            _files.Truncate(SegmentStart.NameOf(closed), length);
        }
        catch (FileNotFoundException)
        {
            // The file was deleted. A failure would drop the data in memory, from which LogVerifier writes it again.
        }

        _hasBegun = true;
    }

    private void CloseAndBegin(int frame)
    {
        Sync();
        _file.Dispose();
        _closed[_segment] = _offset;
        Begin(_offset, frame);
    }

    private void Begin(long previousLength, int frame)
    {
        // No file grows: a large frame gets a file with room for it and for the mark that declares it durable.
        long length = Math.Max(_options.SegmentBytes, StartFrameSize + frame + FrameHeader.Size);
        _segment++;
        try
        {
            TakeNext(length);
        }
        catch (FileNotFoundException)
        {
            // The prepared file was deleted.
            TakeNext(length);
        }

        _files.SyncNames();

        // The file is opened again, so that errors contain its current name.
        _file = _files.Open(SegmentStart.NameOf(_segment));
        (_offset, _changeFrames) = (0, 0);
        new SegmentStart(_log, _segment, previousLength, _length).Write(_small);
        Write(_small, LogFrameKind.Start);
    }

    private void TakeNext(long length)
    {
        FillNext(length);
        _length = _nextLength;
        DiscardNext();
        _files.Rename(NextName, SegmentStart.NameOf(_segment));
    }

    private void DiscardNext()
    {
        _next?.Dispose();
        _next = null;
        _nextLength = 0;
    }

    private void FillNext(long target)
    {
        _next ??= _files.Open(NextName);
        if (_nextLength >= target)
        {
            return;
        }

        // The file needs its whole length in any case. What is skipped reads as zeros.
        _nextLength = HasLargeFrames ? target - 1 : _nextLength;
        while (_nextLength < target)
        {
            int length = (int)Math.Min(FillStep, target - _nextLength);
            _next.Write(_nextLength, Zeros.AsSpan(0, length));
            _nextLength += length;
        }

        _next.Sync();
    }
}
