namespace RaftOrleans.Storage;

/// <summary>Reads a log from its files. It skips what a crash may have left at the end; other damage is an error.</summary>
/// <remarks>
/// Only frames written after the last synchronisation can be torn. So an unreadable frame is the end of the log, unless a later frame says
/// that it was durable, or there is a later file, which is begun only when all files before are durable. The last file keeps its original
/// length, which reveals a copy that was cut short, and <see cref="LogEnd"/> says how far the log went when it was last opened or closed.
/// </remarks>
internal sealed class LogRecovery
{
    private readonly IStorageFiles _files;
    private readonly SortedDictionary<string, StreamState> _streams = new(StringComparer.Ordinal);
    private readonly List<(int Number, long Length)> _lengths = [];
    private readonly List<int> _untrimmed = [];
    private Guid? _log;

    /// <summary>The original length of the file that is read; 0 if unknown.</summary>
    private long _made;

    private LogRecovery(IStorageFiles files) => _files = files;

    public IReadOnlyDictionary<string, StreamState> Streams => _streams;

    public Guid? Log => _log;

    /// <summary>The number of the last complete frame; 0 for none.</summary>
    public long LastSequence { get; private set; }

    /// <summary>The number of the first file that counts; earlier ones are left over.</summary>
    public int FirstSegment { get; private set; } = 1;

    /// <summary>Number and length of each file that counts. The last one may have more bytes, which do not count.</summary>
    public IReadOnlyList<(int Number, long Length)> Segments => _lengths;

    /// <summary>The files that count and are longer than their frames.</summary>
    public IReadOnlyList<int> Untrimmed => _untrimmed;

    /// <summary>The frames of the last file that counts.</summary>
    public ReadOnlyMemory<byte> LastFile { get; private set; }

    /// <summary>The original length of the last file that counts; 0 if unknown.</summary>
    public long LastFileMade { get; private set; }

    public long Frames { get; private set; }

    /// <summary>Bytes at the end that a crash has left of frames that were never durable.</summary>
    public long TornBytes { get; private set; }

    /// <summary>Reads the log.</summary>
    /// <exception cref="StorageDamagedException">It is damaged.</exception>
    public static LogRecovery Run(IStorageFiles files)
    {
        LogRecovery recovery = RunToDamage(files, out StorageDamagedException? damage);
        if (damage is not null)
        {
            throw damage;
        }

        foreach (StreamState stream in recovery._streams.Values)
        {
            recovery.CheckStream(stream);
        }

        return recovery;
    }

    /// <summary>Releases memory that is needed only until the log continues.</summary>
    public void Forget() => LastFile = default;

    /// <summary>Reads the log up to the first damage, only for inspection. Streams may have gaps that later frames would fill.</summary>
    public static LogRecovery RunToDamage(IStorageFiles files, out StorageDamagedException? damage)
    {
        ArgumentNullException.ThrowIfNull(files);
        LogRecovery recovery = new(files);
        damage = null;
        try
        {
            DamagedLog.RequireNoMark(files);
            LogWitnesses witnesses = new(files.List(), StateEngines.StoresIn(files.Path), files.OpenRead);
            List<int> numbers = [.. files.List().Select(SegmentStart.NumberOf).OfType<int>().Order()];
            recovery.FindFirstSegment(numbers);
            numbers.RemoveAll(number => number < recovery.FirstSegment);
            recovery.ReadSegments(numbers);
            recovery.CheckEnd();
            recovery.CheckAge(witnesses);
        }
        catch (StorageDamagedException found)
        {
            damage = found;
        }
        catch (IOException failure) when (StorageDamagedException.IsBadSector(failure))
        {
            damage = new StorageDamagedException($"the log in {files.Path} has an unreadable sector: {failure.Message}", failure);
        }

        return recovery;
    }

    /// <summary>
    /// Finds the first file that counts. Earlier ones may or may not exist, in any combination, so they are ignored. The last file names
    /// the first one, or the file before if the last one was just begun.
    /// </summary>
    private void FindFirstSegment(List<int> numbers)
    {
        foreach (int number in numbers.TakeLast(2))
        {
            ReadOnlyMemory<byte> rest = ReadSegment(number);
            while (FrameHeader.TryRead(rest.Span, out FrameHeader header) && header.IsWhole(rest.Span))
            {
                FirstSegment = Math.Max(FirstSegment, header.FirstSegment);
                rest = rest[(int)header.FrameSize..];
            }
        }
    }

    private void ReadSegments(List<int> numbers)
    {
        // If the end of the log is missing, it is unknown which files count.
        StorageDamagedException? cut = numbers is [.., var newest] ? FindCut(newest) : null;
        if (numbers is [] ? _files.List().Any(name => SnapshotFile.NumberOf(name) is not null) : numbers[0] != FirstSegment)
        {
            throw cut ?? new StorageDamagedException($"{At(FirstSegment)} is missing");
        }

        foreach (int number in numbers)
        {
            if (_lengths is [.., var (previous, _)] && previous != number - 1)
            {
                throw new StorageDamagedException($"{At(number - 1)} is missing");
            }

            bool isLast = number == numbers[^1];
            byte[] bytes = ReadSegment(number);
            _made = 0;
            long length = ReadFrames(number, bytes, isLast);
            if (isLast && cut is not null)
            {
                throw cut;
            }

            if (length > 0)
            {
                _lengths.Add((number, length));
                (LastFile, LastFileMade) = (bytes.AsMemory(0, (int)length), _made);
                if (length < bytes.Length)
                {
                    _untrimmed.Add(number);
                }
            }
            else if (!isLast || _lengths.Count == 0 && number > 1)
            {
                throw Damaged(number, 0, "it is empty");
            }
        }
    }

    /// <summary>Says what is wrong if the newest file is shorter than it was made, or returns null. Only older files are cut.</summary>
    private StorageDamagedException? FindCut(int number)
    {
        ReadOnlySpan<byte> bytes = ReadSegment(number);
        long made = SegmentStart.Find(bytes, At(number), out _)?.Length ?? WriteAheadLogOptions.MinSegmentBytes;
        return bytes.Length < made
            ? Damaged(
                number, bytes.Length, $"it was created with at least {made} bytes. Its end is missing, or {At(number + 1)} is missing")
            : null;
    }

    /// <summary>Checks that the frames from the last closing of the log exist.</summary>
    private void CheckEnd()
    {
        if (LogEnd.Read(_files) is { } end && end.Log == (_log ?? end.Log) && LastSequence < end.Sequence)
        {
            throw _lengths is [.., var (number, length)]
                ? Damaged(number, length, $"the log ends there with frame {LastSequence}, but once reached frame {end.Sequence}")
                : new StorageDamagedException($"{At(end.Segment)} is missing");
        }
    }

    /// <summary>An opening would delete the newer snapshots as leftovers, and their stores with them.</summary>
    private void CheckAge(LogWitnesses witnesses)
    {
        if (witnesses.FindNewer(_log, LastSequence, _streams.Values.Select(static stream => stream.Head)) is { } newer)
        {
            throw new StorageDamagedException($"the log in {_files.Path} is an older copy: {newer} was written after its end");
        }
    }

    /// <summary>Reads the frames of a file and returns where they end.</summary>
    private long ReadFrames(int number, byte[] bytes, bool isLast)
    {
        long offset = 0;
        while (offset < bytes.Length)
        {
            ReadOnlyMemory<byte> rest = bytes.AsMemory((int)offset);
            bool isFirst = LastSequence == 0 && offset == 0;
            if (!FrameHeader.TryRead(rest.Span, out FrameHeader header) || !header.IsWhole(rest.Span)
                || (!isFirst && header.Sequence != LastSequence + 1) || (header.Kind == LogFrameKind.Start) != (offset == 0))
            {
                ThrowIfDamaged(number, offset, bytes, isLast);
                TornBytes = Math.Max(0, rest.Span.LastIndexOfAnyExcept((byte)0) + 1);
                return offset;
            }

            Read(header, rest.Slice(FrameHeader.Size, header.Length), number, offset);
            LastSequence = header.Sequence;
            Frames++;
            offset += header.FrameSize;
        }

        return offset;
    }

    private void Read(FrameHeader header, ReadOnlyMemory<byte> content, int number, long offset)
    {
        switch (header.Kind)
        {
            case LogFrameKind.Start:
                Begin(SegmentStart.Read(content.Span, At(number)), number);
                break;
            case LogFrameKind.Changes:
                ReadChanges(content, number, offset);
                break;
            case LogFrameKind.Mark when content.IsEmpty:
                break;
            default:
                throw Newer(number, offset, $"it is of kind {(int)header.Kind}");
        }
    }

    private void Begin(SegmentStart start, int number)
    {
        _log ??= start.Log;
        _made = start.Length;
        if (start.Log != _log)
        {
            throw Damaged(number, 0, "it belongs to another log");
        }

        if (start.Number != number)
        {
            throw Damaged(number, 0, $"it is file {start.Number} of the log");
        }

        if (_lengths is [.., var (previous, length)] && length != start.PreviousLength)
        {
            throw Damaged(previous, length, $"it should have {start.PreviousLength} bytes");
        }
    }

    private void ReadChanges(ReadOnlyMemory<byte> content, int number, long offset)
    {
        try
        {
            foreach (StreamChange change in StreamChangeCodec.ReadAll(content))
            {
                change.ApplyTo(_streams, number);
            }
        }
        catch (CodecException error)
        {
            // The checksum shows that the frame is as it was written, so a newer program may be able to read it.
            throw Newer(number, offset, MachineFailures.ReasonOf(error));
        }
        catch (ArgumentException error)
        {
            throw Damaged(number, offset, $"the frame cannot be read: {MachineFailures.ReasonOf(error)}");
        }
    }

    /// <summary>Throws if an unreadable frame must have been durable. Otherwise it is the end of the log.</summary>
    private void ThrowIfDamaged(int number, long offset, byte[] bytes, bool isLast)
    {
        if (!isLast && bytes.AsSpan((int)offset).ContainsAnyExcept((byte)0))
        {
            throw Damaged(number, offset, "a frame cannot be read, and the log continues in the next file");
        }

        for (long later = offset + FrameHeader.Alignment; later + FrameHeader.Size <= bytes.Length; later += FrameHeader.Alignment)
        {
            ReadOnlySpan<byte> rest = bytes.AsSpan((int)later);
            if (FrameHeader.TryRead(rest, out FrameHeader header) && header.Durable > LastSequence && header.IsWhole(rest))
            {
                throw Damaged(number, offset, $"a frame cannot be read, and the one at byte {later} says that it was durable");
            }
        }
    }

    /// <summary>Rejects a stream with a gap.</summary>
    /// <exception cref="StorageDamagedException">The stream has a gap.</exception>
    public void CheckStream(StreamState stream)
    {
        if (!stream.IsComplete)
        {
            throw new StorageDamagedException(
                $"the log of {stream.Name} in {_files.Path} should go from {stream.Head.LogBase} to {stream.Head.LastIndex}, but its entries"
                + $" go from {stream.Log.Base} to {stream.Log.LastIndex}");
        }
    }

    private byte[] ReadSegment(int number) => ReadRetry.Run(() => _files.Read(SegmentStart.NameOf(number)));

    private string At(int number) => Path.Combine(_files.Path, SegmentStart.NameOf(number));

    private StorageDamagedException Newer(int number, long offset, string reason) =>
        new($"{At(number)} has a frame at byte {offset} that this version does not know: {reason}") { IsNewerFormat = true };

    private StorageDamagedException Damaged(int number, long offset, string reason) => StorageDamagedException.At(At(number), offset, reason);
}
