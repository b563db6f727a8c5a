using System.Buffers.Binary;

namespace RaftOrleans.Consensus;

/// <summary>Reads a <see cref="GroupImage"/> from pieces. Terms and memberships are not kept, because a restored group begins a new history.</summary>
/// <remarks>Its calls throw an <see cref="InvalidDataException"/> if the bytes are something else.</remarks>
/// <param name="home">Where the snapshot goes as it comes; null to keep it in memory.</param>
internal sealed class ImageUpload(IStateHome? home)
{
    private const long MaxIndex = 1L << 60;

    private readonly SnapshotBytes _bytes = new();
    private readonly List<LogEntry> _entries = [];
    private (long Covered, long Count)? _header;
    private long _offset;
    private SnapshotIntake? _intake;

    /// <summary>Whether <see cref="Add"/> may block.</summary>
    public bool UsesDisk => home is not null;

    /// <param name="piece">Must not change afterwards.</param>
    public void Add(ReadOnlyMemory<byte> piece)
    {
        if (_intake is not null)
        {
            _intake.Write(piece.Span);
            return;
        }

        _bytes.Add(piece);
        if (home is not null && TryReadEntries() && _offset < _bytes.Length)
        {
            _intake = home.Begin();
            using Stream rest = _bytes.Read(_offset);
            rest.CopyTo(_intake);
        }
    }

    public GroupImage End()
    {
        Require(TryReadEntries());
        SnapshotBytes state = new();
        while (_offset + state.Length < _bytes.Length)
        {
            state.Add(_bytes.ChunkAt(_offset + state.Length));
        }

        LogPosition last = new(_header!.Value.Covered, Term: 1);
        Require(last.Index > 0 == state.Length > 0);
        return GroupImage.Of(last.Index == 0 ? null : _intake?.End(last, Membership.None, 0) ?? Snapshot.Of(last, Membership.None, 0, state), [.. _entries]);
    }

    /// <returns>Whether all of them have come.</returns>
    private bool TryReadEntries()
    {
        if (_header is null && _bytes.Length >= GroupImage.HeaderBytes)
        {
            ReadOnlySpan<byte> header = _bytes.Slice(0, GroupImage.HeaderBytes).Span;
            (_header, _offset) = ((BinaryPrimitives.ReadInt64LittleEndian(header), BinaryPrimitives.ReadInt64LittleEndian(header[8..])), header.Length);
            Require(_header is ( >= 0 and <= MaxIndex, >= 0));
        }

        while (_entries.Count < _header?.Count && _bytes.Length - _offset - GroupImage.EntryHeaderBytes is >= 0 and var left)
        {
            ReadOnlySpan<byte> head = _bytes.Slice(_offset, GroupImage.EntryHeaderBytes).Span;
            (EntryKind kind, TimeSpan timestamp, int length) = ((EntryKind)head[0], new(BinaryPrimitives.ReadInt64LittleEndian(head[1..])), BinaryPrimitives.ReadInt32LittleEndian(head[9..]));
            Require(Enum.IsDefined(kind) && length >= 0);
            if (length > left)
            {
                break;
            }

            _entries.Add(new LogEntry(_header.Value.Covered + _entries.Count + 1, 1, timestamp, kind, _bytes.Slice(_offset + head.Length, length)));
            _offset += head.Length + length;
        }

        return _entries.Count == _header?.Count;
    }

    private void Require(bool holds)
    {
        if (!holds)
        {
            throw new InvalidDataException($"the saved state of the group is malformed near byte {_offset}");
        }
    }
}
