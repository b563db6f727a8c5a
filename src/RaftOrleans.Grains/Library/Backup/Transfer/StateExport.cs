using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>Lists the states and reminders of a cluster, a page at a time, and writes them. It changes nothing in the cluster.</summary>
internal sealed class StateExport(ProviderGroups providers, RaftExportOptions options)
{
    public async Task<RaftTransferSummary> WriteAsync(Stream output, CancellationToken cancellationToken)
    {
        List<IAsyncEnumerable<TransferRecord>> sources = [];
        foreach (string storage in (options.Storages ?? providers.Storages).Distinct(StringComparer.Ordinal))
        {
            sources.Add(ListStatesAsync(storage, await providers.OpenAsync(storage, cancellationToken), cancellationToken));
        }

        if (options.Reminders && providers.HasReminders)
        {
            sources.Add((await providers.OpenAsync(null, cancellationToken)).Groups[0].ListAsync("", GroupReminders.End, cancellationToken)
                .Where(static document => document.Name.Contains('/'))
                .Select(static document => new TransferRecord(null, document.Name, document.Content)));
        }

        if (sources.Count == 0)
        {
            string cause = (options.Storages, options.Reminders) switch
            {
                (null, true) => "the cluster keeps neither grain states nor reminders in Raft",
                (null, false) => "the cluster has no Raft grain storage",
                (_, true) => "the cluster does not keep its reminders in Raft",
                _ => "the options choose no storage and no reminders",
            };
            throw new LabException(LabFailure.NotFound, $"there is nothing to export, because {cause}");
        }

        TransferTally tally = new(options.Progress);
        using RecordWriter writer = new(output);
        foreach (IAsyncEnumerable<TransferRecord> source in sources)
        {
            await foreach (TransferRecord record in source.WithCancellation(cancellationToken))
            {
                await writer.WriteAsync(record, cancellationToken);
                tally.Add(record, record.Content.Length, TransferOutcome.Written);
            }
        }

        await writer.CompleteAsync(cancellationToken);
        return tally.Summary;
    }

    private static async IAsyncEnumerable<TransferRecord> ListStatesAsync(
        string storage, DocumentTarget target, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        bool hasEarlier = false;
        foreach (GroupDocuments group in target.Groups)
        {
            long mark = 0;
            await foreach (Document document in group.ListAsync(cancellationToken: cancellationToken))
            {
                if (document.Content.IsEmpty || !StateNames.IsState(document.Name) || target.GroupOf(document.Name) != group)
                {
                    continue;
                }

                bool isEarlier = StateNames.IsAmbiguous(document.Name);
                if (isEarlier)
                {
                    // Without a mark, only earlier versions have written here. A silo may add it at any time.
                    mark = mark > 0 ? mark : (await group.FindAsync(StorageSpread.MarkName, cancellationToken)).Version;
                    isEarlier = mark == 0 || document.Version < mark;
                }

                hasEarlier |= isEarlier;
                yield return new TransferRecord(storage, document.Name, document.Content) { IsEarlier = isEarlier };
            }
        }

        // A cleared state may hide an earlier one, which would come back without it. Its digest does not say which.
        foreach (GroupDocuments group in hasEarlier ? target.Groups : [])
        {
            await foreach (Document document in group.ListAsync(StateNames.FirstDigest, StateNames.AfterDigests, cancellationToken))
            {
                if (document.Content.IsEmpty && StateNames.IsDigest(document.Name))
                {
                    yield return new TransferRecord(storage, document.Name, default);
                }
            }
        }
    }
}
