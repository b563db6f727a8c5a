namespace RaftOrleans.Verification;

/// <summary>The committed entries of a group, in order, except for forgotten ones.</summary>
internal sealed partial class CommittedEntries
{
    private readonly Dictionary<long, CommittedEntry> _entries = [];
    private long _forgotten;

    public long LastIndex { get; private set; }

    public void Add(LogEntry entry, long inTerm)
    {
        // A snapshot may have hidden the entries before.
        LastIndex = entry.Index;
        _entries[entry.Index] = new CommittedEntry(entry, inTerm);
    }

    /// <summary>The entry at an index; null if unknown.</summary>
    public CommittedEntry? Find(long index) => _entries.TryGetValue(index, out CommittedEntry entry) ? entry : null;

    public void BeginAfter(long index) => LastIndex = _forgotten = index;

    public bool IsForgotten(long index) => index <= _forgotten;

    /// <summary>The last entry that was committed in a term before this one, or null.</summary>
    public CommittedEntry? LastBefore(long term)
    {
        for (long index = LastIndex; index > _forgotten; index--)
        {
            if (Find(index) is { } entry && entry.InTerm < term)
            {
                return entry;
            }
        }

        return null;
    }

    public void Forget(long upTo)
    {
        for (; _forgotten < upTo; _forgotten++)
        {
            _entries.Remove(_forgotten + 1);
        }
    }
}

/// <summary>An entry that a node has known to be committed, and the term of the first such node.</summary>
internal readonly record struct CommittedEntry(LogEntry Entry, long InTerm)
{
    public LogPosition Position => Entry.Position;

    public bool IsSame(LogEntry other) => AreSame(Entry, other);

    public static bool AreSame(LogEntry one, LogEntry other) => ReferenceEquals(one, other)
        || (one.Position == other.Position && one.Kind == other.Kind && one.Command.Span.SequenceEqual(other.Command.Span));
}

/// <summary>
/// Every entry that any node has ever appended, by index and term, with the term of the entry before it. If each new entry agrees with this
/// registry, all logs match by induction over the index.
/// </summary>
internal sealed partial class EntryRegistry
{
    private readonly Dictionary<long, Known> _byIndex = [];
    private long _forgotten;

    /// <summary>Registers an entry of a node's log, or compares it with the known one. Describes that one if they differ.</summary>
    public string? Conflict(LogEntry entry, long previousTerm, NodeId node)
    {
        Known? first = _byIndex.GetValueOrDefault(entry.Index);
        for (Known? known = first; known is not null; known = known.Next)
        {
            if (known.Entry.Term == entry.Term)
            {
                return known.PreviousTerm == previousTerm && CommittedEntry.AreSame(known.Entry, entry)
                    ? null
                    : $"{known.Node} has appended another entry {entry.Position}, after one of term {known.PreviousTerm}";
            }
        }

        _byIndex[entry.Index] = new Known(entry, previousTerm, node, first);
        return null;
    }

    public void BeginAfter(long index) => _forgotten = index;

    public void Forget(long upTo)
    {
        for (; _forgotten < upTo; _forgotten++)
        {
            _byIndex.Remove(_forgotten + 1);
        }
    }

    private sealed record Known(LogEntry Entry, long PreviousTerm, NodeId Node, Known? Next);
}
