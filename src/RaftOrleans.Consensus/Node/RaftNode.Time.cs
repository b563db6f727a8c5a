namespace RaftOrleans.Consensus;

/// <content>
/// The time of the log, by which sessions expire. A new leader continues from the latest time in its log and adds what passes on its own
/// clock. The clocks of two nodes are never compared, and the time between two leaders does not count against a session.
/// </content>
public partial class RaftNode
{
    /// <summary>Leader: the timestamp of an entry that it appends now. A hand-made entry may have named the end of time.</summary>
    private TimeSpan LogTime => _now - _ledSince.Own is var passed && _ledSince.Log > TimeSpan.MaxValue - passed
        ? TimeSpan.MaxValue
        : _ledSince.Log + passed;

    private void ContinueLogTime()
    {
        // Sessions go by the highest timestamp. In a log of an earlier version, that need not be the last one.
        TimeSpan latest = _state.Clock;
        bool hasSessions = Sessions > 0;
        for (long index = Math.Max(LastApplied + 1, _log.FirstIndex); index <= _log.LastIndex; index++)
        {
            LogEntry entry = _log[index];
            latest = entry.Timestamp > latest ? entry.Timestamp : latest;
            hasSessions |= entry.Kind == EntryKind.OpenSession;
        }

        _ledSince = (LaterRules.FirstTimestamp(latest, _now, hasSessions), _now);
    }
}
