namespace RaftOrleans.Consensus;

/// <summary>
/// Documents by name, each with a version. A change names the version that it replaces, so no client overwrites what it has not read.
/// <see cref="DocumentCommand"/> makes the commands and queries; <see cref="DocumentAnswer"/> reads the answers.
/// </summary>
/// <remarks>
/// A version is the index of the entry that wrote the document, plus an offset that only rises. So it is never used again, even after a
/// removal. The library's clients raise the offset, so that versions also rise across a restore. It is stored under the empty name, with the quota.
/// </remarks>
internal sealed partial class DocumentStore : IFreezableStateMachine, IHasQuota
{
    /// <summary>Most bytes of contents in one answer, but one document always fits.</summary>
    private const int MaxPageBytes = 4 << 20;

    /// <summary>The bytes of memory for a document beside its name and content. The quota counts them.</summary>
    internal const int DocumentOverhead = 64;

    /// <summary>The first name after the empty one.</summary>
    private static readonly ReadOnlyMemory<byte> FirstName = new byte[1];

    private DocumentTable _documents = new();
    private long _offset;
    private LoggedQuota? _quota;
    private DocumentCollection _collection;

    /// <summary>The number of documents.</summary>
    public int Count => (int)Math.Min(int.MaxValue, _documents.Totals.Count - (_documents.Settings is null ? 0 : 1));

    StateUse IHasQuota.Use => new(Bytes, _quota) { IsOnDisk = Home is { IsOpen: true } };

    /// <summary>Where its node's host saves it; null with the memory engine.</summary>
    internal IStateHome? Home { get; init; }

    /// <inheritdoc cref="DocumentTable.IsSaving"/>
    internal bool IsSaving => _documents.IsSaving;

    /// <summary>How far versions are ahead of the index of their entry.</summary>
    internal long Offset => _offset;

    /// <summary>The documents as they are now, whenever they are enumerated.</summary>
    internal IEnumerable<DocumentItem> Documents => _documents.Freeze().Documents.From(FirstName);

    private long Bytes => _documents.Totals.QuotaBytes;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command) => Apply(index, command, mayKeep: false);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        DocumentRange range;
        try
        {
            if (CollectionRequest.IsOne(query))
            {
                return Look(CollectionRequest.Decode(query));
            }

            range = DocumentRange.Decode(query);
        }
        catch (CodecException error)
        {
            return DocumentAnswer.Malformed(error);
        }

        DocumentAnswer.Writer page = new();
        foreach (DocumentItem document in Find(range))
        {
            if (page.Count == range.Limit || (page.Count > 0 && page.Bytes + document.ValueLength > MaxPageBytes))
            {
                return page.End(hasMore: true);
            }

            page.Add(document.Key, document.Version, document.Content);
        }

        return page.End(hasMore: false);
    }

    /// <inheritdoc/>
    public string Describe(ReadOnlyMemory<byte> command)
    {
        try
        {
            return DocumentQuota.IsOne(command)
                ? FormattableString.Invariant($"set the quota to {DocumentQuota.Decode(command).Bytes} bytes")
                : CollectionRequest.IsOne(command) ? CollectionRequest.Decode(command).ToString()
                : DocumentChange.Decode(command).ToString();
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
    public IStateView Read(Stream input)
    {
        DocumentLayer all = new(KeyValueSnapshot.Read<DocumentItem>(input), Below: null);
        return new DocumentView(all, DocumentTotals.Of(all.From(default)), all.Find([]));
    }

    /// <inheritdoc/>
    public void Use(IStateView state)
    {
        _documents = new DocumentTable(state as DocumentView ?? throw new ArgumentException("this is not a state of a document store", nameof(state)));
        _offset = _documents.Settings?.Version ?? 0;
        (_collection, ReadOnlyMemory<byte> quota) = DocumentCollection.Split(_documents.Settings?.Content.ToArray());
        _quota = quota.IsEmpty ? null : DocumentQuota.Decode(quota);
    }

    /// <inheritdoc cref="DocumentTable.Seal"/>
    internal DocumentView Seal() => _documents.Seal();

    /// <param name="mayKeep">Whether the bytes of the command never change, so that the document needs no copy of them.</param>
    internal ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command, bool mayKeep)
    {
        DocumentChange change;
        try
        {
            if (DocumentQuota.IsOne(command))
            {
                _quota = DocumentQuota.Decode(command);
                PutSettings();
                return DocumentAnswer.Changed(isDone: true, 0);
            }

            if (CollectionRequest.IsOne(command))
            {
                return Collect(index, CollectionRequest.Decode(command));
            }

            change = DocumentChange.Decode(command);
        }
        catch (CodecException error)
        {
            return DocumentAnswer.Malformed(error);
        }

        ReadOnlySpan<byte> name = change.Name.Span;
        DocumentItem? found = _documents.Find(name);
        long version = found?.Version ?? 0;
        bool isExpected = version == 0 && change.UnchangedAt is { } unchangedAt
            ? unchangedAt >= _collection.Horizon
            : change.Expected == DocumentCommand.AnyVersion || change.Expected == version;
        if (!isExpected)
        {
            return DocumentAnswer.Changed(isDone: false, version);
        }

        if (change.IsRemoval)
        {
            if (found is { } removed)
            {
                _documents.Remove(removed);
            }

            return DocumentAnswer.Changed(isDone: true, 0);
        }

        // Orleans clears a state by writing an empty document, even where there was none.
        int length = change.Content.Length;
        long growth = found is { } old ? length - old.Content.Length : name.Length + length + DocumentOverhead;
        if (_quota is { } quota && growth > 0 && length > 0 && Bytes + growth > quota.Bytes)
        {
            return DocumentAnswer.Full(Bytes, quota.Bytes);
        }

        if (index + _offset <= change.Floor)
        {
            _offset = change.Floor + 1 - index;
            PutSettings();
        }

        version = index + _offset;
        DocumentItem written = mayKeep ? DocumentItem.Share(change.Name, version, change.Content) : DocumentItem.Copy(name, version, change.Content.Span);
        _documents.Put(written, found);
        return DocumentAnswer.Changed(isDone: true, version);
    }

    /// <summary>Replaces the documents, for a restore. Their versions must not exceed the index with which the log continues.</summary>
    /// <param name="documents">In order. They are enumerated again for each use.</param>
    internal void Replace(IEnumerable<DocumentItem> documents)
    {
        (_offset, _collection) = (0, default);
        Use(DocumentView.Of(_quota is null ? documents : documents.Prepend(SettingsDocument())));
    }

    /// <summary>A single document is looked up, which on the disk is much faster than a search for the first of a range.</summary>
    private IEnumerable<DocumentItem> Find(DocumentRange range) =>
        !range.From.IsEmpty && range.Before.Span is [.. var name, 0] && name.SequenceEqual(range.From.Span)
            ? _documents.Find(name) is { } one ? [one] : []
            : _documents.From(range.From.IsEmpty ? FirstName : range.From)
                .TakeWhile(document => range.Before.IsEmpty || KeyComparer.Compare(document.Key, range.Before.Span) < 0);

    private DocumentItem SettingsDocument() => DocumentItem.Copy([], _offset, _collection.Before(_quota is null ? default : DocumentQuota.Encode(_quota)).Span);

    private void PutSettings() => _documents.Put(SettingsDocument(), _documents.Settings);
}
