namespace RaftOrleans.Library;

/// <summary>Decides whether a silo may begin to receive the snapshot of a storage group. A refused one is offered again, so refills that do not fit at once take turns.</summary>
internal static class RefillRoom
{
    /// <param name="others">The memory of the states of other groups. No quota counts here, because a state above it must still be repaired.</param>
    /// <param name="running">The other snapshots that the silo is receiving.</param>
    /// <returns>What the silo lacks, with the remedy; null if it has room.</returns>
    public static string? FindLackInMemory(long bytes, long memory, long others, IEnumerable<Refill> running) =>
        memory - others - (2 * running.Sum(static refill => refill.Size)) is var room && 2 * bytes > room
            ? FormattableString.Invariant($"it has {bytes >> 20} MiB, which this silo must hold twice in the {Math.Max(0, room) >> 20} MiB of memory that it has left.")
                + " Give it more, or set Raft:Engine to RocksDb"
            : null;

    /// <inheritdoc cref="FindLackInMemory"/>
    public static string? FindLackOnDisk(long bytes, DiskRoom disk, IEnumerable<Refill> running) =>
        disk.ForNewStores - running.Sum(static refill => refill.Size - refill.Received) is var room && bytes > room
            ? FormattableString.Invariant($"it has {bytes >> 20} MiB, and the disk of this silo has room for {Math.Max(0, room) >> 20} MiB beside the present data. Free some of it")
            : null;
}
