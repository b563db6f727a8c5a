namespace RaftOrleans.Verification;

/// <summary>
/// The order in which a host gives writes to its disk. A crash may keep any prefix of them, so each must continue what the earlier ones
/// have left (paper, section 7; dissertation, section 5.1).
/// </summary>
/// <param name="disk">What the disk holds when the process starts.</param>
internal sealed class WriteOrderChecks(NodeId node, PersistentState disk, GroupAudit audit)
{
    private long _term = disk.HardState.Term;
    private long _snapshot = disk.Snapshot?.Last.Index ?? 0;
    private long _base = disk.LogBase.Index;
    private long _last = disk.LastIndex;

    /// <summary>Follows the parts of a write in the order of <see cref="StorageWrite"/>.</summary>
    public void Check(StorageWrite write)
    {
        if (write.HardState is { Term: var term })
        {
            CheckTerm(term);
        }

        if (write.Snapshot is { Last.Index: var end })
        {
            CheckSnapshot(end);
        }

        if (write.LogStart is { } start)
        {
            CheckStart(start);
        }

        if (write.TruncateFrom != 0)
        {
            CheckTruncation(write.TruncateFrom);
        }

        for (int place = 0; place < write.Entries.Count; place++)
        {
            CheckEntries(write.Entries[place].Span);
        }
    }

    private void CheckTerm(long term)
    {
        if (term < _term)
        {
            Report($"term {_term}", $"it stores the earlier term {term}");
        }

        _term = term;
    }

    private void CheckSnapshot(long end)
    {
        if (end < _snapshot)
        {
            Report(SnapshotInWords(), $"it replaces that by an older snapshot, up to entry {end}");
        }

        _snapshot = end;
    }

    private void CheckStart(LogStart start)
    {
        long index = start.Base.Index;
        if (index > _snapshot)
        {
            Report(SnapshotInWords(), $"its log is cut up to entry {index} before the snapshot of these entries is stored");
        }
        else if (index < _base || (index > _last && !start.IsReset))
        {
            Report(LogInWords(), $"it lets the log begin after entry {index}");
        }

        (_base, _last) = (index, start.IsReset ? index : _last);
    }

    private void CheckTruncation(long from)
    {
        if (from <= _base || from > _last + 1)
        {
            Report(LogInWords(), $"it removes the entries from {from} on");
        }

        _last = from - 1;
    }

    private void CheckEntries(ReadOnlySpan<LogEntry> entries)
    {
        if (entries is not [var first, ..])
        {
            return;
        }

        LogEntry last = entries[^1];
        if (first.Index != _last + 1)
        {
            Report(LogInWords(), $"it appends entry {first.Index}");
        }
        else if (last.Term > _term)
        {
            Report($"term {_term}", $"it appends entry {last.Position} before its term is stored");
        }

        _last = last.Index;
    }

    private string SnapshotInWords() => _snapshot == 0 ? "no snapshot" : $"a snapshot up to entry {_snapshot}";

    private string LogInWords() => _last == _base ? $"an empty log after entry {_base}" : $"the entries {_base + 1} to {_last}";

    private void Report(string written, string conflict) => audit.Report("write order", $"{node} has given its disk {written}", conflict);
}
