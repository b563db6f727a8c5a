using System.Buffers;
using System.Buffers.Binary;

namespace RaftOrleans.Grains;

/// <summary>
/// Neighbouring entries with their encoding, so that each entry is encoded once, however often its record is written. The encoding is a
/// sequence of runs, each with its length in four bytes before it. It is made when a record needs it.
/// </summary>
internal sealed class StoredEntries : IBufferWriter<byte>
{
    private const int RunHeaderSize = sizeof(int);

    /// <summary>It only grows, so that <see cref="Entries"/> never changes.</summary>
    private LogEntry[] _entries = [];
    private byte[] _bytes = [];
    private int _encoded;
    private int _unencodedBytes;
    private int _length;
    private uint _checksum;

    /// <summary>Index of the first entry, or of the next one where there is none.</summary>
    public long FirstIndex { get; private set; } = 1;

    public int Count { get; private set; }

    public long NextIndex => FirstIndex + Count;

    /// <summary>The size of the encoding; an estimate for entries that have none yet.</summary>
    public int Bytes => _length + _unencodedBytes;

    public ReadOnlyMemory<LogEntry> Entries => new(_entries, 0, Count);

    public void Reset(long nextIndex)
    {
        FirstIndex = nextIndex;
        _entries = [];
        (Count, _encoded, _unencodedBytes, _length, _checksum) = (0, 0, 0, 0, 0);
    }

    /// <summary>Adds entries, which must follow the last one.</summary>
    public void Append(ReadOnlySpan<LogEntry> run)
    {
        if (run.IsEmpty)
        {
            return;
        }

        if (run[0].Index != NextIndex)
        {
            throw new ArgumentException($"entry {run[0].Position} cannot follow index {NextIndex - 1}", nameof(run));
        }

        if (_entries.Length - Count < run.Length)
        {
            Array.Resize(ref _entries, Math.Max(Count * 4, Count + run.Length));
        }

        foreach (LogEntry entry in run)
        {
            _entries[Count++] = entry;
            _unencodedBytes += entry.Command.Length + SegmentLimits.EntryOverhead;
        }
    }

    /// <param name="index">Not below <see cref="FirstIndex"/>.</param>
    public void TruncateFrom(long index)
    {
        if (index < NextIndex)
        {
            ReadOnlySpan<LogEntry> kept = Entries.Span[..(int)(index - FirstIndex)];
            Reset(FirstIndex);
            Append(kept);
        }
    }

    /// <param name="index">Below <see cref="NextIndex"/>.</param>
    public void DropTo(long index)
    {
        if (index >= FirstIndex)
        {
            ReadOnlySpan<LogEntry> kept = Entries.Span[(int)(index + 1 - FirstIndex)..];
            Reset(index + 1);
            Append(kept);
        }
    }

    public StoredRecord ToRecord(StoredRecordHeader header)
    {
        if (_encoded < Count)
        {
            int start = _length;
            Ensure(RunHeaderSize + _unencodedBytes);
            _length += RunHeaderSize;
            EntryCodec.EncodeRun(Entries.Span[_encoded..], this);
            BinaryPrimitives.WriteInt32LittleEndian(_bytes.AsSpan(start), _length - start - RunHeaderSize);
            _checksum = Checksum.Append(_checksum, _bytes.AsSpan(start.._length));
            (_encoded, _unencodedBytes) = (Count, 0);
        }

        return new StoredRecord { Bytes = (header with { FirstIndex = FirstIndex, Count = Count }).ToRecord(_bytes.AsSpan(0, _length), _checksum) };
    }

    /// <exception cref="StorageDamagedException">The entries are not what the header says.</exception>
    public static List<LogEntry> Read(StoredRecordHeader header, ReadOnlyMemory<byte> record, string name)
    {
        List<LogEntry> entries = new(header.Count);
        ReadOnlyMemory<byte> rest = record[StoredRecordHeader.Size..];
        try
        {
            while (rest.Length >= RunHeaderSize)
            {
                int length = BinaryPrimitives.ReadInt32LittleEndian(rest.Span);
                entries.AddRange(EntryCodec.DecodeRun(rest.Slice(RunHeaderSize, length)));
                rest = rest[(RunHeaderSize + length)..];
            }
        }
        catch (Exception error) when (error is CodecException or ArgumentOutOfRangeException)
        {
            throw new StorageDamagedException($"the entries of record '{name}' cannot be read: {error.Message}", error);
        }

        for (int i = 0; i < entries.Count; i++)
        {
            if (entries[i].Index != header.FirstIndex + i)
            {
                throw new StorageDamagedException(
                    $"record '{name}' holds entry {entries[i].Position} where {header.FirstIndex + i} should be");
            }
        }

        return entries.Count == header.Count
            ? entries
            : throw new StorageDamagedException($"record '{name}' holds {entries.Count} entries, its header says {header.Count}");
    }

    public void Advance(int count) => _length += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Ensure(Math.Max(sizeHint, 1));
        return _bytes.AsMemory(_length);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Ensure(Math.Max(sizeHint, 1));
        return _bytes.AsSpan(_length);
    }

    private void Ensure(int size)
    {
        if (_bytes.Length - _length < size)
        {
            Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, _length + size));
        }
    }
}
