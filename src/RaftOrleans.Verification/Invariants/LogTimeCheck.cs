namespace RaftOrleans.Verification;

/// <summary>
/// Checks that a change of leaders neither ends sessions early nor keeps them beyond their timeout: the time of the log does not go back,
/// and advances no further than the world's time has.
/// </summary>
internal sealed class LogTimeCheck
{
    /// <summary>For each term, the timestamp of its latest entry and the world's time at which the leader appended it.</summary>
    private readonly Dictionary<long, (long Index, TimeSpan Stamp, TimeSpan At)> _latest = [];

    /// <summary>Looks at a leader after each of its steps.</summary>
    /// <returns>What is wrong, or null.</returns>
    public (string Fact, string Conflict)? Stepped(RaftNode leader, TimeSpan now)
    {
        RaftLog log = leader.Log;
        bool isNew = !_latest.TryGetValue(leader.Term, out (long Index, TimeSpan Stamp, TimeSpan At) own);
        if (log.LastIndex < log.FirstIndex || log.Last.Term != leader.Term || own.Index == log.LastIndex)
        {
            return null;
        }

        _latest[leader.Term] = (log.LastIndex, log[log.LastIndex].Timestamp, now);
        long first = isNew && leader.Sessions > 0 ? log.FirstIndexOfTermAt(log.LastIndex) : 0;
        if (first <= log.FirstIndex || !_latest.TryGetValue(log[first - 1].Term, out (long Index, TimeSpan Stamp, TimeSpan At) before))
        {
            return null;
        }

        (LogEntry previous, LogEntry entry) = (log[first - 1], log[first]);
        TimeSpan behind = previous.Timestamp - entry.Timestamp;

        // A leader that appends and steps down in one step is not seen here, and its clock may have jumped before.
        TimeSpan known = previous.Timestamp > before.Stamp ? previous.Timestamp : before.Stamp;
        TimeSpan ahead = entry.Timestamp - known - (now - before.At);
        return behind <= TimeSpan.Zero && ahead <= TimeSpan.Zero ? null : (
            FormattableString.Invariant($"sessions are open, and entry {previous.Position} has the time {previous.Timestamp.TotalSeconds:0.000000} s"),
            FormattableString.Invariant($"{leader.Id} gives entry {entry.Position} the time {entry.Timestamp.TotalSeconds:0.000000} s, so they end ")
                + FormattableString.Invariant($"{(ahead > behind ? ahead : behind).TotalMilliseconds:0.000} ms {(ahead > behind ? "early" : "late")}"));
    }
}
