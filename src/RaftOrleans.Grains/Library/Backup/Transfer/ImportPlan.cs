namespace RaftOrleans.Grains;

/// <summary>The first pass of an import. It checks every line against the format and the cluster, and changes nothing.</summary>
internal sealed class ImportPlan(ProviderGroups providers, RaftImportOptions options, ImportLimits limits)
{
    private readonly LineIndex _lines = new();
    private readonly Dictionary<string, DocumentTarget> _storages = new(StringComparer.Ordinal);
    private DocumentTarget? _reminders;

    public IEnumerable<GroupDocuments> GroupsOfStorages => _storages.Values.SelectMany(static storage => storage.Groups);

    /// <summary>The groups that get states of earlier versions, each with the first of them.</summary>
    public Dictionary<GroupDocuments, TransferRecord> EarlierGroups { get; } = [];

    /// <summary>Reads the chosen records, each with the storage that gets it.</summary>
    public IEnumerable<TransferRecord> Read(Stream input) => RecordReader.Read(input, limits.MaxLineBytes).Where(IsChosen).Select(Redirect);

    public GroupDocuments GroupOf(TransferRecord record) => (record.Storage is { } storage ? _storages[storage] : _reminders!).GroupOf(record.Name);

    /// <summary>Whether the file has this state as one of an earlier version.</summary>
    public bool IsEarlier(string? storage, string name) => _lines.Find(storage, name).IsEarlier;

    /// <summary>Whether the record was checked. Otherwise the file has changed since.</summary>
    public bool Has(TransferRecord record) => _lines.Find(record.Storage, record.Name).Line == record.Line;

    /// <exception cref="ImportFormatException">A line is invalid or does not fit the cluster.</exception>
    /// <exception cref="LabException">The options name what the file or the cluster lacks.</exception>
    public async Task CheckAsync(Stream input, TransferTally tally, CancellationToken cancellationToken)
    {
        if (options.Into is { } into)
        {
            await providers.OpenAsync(into, cancellationToken);
        }

        HashSet<string> unseen = new(options.Storages ?? [], StringComparer.Ordinal);
        foreach (TransferRecord read in RecordReader.Read(input, limits.MaxLineBytes))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (IsChosen(read))
            {
                unseen.Remove(read.Storage!);
                TransferRecord record = Redirect(read);
                Check(record, await OpenAsync(record, cancellationToken));
                await CheckMarkAsync(record, cancellationToken);
                tally.AddChecked(record.Content.Length);
            }
        }

        if (unseen.Count > 0)
        {
            throw new LabException(LabFailure.NotFound, $"the file has no state of the storage '{unseen.First()}'");
        }
    }

    private bool IsChosen(TransferRecord record) => record.Storage is { } storage ? options.Storages?.Contains(storage) != false : options.Reminders;

    private TransferRecord Redirect(TransferRecord record) => record.IsReminder || options.Into is null ? record : record with { Storage = options.Into };

    private async ValueTask<DocumentTarget> OpenAsync(TransferRecord record, CancellationToken cancellationToken)
    {
        if (record.Storage is not { } storage)
        {
            return _reminders ??= providers.HasReminders
                ? await providers.OpenAsync(null, cancellationToken)
                : throw new ImportFormatException(
                    record.Line, TransferFields.Reminder, "cannot be imported, because the cluster does not keep its reminders in Raft; choose the storages only");
        }

        return _storages[storage] = providers.Storages.Contains(storage)
            ? await providers.OpenAsync(storage, cancellationToken)
            : throw new ImportFormatException(
                record.Line,
                TransferFields.Storage,
                $"is '{TransferRecord.Shorten(storage)}', but the cluster has no such Raft grain storage; {providers.KnownStorages}");
    }

    private async ValueTask CheckMarkAsync(TransferRecord record, CancellationToken cancellationToken)
    {
        if (!record.IsReminder && StateMark.Split(record.Content).Mark is { } mark
            && await providers.GetVersionAsync(cancellationToken) < mark.Version)
        {
            throw new ImportFormatException(
                record.Line,
                TransferFields.Serializer,
                $"needs version {mark.Version} of the cluster, because older silos could not read the state; run: raft upgrade finish");
        }
    }

    private void Check(TransferRecord record, DocumentTarget target)
    {
        if (record.Content.Length > target.MaxBytes)
        {
            throw new ImportFormatException(
                record.Line, record.ContentField, $"is too large: {record.Describe()} has {record.Content.Length} bytes, and the maximum is {target.MaxBytes}");
        }

        if (!_lines.TryAdd(record))
        {
            throw new ImportFormatException(record.Line, null, $"repeats the {record.Describe()} of line {_lines.Find(record.Storage, record.Name).Line}");
        }

        GroupDocuments group = target.GroupOf(record.Name);
        limits.Add(record, group.Client.Name);
        if (record.IsEarlier)
        {
            EarlierGroups.TryAdd(group, record with { Content = default });
        }
    }
}
