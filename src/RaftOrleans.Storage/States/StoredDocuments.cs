using System.Buffers;
using System.Buffers.Binary;

namespace RaftOrleans.Storage;

/// <summary>The documents in a store at one moment.</summary>
/// <remarks>
/// The key of a document is its name, and the value its version (8 bytes, little-endian) and its content. The key <c>FF</c> has the head: a snapshot
/// whose data is the <see cref="DocumentTotals"/> and the sessions. Each batch that ends a snapshot has the head.
/// </remarks>
internal sealed class StoredDocuments : IStoredDocuments
{
    /// <summary>The pages of a read grow from the first size to the second, because most queries want few documents.</summary>
    private const int FirstPageBytes = 16 << 10, MaxPageBytes = 256 << 10;

    private readonly IStoreView _view;

    private StoredDocuments(OpenStore store, IStoreView view) => (Store, _view) = (store, view);

    public OpenStore Store { get; }

    /// <summary>The last entry that they include.</summary>
    public long Index { get; private set; }

    public DocumentTotals Totals { get; private set; }

    /// <summary>The home that had the store when they were read; null for none.</summary>
    public StateHome? Home { get; private init; }

    private static ReadOnlySpan<byte> HeadKey => [0xFF];

    public static bool IsDocument(ReadOnlySpan<byte> key) => !key.StartsWith(HeadKey);

    public static bool IsHead(ReadOnlySpan<byte> key) => key.SequenceEqual(HeadKey);

    /// <summary>The snapshot that a store holds now.</summary>
    public static Snapshot SnapshotIn(OpenStore store, StateHome? home)
    {
        StoredDocuments documents = new(store, store.Use(static own => own.View())) { Home = home };
        (Snapshot head, DocumentTotals totals, ReadOnlyMemory<byte> sessions) = store.Use(_ => ReadHead(store.Name, documents._view.Find(HeadKey)));
        (documents.Index, documents.Totals) = (head.Last.Index, totals);
        return head.With(new FrozenState(sessions, new DocumentView(documents, totals, documents.Find([]))));
    }

    /// <summary>The last entry that a store includes.</summary>
    public static long IndexIn(IStateStore store) => ReadHead(store.Name, store.View().Find(HeadKey)).Head.Last.Index;

    public static void PutHead(IStoreBatch batch, Snapshot position, DocumentTotals totals, ReadOnlyMemory<byte> sessions)
    {
        ReadOnlyMemory<byte> data = Codec.Encode((totals, sessions), static (ref CodecWriter writer, (DocumentTotals Totals, ReadOnlyMemory<byte> Sessions) head) =>
        {
            writer.Unsigned(head.Totals.Count);
            writer.Unsigned(head.Totals.Bytes);
            writer.Unsigned(head.Totals.ClearedBytes);
            writer.Bytes(head.Sessions.Span);
        });
        ArrayBufferWriter<byte> head = new();
        SnapshotCodec.Encode(position.With(new SnapshotBytes(data)), head);
        batch.Put(HeadKey, head.WrittenSpan);
    }

    /// <param name="value">As in a snapshot.</param>
    public static void Put(IStoreBatch batch, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => batch.Put(KeyOf(name), value);

    public static void PutAll(IStoreBatch batch, IEnumerable<DocumentItem> changes)
    {
        ArrayBufferWriter<byte> value = new();
        foreach (DocumentItem document in changes)
        {
            if (document.IsRemoval)
            {
                batch.Remove(KeyOf(document.Key));
                continue;
            }

            Span<byte> bytes = value.GetSpan(document.ValueLength)[..document.ValueLength];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, document.Version);
            document.Content.CopyTo(bytes[sizeof(long)..]);
            Put(batch, document.Key, bytes);
        }
    }

    public DocumentItem? Find(ReadOnlySpan<byte> name)
    {
        byte[] key = KeyOf(name).ToArray();
        return Store.Use(_ => _view.Find(key)) is { } value ? DocumentItem.Read(name, value) : null;
    }

    public IEnumerable<DocumentItem> From(ReadOnlyMemory<byte> name)
    {
        List<DocumentItem> page = [];
        byte[]? next = KeyOf(name.Span).ToArray();
        for (int room = FirstPageBytes; next is not null; room = Math.Min(2 * room, MaxPageBytes))
        {
            next = Store.Use(_ => ReadPage(next, room, page));
            foreach (DocumentItem document in page)
            {
                yield return document;
            }

            page.Clear();
        }
    }

    /// <summary>Names sort as in UTF-16; see <see cref="KeyComparer"/>. So two bytes change places with two that UTF-8 never has.</summary>
    private static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> name) => Replace(name, 0xEE, 0xFD);

    public static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> key) => Replace(key, 0xFD, 0xEE);

    private static ReadOnlySpan<byte> Replace(ReadOnlySpan<byte> text, byte first, byte by) => !text.ContainsAnyInRange(first, (byte)(first + 1))
        ? text
        : Array.ConvertAll(text.ToArray(), one => one - first is 0 or 1 ? (byte)(one - first + by) : one);

    internal static (Snapshot Head, DocumentTotals, ReadOnlyMemory<byte>) ReadHead(string store, byte[]? bytes)
    {
        try
        {
            Snapshot head = SnapshotCodec.Decode(bytes ?? throw new StorageDamagedException($"the store {store} is empty"));
            return Codec.Decode(head.Data, (ref CodecReader reader) => (
                head,
                new DocumentTotals(reader.Unsigned("the number of documents"), reader.Unsigned("their size"), reader.Unsigned("the size of the cleared ones")),
                reader.Slice(reader.Remaining, "the sessions")));
        }
        catch (CodecException error)
        {
            // The engine has verified its checksum.
            throw new StorageDamagedException($"the store {store} has a head that this version does not know: {error.Message}", error) { IsNewerFormat = true };
        }
    }

    /// <returns>The key of the next page; null if there is none.</returns>
    private byte[]? ReadPage(byte[] from, int room, List<DocumentItem> page)
    {
        byte[]? next = null;
        _view.Read(from, (key, value) =>
        {
            if (IsHead(key) || room <= 0)
            {
                next = IsHead(key) ? null : key.ToArray();
                return false;
            }

            page.Add(DocumentItem.Read(NameOf(key), value));
            room -= key.Length + value.Length + DocumentStore.DocumentOverhead;
            return true;
        });
        return next;
    }
}
