using System.Text;
using static RaftOrleans.Storage.StoredDocuments;

namespace RaftOrleans.Storage;

/// <summary>Reads stores for a recovery: whole if they are intact, and otherwise what is left of their documents.</summary>
internal sealed class StoreSalvage(Func<string, Stream> open, List<string> damages) : IDisposable
{
    private readonly Dictionary<string, IStateEngine> _engines = new(StringComparer.Ordinal);
    private readonly List<IStoreRemains> _remains = [];

    /// <param name="needed">The store has reached at least this entry.</param>
    public void AddTo(NodeRemains node, string path, LogPosition needed)
    {
        (string directory, string name) = (Path.GetDirectoryName(path)!, Path.GetFileName(path));
        if (!_engines.TryGetValue(directory, out IStateEngine? engine))
        {
            _engines[directory] = engine = StateEngines.Load(new EngineSetup(directory, StateStores.MinMemoryBytes, IsReadOnly: true));
        }

        node.HasStore = true;
        try
        {
            Snapshot whole = SnapshotIn(new OpenStore(engine.Open(name)), home: null);
            whole.Write(Stream.Null);
            node.Snapshots.Add(whole);
            if (whole.Last.Index >= needed.Index)
            {
                return;
            }

            // Perhaps only its list of files is older.
            damages.Add($"the store {path} ends with entry {whole.Last.Index}, and the log needs it up to entry {needed.Index}");
        }
        catch (Exception failure) when (failure is IOException or StorageDamagedException { IsNewerFormat: false })
        {
            damages.Add(failure.Message);
        }

        _remains.Add(((ISalvagingEngine)engine).Salvage(name, open));
        node.Parts.Add(StateOf(name, _remains[^1], needed) with { IsUnproven = _remains[^1].LacksList });
    }

    public void Dispose()
    {
        _remains.ForEach(static remains => remains.Dispose());
        _engines.Values.ToList().ForEach(static engine => engine.Dispose());
        _engines.Clear();
    }

    /// <summary>See <see cref="StoredDocuments"/> for the keys and values.</summary>
    private static PartialState StateOf(string name, IStoreRemains remains, LogPosition needed)
    {
        NameRanges doubts = new(remains.Doubts.Where(static range => IsDocument(range.First)).Select(static range =>
            new NameRange(TextOf(range.First), range.Last is { } last && IsDocument(last) ? TextOf(last) : null)));
        IEnumerable<DocumentItem> documents = remains.Read().Where(static item => IsDocument(item.Key))
            .Select(static item => DocumentItem.Read(NameOf(item.Key), item.Value.Span));
        ReadOnlyMemory<byte> bytes = remains.Read().FirstOrDefault(static item => IsHead(item.Key)).Value;
        if (bytes.IsEmpty)
        {
            // Nothing shows that it is no older copy.
            return new PartialState(needed, documents, NameRanges.All);
        }

        (Snapshot head, DocumentTotals totals, ReadOnlyMemory<byte> sessions) = ReadHead(name, bytes.ToArray());
        if (doubts.Ranges is [.., { Last: null }])
        {
            // The head has the last key, so a later one may be lost.
            return new PartialState(head.Last, documents, doubts);
        }

        return new PartialState(head.Last, documents, doubts.IsEmpty && DocumentTotals.Of(documents) != totals ? NameRanges.All : doubts)
        {
            Sessions = sessions.ToArray(),
            QuotaBytes = totals.QuotaBytes,
        };
    }

    private static string TextOf(byte[] key) => Encoding.UTF8.GetString(NameOf(key));
}
