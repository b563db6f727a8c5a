using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

/// <summary>
/// Documents by name, each with a version. A change names the version that it replaces, so no client overwrites what it has not read.
/// <see cref="DocumentCommand"/> makes the commands and queries; <see cref="DocumentAnswer"/> reads the answers.
/// </summary>
/// <remarks>
/// A version is the index of the entry that wrote the document, plus an offset that only rises. So it is never used again, even after a
/// removal. The library's clients raise the offset, so that versions also rise across a restore. It is stored under the empty name.
/// </remarks>
public sealed class DocumentStore : IFreezableStateMachine
{
    /// <summary>Most bytes of contents in one answer, but one document always fits.</summary>
    private const int MaxPageBytes = 4 << 20;

    private KeyValueTree _documents = new();
    private long _offset;

    /// <summary>The number of documents.</summary>
    public int Count => _documents.Count - (_offset > 0 ? 1 : 0);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
    {
        DocumentChange change;
        try
        {
            change = DocumentChange.Decode(command);
        }
        catch (CodecException error)
        {
            return DocumentAnswer.Malformed(error);
        }

        ReadOnlySpan<byte> name = change.Name.Span;
        ref readonly KeyValueItem found = ref _documents.Find(name);
        long version = Unsafe.IsNullRef(in found) ? 0 : VersionOf(found.Value.Span);
        if (change.Expected != DocumentCommand.AnyVersion && change.Expected != version)
        {
            return DocumentAnswer.Changed(isDone: false, version);
        }

        if (change.IsRemoval)
        {
            _documents.Remove(name);
            return DocumentAnswer.Changed(isDone: true, 0);
        }

        if (index + _offset <= change.Floor)
        {
            _offset = change.Floor + 1 - index;
            Set([], _offset, []);
        }

        Set(name, index + _offset, change.Content.Span);
        return DocumentAnswer.Changed(isDone: true, index + _offset);
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        DocumentRange range;
        try
        {
            range = DocumentRange.Decode(query);
        }
        catch (CodecException error)
        {
            return DocumentAnswer.Malformed(error);
        }

        DocumentAnswer.Writer page = new();
        KeyValueCursor cursor = _documents.From(range.From.Span, isAfter: range.From.IsEmpty);
        while (cursor.MoveNext() && (range.Before.IsEmpty || KeyComparer.Compare(cursor.Current.Key, range.Before.Span) < 0))
        {
            ReadOnlySpan<byte> value = cursor.Current.Value.Span;
            if (page.Count == range.Limit || (page.Count > 0 && page.Bytes + value.Length > MaxPageBytes))
            {
                return page.End(hasMore: true);
            }

            page.Add(cursor.Current.Key, VersionOf(value), value[sizeof(long)..]);
        }

        return page.End(hasMore: false);
    }

    /// <inheritdoc/>
    public string Describe(ReadOnlyMemory<byte> command)
    {
        try
        {
            return DocumentChange.Decode(command).ToString();
        }
        catch (CodecException error)
        {
            return error.Message;
        }
    }

    /// <inheritdoc/>
    public void WriteSnapshot(Stream output) => Freeze().Write(output);

    /// <inheritdoc/>
    public void ReadSnapshot(Stream input) => Use(Read(input));

    /// <inheritdoc/>
    public IStateView Freeze() => _documents.Freeze();

    /// <inheritdoc/>
    public IStateView Read(Stream input) => KeyValueSnapshot.Read(input, CodecLimits.MaxCommandBytes + sizeof(long), minKeyBytes: 0);

    /// <inheritdoc/>
    public void Use(IStateView state)
    {
        _documents = KeyValueTree.From(state as KeyValueTreeView ?? throw new ArgumentException("this is not a state of a document store", nameof(state)));
        ref readonly KeyValueItem offset = ref _documents.Find([]);
        _offset = Unsafe.IsNullRef(in offset) ? 0 : VersionOf(offset.Value.Span);
    }

    private void Set(ReadOnlySpan<byte> name, long version, ReadOnlySpan<byte> content)
    {
        byte[] value = new byte[sizeof(long) + content.Length];
        BinaryPrimitives.WriteInt64LittleEndian(value, version);
        content.CopyTo(value.AsSpan(sizeof(long)));
        _documents.Set(name, value);
    }

    private static long VersionOf(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadInt64LittleEndian(value);
}
