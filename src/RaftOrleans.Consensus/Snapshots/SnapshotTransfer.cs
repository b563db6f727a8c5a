namespace RaftOrleans.Consensus;

/// <summary>A snapshot on its way to a follower. Each piece waits for the acknowledgement of the one before.</summary>
internal sealed class SnapshotTransfer(Snapshot snapshot)
{
    /// <summary>The snapshot that is sent, even if the node takes a newer one meanwhile.</summary>
    public Snapshot Snapshot { get; } = snapshot;

    /// <summary>Null until bytes are needed and the host has made them.</summary>
    public SnapshotPart? Part { get; set; }

    /// <summary>Null unless the state is on the disk.</summary>
    public SnapshotPager? Pager { get; init; }

    /// <summary>How much the leader had applied in its life at the end of the snapshot.</summary>
    public long AppliedBytes { get; init; }

    /// <summary>When the follower has last received more.</summary>
    public TimeSpan MovedAt { get; private set; }

    /// <summary>Whether the host is making the bytes.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>How many bytes the follower is known to have.</summary>
    public long Received { get; private set; }

    /// <summary>When the next piece may be sent without exceeding the rate.</summary>
    public TimeSpan NextAt { get; private set; }

    /// <summary>Whether a heartbeat has passed since the current piece was sent, without an answer.</summary>
    public bool IsStalled { get; private set; }

    public bool IsUnderWay { get; private set; }

    /// <summary>The round in which data was last sent. Only an answer of a later round can show that this data is lost.</summary>
    public long DataRound { get; set; }

    /// <summary>Notes that a piece was sent, and when the next one may follow.</summary>
    public void Sent(TimeSpan next)
    {
        IsUnderWay = true;
        NextAt = next;
    }

    /// <summary>
    /// Notes how much the follower has. Only more than before counts: a duplicate of an acknowledgement must not send the next piece twice.
    /// Less counts once after a stall, because the follower may have started again.
    /// </summary>
    public void Acknowledged(long received, TimeSpan now)
    {
        MovedAt = received > Received ? now : MovedAt;
        if (received > Received || IsStalled)
        {
            Received = Math.Min(received, Part?.Size ?? 0);
            IsUnderWay = false;
            IsStalled = false;
        }
    }

    /// <summary>Whether an answer shows that the follower has started again, or has not kept the snapshot after its last piece.</summary>
    public bool HasFailed(long received, int pieceBytes) =>
        IsStalled && (received < Received || (received == Received && Received + pieceBytes >= Part?.Size));

    /// <summary>Sends the current piece again, because it may be lost.</summary>
    public void SendAgain()
    {
        IsStalled = IsUnderWay;
        IsUnderWay = false;
    }
}

/// <summary>The bytes of a snapshot that are at hand: all, or a page from the disk.</summary>
/// <param name="Size">Of the whole snapshot, like the checksum.</param>
internal sealed record SnapshotPart(long Size, uint Checksum, long Offset, SnapshotBytes Bytes)
{
    public long End => Offset + Bytes.Length;

    public static SnapshotPart Of(SnapshotBytes all) => new(all.Length, all.Checksum, 0, all);

    public bool Has(long offset) => offset >= Offset && (offset < End || End == Size);
}
