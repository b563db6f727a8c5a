namespace RaftOrleans.Storage;

internal enum Cover
{
    /// <summary>The files do not say it. They are kept, and nothing relies on them.</summary>
    Unknown = 0,
    Yes = 1,
    No = 2,
}

/// <summary>Says whether one copy of a group has all the data of another. Every deletion, merge and refill of copies asks here.</summary>
/// <remarks>A group begins a new life when it is created or restored. Terms and indexes can be compared only within one life.</remarks>
internal static class Coverage
{
    /// <summary>The life of a disk that an earlier release has written last.</summary>
    public const long UnknownLife = 0;

    /// <summary>The founders' group and those of the first release have no identity. A cluster has only one such life of a name.</summary>
    public const long FirstLife = -1;

    public static long LifeOf(long identity) => identity == 0 ? FirstLife : identity;

    public static Cover Of(CopyHistory holder, CopyMark copy)
    {
        bool knowsLives = holder.Life != UnknownLife && copy.Life != UnknownLife;
        if (knowsLives && holder.Life != copy.Life)
        {
            return When(holder.Replaced.Contains(copy.Life));
        }

        // Older files that were put back use the same positions again, so only the content proves that two entries are one.
        LogEntry? own = holder.EntryAt(copy.Last.Index);
        if (own is not null && copy.Fingerprint is not null)
        {
            return When(CopyMark.Of(copy.Life, own) == copy);
        }

        LogPosition held = own?.Position ?? holder.Base;
        return knowsLives ? When(held == copy.Last || (held.Index > copy.Last.Index && held.Term >= copy.Last.Term)) : Cover.Unknown;
    }

    /// <summary>The same for a holder that may have continued from older files. A snapshot then proves nothing by its position.</summary>
    public static Cover ByContent(CopyHistory holder, CopyMark copy)
    {
        Cover cover = Of(holder, copy);
        bool isProven = copy.Last.Index == 0 || (copy.Fingerprint is not null && holder.EntryAt(copy.Last.Index) is not null);
        return cover == Cover.Yes && !isProven ? Cover.Unknown : cover;
    }

    private static Cover When(bool covers) => covers ? Cover.Yes : Cover.No;
}

/// <summary>How far a copy goes.</summary>
/// <param name="Fingerprint">Of its last entry; null if only a snapshot has that.</param>
internal readonly record struct CopyMark(long Life, LogPosition Last = default, long? Fingerprint = null)
{
    public static CopyMark Of(long life, LogEntry entry) =>
        new(life, entry.Position, entry.Timestamp.Ticks ^ ((long)Checksum.Compute(entry.Command.Span) << 32));
}

/// <summary>What a copy holds.</summary>
/// <param name="Base">It has everything up to here in a snapshot.</param>
internal sealed record CopyHistory(long Life, LogPosition Base)
{
    /// <summary>Finds an entry of its log by the index.</summary>
    public Func<long, LogEntry?> EntryAt { get; init; } = static _ => null;

    /// <summary>The earlier lives that an operator has replaced by a restore.</summary>
    public IReadOnlyList<long> Replaced { get; init; } = [];

    /// <summary>A whole life of a group, as a majority holds it.</summary>
    public static CopyHistory AllOf(long life) => new(life, new LogPosition(long.MaxValue, long.MaxValue));

    public static CopyHistory Of(long life, RaftLog log) =>
        new(life, log.Base) { EntryAt = index => index >= log.FirstIndex && index <= log.LastIndex ? log[index] : null };

    /// <param name="runs">Each is without gaps. A later one overrules an earlier one.</param>
    public static CopyHistory Of(long life, LogPosition start, IReadOnlyList<IReadOnlyList<LogEntry>> runs) => new(life, start)
    {
        EntryAt = index => runs.LastOrDefault(run => run.Count > 0 && run[0].Index <= index && index <= run[^1].Index) is { } found
            ? found[(int)(index - found[0].Index)]
            : null,
    };
}
