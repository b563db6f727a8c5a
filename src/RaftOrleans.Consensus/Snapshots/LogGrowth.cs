namespace RaftOrleans.Consensus;

/// <summary>How much a node has applied since its last snapshot, and since its start.</summary>
internal sealed class LogGrowth(INodeInside node)
{
    /// <summary>The approximate bytes of memory for an entry besides its command.</summary>
    public const int EntryOverhead = 100;

    /// <summary>Bytes of the commands that were applied since the last snapshot.</summary>
    public long CommandBytes { get; set; }

    /// <summary>The memory of all entries that the node has applied since it started.</summary>
    public long AppliedBytes { get; private set; }

    /// <summary>The entries that were applied since the last snapshot.</summary>
    public long Entries => node.LastApplied - node.SnapshotIndex;

    /// <summary>The memory of those entries.</summary>
    public long LogBytes => CommandBytes + (Entries * EntryOverhead);

    public void NoteApplied(LogEntry entry)
    {
        CommandBytes += entry.Command.Length;
        AppliedBytes += entry.Command.Length + EntryOverhead;
    }
}
