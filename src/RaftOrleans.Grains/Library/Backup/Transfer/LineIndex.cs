using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace RaftOrleans.Grains;

/// <summary>The line of each record of an import, by a hash of its storage and name. Only this grows with the file, so it is compact.</summary>
/// <remarks>A slot holds 88 bits of the hash and a number. Eight more bits choose the table, so no growth needs much memory at once.</remarks>
internal sealed class LineIndex
{
    /// <summary>A slot has 16 bytes, and a table that has just grown is two thirds full.</summary>
    public const int MaxBytesPerRecord = 24;

    private const int Tables = 256;
    private const int NumberBits = 40;

    private readonly UInt128[][] _tables = [.. Enumerable.Range(0, Tables).Select(static _ => new UInt128[8])];
    private readonly int[] _counts = new int[Tables];

    /// <returns>Line 0 if there is no such record.</returns>
    public (long Line, bool IsEarlier) Find(string? storage, string name)
    {
        (int table, UInt128 hash) = HashOf(storage, name);
        long number = (long)(ulong)(SlotOf(_tables[table], hash) & ((1UL << NumberBits) - 1));
        return (number / 2, number % 2 == 1);
    }

    /// <returns>False if it has a record of this name already.</returns>
    public bool TryAdd(TransferRecord record)
    {
        (int table, UInt128 hash) = HashOf(record.Storage, record.Name);
        ref UInt128 slot = ref SlotOf(_tables[table], hash);
        if (slot != 0)
        {
            return false;
        }

        slot = (hash << NumberBits) | (ulong)((2 * record.Line) + (record.IsEarlier ? 1 : 0));
        if (++_counts[table] > _tables[table].Length * 5L / 6)
        {
            UInt128[] larger = new UInt128[_tables[table].Length * 5L / 4];
            foreach (UInt128 used in _tables[table].Where(static one => one != 0))
            {
                SlotOf(larger, used >> NumberBits) = used;
            }

            _tables[table] = larger;
        }

        return true;
    }

    private static (int Table, UInt128 Hash) HashOf(string? storage, string name)
    {
        UInt128 bits = BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(storage is null ? $"\n{name}" : $"/{storage}/{name}")));
        return ((int)(bits % Tables), bits >> NumberBits);
    }

    /// <summary>The slot that has the hash, or the empty one where it belongs.</summary>
    private static ref UInt128 SlotOf(UInt128[] table, UInt128 hash)
    {
        int place = (int)((ulong)(hash & ulong.MaxValue) % (ulong)table.Length);
        while (table[place] != 0 && table[place] >> NumberBits != hash)
        {
            place = (place + 1) % table.Length;
        }

        return ref table[place];
    }
}
