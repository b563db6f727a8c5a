using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

/// <summary>The documents of a <see cref="DocumentStore"/> with either engine: a tree in memory, over what is on the disk.</summary>
/// <remarks>
/// With the memory engine, nothing is below the tree. Otherwise the tree has only the changes since the last snapshot, whose bytes the log holds anyway.
/// So a command never writes to the disk, and the disk changes only by whole snapshots.
/// </remarks>
internal sealed class DocumentTable
{
    private KeyValueTree<DocumentItem> _changes = new();
    private DocumentView? _below;

    public DocumentTable()
    {
    }

    public DocumentTable(DocumentView view)
    {
        (Totals, Settings) = (view.Totals, view.Settings);
        (_changes, _below) = view.Documents is DocumentLayer layer ? (new KeyValueTree<DocumentItem>(layer.Changes), layer.Below) : (_changes, view);
    }

    public DocumentTotals Totals { get; private set; }

    /// <inheritdoc cref="DocumentView" path="/param[@name='settings']"/>
    public DocumentItem? Settings { get; private set; }

    /// <summary>Whether the last sealed view is still in memory.</summary>
    public bool IsSaving => _below?.Documents is DocumentLayer;

    public DocumentItem? Find(ReadOnlySpan<byte> name) => DocumentLayer.Find(in _changes.Find(name), name, _below);

    /// <summary>The documents from a name on. The table must not change meanwhile.</summary>
    public IEnumerable<DocumentItem> From(ReadOnlyMemory<byte> name) => DocumentLayer.From(_changes.From(name.Span, isAfter: false).Rest(), name, _below);

    /// <param name="old">What <see cref="Find"/> has given for its name.</param>
    public void Put(DocumentItem document, DocumentItem? old)
    {
        Totals += DocumentTotals.Of(document) - (old is { } replaced ? DocumentTotals.Of(replaced) : default);
        Settings = document.Key.IsEmpty ? document : Settings;
        _changes.Put(document);
    }

    public void Remove(DocumentItem document)
    {
        Totals -= DocumentTotals.Of(document);
        if (_below is null)
        {
            _changes.Remove(document.Key);
        }
        else
        {
            _changes.Put(DocumentItem.Removal(document.Key));
        }
    }

    public DocumentView Freeze() => new(new DocumentLayer(_changes.Freeze(), _below), Totals, Settings);

    /// <summary>Freezes the documents for the disk, and begins a new tree above them.</summary>
    public DocumentView Seal()
    {
        (_below, _changes) = (Freeze(), new());
        return _below;
    }
}

/// <summary>A frozen <see cref="DocumentTable"/>.</summary>
internal sealed record DocumentLayer(KeyValueTreeView<DocumentItem> Changes, DocumentView? Below) : IFrozenDocuments
{
    /// <param name="changed">A null reference if the name is not among the changes.</param>
    public static DocumentItem? Find(ref readonly DocumentItem changed, ReadOnlySpan<byte> name, DocumentView? below) =>
        Unsafe.IsNullRef(in changed) ? below?.Documents.Find(name) : changed.IsRemoval ? null : changed;

    public static IEnumerable<DocumentItem> From(IEnumerable<DocumentItem> changes, ReadOnlyMemory<byte> name, DocumentView? below) =>
        below is null ? changes : Merge(changes, below.Documents.From(name)).Where(static document => !document.IsRemoval);

    /// <summary>Joins two lists that are in order. Of two documents with one name, the first list's counts.</summary>
    public static IEnumerable<DocumentItem> Merge(IEnumerable<DocumentItem> newer, IEnumerable<DocumentItem> older)
    {
        using IEnumerator<DocumentItem> upper = newer.GetEnumerator(), lower = older.GetEnumerator();
        for ((bool hasUpper, bool hasLower) = (upper.MoveNext(), lower.MoveNext()); hasUpper || hasLower;)
        {
            int order = !hasLower ? -1 : !hasUpper ? 1 : KeyComparer.Compare(upper.Current.Key, lower.Current.Key);
            yield return order <= 0 ? upper.Current : lower.Current;
            hasUpper = order > 0 ? hasUpper : upper.MoveNext();
            hasLower = order < 0 ? hasLower : lower.MoveNext();
        }
    }

    public DocumentItem? Find(ReadOnlySpan<byte> name) => Find(in Changes.Root.Find(name), name, Below);

    public IEnumerable<DocumentItem> From(ReadOnlyMemory<byte> name) => From(ChangesFrom(name), name, Below);

    public IEnumerable<DocumentItem> ChangesFrom(ReadOnlyMemory<byte> name)
    {
        for (KeyValueCursor<DocumentItem> cursor = new(Changes.Root, name.Span, isAfter: false); cursor.MoveNext();)
        {
            yield return cursor.Current;
        }
    }
}
