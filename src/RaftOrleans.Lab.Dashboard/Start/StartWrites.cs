namespace RaftOrleans.Lab.Dashboard;

/// <summary>Follows the latest write in the logs, and in a split the one that cannot be committed.</summary>
internal sealed class StartWrites
{
    /// <summary>Whether the logs were seen before, so that another entry in them is new.</summary>
    private bool _hasLogs;

    /// <summary>The latest write that is, or can be, committed.</summary>
    public StartEntry? Latest { get; private set; }

    /// <summary>
    /// The latest write on the smaller side of a split. After the split it loses its holders, because the leader's entries replace it.
    /// </summary>
    public StartEntry? Rival { get; private set; }

    /// <summary>Whether the larger side of the present split has a write of its own.</summary>
    public bool IsInSplit { get; private set; }

    public void BeginSplit() => (Rival, IsInSplit) = (null, false);

    /// <summary>Takes the latest reading of the logs.</summary>
    /// <returns>Whether there is another write than before.</returns>
    public bool Note(StartGroup group, LogWindow logs)
    {
        IReadOnlyList<StartEntry> entries = StartEntry.Of(logs);
        Rival = group.IsSplit
            ? entries.LastOrDefault(entry => !entry.IsCommitted && group.LargeSide?.Any(entry.Holders.Contains) == false) ?? Rival
            : Follow(Rival, entries, logs);
        StartEntry? latest = entries.LastOrDefault(entry => !entry.IsSame(Rival));
        bool isLater = latest is not null && (Latest is null || (latest.Term, latest.Index).CompareTo((Latest.Term, Latest.Index)) > 0);
        if (isLater || latest?.IsSame(Latest) == true)
        {
            Latest = latest;
        }

        bool isNew = isLater && _hasLogs;
        _hasLogs = true;
        IsInSplit |= group.IsSplit && isNew;
        return isNew;
    }

    /// <summary>The same write now. Of one that is committed after all, or no longer in sight, nothing more is told.</summary>
    private static StartEntry? Follow(StartEntry? rival, IReadOnlyList<StartEntry> entries, LogWindow logs) => rival is null ? null
        : entries.FirstOrDefault(rival.IsSame) is { } left ? (left.IsCommitted ? null : left)
        : rival.Index >= logs.First ? rival with { Holders = [] }
        : null;
}
