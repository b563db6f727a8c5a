namespace RaftOrleans.Storage;

/// <summary>Asks <see cref="Coverage"/> about two copies of a group of which either may be ahead.</summary>
internal static class CopyComparison
{
    /// <summary>Whether they are of one history: by their lives, their snapshots and their entries.</summary>
    public static Cover Of(NodeRemains one, NodeRemains other)
    {
        (NodeRemains ahead, NodeRemains behind) = one.Committed.Index >= other.Committed.Index ? (one, other) : (other, one);
        if (Coverage.Of(new CopyHistory(ahead.Life, ahead.Committed), new CopyMark(behind.Life, behind.Committed)) == Cover.No)
        {
            return Cover.No;
        }

        return OfLogs(other, one) == Cover.No ? Cover.No : OfLogs(one, other);
    }

    /// <summary>Two logs share a history if they agree on the last entry at which they can be compared.</summary>
    private static Cover OfLogs(NodeRemains one, NodeRemains other)
    {
        CopyHistory own = one.History;
        LogEntry? compared = FindLastComparable(one, own, other);
        return Coverage.Of(own, compared is null ? new CopyMark(other.Life) : CopyMark.Of(other.Life, compared));
    }

    /// <returns>The last entry of the other log that one history would require in the first log too; null if there is none.</returns>
    private static LogEntry? FindLastComparable(NodeRemains one, CopyHistory own, NodeRemains other)
    {
        Dictionary<long, long> endOfTerm = [];
        foreach (LogEntry entry in one.Runs.SelectMany(static run => run))
        {
            endOfTerm[entry.Term] = entry.Index;
        }

        // Before a gap in a damaged log, entries may stand that a lost frame has replaced.
        bool hasGaps = one.Runs.Count > 1;
        foreach (LogEntry entry in other.Runs.SelectMany(static run => run).Reverse())
        {
            if (own.EntryAt(entry.Index) is not { } held)
            {
                continue;
            }

            // A term has one leader, so a log that has a later entry of that term must have this one too.
            bool hasLaterOfTerm = !hasGaps && entry.Index <= endOfTerm.GetValueOrDefault(entry.Term);
            if (held.Term == entry.Term || hasLaterOfTerm)
            {
                return entry;
            }
        }

        return null;
    }
}
