using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

/// <summary>A node of a <see cref="KeyValueTree{TItem}"/>: a leaf with items, or one with children. Only its generation may change it.</summary>
internal sealed class KeyValueTreeNode<TItem>(int generation, bool isLeaf, int capacity)
    where TItem : struct, ITreeItem<TItem>
{
    public const int MaxCount = 64;

    private TItem[] _items = isLeaf ? new TItem[capacity] : [];
    private (KeyValueTreeNode<TItem> Node, byte[] Bound)[] _children = isLeaf ? [] : new (KeyValueTreeNode<TItem>, byte[])[capacity];

    public int Generation { get; } = generation;

    public int Count { get; private set; }

    /// <summary>The items of a leaf; otherwise empty.</summary>
    public TItem[] Items => _items;

    /// <summary>The children. The bound of each is after all keys of the child before, and not after its own (the first: unused).</summary>
    public (KeyValueTreeNode<TItem> Node, byte[] Bound)[] Children => _children;

    public bool IsLeaf => Children.Length == 0;

    public bool IsFull => Count == MaxCount;

    /// <summary>A copy for a later generation to change.</summary>
    public KeyValueTreeNode<TItem> Copy(int generation)
    {
        KeyValueTreeNode<TItem> copy = new(generation, IsLeaf, Math.Max(1, Count));
        copy.AddRange(this, 0, Count);
        return copy;
    }

    /// <summary>An item in or below this node; a null reference if it does not exist.</summary>
    public ref readonly TItem Find(ReadOnlySpan<byte> key)
    {
        KeyValueTreeNode<TItem> node = this;
        while (!node.IsLeaf)
        {
            node = node.Children[node.FindChild(key)].Node;
        }

        int place = node.FindItem(key);
        return ref place >= 0 ? ref node.Items[place] : ref Unsafe.NullRef<TItem>();
    }

    /// <summary>The place of a key among the items; if it is missing, the complement of its insertion place.</summary>
    public int FindItem(ReadOnlySpan<byte> key)
    {
        int low = 0;
        int high = Count - 1;
        while (low <= high)
        {
            int middle = (low + high) / 2;
            int order = KeyComparer.Compare(Items[middle].Key, key);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }

    public int FindChild(ReadOnlySpan<byte> key)
    {
        int low = 1;
        int high = Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = KeyComparer.Compare(_children[middle].Bound, key) <= 0 ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    public void Insert(int place, TItem item) => Insert(ref _items, place, item);

    public void Insert(int place, KeyValueTreeNode<TItem> child, byte[] bound) => Insert(ref _children, place, (child, bound));

    public void RemoveAt(int place) => RemoveRange(place, 1);

    /// <summary>Moves everything from a place on into a new node, with a bound for its keys.</summary>
    public KeyValueTreeNode<TItem> Split(int place, out byte[] bound)
    {
        KeyValueTreeNode<TItem> right = new(Generation, IsLeaf, MaxCount);
        right.AddRange(this, place, Count - place);
        bound = IsLeaf ? _items[place].Key.ToArray() : _children[place].Bound;
        RemoveRange(place, Count - place);
        return right;
    }

    /// <summary>Adds the content of the next node, which has this bound, to this one.</summary>
    public void Merge(KeyValueTreeNode<TItem> right, byte[] bound)
    {
        int first = Count;
        AddRange(right, 0, right.Count);
        if (!IsLeaf)
        {
            _children[first].Bound = bound;
        }
    }

    private static void Grow<T>(ref T[] array, int count)
    {
        if (count > array.Length)
        {
            Array.Resize(ref array, Math.Min(MaxCount, Math.Max(count, 2 * array.Length)));
        }
    }

    private static void RemoveRange<T>(T[] array, int place, int end, int count)
    {
        Array.Copy(array, place + count, array, place, end - place - count);
        Array.Clear(array, end - count, count);
    }

    private void Insert<T>(ref T[] array, int place, T item)
    {
        Grow(ref array, Count + 1);
        Array.Copy(array, place, array, place + 1, Count - place);
        array[place] = item;
        Count++;
    }

    private void RemoveRange(int place, int count)
    {
        if (IsLeaf)
        {
            RemoveRange(_items, place, Count, count);
        }
        else
        {
            RemoveRange(_children, place, Count, count);
        }

        Count -= count;
    }

    private void AddRange(KeyValueTreeNode<TItem> other, int from, int count)
    {
        if (IsLeaf)
        {
            Grow(ref _items, Count + count);
            Array.Copy(other._items, from, _items, Count, count);
        }
        else
        {
            Grow(ref _children, Count + count);
            Array.Copy(other._children, from, _children, Count, count);
        }

        Count += count;
    }
}

/// <summary>A key with its value, as a <see cref="KeyValueTree{TItem}"/> and its snapshot need it.</summary>
internal interface ITreeItem<TItem>
    where TItem : struct, ITreeItem<TItem>
{
    /// <summary>The shortest key that a snapshot may contain, in bytes.</summary>
    static abstract int MinKeyBytes { get; }

    /// <summary>The lengths of the values that a snapshot may contain.</summary>
    static abstract (int Min, int Max) ValueBytes { get; }

    ReadOnlySpan<byte> Key { get; }

    /// <summary>Bytes of the item in a snapshot.</summary>
    int Size { get; }

    /// <summary>Copies an item from a snapshot.</summary>
    static abstract TItem Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>Writes the value after its length.</summary>
    void WriteValue(ChecksumWriter writer);
}

/// <summary>Compares keys in UTF-8.</summary>
internal static class KeyComparer
{
    /// <summary>
    /// The order of <see cref="StringComparer.Ordinal"/>, which compares UTF-16. UTF-8 gives the same order except for characters beyond
    /// the first plane: in UTF-16 their surrogates (D800 to DFFF) come before E000 to FFFF, in UTF-8 their lead bytes (F0 to F4) after
    /// those of E000 to FFFF (EE and EF).
    /// </summary>
    public static int Compare(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        int same = one.CommonPrefixLength(other);
        return same < one.Length && same < other.Length
            ? Rank(one[same]).CompareTo(Rank(other[same]))
            : one.Length.CompareTo(other.Length);
    }

    private static int Rank(byte value) => value is 0xEE or 0xEF ? value + 0x100 : value;
}
