using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

/// <summary>The tree of the key-value store, which changes values in place.</summary>
internal sealed class KeyValueItems : KeyValueTree<KeyValueItem>
{
    public KeyValueItems()
    {
    }

    public KeyValueItems(KeyValueTreeView<KeyValueItem> view)
        : base(view)
    {
    }

    public void Set(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        ref KeyValueItem item = ref FindOwn(key);
        if (Unsafe.IsNullRef(ref item))
        {
            Add(new KeyValueItem(key, value, Generation));
            return;
        }

        Bytes -= item.Size;
        item.Set(value, Generation);
        Bytes += item.Size;
    }

    /// <summary>Adds an element to the array of a key, which may be missing. Returns false if the array would be too large.</summary>
    public bool TryAppend(ReadOnlySpan<byte> key, ReadOnlySpan<byte> element)
    {
        ref KeyValueItem item = ref FindOwn(key);
        if (Unsafe.IsNullRef(ref item))
        {
            KeyValueItem added = new(key, "[]"u8, Generation);
            bool isAdded = added.TryAppend(element, Generation);
            if (isAdded)
            {
                Add(added);
            }

            return isAdded;
        }

        int before = item.Size;
        bool isAppended = item.TryAppend(element, Generation);
        Bytes += item.Size - before;
        return isAppended;
    }
}

/// <summary>
/// A key and its value in a buffer of their own, because a command is a slice of a larger buffer that a small value would keep in memory.
/// So ten million keys are ten million objects for the garbage collector, not thirty million.
/// </summary>
/// <remarks>
/// The buffer is reused when the value changes, and doubles when an append needs more room, so that n appends cost n, not n squared. A
/// buffer of an earlier generation also belongs to a view (<see cref="KeyValueTree{TItem}"/>) and is never written again.
/// </remarks>
internal struct KeyValueItem : ITreeItem<KeyValueItem>
{
    /// <summary>Buffers up to this size are never replaced by smaller ones.</summary>
    private const int SmallBuffer = 64;

    private byte[] _buffer;
    private int _keyLength;
    private int _length;
    private int _generation;

    public KeyValueItem(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int generation)
    {
        _buffer = GC.AllocateUninitializedArray<byte>(key.Length + value.Length);
        _keyLength = key.Length;
        _length = _buffer.Length;
        _generation = generation;
        key.CopyTo(_buffer);
        value.CopyTo(_buffer.AsSpan(key.Length));
    }

    public static int MinKeyBytes => 1;

    public static (int Min, int Max) ValueBytes => (1, KeyValueCommand.MaxValueBytes);

    public readonly ReadOnlySpan<byte> Key => _buffer.AsSpan(0, _keyLength);

    public readonly ReadOnlyMemory<byte> Value => _buffer.AsMemory(_keyLength, _length - _keyLength);

    public readonly bool IsArray => Value.Span is [(byte)'[', .., (byte)']'];

    public readonly int Size => KeyValueFormat.CountedSize(_keyLength) + KeyValueFormat.CountedSize(_length - _keyLength);

    public readonly int Capacity => _buffer.Length;

    public static KeyValueItem Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => new(key, value, generation: 0);

    public readonly void WriteValue(ChecksumWriter writer) => writer.Counted(Value.Span);

    public void Set(ReadOnlySpan<byte> json, int generation)
    {
        int size = _keyLength + json.Length;
        bool isWasteful = _buffer.Length > SmallBuffer && _buffer.Length / 4 > size;
        if (_generation != generation || _buffer.Length < size || isWasteful)
        {
            this = new KeyValueItem(Key, json, generation);
            return;
        }

        json.CopyTo(_buffer.AsSpan(_keyLength));
        _length = size;
    }

    /// <summary>Adds an element to the value, which is an array. Returns false if the array would be too large.</summary>
    public bool TryAppend(ReadOnlySpan<byte> element, int generation)
    {
        bool isEmpty = _length - _keyLength == 2;
        int size = _length + element.Length + (isEmpty ? 0 : 1);
        if (size - _keyLength > KeyValueCommand.MaxValueBytes)
        {
            return false;
        }

        if (_generation != generation || size > _buffer.Length)
        {
            byte[] larger = new byte[Math.Max(size, size > _buffer.Length ? 2 * _buffer.Length : _buffer.Length)];
            _buffer.AsSpan(0, _length).CopyTo(larger);
            _buffer = larger;
            _generation = generation;
        }

        int end = _length - 1;
        if (!isEmpty)
        {
            _buffer[end++] = (byte)',';
        }

        element.CopyTo(_buffer.AsSpan(end));
        _buffer[size - 1] = (byte)']';
        _length = size;
        return true;
    }
}
