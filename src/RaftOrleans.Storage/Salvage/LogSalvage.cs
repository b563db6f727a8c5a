namespace RaftOrleans.Storage;

/// <summary>Reads every intact frame of a damaged log. Frames are numbered, so a jump shows where some are lost.</summary>
internal sealed class LogSalvage(Func<string, Stream> open, List<string> damages)
{
    private long _sequence;
    private int _firstNeeded = 1;

    /// <summary>Whether frames are missing before the first one depends on which files still count.</summary>
    private (int Segment, bool IsStart)? _firstFrame;
    private (string File, long Offset) _end;
    private int _gaps;

    public Guid? Log { get; private set; }

    /// <summary>The first read error, or null. Those bytes may be readable at another time.</summary>
    public string? ReadFailure { get; private set; }

    public long LastFrame => _sequence;

    public SortedDictionary<string, SalvagedStream> Streams { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether frames are lost, and with them perhaps whole streams.</summary>
    public bool HasGaps => _gaps > 0 || LacksStart;

    private bool LacksStart => _firstFrame is not var (segment, isStart) || segment > _firstNeeded || (segment == _firstNeeded && !isStart);

    /// <summary>Whether frames are lost after the last known change of a stream.</summary>
    public bool MayHaveChanged(SalvagedStream stream) => stream.Gaps < _gaps;

    /// <param name="paths">All files of the directory.</param>
    public void Read(string directory, IReadOnlyList<string> paths)
    {
        (Guid? ended, long reached) = paths.Where(static path => Path.GetFileName(path) == LogEnd.Name).Select(ReadEnd).FirstOrDefault();
        bool endsWell = true;
        foreach (string path in paths.Where(static path => NumberOf(path) is not null).OrderBy(NumberOf))
        {
            endsWell = ReadSegment(path);
        }

        Log ??= ended;
        if (LacksStart)
        {
            damages.Add($"{Path.Combine(directory, SegmentStart.NameOf(_firstNeeded))} is missing, or its beginning is damaged");
        }

        if (_firstFrame is not null && (!endsWell || _sequence < reached))
        {
            NoteGap("the rest of the log is missing or cannot be read");
        }
    }

    private static int? NumberOf(string path) => SegmentStart.NumberOf(Path.GetFileName(path));

    /// <summary>A lost frame may have removed the disk. Its openings, its term and its log base never go back.</summary>
    private static bool IsNewDisk(StreamHead before, StreamHead now) => now.Owner != before.Owner
        || Coverage.Of(CopyHistory.AllOf(now.Life), new CopyMark(before.Life)) == Cover.No
        || now.Incarnation < before.Incarnation || now.HardState.Term < before.HardState.Term || now.LogBase.Index < before.LogBase.Index;

    private byte[] ReadAll(ReadableFile file)
    {
        byte[] bytes = file.Read(0, (int)Math.Min(file.Length, Array.MaxLength));
        damages.AddRange(file.Failure is null ? [] : [file.Failure]);
        ReadFailure ??= file.Failure;
        return bytes;
    }

    private (Guid? Log, long Frame) ReadEnd(string path)
    {
        using ReadableFile file = new(path, open);
        return SegmentStart.Find(ReadAll(file), path, out FrameHeader header) is { } end ? (end.Log, header.Sequence) : (null, 0);
    }

    /// <returns>Whether it looks like the last file: it has its original length, and only zeros follow its frames.</returns>
    private bool ReadSegment(string path)
    {
        using ReadableFile file = new(path, open);
        (byte[] bytes, int number, int end) = (ReadAll(file), NumberOf(path)!.Value, 0);
        SegmentStart? start = SegmentStart.Find(bytes, path, out _);
        Log ??= start?.Log;
        if (start is { } own && (own.Log, own.Number) != (Log, number))
        {
            damages.Add($"{path} is not used, because it belongs to another log or had another name");
            return false;
        }

        for (long offset = 0; offset < bytes.Length;)
        {
            ReadOnlyMemory<byte> rest = bytes.AsMemory((int)offset);
            bool hasHeader = FrameHeader.TryRead(rest.Span, out FrameHeader header);
            if (hasHeader && header.Sequence > _sequence && header.IsWhole(rest.Span))
            {
                bool isSecond = end == 0 && offset == FrameHeader.Size + SegmentStart.Size;
                if (isSecond && _firstFrame is not null && header.Sequence == _sequence + 2)
                {
                    // Only the start of the file is lost, which has no changes.
                    damages.Add(StorageDamagedException.At(path, 0, "its first frame cannot be read").Message);
                    _sequence++;
                }

                ReadFrame(header, rest.Slice(FrameHeader.Size, header.Length), number);
                end = (int)(offset + header.FrameSize);
                _end = (path, end);
            }

            offset += hasHeader ? header.FrameSize : FrameHeader.Alignment;
        }

        return bytes.Length >= start?.Length && !bytes.AsSpan(end).ContainsAnyExcept((byte)0) && !file.HasFailed(end, FrameHeader.Size);
    }

    private void ReadFrame(FrameHeader header, ReadOnlyMemory<byte> content, int segment)
    {
        if (_firstFrame is not null && header.Sequence != _sequence + 1)
        {
            NoteGap($"{header.Sequence - _sequence - 1} frame(s) are missing or cannot be read");
        }

        _firstFrame ??= (segment, header.Kind == LogFrameKind.Start);
        (_sequence, _firstNeeded) = (header.Sequence, Math.Max(_firstNeeded, header.FirstSegment));
        try
        {
            foreach (StreamChange change in header.Kind == LogFrameKind.Start ? [] : StreamChangeCodec.ReadAll(content))
            {
                Apply(change);
            }
        }
        catch (Exception error) when (error is CodecException or ArgumentException)
        {
            NoteGap($"this version cannot use a frame: {MachineFailures.ReasonOf(error)}");
        }
    }

    private void Apply(StreamChange change)
    {
        if (change.IsRemoval)
        {
            Streams.Remove(change.Stream);
            return;
        }

        if (!Streams.TryGetValue(change.Stream, out SalvagedStream? stream) || change.IsWhole || IsNewDisk(stream.Head, change.Head))
        {
            Streams[change.Stream] = stream = new SalvagedStream();
        }

        if (stream.Pieces.Count == 0 || MayHaveChanged(stream))
        {
            stream.Pieces.Add(new StreamState(change.Stream));
        }

        // The entries that a snapshot has replaced stay, because the snapshot may be damaged.
        stream.Pieces[^1].Apply(change with { Head = change.Head with { LogBase = default } }, segment: 0);
        (stream.Head, stream.Gaps) = (change.Head, _gaps);
    }

    private void NoteGap(string reason)
    {
        _gaps++;
        damages.Add(StorageDamagedException.At(_end.File, _end.Offset, reason).Message);
    }
}

/// <summary>A stream of a damaged log.</summary>
internal sealed class SalvagedStream
{
    /// <summary>Its entries. A new piece begins after each gap in the log.</summary>
    public List<StreamState> Pieces { get; } = [];

    /// <summary>Each change carries the whole head, so no earlier gap affects it.</summary>
    public StreamHead Head { get; set; }

    /// <summary>The number of gaps before its last change.</summary>
    public int Gaps { get; set; }
}
