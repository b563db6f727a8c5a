namespace RaftOrleans.Storage;

/// <summary>A stream in memory, and the files that hold its live data. It shares the entries with the node.</summary>
internal sealed class StreamState(string name)
{
    private const int EntryOverhead = 24;

    /// <summary>The file that holds the entries from an index on, up to the next one in the list.</summary>
    private readonly List<(long FirstIndex, int Segment)> _places = [];

    private int _headSegment;

    public string Name { get; } = name;

    /// <summary>The last opening of the stream in this process; 0 for none. Only its owner may change the stream.</summary>
    public long Claim { get; set; }

    /// <summary>The owner of that opening.</summary>
    public FileNodeStorage? Owner { get; set; }

    public StreamHead Head { get; private set; }

    public RaftLog Log { get; } = new();

    /// <summary>The approximate size of the live data in the log.</summary>
    public long LiveBytes { get; private set; }

    public int FirstSegment => _places.Count > 0 ? Math.Min(_places[0].Segment, _headSegment) : _headSegment;

    /// <summary>Whether the entries match the head. The term before the first entry is 0 if it stood in a deleted file.</summary>
    public bool IsComplete => Log.LastIndex == Head.LastIndex
        && (Log.Base == Head.LogBase || Log.Base == Head.LogBase with { Term = 0 });

    /// <summary>Applies a change from a file.</summary>
    /// <remarks>
    /// After the first files were deleted, the entries of a change may follow entries that no longer exist. Those did not count any more,
    /// so a later change removes the following ones, too; until then the log starts with what there is.
    /// </remarks>
    /// <exception cref="ArgumentException">The change cannot follow the earlier ones.</exception>
    public void Apply(StreamChange change, int segment)
    {
        if (change.IsWhole)
        {
            Reset(LogPosition.Start);
        }

        if (change.ResetTo is { } start)
        {
            Reset(start);
        }

        if (change.TruncateFrom != 0)
        {
            Truncate(change.TruncateFrom);
        }

        foreach (ReadOnlyMemory<LogEntry> run in change.Entries)
        {
            Append(run.Span, segment);
        }

        if (change.Head.LogBase.Index >= Log.Base.Index)
        {
            Drop(change.Head.LogBase);
        }

        Head = change.Head;
        _headSegment = segment;
    }

    public StreamChange ToWhole() => new(Name, Head)
    {
        IsWhole = true,
        ResetTo = Head.LogBase,
        Entries = Log.LastIndex == Log.Base.Index ? [] : Log.SlicesFrom(Log.FirstIndex),
    };

    public IReadOnlyList<LogEntry> Entries()
    {
        List<LogEntry> entries = new((int)(Log.LastIndex - Log.Base.Index));
        foreach (ReadOnlyMemory<LogEntry> slice in Log.LastIndex == Log.Base.Index ? [] : Log.SlicesFrom(Log.FirstIndex))
        {
            entries.AddRange(slice.Span);
        }

        return entries;
    }

    private static long SizeOf(LogEntry entry) => entry.Command.Length + EntryOverhead;

    private void Reset(LogPosition start)
    {
        Log.ResetTo(start);
        _places.Clear();
        LiveBytes = 0;
    }

    private void Truncate(long from)
    {
        if (from > Log.LastIndex)
        {
            return;
        }

        if (from < Log.FirstIndex)
        {
            Reset(new LogPosition(from - 1, 0));
            return;
        }

        for (long index = from; index <= Log.LastIndex; index++)
        {
            LiveBytes -= SizeOf(Log[index]);
        }

        Log.TruncateFrom(from);
        while (_places.Count > 0 && _places[^1].FirstIndex >= from)
        {
            _places.RemoveAt(_places.Count - 1);
        }
    }

    private void Append(ReadOnlySpan<LogEntry> run, int segment)
    {
        if (run.IsEmpty)
        {
            return;
        }

        if (run[0].Index > Log.LastIndex + 1)
        {
            Reset(new LogPosition(run[0].Index - 1, 0));
        }

        if (_places.Count == 0 || _places[^1].Segment != segment)
        {
            _places.Add((run[0].Index, segment));
        }

        foreach (LogEntry entry in run)
        {
            Log.Append(entry);
            LiveBytes += SizeOf(entry);
        }
    }

    private void Drop(LogPosition position)
    {
        if (position.Index > Log.LastIndex)
        {
            Reset(position);
            return;
        }

        for (long index = Log.FirstIndex; index <= position.Index; index++)
        {
            LiveBytes -= SizeOf(Log[index]);
        }

        if (position.Index > Log.Base.Index)
        {
            Log.CompactTo(position.Index);
        }

        while (_places.Count > 1 && _places[1].FirstIndex <= position.Index + 1)
        {
            _places.RemoveAt(0);
        }

        if (Log.LastIndex == position.Index)
        {
            _places.Clear();
        }
    }
}
