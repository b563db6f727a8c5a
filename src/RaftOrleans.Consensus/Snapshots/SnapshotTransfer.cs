namespace RaftOrleans.Consensus;

/// <summary>A snapshot on its way to a follower. Each piece waits for the acknowledgement of the one before.</summary>
internal sealed class SnapshotTransfer(Snapshot snapshot)
{
    /// <summary>The snapshot that is sent, even if the node takes a newer one meanwhile.</summary>
    public Snapshot Snapshot { get; } = snapshot;

    /// <summary>The bytes; null until they are needed and the host has made them.</summary>
    public SnapshotBytes? Bytes { get; set; }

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
    public void Acknowledged(long received)
    {
        if (received > Received || IsStalled)
        {
            Received = Math.Min(received, Bytes?.Length ?? 0);
            IsUnderWay = false;
            IsStalled = false;
        }
    }

    /// <summary>Whether an answer shows that the follower has started again, or has not kept the snapshot after its last piece.</summary>
    public bool HasFailed(long received, int pieceBytes) =>
        IsStalled && (received < Received || (received == Received && Received + pieceBytes >= Bytes?.Length));

    /// <summary>Sends the current piece again, because it may be lost.</summary>
    public void SendAgain()
    {
        IsStalled = IsUnderWay;
        IsUnderWay = false;
    }
}

/// <summary>A snapshot that a follower receives piece by piece.</summary>
internal sealed class IncomingSnapshot(InstallSnapshot first)
{
    private readonly LogPosition _last = first.Last;
    private readonly uint _checksum = first.Checksum;
    private readonly long _size = first.Size;

    // It grows with the received bytes, because the size in a message may be wrong.
    private readonly SnapshotBytes _bytes = new();
    private uint _received;

    public long Received => _bytes.Length;

    public bool IsComplete => Received == _size;

    /// <summary>Whether a piece belongs to this snapshot. Another leader may continue it: equal entries mean equal states.</summary>
    public bool IsSame(InstallSnapshot piece) => piece.Last == _last && piece.Checksum == _checksum && piece.Size == _size;

    /// <summary>Adds the next piece. A duplicate, or a piece after a gap, changes nothing.</summary>
    public void Add(InstallSnapshot piece)
    {
        if (piece.Start == Received && piece.Data.Length <= _size - Received)
        {
            _bytes.Add(piece.Data);

            // The checksum is updated with each piece, so that the last one does not take long.
            _received = _bytes.Checksum;
        }
    }

    /// <summary>The whole snapshot; null if its checksum is wrong.</summary>
    public Snapshot? Finish(InstallSnapshot piece) =>
        _received == _checksum ? Snapshot.Of(piece.Last, piece.Membership, piece.MembershipIndex, _bytes) : null;
}

/// <summary>Work on a large state that would delay a node's heartbeats. The host does it on another thread.</summary>
public abstract class SnapshotWork
{
    private protected SnapshotWork(Snapshot snapshot) => Snapshot = snapshot;

    /// <summary>The snapshot.</summary>
    public Snapshot Snapshot { get; }

    /// <summary>Whether the node will write this snapshot after the work. A host that has already stored it saves time then.</summary>
    public abstract bool WillBeWritten { get; }

    /// <summary>About how many bytes the work handles; 0 if that is unknown.</summary>
    internal virtual long EstimatedBytes => Snapshot.EstimatedBytes;

    /// <summary>Does the work. Any thread may call it, once.</summary>
    public abstract void Run();
}

/// <summary>Turns a frozen state into bytes for a follower.</summary>
internal sealed class SnapshotToSend(Snapshot snapshot) : SnapshotWork(snapshot)
{
    public SnapshotBytes? Bytes { get; private set; }

    public override bool WillBeWritten => false;

    public override void Run()
    {
        SnapshotBytes bytes = Snapshot.ToBytes();

        // Each piece names the checksum, and its first use reads all bytes.
        _ = bytes.Checksum;
        Bytes = bytes;
    }
}

/// <summary>Turns a frozen or lent state into bytes, before the node compacts its log.</summary>
internal sealed class SnapshotToTake(Snapshot snapshot, long coveredBytes, long trailing) : SnapshotWork(snapshot)
{
    /// <summary>Bytes of the commands between the last snapshot and this one.</summary>
    public long CoveredBytes => coveredBytes;

    /// <summary>How many entries before the snapshot stay in the log.</summary>
    public long Trailing => trailing;

    public Snapshot? Written { get; private set; }

    /// <summary>What the state machine threw, or null.</summary>
    public Exception? Failure { get; private set; }

    public override bool WillBeWritten => false;

    public override void Run()
    {
        try
        {
            Written = Snapshot.With(Snapshot.ToBytes());
        }
        catch (Exception error)
        {
            Failure = error;
        }
    }
}

/// <summary>Reads the state that a leader has sent.</summary>
internal sealed class SnapshotToInstall(Snapshot snapshot, ReplicatedState state, InstallSnapshot piece) : SnapshotWork(snapshot)
{
    /// <summary>The last piece, which still needs an answer.</summary>
    public InstallSnapshot Piece { get; } = piece;

    public ReadState? State { get; private set; }

    /// <summary>Whether the work is done, and the node has lent the state that it replaces.</summary>
    public bool IsWaitingForState { get; set; }

    /// <summary>Why the snapshot cannot be read, or null.</summary>
    public string? Damage { get; private set; }

    public override bool WillBeWritten => Damage is null;

    public override void Run()
    {
        Action? undo = state.PrepareUndo();
        try
        {
            State = state.Read(Snapshot);
        }
        catch (Exception error) when (error is InvalidDataException or CodecException)
        {
            // The state is unchanged after these.
            Damage = error.Message;
        }
        catch (Exception error) when (error is not NewerVersionException && undo is not null)
        {
            undo();
            Damage = MachineFailures.Describe(error);
        }
    }
}
