namespace RaftOrleans.Simulation;

/// <summary>The disk of an explored node. A crash loses the records of the writes under way from any one on.</summary>
internal sealed class ExploredDisk
{
    private readonly HostDuties _host;
    private readonly DiskContent _content;
    private readonly Queue<StorageWrite> _underWay = new();

    public ExploredDisk(PersistentState state, HostDuties host)
    {
        _host = host;
        _content = new DiskContent(host);
        _content.Hold(state);
    }

    /// <summary>What a restart reads.</summary>
    public PersistentState Durable => _content.State;

    /// <summary>How many records the writes under way have.</summary>
    public int RecordsUnderWay => _underWay.Sum(DiskContent.PartsOf);

    public bool IsBusy => _underWay.Count > 0;

    /// <summary>Whether an entry would survive a crash.</summary>
    public bool Holds(LogPosition position) => _content.Holds(position);

    /// <summary>Whether a log without a snapshot holds an entry.</summary>
    public static bool Holds(IReadOnlyList<LogEntry> entries, LogPosition position) => position.Index == 0
        || (position.Index <= entries.Count && entries[(int)position.Index - 1].Term == position.Term);

    /// <summary>Takes a write, which is not durable yet.</summary>
    public void Begin(StorageWrite write) => _underWay.Enqueue(write);

    /// <summary>Completes the oldest write.</summary>
    /// <returns>The ticket that the host reports.</returns>
    public long Complete()
    {
        _content.WriteLateHardState();
        StorageWrite write = _underWay.Dequeue();
        _content.Apply(write);
        return _host.ReportsOnlySynced() || _underWay.Count == 0 ? write.Ticket : _underWay.Last().Ticket;
    }

    /// <summary>Loses all records of the writes under way but the first ones.</summary>
    public void Crash(int kept)
    {
        while (kept > 0)
        {
            StorageWrite write = _underWay.Dequeue();
            _content.Apply(write, kept);
            kept -= DiskContent.PartsOf(write);
        }

        _underWay.Clear();
        _content.LoseLateHardState();
    }

    /// <summary>Describes everything that a restart may read.</summary>
    public void Describe(List<ContentFact> facts)
    {
        facts.Add(new ContentFact(ContentKind.StoredHardState, _content.HardState.VotedFor, NodeId.None, 0, _content.HardState.Term));
        if (_content.LateHardState is { } late)
        {
            facts.Add(new ContentFact(ContentKind.StoredHardState, late.VotedFor, NodeId.None, -1, late.Term));
        }

        foreach (LogEntry entry in _content.Entries)
        {
            facts.Add(ContentFact.Of(ContentKind.StoredEntry, entry));
        }

        long record = 0;
        foreach (StorageWrite write in _underWay)
        {
            // The writes count, too: each completes as a whole.
            record += 1 << 16;
            if (write.HardState is { } hardState)
            {
                facts.Add(new ContentFact(ContentKind.StoredHardState, hardState.VotedFor, NodeId.None, ++record, hardState.Term));
            }

            if (write.TruncateFrom > 0)
            {
                facts.Add(new ContentFact(ContentKind.WriteUnderWay, NodeId.None, NodeId.None, ++record, write.TruncateFrom, 0));
            }

            foreach (LogEntry entry in EntriesOf(write))
            {
                ContentFact fact = ContentFact.Of(ContentKind.StoredEntry, entry);
                facts.Add(fact with { Values = [-++record, .. fact.Values] });
            }
        }
    }

    private static IEnumerable<LogEntry> EntriesOf(StorageWrite write) => write.Entries.SelectMany(run => run.ToArray());
}
