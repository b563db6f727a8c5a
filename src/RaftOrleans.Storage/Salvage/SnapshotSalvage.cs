using System.Buffers.Binary;

namespace RaftOrleans.Storage;

/// <summary>The content of a <see cref="SnapshotFile"/> that may be damaged, and which of its pieces are intact.</summary>
internal sealed class SnapshotSalvage
{
    private const int PieceSize = SnapshotFile.PieceSize;
    private const int FixedSize = SnapshotFile.FixedSize;

    /// <summary>What a rescue tool writes for a sector that it cannot read.</summary>
    private static readonly byte[] ZeroedSector = new byte[512];

    private readonly bool[] _isIntact;

    public SnapshotSalvage(ReadableFile file, SnapshotReference reference)
    {
        const int perPiece = PieceSize + sizeof(uint);
        _isIntact = new bool[(reference.Length - FixedSize + perPiece - 1) / perPiece];
        byte[] stored = file.Read(0, FixedSize + (_isIntact.Length * sizeof(uint)));
        byte[] computed = SnapshotFile.NewHeader(reference.Length - stored.Length);

        // A readable header with another checksum may belong to the snapshot of another group.
        bool isOwn = Checksum.Compute(stored) == reference.Checksum;
        bool isZeroed = !stored.AsSpan(0, FixedSize).ContainsAnyExcept((byte)0);
        IsUnverified = (isZeroed || file.HasFailed(0, stored.Length)) && file.Length - reference.Length is >= 0 and <= CopyLabel.MaxBytes;
        for (int piece = 0; piece < _isIntact.Length; piece++)
        {
            long offset = stored.Length + Content.Length;
            byte[] bytes = file.Read(offset, (int)Math.Min(PieceSize, reference.Length - offset));
            uint checksum = Checksum.Compute(bytes);
            BinaryPrimitives.WriteUInt32LittleEndian(SnapshotFile.ChecksumIn(computed, piece), checksum);
            _isIntact[piece] = IsUnverified
                ? piece > 0 && !file.HasFailed(offset, bytes.Length) && bytes.AsSpan().IndexOf(ZeroedSector) < 0
                : isOwn && checksum == BinaryPrimitives.ReadUInt32LittleEndian(SnapshotFile.ChecksumIn(stored, piece));
            Content.Add(bytes);
        }

        Whole = Checksum.Compute(computed) == reference.Checksum ? SnapshotCodec.Decode(Content) : null;
        long first = isOwn ? stored.Length + ((long)Array.IndexOf(_isIntact, false) * PieceSize) : 0;
        string reason = file.Length < reference.Length ? $"it should have {reference.Length} bytes" : "a checksum does not match";
        Damage = file.Failure ?? (isOwn && Whole is not null ? null : StorageDamagedException.At(file.Path, first, reason).Message);
    }

    public SnapshotBytes Content { get; } = new();

    /// <summary>The snapshot if all its content is intact, whatever has happened to the header.</summary>
    public Snapshot? Whole { get; }

    public string? Damage { get; }

    /// <summary>Whether the checksums are on a bad sector. The pieces without one then count as intact.</summary>
    public bool IsUnverified { get; }

    /// <summary>The stretches of <see cref="Content"/> that are intact, in order.</summary>
    public IEnumerable<(long Start, long End)> Stretches()
    {
        for (int end = 0; Array.IndexOf(_isIntact, true, end) is >= 0 and var start;)
        {
            end = Array.IndexOf(_isIntact, false, start) is >= 0 and var bad ? bad : _isIntact.Length;
            yield return ((long)start * PieceSize, Math.Min((long)end * PieceSize, Content.Length));
        }
    }
}
