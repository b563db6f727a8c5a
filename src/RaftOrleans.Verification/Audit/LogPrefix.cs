namespace RaftOrleans.Verification;

/// <summary>A log from its start to an entry. Logs that share an entry are equal up to it, so all nodes share these objects.</summary>
/// <remarks>It is never compacted, so it also tells what a snapshot stands for.</remarks>
internal sealed class LogPrefix
{
    /// <summary>The empty log.</summary>
    public LogPrefix(Membership founders) => (Membership, Configured, TermStart) = (founders, this, this);

    public LogPrefix(LogPrefix before, LogEntry entry)
    {
        (Before, Entry, End) = (before, entry, entry.Position);
        Bytes = before.Bytes + entry.Command.Length;
        TermStart = entry.Term == before.End.Term ? before.TermStart : this;
        Membership? changed = entry.Kind == EntryKind.Membership ? MembershipCodec.TryDecode(entry.Command) : null;
        (Membership, Configured) = changed is null ? (before.Membership, before.Configured) : (changed, this);
    }

    /// <summary>Null for the empty log.</summary>
    public LogPrefix? Before { get; }

    /// <summary>The last entry; null for the empty log.</summary>
    public LogEntry? Entry { get; }

    public LogPosition End { get; }

    public long Index => End.Index;

    /// <summary>The bytes of all its commands.</summary>
    public long Bytes { get; }

    /// <summary>The prefix that ends with the first entry of its last term.</summary>
    public LogPrefix TermStart { get; }

    public Membership Membership { get; }

    /// <summary>The prefix that ends with the entry of <see cref="Membership"/>.</summary>
    public LogPrefix Configured { get; }

    /// <param name="index">0 to <see cref="Index"/>.</param>
    public long TermAt(long index)
    {
        LogPrefix prefix = this;
        while (prefix.TermStart.Index > index && prefix.TermStart.Before is { } earlier)
        {
            prefix = earlier;
        }

        return prefix.End.Term;
    }

    public bool Holds(LogPosition position) => position.Index >= 0 && position.Index <= Index && TermAt(position.Index) == position.Term;

    /// <summary>The index of its last entry of a term; 0 if it has none.</summary>
    public long LastIndexOf(long term)
    {
        LogPrefix prefix = this;
        while (prefix.End.Term > term && prefix.TermStart.Before is { } earlier)
        {
            prefix = earlier;
        }

        return prefix.End.Term == term ? prefix.Index : 0;
    }
}

/// <summary>All logs that the nodes of a group have ever had.</summary>
internal sealed class LogTree(Membership founders)
{
    private readonly Dictionary<LogPosition, LogPrefix> _prefixes = new() { [LogPosition.Start] = new LogPrefix(founders) };

    public LogPrefix? Find(LogPosition end) => _prefixes.GetValueOrDefault(end);

    /// <summary>A log up to one of its indexes.</summary>
    public LogPrefix Cut(LogPrefix log, long index) => index >= log.Index ? log : _prefixes[new LogPosition(index, log.TermAt(index))];

    /// <summary>Adds the new entries of a log.</summary>
    /// <returns>Null if the log begins after an entry that no node has had.</returns>
    public LogPrefix? Learn(RaftLog log)
    {
        long index = log.LastIndex;
        LogPrefix? prefix;
        while (!_prefixes.TryGetValue(new LogPosition(index, log.TermAt(index)), out prefix))
        {
            if (--index < log.Base.Index)
            {
                return null;
            }
        }

        while (index < log.LastIndex)
        {
            prefix = new LogPrefix(prefix, log[++index]);
            _prefixes[prefix.End] = prefix;
        }

        return prefix;
    }
}
