namespace RaftOrleans.Consensus;

/// <summary>Everything that a node reads from its disk when it starts.</summary>
/// <param name="HardState">Term and vote.</param>
/// <param name="Snapshot">The latest snapshot, or null.</param>
/// <param name="LogBase">The last entry that was removed from the front of the log, or <see cref="LogPosition.Start"/>.</param>
/// <param name="Entries">The log in order, without gaps, from the entry after <paramref name="LogBase"/>.</param>
public sealed record PersistentState(HardState HardState, Snapshot? Snapshot, LogPosition LogBase, IReadOnlyList<LogEntry> Entries)
{
    /// <summary>The state of a node that has never compacted its log.</summary>
    public PersistentState(HardState hardState, IReadOnlyList<LogEntry> entries)
        : this(hardState, null, LogPosition.Start, entries)
    {
    }

    /// <summary>Index of the last entry of the log.</summary>
    public long LastIndex => LogBase.Index + Entries.Count;

    /// <summary>What a node whose rules run elsewhere has stored; null for others.</summary>
    internal string? Document { get; init; }

    /// <summary>The state of a node that has never run.</summary>
    public static PersistentState Empty { get; } = new(default, null, LogPosition.Start, []);

    /// <summary>Whether the log has the last entry of a snapshot. Otherwise it belongs to another history.</summary>
    internal bool LogContinues(LogPosition last) => LogBase == last || Entries.Any(entry => entry.Position == last);

    /// <summary>Term and vote beside a snapshot that may be ahead of the log. The node has promised nothing in a later term.</summary>
    internal HardState PromisesBeside(LogPosition last) => last.Term > HardState.Term ? new HardState(last.Term, NodeId.None) : HardState;
}

/// <summary>What a node must remember across a crash besides its log (paper, figure 2, 'persistent state').</summary>
/// <param name="Term">The latest term the node has seen; 0 at first, never goes back.</param>
/// <param name="VotedFor">The candidate that got this node's vote in that term, or <see cref="NodeId.None"/>.</param>
public readonly record struct HardState(long Term, NodeId VotedFor);

/// <summary>
/// One write to a node's disk. The host carries out writes in the order of their tickets and reports each with
/// <see cref="RaftNode.StorageCompleted"/> once it would survive a crash.
/// </summary>
/// <remarks>
/// The parts of a write have a fixed order: hard state, snapshot, removal of the entries that the snapshot covers, removal of a suffix, new
/// entries. A crash may leave any prefix of them; the node promises nothing that depends on the write before all of it is durable. The hard
/// state comes first, because a node whose log is ahead of its term could follow a leader that it has already voted out. The snapshot comes
/// before the entries that it covers are removed, because other nodes rely on entries that this node has acknowledged.
/// </remarks>
/// <param name="Ticket">The write's number: 1, 2, 3, ... since the node started.</param>
/// <param name="HardState">Term and vote, or null if they have not changed.</param>
/// <param name="Snapshot">A snapshot that replaces the one before, or null.</param>
/// <param name="LogStart">Where the log starts from now on, or null. The removal must happen completely or not at all.</param>
/// <param name="TruncateFrom">The first entry of a suffix to remove before the new entries are written; 0 for none.</param>
/// <param name="Entries">New entries in order, in runs. The first one follows the end of the log as it is after the removal.</param>
public sealed record StorageWrite(
    long Ticket,
    HardState? HardState,
    Snapshot? Snapshot,
    LogStart? LogStart,
    long TruncateFrom,
    IReadOnlyList<ReadOnlyMemory<LogEntry>> Entries)
{
    /// <summary>A write that leaves the front of the log as it is.</summary>
    public StorageWrite(long ticket, HardState? hardState, long truncateFrom, IReadOnlyList<ReadOnlyMemory<LogEntry>> entries)
        : this(ticket, hardState, null, null, truncateFrom, entries)
    {
    }

    /// <summary>All that a node whose rules run elsewhere stores, which a crash leaves whole or not at all; null for others.</summary>
    internal string? Document { get; init; }
}

/// <summary>The new start of a log whose front a snapshot has replaced.</summary>
/// <param name="Base">The last entry that is no longer needed.</param>
/// <param name="IsReset">
/// True if the entries after it must go too, in the same step: the log did not hold the snapshot's last entry, so they conflict with the
/// snapshot or are covered by it (paper, figure 13, step 7).
/// </param>
public readonly record struct LogStart(LogPosition Base, bool IsReset);
