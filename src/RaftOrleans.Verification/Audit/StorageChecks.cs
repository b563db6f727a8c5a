namespace RaftOrleans.Verification;

/// <summary>The rules of what a node writes, and of when it compacts its log (paper, section 7; dissertation, section 5.1).</summary>
internal sealed class StorageChecks(AuditedNode node)
{
    /// <summary>A snapshot is taken in the turn after it has become due, and a host may take a turn or two to finish it.</summary>
    private const int TurnsForSnapshot = 10;

    /// <summary>What its latest write has stored; null before the first.</summary>
    private (long Term, NodeId Vote, LogPrefix Log, long Base, long Snapshot)? _written;
    private int _overdue;

    private long SnapshotEnd => node.Node.Snapshot?.Last.Index ?? 0;

    /// <param name="isSettled">Whether it has no write in flight.</param>
    public void Stepped(NodeOutput output, bool isSettled)
    {
        if (output.Write is not null)
        {
            CheckWrite();
        }

        long entries = node.Node.LastApplied - SnapshotEnd;
        bool isDue = node.Options.SnapshotEntries > 0 && entries >= node.Options.SnapshotEntries && node.Machine.HasQuickState;
        if (!isDue)
        {
            _overdue = 0;
        }
        else if (isSettled && ++_overdue == TurnsForSnapshot)
        {
            node.Report(
                "compaction",
                $"a snapshot is due after {node.Options.SnapshotEntries} entries",
                $"{node.Id} has applied {entries} since its last, and takes none");
        }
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
