using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus;

/// <summary>
/// The default state machine: keys with JSON values. <see cref="KeyValueCommand"/> makes its commands, <see cref="KeyValueQuery"/> its
/// queries, and <see cref="KeyValueResult"/> reads its answers.
/// </summary>
/// <remarks>
/// The store copies only values, and parses JSON only to compare two values whose bytes differ. A damaged command, or one that
/// <see cref="KeyValueCommand"/> did not make, fails its checksum and changes nothing. A client that forges the checksum, too, can store
/// bytes that are not JSON; every node keeps and returns them as they are.
/// </remarks>
public sealed class KeyValueStore : IFreezableStateMachine
{
    private KeyValueItems _tree = new();

    /// <summary>The number of keys.</summary>
    public int Count => _tree.Count;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
    {
        if (KeyValueCommandView.Read(command, out KeyValueCommandView view) is { } error)
        {
            return ApplyBatch(index, command) ?? KeyValueResultWriter.Invalid($"the command is malformed: {error}");
        }

        switch (view.Operation)
        {
            case KeyValueOperation.Set:
                _tree.Set(view.Key.Span, view.Value.Span);
                return KeyValueResultWriter.Ok;
            case KeyValueOperation.Delete:
                return _tree.Remove(view.Key.Span) ? KeyValueResultWriter.Ok : KeyValueResultWriter.NotFound;
            case KeyValueOperation.CompareAndSet:
                return CompareAndSet(view);
            case KeyValueOperation.Append:
                return Append(view.Key.Span, view.Value.Span);
            default:
                return KeyValueResultWriter.Invalid($"{view.Operation} is no command");
        }
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        if (KeyValueQueryView.Read(query, out KeyValueQueryView view) is { } error)
        {
            return KeyValueResultWriter.Invalid($"the query is malformed: {error}");
        }

        if (view.Operation == KeyValueOperation.List)
        {
            return List(view);
        }

        ref readonly KeyValueItem item = ref _tree.Find(view.Key.Span);
        return Unsafe.IsNullRef(in item)
            ? KeyValueResultWriter.NotFound
            : KeyValueResultWriter.Value(KeyValueStatus.Ok, item.Value.Span);
    }

    /// <inheritdoc/>
    public string Describe(ReadOnlyMemory<byte> command) => KeyValueDescription.Of(command);

    /// <inheritdoc/>
    public void WriteSnapshot(Stream output) => Freeze().Write(output);

    /// <inheritdoc/>
    /// <remarks>The snapshot is all that the stream still holds: something after it is refused like any other damage.</remarks>
    public void ReadSnapshot(Stream input) => Use(Read(input));

    /// <inheritdoc/>
    public IStateView Freeze() => _tree.Freeze();

    /// <inheritdoc/>
    public IStateView Read(Stream input) => KeyValueSnapshot.Read<KeyValueItem>(input);

    /// <inheritdoc/>
    public void Use(IStateView state) => _tree = new KeyValueItems(
        state as KeyValueTreeView<KeyValueItem> ?? throw new ArgumentException("this is not a state of a key-value store", nameof(state)));

    /// <returns>Null if the command is not a batch.</returns>
    private ReadOnlyMemory<byte>? ApplyBatch(long index, ReadOnlyMemory<byte> command)
    {
        if (KeyValueBatch.Read(command) is not { } steps)
        {
            return null;
        }

        foreach ((_, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> condition) in steps)
        {
            ref readonly KeyValueItem item = ref _tree.Find(key.Span);
            if (!condition.IsEmpty && (Unsafe.IsNullRef(in item) || !condition.Span.SequenceEqual(KeyValueBatch.ConditionOf(item.Value.Span))))
            {
                return KeyValueResultWriter.Mismatch;
            }
        }

        steps.ForEach(step => Apply(index, step.Command));
        return KeyValueResultWriter.Ok;
    }

    private ReadOnlyMemory<byte> CompareAndSet(in KeyValueCommandView view)
    {
        ref readonly KeyValueItem item = ref _tree.Find(view.Key.Span);
        if (Unsafe.IsNullRef(in item))
        {
            if (!view.Expected.IsEmpty)
            {
                return KeyValueResultWriter.Mismatch;
            }
        }
        else if (view.Expected.IsEmpty || !JsonText.AreEqual(view.Expected, item.Value))
        {
            return KeyValueResultWriter.Value(KeyValueStatus.Mismatch, item.Value.Span);
        }

        _tree.Set(view.Key.Span, view.Value.Span);
        return KeyValueResultWriter.Ok;
    }

    private ReadOnlyMemory<byte> Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> element)
    {
        ref readonly KeyValueItem item = ref _tree.Find(key);
        return !Unsafe.IsNullRef(in item) && !item.IsArray ? KeyValueResultWriter.NotAnArray
            : _tree.TryAppend(key, element) ? KeyValueResultWriter.Ok
            : KeyValueResultWriter.Invalid($"the array would have more than {KeyValueCommand.MaxValueBytes} bytes");
    }

    private ReadOnlyMemory<byte> List(in KeyValueQueryView view)
    {
        bool isWhole = KeyComparer.Compare(view.After.Span, view.Key.Span) < 0;
        KeyValueCursor<KeyValueItem> cursor = isWhole ? _tree.From(view.Key.Span, isAfter: false) : _tree.From(view.After.Span, isAfter: true);
        List<KeyValueItem> page = [];
        int bytes = 0;
        while (cursor.MoveNext() && cursor.Current.Key.StartsWith(view.Key.Span))
        {
            bytes += cursor.Current.Key.Length + cursor.Current.Value.Length;
            if (page.Count == view.Limit || (page.Count > 0 && bytes > KeyValueQuery.MaxPageBytes))
            {
                return KeyValueResultWriter.Entries(CollectionsMarshal.AsSpan(page), hasMore: true);
            }

            page.Add(cursor.Current);
        }

        return KeyValueResultWriter.Entries(CollectionsMarshal.AsSpan(page), hasMore: false);
    }
}
