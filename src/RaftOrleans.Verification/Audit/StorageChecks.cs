namespace RaftOrleans.Verification;

/// <summary>The rules of what a node writes, and of when it compacts its log (paper, section 7; dissertation, section 5.1).</summary>
internal sealed class StorageChecks(AuditedNode node)
{
    /// <summary>A snapshot is taken in the turn after it has become due, and a host may take a turn or two to finish it.</summary>
    private const int TurnsForSnapshot = 10;

    /// <summary>What its latest write has stored; null before the first.</summary>
    private (long Term, NodeId Vote, LogPrefix Log, long Base, long Snapshot)? _written;
    private int _overdue;

    /// <summary>The applied entries after the snapshot, and the limit of the options that they have reached, or null.</summary>
    private (long After, long UpTo, string? Limit) _unsaved;

    private long SnapshotEnd => node.Node.Snapshot?.Last.Index ?? 0;

    /// <param name="isSettled">Whether it has no write in flight.</param>
    public void Stepped(NodeOutput output, bool isSettled)
    {
        if (output.Write is not null)
        {
            CheckWrite();
        }

        (long after, long upTo) = (SnapshotEnd, node.Node.LastApplied);
        if ((after, upTo) != (_unsaved.After, _unsaved.UpTo) || node.Source == InputSource.Caller)
        {
            _unsaved = (after, upTo, FindReachedLimit(after, upTo));
        }

        if (_unsaved.Limit is null || !node.Machine.HasQuickState)
        {
            _overdue = 0;
        }
        else if (isSettled && ++_overdue == TurnsForSnapshot)
        {
            node.Report(
                "compaction",
                $"a snapshot is due after {_unsaved.Limit}",
                $"{node.Id} has applied {upTo - after} entries since its last, and takes none");
        }
    }

    private string? FindReachedLimit(long after, long upTo)
    {
        RaftOptions options = node.Options;
        if (options.SnapshotEntries > 0 && upTo - after >= options.SnapshotEntries)
        {
            return $"{options.SnapshotEntries} entries";
        }

        // Most logs are far below the limit, which spares the search for the two entries.
        (LogTree logs, LogPrefix log) = (node.Group.Logs, node.After.Log);
        bool isLarge = options.SnapshotBytes > 0 && log.Bytes >= options.SnapshotBytes
            && logs.Cut(log, upTo).Bytes - logs.Cut(log, after).Bytes >= options.SnapshotBytes;
        return isLarge ? $"{options.SnapshotBytes} bytes" : null;
    }

    private void CheckWrite()
    {
        AuditedState after = node.After;
        (long, NodeId, LogPrefix, long, long) content = (after.Term, after.VotedFor, after.Log, after.Base, SnapshotEnd);
        if (content == _written)
        {
            node.Report("stored", $"the term, vote, log and snapshot of {node.Id} have not changed", "it writes to its disk again");
        }

        _written = content;
    }
}
