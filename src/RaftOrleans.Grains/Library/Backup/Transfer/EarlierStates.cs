namespace RaftOrleans.Grains;

/// <summary>Lets imported states of earlier versions count as such in one group; see <see cref="StorageGroups.ReadEarlierAsync"/>.</summary>
/// <remarks>
/// A state is an earlier one if its version is below that of the group's mark, and versions only rise. So the import writes these states first,
/// and then the mark again. That puts the group's other states below the mark too, so those with an ambiguous name are written again after it.
/// </remarks>
/// <param name="first">The first such state in the file.</param>
internal sealed class EarlierStates(GroupDocuments group, TransferRecord first, ImportPlan plan)
{
    /// <summary>It may get every record of the file, so it must not hold their names.</summary>
    private readonly LineIndex _kept = new();
    private long _mark;

    /// <summary>Whether a state of the file lies above the mark.</summary>
    private volatile bool _mustMark;

    /// <summary>Notes what the import has done with an earlier state. Thread-safe.</summary>
    /// <param name="isKept">Whether the group keeps a different state of this name.</param>
    /// <param name="version">The version that the state now has.</param>
    public void Note(TransferRecord record, bool isKept, long version)
    {
        if (isKept)
        {
            lock (_kept)
            {
                _kept.TryAdd(record);
            }
        }
        else if (version > _mark)
        {
            _mustMark = true;
        }
    }

    /// <summary>Rejects an import that would give other states new ETags, which needs the permission to overwrite.</summary>
    /// <param name="records">The file's records. They are read only if the group has states that could be affected.</param>
    /// <exception cref="ImportFormatException">It would.</exception>
    public async Task CheckAsync(IEnumerable<TransferRecord> records, CancellationToken cancellationToken)
    {
        await ReadMarkAsync(cancellationToken);
        if (_mark == 0 || !await ListAboveMarkAsync(cancellationToken).AnyAsync(cancellationToken))
        {
            return;
        }

        foreach (TransferRecord record in records.Where(record => record.IsEarlier && plan.GroupOf(record) == group))
        {
            Document found = await group.FindAsync(record.Name, cancellationToken);
            bool isKept = !found.Content.IsEmpty && !found.Content.Span.SequenceEqual(record.Content.Span);
            Note(record, isKept, found.Content.IsEmpty ? long.MaxValue : found.Version);
        }

        if (_mustMark && await ListAboveMarkAsync(cancellationToken).FirstOrDefaultAsync(IsOther, cancellationToken) is { Version: > 0 } other)
        {
            throw new ImportFormatException(first.Line, TransferFields.Earlier, "needs the permission to overwrite: states of the storage such as"
                + $" '{TransferRecord.Shorten(other.Name)}' would keep their content, but get new ETags");
        }
    }

    public async Task ReadMarkAsync(CancellationToken cancellationToken) => _mark = (await group.FindAsync(StorageSpread.MarkName, cancellationToken)).Version;

    /// <summary>Moves the mark above the imported states. An interruption would leave other states below it, so it takes no token.</summary>
    public async Task CompleteAsync()
    {
        if (!_mustMark)
        {
            return;
        }

        long mark = (await group.PutAsync(StorageSpread.MarkName, DocumentCommand.AnyVersion, default)).Version;
        await foreach (Document other in ListAboveMarkAsync(CancellationToken.None).Where(document => document.Version < mark && IsOther(document)))
        {
            // If this fails, a grain has written the state meanwhile, which does the same.
            await group.PutAsync(other.Name, other.Version, other.Content);
        }
    }

    /// <summary>The states that another grain could read if they were below the mark.</summary>
    private IAsyncEnumerable<Document> ListAboveMarkAsync(CancellationToken cancellationToken) => group.ListAsync(cancellationToken: cancellationToken)
        .Where(document => document.Version > _mark && !document.Content.IsEmpty && StateNames.IsAmbiguous(document.Name));

    /// <summary>Whether a state is not one of the file's earlier states.</summary>
    private bool IsOther(Document document) => !plan.IsEarlier(first.Storage, document.Name) || _kept.Find(first.Storage, document.Name).Line != 0;
}
