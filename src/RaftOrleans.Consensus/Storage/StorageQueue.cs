namespace RaftOrleans.Consensus;

/// <summary>Tracks the disk and the writes under way. A message that promises something waits for the ticket of its write.</summary>
/// <remarks>
/// Only this class knows the durable index. A completed write counts only for entries that are still in the log: a truncation lowers what
/// the writes under way will make durable (<see cref="SafetyRules.CompletesAfterTruncation"/>), so a late completion cannot count for the
/// entries that replaced the removed ones.
/// </remarks>
internal sealed partial class StorageQueue(RaftLog log, SafetyRules rules)
{
    private readonly Queue<PendingWrite> _underWay = new();
    private long _issuedTicket;
    private long _issuedIndex = log.LastIndex;
    private long _truncateFrom;
    private bool _hardStateChanged;
    private Snapshot? _snapshot;
    private LogStart? _logStart;
    private long _hardStateTicket;
    private long _logTicket;
    private long _durableIndex = log.LastIndex;

    /// <summary>The last write that is durable, with all writes before it; 0 for none.</summary>
    public long DurableTicket { get; private set; }

    public long DurableIndex => Math.Min(_durableIndex, log.LastIndex);

    /// <summary>The write that makes the current term and vote durable.</summary>
    public long HardStateTicket => _hardStateChanged ? NextTicket : _hardStateTicket;

    /// <summary>The write that makes the whole current log durable.</summary>
    public long LogTicket => HasLogChanges ? NextTicket : _logTicket;

    private long NextTicket => _issuedTicket + 1;

    private bool HasLogChanges => _truncateFrom != 0 || _issuedIndex < log.LastIndex || _snapshot is not null || _logStart is not null;

    /// <summary>When the oldest write under way was handed out, or null.</summary>
    public TimeSpan? UnderWaySince => _underWay.TryPeek(out PendingWrite oldest) ? oldest.GivenOut : null;

    public void HardStateChanged() => _hardStateChanged = true;

    public void LogTruncated(long from)
    {
        LowerDurable(from);
        if (from <= _issuedIndex)
        {
            _truncateFrom = _truncateFrom == 0 ? from : Math.Min(_truncateFrom, from);
            _issuedIndex = from - 1;
        }
    }

    /// <summary>Notes a snapshot of the applied state. Earlier writes contain all entries that it covers.</summary>
    public void SnapshotTaken(Snapshot snapshot) => _snapshot = snapshot;

    public void LogCompacted() => _logStart = new LogStart(log.Base, _logStart is { IsReset: true });

    /// <summary>
    /// Notes that a snapshot has replaced the whole log. The entries that were committed before are on the disk in either form; later ones
    /// count again when the snapshot is durable.
    /// </summary>
    public void LogReplaced(long committed)
    {
        LowerDurable(committed + 1);
        _logStart = new LogStart(log.Base, IsReset: true);
        _issuedIndex = log.Base.Index;
        _truncateFrom = 0;
    }

    /// <summary>The next write, or null if nothing has changed.</summary>
    public StorageWrite? TakeWrite(HardState hardState, TimeSpan now)
    {
        if (!_hardStateChanged && !HasLogChanges)
        {
            return null;
        }

        _issuedTicket++;
        StorageWrite write = new(
            _issuedTicket, _hardStateChanged ? hardState : null, _snapshot, _logStart, _truncateFrom, log.SlicesFrom(_issuedIndex + 1));
        if (_hardStateChanged)
        {
            _hardStateTicket = _issuedTicket;
        }

        if (HasLogChanges)
        {
            _logTicket = _issuedTicket;
        }

        _issuedIndex = log.LastIndex;
        _truncateFrom = 0;
        _snapshot = null;
        _logStart = null;
        _hardStateChanged = false;
        _underWay.Enqueue(new PendingWrite(_issuedTicket, _issuedIndex, now));
        return write;
    }

    /// <summary>Notes that a write is durable, with all writes before it.</summary>
    /// <exception cref="ArgumentOutOfRangeException">No such write was handed out.</exception>
    public void Completed(long ticket)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ticket, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ticket, _issuedTicket);
        while (_underWay.TryPeek(out PendingWrite write) && write.Ticket <= ticket)
        {
            _underWay.Dequeue();
            DurableTicket = write.Ticket;
            _durableIndex = Math.Max(_durableIndex, write.LastIndex);
        }
    }

    private void LowerDurable(long truncatedFrom)
    {
        _durableIndex = rules.DurableAfterTruncation(_durableIndex, truncatedFrom);
        for (int i = _underWay.Count; i > 0; i--)
        {
            PendingWrite write = _underWay.Dequeue();
            _underWay.Enqueue(write with { LastIndex = rules.CompletesAfterTruncation(write.LastIndex, truncatedFrom) });
        }
    }

    private readonly record struct PendingWrite(long Ticket, long LastIndex, TimeSpan GivenOut);
}
