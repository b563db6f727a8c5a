namespace RaftOrleans.Consensus;

/// <summary>The place on a disk for the documents of one node. Its host saves each snapshot there.</summary>
internal interface IStateHome
{
    /// <summary>Whether documents may go there. It never changes back.</summary>
    bool IsOpen { get; }

    /// <summary>How many bytes of entries may wait in memory for the next snapshot.</summary>
    long LogBytes { get; }

    /// <summary>Begins a new store beside the present one. It may block.</summary>
    SnapshotIntake Begin();
}

/// <summary>Puts the bytes of a snapshot on the disk as they are written. Its calls may block, and throw if the disk fails.</summary>
internal abstract class SnapshotIntake : OneWayStream
{
    public override bool CanWrite => true;

    /// <returns>The snapshot, which is durable and reads from the disk.</returns>
    /// <exception cref="InvalidDataException">The bytes are not a snapshot of a <see cref="DocumentStore"/>. A write may throw that too.</exception>
    public abstract Snapshot End(LogPosition last, Membership membership, long membershipIndex);
}
