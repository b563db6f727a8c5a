namespace RaftOrleans.Consensus;

/// <summary>What keeps a node of a typed group from changing the past with other handlers.</summary>
/// <remarks>
/// A snapshot spares the next build the earlier commands. If it meets them anyway, a <see cref="RecordedDigest"/> judges its result.
/// </remarks>
/// <param name="savesEachDigest">Whether a snapshot follows each recorded digest.</param>
/// <param name="lastReplayed">The last command in the log at the node's start; 0 for none.</param>
internal sealed class OwnPast(bool savesEachDigest, long lastReplayed)
{
    private CopyDigest? _latest;
    private long _checkedIndex = -1;
    private long _snapshotFloor;

    public long LastReplayed { get; private set; } = lastReplayed;

    /// <summary>The snapshot from which the node has started. It hands on that result, and not the commands that led to it.</summary>
    public long FirstSnapshot { get; init; }

    /// <summary>Whether the group has compared its copies after <see cref="LastReplayed"/>.</summary>
    public bool IsReplayCompared { get; private set; } = lastReplayed == 0;

    /// <summary>The recorded digest that the node must reach next; null if none is ahead of it.</summary>
    public CopyDigest? Awaited { get; private set; }

    /// <summary>The last command that the node has applied since it started; 0 for none.</summary>
    public long LastCommand { get; private set; }

    /// <summary>The entry that the snapshot of the stop must cover.</summary>
    public long StopFloor { get; set; }

    /// <summary>The request by which a stopping follower has asked for the commit index, and the answer; null until that comes.</summary>
    public (NodeId Leader, long Request, long? Commit) StopQuestion { get; set; }

    /// <summary>The last command of the log when the node stopped taking commands; null before.</summary>
    public long? StopIndex { get; set; }

    /// <summary>The write that hands the snapshot of the stop to the host; null until that is taken.</summary>
    public long? StopTicket { get; set; }

    public static bool IsCommand(EntryKind kind) => kind is EntryKind.Command or EntryKind.SessionCommand;

    /// <summary>Asks for a snapshot that covers an entry, as soon as that is applied.</summary>
    public void WantSnapshot(long floor) => _snapshotFloor = Math.Max(_snapshotFloor, floor);

    public bool WantsSnapshot(long snapshot, long applied) =>
        Math.Max(_snapshotFloor, StopFloor) is var floor && snapshot < floor && applied >= floor;

    /// <summary>Another leader may have replaced uncommitted commands by fewer entries.</summary>
    public void NoteLeading(long lastIndex) => LastReplayed = Math.Min(LastReplayed, lastIndex);

    public void NoteCompared(long index)
    {
        if (index >= LastReplayed)
        {
            IsReplayCompared = true;
        }
    }

    /// <summary>A stopping node helps to commit no command that its last snapshot will lack.</summary>
    public bool Declines(ReadOnlySpan<LogEntry> entries)
    {
        if (StopIndex is null)
        {
            return false;
        }

        foreach (LogEntry entry in entries)
        {
            if (entry.Index > StopIndex && IsCommand(entry.Kind))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Notes an entry of the log. The comparison of copies covers a digest that the node has passed.</summary>
    /// <param name="applied">The last entry that the state may have reached.</param>
    public void Note(LogEntry entry, long applied)
    {
        if (RecordedDigest.IsIn(entry))
        {
            _latest = RecordedDigest.Decode(entry);
            Awaited ??= _latest.Index >= applied ? _latest : null;
            NoteCompared(_latest.Index);
        }
    }

    /// <summary>The log may have lost the latest digest, so the next one is recorded in any case.</summary>
    public void NoteTruncation() => _latest = null;

    public void NoteApplied(LogEntry entry)
    {
        if (IsCommand(entry.Kind))
        {
            LastCommand = entry.Index;
        }
        else if (savesEachDigest && RecordedDigest.IsIn(entry))
        {
            WantSnapshot(LastCommand);
        }
    }

    /// <summary>Takes a digest of the node's own state. One without parts, as after a leader's snapshot, ends the wait too.</summary>
    /// <exception cref="NewerVersionException">It is the awaited one, and differs.</exception>
    public void Check(CopyDigest own)
    {
        if (Awaited is { } awaited && awaited.Index == own.Index)
        {
            RecordedDigest.Require(awaited, own);
            (_checkedIndex, Awaited) = (own.Index, _latest?.Index > own.Index ? _latest : null);
        }
    }

    /// <summary>Whether no digest may still refute the state after an entry.</summary>
    /// <remarks>A snapshot of a wrong state would replace the only right data.</remarks>
    public bool IsSettledAt(long index) => Awaited is null || index == _checkedIndex;

    /// <summary>Whether the log lacks this state. A digest changes no state, so it causes no further one.</summary>
    /// <remarks>A replay records nothing before it is checked. Otherwise a wrong build would become the measure of the right one.</remarks>
    public bool Lacks(CopyDigest digest) =>
        Awaited is null && (_latest is null || (digest.Index > _latest.Index && !_latest.Parts.SequenceEqual(digest.Parts)));
}
