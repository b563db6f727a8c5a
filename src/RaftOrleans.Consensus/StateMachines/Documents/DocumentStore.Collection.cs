using System.Text;

namespace RaftOrleans.Consensus;

/// <content>
/// The collection of cleared states. A cleared state is an empty document, whose version fences the writers that have not seen it. Once it is removed,
/// the horizon does that: see <see cref="DocumentChange.UnchangedAt"/>.
/// </content>
internal sealed partial class DocumentStore
{
    /// <summary>A page ends after so many documents, or so many bytes of cleared states. It then takes a few milliseconds at most.</summary>
    private const int MaxScanned = 8_192;
    private const int MaxClearedPageBytes = 512 << 10;

    /// <summary>A collection reads all names, so it waits until it frees this part of the store, or of a small quota.</summary>
    private const int MinClearedPart = 32;
    private const long SmallQuota = 64 << 20;

    private ReadOnlyMemory<byte> Collect(long index, CollectionRequest request)
    {
        if (request.Step == CollectionStep.Sweep)
        {
            (List<DocumentItem> gone, string? rest) = FindCleared(request.From, above: 0, upTo: _collection.Horizon);
            gone.ForEach(_documents.Remove);
            return AnswerWith(rest, []);
        }

        bool advances = request.Step == CollectionStep.Advance && request.Next == _collection.Next;
        if (advances)
        {
            _collection = new DocumentCollection(_collection.Next, index + _offset);
            PutSettings();
        }

        return AnswerWith(advances ? "" : null, []);
    }

    private ReadOnlyMemory<byte> Look(CollectionRequest request)
    {
        if (request.Step != CollectionStep.List)
        {
            return AnswerWith(null, []);
        }

        (List<DocumentItem> cleared, string? rest) = FindCleared(request.From, above: _collection.Horizon, upTo: _collection.Next);
        return AnswerWith(rest, cleared.ConvertAll(static document => (Encoding.UTF8.GetString(document.Key), document.Version)));
    }

    private (List<DocumentItem> Cleared, string? From) FindCleared(string from, long above, long upTo)
    {
        List<DocumentItem> cleared = [];
        (long scanned, long bytes) = (0, 0);
        foreach (DocumentItem document in above < upTo ? _documents.From(Encoding.UTF8.GetBytes(from)) : [])
        {
            if (scanned++ == MaxScanned || bytes >= MaxClearedPageBytes)
            {
                return (cleared, Encoding.UTF8.GetString(document.Key));
            }

            if (document.Version > above && document.Version <= upTo && DocumentTotals.Of(document).ClearedBytes > 0)
            {
                cleared.Add(document);
                bytes += document.Size;
            }
        }

        return (cleared, null);
    }

    private ReadOnlyMemory<byte> AnswerWith(string? rest, List<(string Name, long Version)> cleared) => new CollectionAnswer(
        _collection,
        IsDue: _documents.Totals.ClearedBytes > Math.Max(Bytes, Math.Min(_quota?.Bytes ?? SmallQuota, SmallQuota)) / MinClearedPart,
        IsUrgent: Bytes >= _quota?.Bytes / 2,
        rest,
        cleared).Encode();
}
