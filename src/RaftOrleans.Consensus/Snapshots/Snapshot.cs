namespace RaftOrleans.Consensus;

/// <summary>The applied state of a group at one entry, instead of all earlier ones (paper, section 7; dissertation, chapter 5).</summary>
/// <remarks>
/// Nodes that have applied the same entry make the same snapshot, byte for byte, so the next leader can complete one that another has sent
/// in part. A new snapshot is a frozen view of the state. It becomes bytes on demand: the host can do that on another thread while the node
/// continues.
/// </remarks>
public sealed class Snapshot
{
    private readonly IStateView _state;
    private SnapshotBytes? _bytes;
    private Measure? _measure;

    /// <summary>Creates a snapshot from bytes in one piece.</summary>
    /// <param name="last">The last entry that the snapshot covers.</param>
    /// <param name="membership">The membership as of that entry.</param>
    /// <param name="membershipIndex">Index of the membership's entry; 0 for the founders.</param>
    /// <param name="data">Client sessions and the state machine's state. Must not change afterwards.</param>
    public Snapshot(LogPosition last, Membership membership, long membershipIndex, ReadOnlyMemory<byte> data)
        : this(last, membership, membershipIndex, new SnapshotBytes(data))
    {
    }

    private Snapshot(LogPosition last, Membership membership, long membershipIndex, IStateView state) =>
        (Last, Membership, MembershipIndex, _state, _bytes) = (last, membership, membershipIndex, state, state as SnapshotBytes);

    /// <summary>The last entry that the snapshot covers.</summary>
    public LogPosition Last { get; }

    /// <summary>The membership as of that entry.</summary>
    public Membership Membership { get; }

    /// <summary>Index of the membership's entry; 0 for the founders.</summary>
    public long MembershipIndex { get; }

    /// <summary>Client sessions and the state machine's state in one piece, for small states. <see cref="Write"/> works for any.</summary>
    /// <exception cref="InvalidOperationException">The snapshot is larger than the largest array.</exception>
    public ReadOnlyMemory<byte> Data => Bytes.Length <= Array.MaxLength
        ? Bytes.Slice(0, (int)Bytes.Length)
        : throw new InvalidOperationException($"a snapshot of {Bytes.Length} bytes does not fit into one array, which has at most {Array.MaxLength}");

    /// <summary>How many bytes <see cref="Write"/> writes. The first call writes a frozen state to count them.</summary>
    public long Length => Measured.Length;

    /// <summary>CRC-32C of these bytes; costs as much as <see cref="Length"/>.</summary>
    public uint Checksum => Measured.Checksum;

    /// <summary>The approximate size in bytes; costs nothing.</summary>
    public long EstimatedBytes => (_bytes ?? _state).EstimatedBytes;

    /// <summary>The bytes, which then stay in memory.</summary>
    internal SnapshotBytes Bytes => _bytes ??= ToBytes();

    /// <summary>Its two parts if it is a view of a <see cref="DocumentStore"/>; otherwise null.</summary>
    internal (ReadOnlyMemory<byte> Sessions, DocumentView View)? Documents => _state is FrozenState { Machine: DocumentView view } frozen ? (frozen.Sessions, view) : null;

    /// <summary>Its first chunk if it consists of bytes; null for a view.</summary>
    internal ReadOnlyMemory<byte>? FirstBytes => _bytes?.ChunkAt(0);

    private Measure Measured => _measure ??= _bytes is { } bytes ? new Measure(bytes.Length, bytes.Checksum) : Count();

    /// <summary>Creates a snapshot of any size. The bytes must not change afterwards.</summary>
    public static Snapshot Of(LogPosition last, Membership membership, long membershipIndex, SnapshotBytes bytes) =>
        new(last, membership, membershipIndex, bytes);

    /// <summary>The bytes. Each call writes a frozen state again.</summary>
    public SnapshotBytes ToBytes() => _bytes ?? SnapshotBytes.Of(_state.Write);

    /// <summary>Writes client sessions and the state machine's state.</summary>
    public void Write(Stream output)
    {
        ArgumentNullException.ThrowIfNull(output);
        (_bytes ?? _state).Write(output);
    }

    /// <inheritdoc/>
    public override string ToString() => $"snapshot to {Last}, {Length} bytes, of {Membership}";

    /// <summary>The same snapshot as a view of the state that it has become, so that its bytes need not stay in memory.</summary>
    internal Snapshot With(IStateView state) => Of(Last, Membership, MembershipIndex, state);

    /// <summary>Creates a snapshot of a state that is not written yet.</summary>
    internal static Snapshot Of(LogPosition last, Membership membership, long membershipIndex, IStateView state) =>
        new(last, membership, membershipIndex, state);

    private Measure Count()
    {
        using SnapshotWriter counter = new(mustKeep: false);
        if (Documents is var (sessions, view))
        {
            counter.Write(sessions.Span);
            view.WriteBlank(counter);
        }
        else
        {
            _state.Write(counter);
        }

        return new Measure(counter.Length, counter.Checksum);
    }

    private sealed record Measure(long Length, uint Checksum);
}
