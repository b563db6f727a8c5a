namespace RaftOrleans.Library;

/// <summary>The disk of a data directory, and what it has room for if an engine keeps the states there. All numbers are bytes.</summary>
/// <param name="Own">The files of the engine and of the log. With <paramref name="Free"/>, a compaction leaves their sum as it is.</param>
internal sealed record DiskRoom(long Free, long Total, long Own)
{
    /// <summary>The files for a byte of a store that was just written in order, by a refill or a restore.</summary>
    public const double NewStore = 1.2;

    /// <summary>The files for a byte of a store that gets writes, whose old values wait for a compaction.</summary>
    private const double UsedStore = 1.3;

    /// <summary>Every state may be refilled beside its old store.</summary>
    private const double PerState = UsedStore + NewStore;

    private const long MaxReserve = 512 << 20;

    /// <summary>Stands for a disk whose size is not known.</summary>
    public static DiskRoom Unlimited { get; } = new(long.MaxValue / 4, long.MaxValue / 4, 0);

    /// <summary>How many bytes of states fit into new stores now.</summary>
    public long ForNewStores => (long)(Math.Max(0, Free - Reserve) / NewStore);

    /// <summary>How many bytes of states a compaction can write now. It may borrow half the reserve.</summary>
    public long ForCompaction => (long)(Math.Max(Free / 2, Free - (Reserve / 2)) / NewStore);

    /// <summary>What stays free for writes that let no state grow. The log may take as much again.</summary>
    public long Reserve => Math.Min(MaxReserve, Total / 8);

    /// <summary>How many bytes of states the disk can hold. It exceeds <paramref name="used"/> only while more than the reserve is free.</summary>
    public long BudgetFor(long used)
    {
        // Files beyond this share, such as earlier disks, will not go with the next compaction.
        double own = Math.Min(Own, (used * PerState) + Reserve);
        return (long)(Math.Max(0, Free + own - (2 * Reserve)) / PerState);
    }
}
