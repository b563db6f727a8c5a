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

    /// <summary>A term has one leader, so a log that has an entry of it has all earlier entries of that term too.</summary>
    private static Cover OfLogs(NodeRemains one, NodeRemains other)
    {
        CopyHistory own = one.History;
        Dictionary<long, long> endOfTerm = [];
        foreach (LogEntry entry in one.Runs.SelectMany(static run => run))
        {
            endOfTerm[entry.Term] = entry.Index;
        }

        // Before a gap in a damaged log, entries may stand that a lost frame has replaced.
        bool hasGaps = one.Runs.Count > 1;
        LogEntry? shared = other.Runs.SelectMany(static run => run).Reverse().FirstOrDefault(entry => own.EntryAt(entry.Index) is { } held
            && (held.Term == entry.Term || (!hasGaps && entry.Index <= endOfTerm.GetValueOrDefault(entry.Term))));
        return Coverage.Of(own, shared is null ? new CopyMark(other.Life) : CopyMark.Of(other.Life, shared));
    }
}
