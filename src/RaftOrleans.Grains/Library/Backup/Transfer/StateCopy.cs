using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Copies one state of many grains between two grain storages.</summary>
internal sealed class StateCopy<T>(IGrainStorage source, IGrainStorage target, string stateName, RaftTransferOptions options, CancellationToken cancellationToken)
{
    /// <summary>Other providers take a connection of their pool for each call.</summary>
    private const int MaxGrainsInFlight = 16;

    /// <summary>How often another writer may change a state between the read and the write.</summary>
    private const int MaxAttempts = 5;

    /// <summary>Only a Raft storage tells its serializer. Another one might skip fields, and let different states look equal.</summary>
    private readonly IGrainStorageSerializer? _serializer = (target as DocumentGrainStorage ?? source as DocumentGrainStorage)?.Serializer;

    public async Task<RaftTransferSummary> RunAsync(IEnumerable<GrainId> grains)
    {
        TransferTally tally = new(options.Progress);
        await new TransferWindow(MaxGrainsInFlight, tally, cancellationToken)
            .RunAsync(grains.Select(grain => new Item(stateName, grain)), static _ => 0, item => CopyAsync(item.Grain));
        return tally.Summary;
    }

    private async Task<TransferOutcome> CopyAsync(GrainId grain)
    {
        GrainState<T> from = new();
        await PeekAsync(source, grain, from);
        if (!from.RecordExists)
        {
            return TransferOutcome.Missing;
        }

        for (int attempt = 1; ; attempt++)
        {
            // An ETag means something only to the storage that gave it. A cleared state may have one, too.
            GrainState<T> to = new();
            await PeekAsync(target, grain, to);
            if (to.RecordExists && AreEqual(from.State, to.State))
            {
                return TransferOutcome.Unchanged;
            }

            if (to.RecordExists && !options.Overwrite)
            {
                return TransferOutcome.Kept;
            }

            try
            {
                to.State = from.State;
                await target.WriteStateAsync(stateName, grain, to, cancellationToken);
                return TransferOutcome.Written;
            }
            catch (InconsistentStateException) when (attempt < MaxAttempts)
            {
                // The next attempt compares with what the other writer has stored.
            }
        }
    }

    private Task PeekAsync(IGrainStorage storage, GrainId grain, GrainState<T> state) => storage is DocumentGrainStorage own
        ? own.PeekAsync(stateName, grain, state).WaitAsync(cancellationToken)
        : storage.ReadStateAsync(stateName, grain, state, cancellationToken);

    private bool AreEqual(T? one, T? other) => _serializer is null
        ? EqualityComparer<T>.Default.Equals(one, other)
        : _serializer.Serialize(one).ToMemory().Span.SequenceEqual(_serializer.Serialize(other).ToMemory().Span);

    private sealed record Item(string StateName, GrainId Grain)
    {
        public override string ToString() => TransferRecord.Describe("state", StateName, Grain);
    }
}
