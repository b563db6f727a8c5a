namespace RaftOrleans.Consensus;

/// <summary>A snapshot that a follower receives piece by piece.</summary>
/// <param name="home">Where the pieces go, a few at a time; null to keep them in memory.</param>
internal sealed class IncomingSnapshot(InstallSnapshot first, IStateHome? home)
{
    private readonly LogPosition _last = first.Last;
    private readonly uint _checksum = first.Checksum;
    private readonly Lazy<SnapshotIntake>? _intake = home is null ? null : new(home.Begin);

    // It grows with the received bytes, because the size in a message may be wrong.
    private SnapshotBytes _bytes = new();
    private int _pieces;
    private uint _received;

    public long Size { get; } = first.Size;

    public long Received { get; private set; }

    public bool IsComplete => Received == Size;

    public bool IsDamaged => IsComplete && _received != _checksum;

    /// <summary>The work that the next piece must wait for, or null.</summary>
    public PiecesToStore? Storing { get; set; }

    /// <summary>Whether a piece belongs to this snapshot. Another leader may continue it: equal entries mean equal states.</summary>
    public bool IsSame(InstallSnapshot piece) => piece.Last == _last && piece.Checksum == _checksum && piece.Size == Size;

    /// <summary>Adds the next piece. A duplicate, or a piece after a gap, changes nothing.</summary>
    public void Add(InstallSnapshot piece)
    {
        if (piece.Start == Received && piece.Data.Length <= Size - Received)
        {
            _bytes.Add(piece.Data);
            (Received, _pieces) = (Received + piece.Data.Length, _pieces + Math.Sign(piece.Data.Length));

            // The checksum is updated with each piece, so that the last one does not take long.
            _received = _intake is null ? _bytes.Checksum : Checksum.Append(_received, piece.Data.Span);
        }
    }

    /// <summary>Hands the pieces to the disk if there are enough; see <see cref="Storing"/>.</summary>
    public bool TryStore(InstallSnapshot latest)
    {
        if (_intake is not null && (IsComplete || _pieces >= PageToSend.Pieces))
        {
            (Storing, _bytes, _pieces) = (new PiecesToStore(InMemory(latest), _intake, latest, IsComplete), new SnapshotBytes(), 0);
        }

        return Storing is not null;
    }

    /// <summary>The pieces that are not on the disk.</summary>
    public Snapshot InMemory(InstallSnapshot latest) => Snapshot.Of(latest.Last, latest.Membership, latest.MembershipIndex, _bytes);
}

/// <summary>Writes some pieces of a leader's snapshot to the disk.</summary>
internal sealed class PiecesToStore(Snapshot pieces, Lazy<SnapshotIntake> intake, InstallSnapshot latest, bool areLast) : SnapshotWork(pieces)
{
    /// <summary>The last of them, which still needs an answer.</summary>
    public InstallSnapshot Piece => latest;

    /// <summary>The whole snapshot after its last pieces; otherwise null.</summary>
    public Snapshot? Stored { get; private set; }

    /// <summary>Why the snapshot cannot be read, or null.</summary>
    public string? Damage { get; private set; }

    public override bool WillBeWritten => false;

    public override void Run()
    {
        try
        {
            Snapshot.Write(intake.Value);
            Stored = areLast ? intake.Value.End(Snapshot.Last, Snapshot.Membership, Snapshot.MembershipIndex) : null;
        }
        catch (InvalidDataException error)
        {
            Damage = error.Message;
        }
    }
}
