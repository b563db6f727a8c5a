namespace RaftOrleans.Consensus;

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
    public SnapshotPart? Part { get; private set; }

    public override bool WillBeWritten => false;

    public override void Run() => Part = SnapshotPart.Of(Snapshot.ToBytes());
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
