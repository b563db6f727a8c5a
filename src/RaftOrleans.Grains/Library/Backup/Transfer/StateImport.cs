using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>Imports a file: one pass validates it, and the next stores its records.</summary>
internal sealed class StateImport(ProviderGroups providers, Stream input, RaftImportOptions options, ImportLimits limits, CancellationToken cancellationToken)
{
    private const int MaxRecordsInFlight = 512;

    private readonly long _start = input.Position;
    private readonly ImportPlan _plan = new(providers, options, limits);
    private readonly TransferTally _tally = new(options.Progress);
    private readonly Dictionary<GroupDocuments, EarlierStates> _earlier = [];

    /// <summary>The groups and grain types of the imported states. The type is unknown where a name is a digest.</summary>
    private readonly ConcurrentDictionary<(string Group, GrainType? Type), bool> _written = new();

    private volatile bool _hasReminders;

    /// <summary>Has the silos forget the states and reminders that they have read before.</summary>
    public Task<bool> ForgetAsync(JobSteps steps)
    {
        GrainType?[] types = [.. _written.Keys.Select(static one => one.Type).Distinct()];
        string[]? names = types.Contains(null) ? null : Array.ConvertAll(types, static type => $"{type}");
        string[] reminders = _hasReminders ? [ProviderNames.RemindersGroup] : [];
        string[] groups = [.. _written.Keys.Select(static one => one.Group).Distinct(), .. reminders];
        return groups.Length == 0 ? Task.FromResult(true) : steps.ForgetAsync(groups, names);
    }

    public async Task<RaftTransferSummary> RunAsync()
    {
        await _plan.CheckAsync(input, _tally, cancellationToken);
        foreach ((GroupDocuments group, TransferRecord first) in _plan.EarlierGroups)
        {
            _earlier[group] = new EarlierStates(group, first, _plan);
            if (!options.Overwrite)
            {
                await _earlier[group].CheckAsync(ReadAgain(), cancellationToken);
            }
        }

        if (!options.DryRun)
        {
            // A silo marks a group when it first uses it. If it did that later, all imported states would count as earlier ones.
            await Task.WhenAll(_plan.GroupsOfStorages.Select(group => group.PutAsync(StorageSpread.MarkName, 0, default, cancellationToken)));

            // The imported states may have other serializers than the record names.
            await Task.WhenAll(_plan.GroupsOfStorages.Select(
                group => group.DeleteAsync(MarkWatch.RecordName, DocumentCommand.AnyVersion, cancellationToken)));
        }

        if (options.DryRun || _earlier.Count == 0)
        {
            await StoreAsync(ReadAgain());
            return _tally.Summary;
        }

        await Task.WhenAll(_earlier.Values.Select(earlier => earlier.ReadMarkAsync(cancellationToken)));
        await StoreAsync(ReadAgain().Where(static record => !FollowsMark(record)));
        await Task.WhenAll(_earlier.Values.Select(static earlier => earlier.CompleteAsync()));
        await StoreAsync(ReadAgain().Where(FollowsMark));
        return _tally.Summary;
    }

    private static bool FollowsMark(TransferRecord record) => record is { IsReminder: false, IsEarlier: false } && StateNames.IsAmbiguous(record.Name);

    private static bool IsSame(TransferRecord record, ReadOnlyMemory<byte> found) => record.Content.Span.SequenceEqual(found.Span)
        || record.Content.Span.SequenceEqual(StateMark.Split(found).Payload.Span)
        || (record.IsReminder && GroupReminders.EntryOf(record.Content) is var wanted && GroupReminders.EntryOf(found) is var stored
            && (wanted.StartAt, wanted.Period) == (GroupReminders.UtcStartOf(stored), stored.Period));

    /// <exception cref="IOException">The file has changed since it was validated.</exception>
    private IEnumerable<TransferRecord> ReadAgain()
    {
        input.Position = _start;
        using IEnumerator<TransferRecord> records = _plan.Read(input).GetEnumerator();
        while (MoveNext())
        {
            yield return _plan.Has(records.Current) ? records.Current : throw Changed(null);
        }

        bool MoveNext()
        {
            try
            {
                return records.MoveNext();
            }
            catch (ImportFormatException problem)
            {
                throw Changed(problem);
            }
        }

        static IOException Changed(Exception? cause) => new("the file has changed during the import; some of its records may be stored", cause);
    }

    private Task StoreAsync(IEnumerable<TransferRecord> records) =>
        new TransferWindow(MaxRecordsInFlight, _tally, cancellationToken).RunAsync(records, static record => record.Content.Length, StoreAsync);

    private async Task<TransferOutcome> StoreAsync(TransferRecord record)
    {
        GroupDocuments group = _plan.GroupOf(record);
        (TransferOutcome outcome, long version) = await StoreAsync(record, group);

        // An unchanged record may come from an earlier attempt, which has failed before it could tell the silos.
        bool isNew = outcome != TransferOutcome.Kept && !options.DryRun;
        if (isNew && record.IsReminder)
        {
            _hasReminders = true;
        }
        else if (isNew)
        {
            _written.TryAdd((group.Client.Name, StateNames.Parse(record.Name)?.Grain.Type), true);
        }

        if (record.IsEarlier)
        {
            _earlier[group].Note(record, outcome == TransferOutcome.Kept, version);
        }

        return outcome;
    }

    /// <summary>Every write names the version that it replaces, so it never overwrites what a grain has written meanwhile without a comparison.</summary>
    private async Task<(TransferOutcome Outcome, long Version)> StoreAsync(TransferRecord record, GroupDocuments group)
    {
        // Most imports fill an empty storage, so the first attempt expects no document.
        for (long expected = 0; ;)
        {
            if (!options.DryRun && await group.PutAsync(record.Name, expected, record.Content, cancellationToken) is { IsDone: true } written)
            {
                return (TransferOutcome.Written, written.Version);
            }

            Document found = await group.FindAsync(record.Name, cancellationToken);
            TransferOutcome outcome = found.Version > 0 && IsSame(record, found.Content) ? TransferOutcome.Unchanged
                : found.Content.IsEmpty || options.Overwrite ? TransferOutcome.Written
                : TransferOutcome.Kept;
            if (outcome != TransferOutcome.Written || options.DryRun)
            {
                return (outcome, found.Version);
            }

            expected = options.Overwrite ? DocumentCommand.AnyVersion : found.Version;
        }
    }
}
