using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace RaftOrleans.Grains;

/// <summary>
/// Neighbouring entries with their encoding, so that each entry is encoded once, however often its record is written. The encoding is a
/// sequence of runs, each with its length in four bytes before it. It is made when a record needs it.
/// </summary>
internal sealed class StoredEntries
{
    private const int RunHeaderSize = sizeof(int);

    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <summary>It only grows, so that <see cref="Entries"/> never changes.</summary>
    private LogEntry[] _entries = [];
    private int _encoded;
    private int _unencodedBytes;
    private uint _checksum;

    /// <summary>Index of the first entry, or of the next one where there is none.</summary>
    public long FirstIndex { get; private set; } = 1;

    public int Count { get; private set; }

    public long NextIndex => FirstIndex + Count;

    /// <summary>The size of the encoding; an estimate for entries that have none yet.</summary>
    public int Bytes => _bytes.WrittenCount + _unencodedBytes;

    public ReadOnlyMemory<LogEntry> Entries => new(_entries, 0, Count);

    public void Reset(long nextIndex)
    {
        FirstIndex = nextIndex;
        _entries = [];
        _bytes.ResetWrittenCount();
        (Count, _encoded, _unencodedBytes, _checksum) = (0, 0, 0, 0);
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
            int start = _bytes.WrittenCount;
            _ = _bytes.GetSpan(RunHeaderSize + _unencodedBytes);
            _bytes.Advance(RunHeaderSize);
            EntryCodec.EncodeRun(Entries.Span[_encoded..], _bytes);
            Span<byte> run = MemoryMarshal.AsMemory(_bytes.WrittenMemory).Span[start..];
            BinaryPrimitives.WriteInt32LittleEndian(run, run.Length - RunHeaderSize);
            _checksum = Checksum.Append(_checksum, run);
            (_encoded, _unencodedBytes) = (Count, 0);
        }

        return new StoredRecord { Bytes = (header with { FirstIndex = FirstIndex, Count = Count }).ToRecord(_bytes.WrittenSpan, _checksum) };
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
}
