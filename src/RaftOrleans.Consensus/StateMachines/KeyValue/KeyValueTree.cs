using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

/// <summary>
/// Keys with their values, in order: a B+ tree that can be frozen at once. A view shares all nodes with the tree, and the tree copies each
/// node when it first changes it afterwards. So no operation sorts, copies or moves all keys; more keys only cost a few more comparisons.
/// </summary>
internal class KeyValueTree<TItem>
    where TItem : struct, ITreeItem<TItem>
{
    private const int MinCount = KeyValueTreeNode<TItem>.MaxCount / 4;

    private KeyValueTreeNode<TItem> _root;

    public KeyValueTree() => _root = new KeyValueTreeNode<TItem>(0, isLeaf: true, capacity: 4);

    /// <summary>Starts with the items of a view.</summary>
    public KeyValueTree(KeyValueTreeView<TItem> view)
    {
        // Other trees may use the same view.
        Generation = view.Root.Generation + 1;
        (_root, Count, Bytes) = (view.Root, view.Count, view.Bytes);
    }

    public int Count { get; private set; }

    /// <summary>Bytes of all items in a snapshot.</summary>
    public long Bytes { get; protected set; }

    /// <summary>Rises with every view. Nodes and buffers of earlier generations also belong to views.</summary>
    protected int Generation { get; private set; }

    /// <summary>The current items. Other threads may read them while the tree changes.</summary>
    public KeyValueTreeView<TItem> Freeze()
    {
        Generation++;
        return new KeyValueTreeView<TItem>(_root, Count, Bytes);
    }

    /// <summary>The items from a key on. The cursor is valid until the tree changes. <c>isAfter</c> leaves out the key itself.</summary>
    public KeyValueCursor<TItem> From(ReadOnlySpan<byte> key, bool isAfter) => new(_root, key, isAfter);

    /// <summary>Finds an item to read it. Returns a null reference if it does not exist.</summary>
    public ref readonly TItem Find(ReadOnlySpan<byte> key) => ref _root.Find(key);

    /// <summary>Adds an item, or replaces the one with its key.</summary>
    public void Put(TItem item)
    {
        ref TItem old = ref FindOwn(item.Key);
        if (Unsafe.IsNullRef(ref old))
        {
            Add(item);
            return;
        }

        Bytes += item.Size - old.Size;
        old = item;
    }

    public bool Remove(ReadOnlySpan<byte> key)
    {
        ref readonly TItem item = ref Find(key);
        if (Unsafe.IsNullRef(in item))
        {
            return false;
        }

        Bytes -= item.Size;
        Count--;
        _root = Own(_root);
        Remove(_root, key);
        while (_root is { IsLeaf: false, Count: 1 })
        {
            _root = _root.Children[0].Node;
        }

        return true;
    }

    private KeyValueTreeNode<TItem> Own(KeyValueTreeNode<TItem> node) => node.Generation == Generation ? node : node.Copy(Generation);

    private KeyValueTreeNode<TItem> OwnChild(KeyValueTreeNode<TItem> parent, int place)
    {
        ref KeyValueTreeNode<TItem> child = ref parent.Children[place].Node;
        return child.Generation == Generation ? child : child = child.Copy(Generation);
    }

    protected ref TItem FindOwn(ReadOnlySpan<byte> key)
    {
        KeyValueTreeNode<TItem> node = _root = Own(_root);
        while (!node.IsLeaf)
        {
            node = OwnChild(node, node.FindChild(key));
        }

        int place = node.FindItem(key);
        return ref place >= 0 ? ref node.Items[place] : ref Unsafe.NullRef<TItem>();
    }

    /// <summary>Adds an item with a new key. Full nodes are split on the way down, so there is always room above.</summary>
    protected void Add(TItem item)
    {
        ReadOnlySpan<byte> key = item.Key;
        KeyValueTreeNode<TItem> node = _root = Own(_root);
        if (node.IsFull)
        {
            _root = new KeyValueTreeNode<TItem>(Generation, isLeaf: false, capacity: 4);
            _root.Insert(0, node, []);
            node = _root;
        }

        while (!node.IsLeaf)
        {
            int place = node.FindChild(key);
            KeyValueTreeNode<TItem> child = OwnChild(node, place);
            if (child.IsFull)
            {
                // With rising keys, splitting in the middle would leave only half-full nodes.
                bool isRising = place == node.Count - 1;
                node.Insert(place + 1, child.Split(isRising ? child.Count - 1 : child.Count / 2, out byte[] bound), bound);
                child = node.Children[node.FindChild(key)].Node;
            }

            node = child;
        }

        node.Insert(~node.FindItem(key), item);
        Count++;
        Bytes += item.Size;
    }

    private void Remove(KeyValueTreeNode<TItem> node, ReadOnlySpan<byte> key)
    {
        if (node.IsLeaf)
        {
            node.RemoveAt(node.FindItem(key));
            return;
        }

        int place = node.FindChild(key);
        KeyValueTreeNode<TItem> child = OwnChild(node, place);
        Remove(child, key);
        if (child.Count == 0)
        {
            node.RemoveAt(place);
        }
        else if (child.Count < MinCount && node.Count > 1)
        {
            // Merges with the previous node, or the first with the next one. If both do not fit into one, each has enough.
            int right = Math.Max(1, place);
            if (node.Children[right - 1].Node.Count + node.Children[right].Node.Count <= KeyValueTreeNode<TItem>.MaxCount / 2)
            {
                OwnChild(node, right - 1).Merge(node.Children[right].Node, node.Children[right].Bound);
                node.RemoveAt(right);
            }
        }
    }
}

/// <summary>The items of a <see cref="KeyValueTree{TItem}"/> at one moment. It never changes, so any thread may read it.</summary>
internal sealed class KeyValueTreeView<TItem>(KeyValueTreeNode<TItem> root, int count, long bytes) : IStateView
    where TItem : struct, ITreeItem<TItem>
{
    public KeyValueTreeNode<TItem> Root { get; } = root;

    public int Count { get; } = count;

    /// <summary>Bytes of all items in a snapshot.</summary>
    public long Bytes { get; } = bytes;

    public long EstimatedBytes => Bytes;

    public KeyValueCursor<TItem> Items() => new(Root, default, isAfter: false);

    public void Write(Stream output) => KeyValueSnapshot.Write(this, output);
}

internal sealed class KeyValueCursor<TItem>
    where TItem : struct, ITreeItem<TItem>
{
    private readonly Stack<(KeyValueTreeNode<TItem> Node, int Next)> _parents = new();
    private KeyValueTreeNode<TItem> _leaf;
    private int _place;

    public KeyValueCursor(KeyValueTreeNode<TItem> root, ReadOnlySpan<byte> key, bool isAfter)
    {
        _leaf = root;
        while (!_leaf.IsLeaf)
        {
            int child = _leaf.FindChild(key);
            _parents.Push((_leaf, child + 1));
            _leaf = _leaf.Children[child].Node;
        }

        int place = _leaf.FindItem(key);
        _place = place < 0 ? ~place - 1 : isAfter ? place : place - 1;
    }

    public ref readonly TItem Current => ref _leaf.Items[_place];

    /// <summary>Moves through the remaining items, once.</summary>
    public IEnumerable<TItem> Rest()
    {
        while (MoveNext())
        {
            yield return Current;
        }
    }

    public bool MoveNext()
    {
        if (++_place < _leaf.Count)
        {
            return true;
        }

        while (_parents.TryPop(out (KeyValueTreeNode<TItem> Node, int Next) parent))
        {
            if (parent.Next < parent.Node.Count)
            {
                _parents.Push((parent.Node, parent.Next + 1));
                _leaf = parent.Node.Children[parent.Next].Node;
                while (!_leaf.IsLeaf)
                {
                    _parents.Push((_leaf, 1));
                    _leaf = _leaf.Children[0].Node;
                }

                _place = 0;
                return true;
            }
        }

        return false;
    }
}

/// <summary>Builds a tree from items in the order of their keys, without searching a place for each.</summary>
internal sealed class KeyValueTreeBuilder<TItem>
    where TItem : struct, ITreeItem<TItem>
{
    /// <summary>Leaves some room, so that the first new keys split nothing.</summary>
    private const int Filled = KeyValueTreeNode<TItem>.MaxCount * 3 / 4;

    private readonly List<(KeyValueTreeNode<TItem> Node, byte[] Bound)> _leaves = [];
    private KeyValueTreeNode<TItem>? _leaf;
    private long _bytes;

    public int Count { get; private set; }

    /// <summary>Adds an item whose key comes after all others.</summary>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        TItem item = TItem.Read(key, value);
        if (_leaf is null or { Count: Filled })
        {
            _leaf = new KeyValueTreeNode<TItem>(0, isLeaf: true, capacity: Count == 0 ? 4 : Filled);
            _leaves.Add((_leaf, key.ToArray()));
        }

        _leaf.Insert(_leaf.Count, item);
        Count++;
        _bytes += item.Size;
    }

    public KeyValueTreeView<TItem> Build()
    {
        List<(KeyValueTreeNode<TItem> Node, byte[] Bound)> level = _leaves;
        while (level.Count > 1)
        {
            level = [.. level.Chunk(Filled).Select(Parent)];
        }

        return new KeyValueTreeView<TItem>(level.Count == 0 ? new KeyValueTreeNode<TItem>(0, isLeaf: true, capacity: 4) : level[0].Node, Count, _bytes);
    }

    private static (KeyValueTreeNode<TItem> Node, byte[] Bound) Parent((KeyValueTreeNode<TItem> Node, byte[] Bound)[] children)
    {
        KeyValueTreeNode<TItem> parent = new(0, isLeaf: false, children.Length);
        foreach ((KeyValueTreeNode<TItem> child, byte[] bound) in children)
        {
            parent.Insert(parent.Count, child, bound);
        }

        return (parent, children[0].Bound);
    }
}
