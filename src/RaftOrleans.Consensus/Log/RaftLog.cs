namespace RaftOrleans.Consensus;

/// <summary>A node's log in memory: entries without gaps after <see cref="Base"/>. A snapshot covers the rest (paper, section 7).</summary>
/// <remarks>
/// Entries are stored in segments of fixed length, and a run of entries is a slice of a segment, without a copy. A slot that was handed out
/// is never written again: a truncation copies the segment that it cuts, so messages and writes under way keep their entries. The log also
/// stores where each term starts. So it finds the conflict hints of the paper's section 5.3 by searching terms, not entries.
/// </remarks>
public sealed class RaftLog
{
    private const int SegmentLength = 512;

    private readonly List<LogEntry[]> _segments = [];
    private readonly List<LogPosition> _termStarts = [];

    /// <summary>The number of whole segments before the first one that is held.</summary>
    private long _firstSegment;

    /// <summary>The last entry that was removed from the front, or <see cref="LogPosition.Start"/>. It is committed.</summary>
    public LogPosition Base { get; private set; }

    /// <summary>Index of the first entry that the log holds or will hold.</summary>
    public long FirstIndex => Base.Index + 1;

    /// <summary>Index of the last entry; that of <see cref="Base"/> if the log is empty.</summary>
    public long LastIndex { get; private set; }

    /// <summary>Index and term of the last entry.</summary>
    public LogPosition Last => new(LastIndex, LastTerm);

    /// <summary>Term of the last entry; that of <see cref="Base"/> if the log is empty.</summary>
    public long LastTerm => _termStarts.Count == 0 ? Base.Term : _termStarts[^1].Term;

    /// <summary>The entry at an index from <see cref="FirstIndex"/> to <see cref="LastIndex"/>.</summary>
    public LogEntry this[long index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(index, FirstIndex);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(index, LastIndex);
            return _segments[SegmentOf(index)][SlotOf(index)];
        }
    }

    /// <summary>The term at an index from that of <see cref="Base"/> to <see cref="LastIndex"/>.</summary>
    public long TermAt(long index) => index == Base.Index ? Base.Term : this[index].Term;

    /// <summary>Whether the log is known to hold an entry: it contains the entry, or the entry is <see cref="Base"/>.</summary>
    public bool Holds(LogPosition position) =>
        position.Index >= Base.Index && position.Index <= LastIndex && TermAt(position.Index) == position.Term;

    /// <summary>Adds an entry at the end.</summary>
    /// <exception cref="ArgumentException">The entry does not follow the last one, or its term is lower.</exception>
    public void Append(LogEntry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        if (entry.Index != LastIndex + 1 || entry.Term < LastTerm)
        {
            throw new ArgumentException($"entry {entry.Position} cannot follow {Last}", nameof(entry));
        }

        if (entry.Term > LastTerm || _termStarts.Count == 0)
        {
            _termStarts.Add(entry.Position);
        }

        int slot = SlotOf(entry.Index);
        if (_segments.Count == 0)
        {
            _firstSegment = (entry.Index - 1) / SegmentLength;
            _segments.Add([]);
        }
        else if (slot == 0)
        {
            _segments.Add(new LogEntry[SegmentLength]);
        }

        if (slot >= _segments[^1].Length)
        {
            // The first segment grows, because most of thousands of groups have short logs.
            LogEntry[] longer = new LogEntry[Math.Min(SegmentLength, slot + 8 + _segments[^1].Length)];
            _segments[^1].CopyTo(longer, 0);
            _segments[^1] = longer;
        }

        _segments[^1][slot] = entry;
        LastIndex = entry.Index;
    }

    /// <summary>Removes the entry at an index from <see cref="FirstIndex"/> to <see cref="LastIndex"/>, and all entries after it.</summary>
    public void TruncateFrom(long index)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(index, FirstIndex);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, LastIndex);
        int slot = SlotOf(index);
        int keptSegments = slot == 0 ? SegmentOf(index) : SegmentOf(index) + 1;
        _segments.RemoveRange(keptSegments, _segments.Count - keptSegments);
        if (slot != 0)
        {
            LogEntry[] copy = new LogEntry[_segments[^1].Length];
            Array.Copy(_segments[^1], copy, slot);
            _segments[^1] = copy;
        }

        while (_termStarts.Count > 0 && _termStarts[^1].Index >= index)
        {
            _termStarts.RemoveAt(_termStarts.Count - 1);
        }

        LastIndex = index - 1;
    }

    /// <summary>Removes the entry at an index, which may be that of <see cref="Base"/>, and all entries before it.</summary>
    public void CompactTo(long index)
    {
        if (index == Base.Index)
        {
            return;
        }

        if (index == LastIndex)
        {
            ResetTo(Last);
            return;
        }

        Base = new LogPosition(index, TermAt(index));
        int dropped = SegmentOf(FirstIndex);
        _segments.RemoveRange(0, dropped);
        _firstSegment += dropped;

        // The first segment would keep hundreds of removed commands in memory, however large they are.
        int slot = SlotOf(FirstIndex);
        LogEntry[] rest = new LogEntry[_segments[0].Length];
        _segments[0].AsSpan(slot).CopyTo(rest.AsSpan(slot));
        _segments[0] = rest;

        int run = RunOf(FirstIndex);
        _termStarts.RemoveRange(0, run);
        _termStarts[0] = this[FirstIndex].Position;
    }

    /// <summary>Removes all entries. The log continues after the given one, the last that a snapshot covers.</summary>
    public void ResetTo(LogPosition position)
    {
        _segments.Clear();
        _termStarts.Clear();
        Base = position;
        LastIndex = position.Index;
    }

    /// <summary>Neighbouring entries in one slice, at most <c>maxCount</c>. More may follow in the next slice.</summary>
    public ReadOnlyMemory<LogEntry> Slice(long from, int maxCount)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(from, FirstIndex);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(from, LastIndex);
        int slot = SlotOf(from);
        long count = Math.Min(Math.Min(LastIndex - from + 1, maxCount), SegmentLength - slot);
        return _segments[SegmentOf(from)].AsMemory(slot, (int)count);
    }

    /// <summary>All entries from an index to the end, in slices; none if the index is <see cref="LastIndex"/> + 1.</summary>
    public IReadOnlyList<ReadOnlyMemory<LogEntry>> SlicesFrom(long from) => Slices(from, LastIndex);

    /// <summary>The entries from one index to another, both included, in slices; none if the second is before the first.</summary>
    internal IReadOnlyList<ReadOnlyMemory<LogEntry>> Slices(long from, long to)
    {
        if (from > to)
        {
            return [];
        }

        ReadOnlyMemory<LogEntry> first = Slice(from, (int)Math.Min(to - from + 1, SegmentLength));
        if (first.Length == to - from + 1)
        {
            return [first];
        }

        List<ReadOnlyMemory<LogEntry>> slices = [];
        while (from <= to)
        {
            ReadOnlyMemory<LogEntry> slice = Slice(from, (int)Math.Min(to - from + 1, SegmentLength));
            slices.Add(slice);
            from += slice.Length;
        }

        return slices;
    }

    /// <summary>The first index in the log with the same term as the entry at this index.</summary>
    public long FirstIndexOfTermAt(long index) => _termStarts[RunOf(index)].Index;

    /// <summary>The last index with this term, <see cref="Base"/> included; 0 if the log knows no such entry.</summary>
    public long LastIndexOfTerm(long term)
    {
        for (int run = _termStarts.Count - 1; run >= 0 && _termStarts[run].Term >= term; run--)
        {
            if (_termStarts[run].Term == term)
            {
                return run == _termStarts.Count - 1 ? LastIndex : _termStarts[run + 1].Index - 1;
            }
        }

        return term == Base.Term ? Base.Index : 0;
    }

    /// <param name="known">An earlier result, which is returned while it is still true; or null.</param>
    internal LogTerms Terms(LogTerms? known = null) =>
        known?.Base == Base && _termStarts.SequenceEqual(known.Starts) ? known : new LogTerms(Base, [.. _termStarts]);

    private static int SlotOf(long index) => (int)((index - 1) % SegmentLength);

    private int SegmentOf(long index) => (int)(((index - 1) / SegmentLength) - _firstSegment);

    private int RunOf(long index)
    {
        int run = _termStarts.Count - 1;
        while (_termStarts[run].Index > index)
        {
            run--;
        }

        return run;
    }
}
