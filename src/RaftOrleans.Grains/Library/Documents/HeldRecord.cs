using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>A transactional record as one activation has loaded it. Only that activation's turns use it.</summary>
internal sealed class HeldRecord(IDocuments documents, Document loaded)
{
    private long? _versionBeforeWrite;

    /// <summary>Gives the version of the empty record that this class has written, or 0.</summary>
    private Task<long?> _created = Task.FromResult<long?>(0);

    /// <summary>Gives the version that the activation holds, or null if another activation has taken the record.</summary>
    public Task<long?> LastWrite
    {
        get;
        private set => (_versionBeforeWrite, field) = (Version, value);
    } = Task.FromResult<long?>(loaded.Version);

    /// <summary>The version that the activation has written last; null if that is not certain.</summary>
    public long? Version => LastWrite switch
    {
        { IsCompletedSuccessfully: true, Result: var written } => written,
        _ => IsWriteInDoubt ? null : _versionBeforeWrite,
    };

    public bool IsLost => LastWrite is { IsCompletedSuccessfully: true, Result: null };

    /// <summary>Whether the last write may still arrive.</summary>
    public bool IsWriteInDoubt =>
        LastWrite is { IsCompletedSuccessfully: false } and not { Exception.InnerException: RaftQuotaExceededException };

    /// <summary>The transactions whose commit request the activation is handling.</summary>
    public HashSet<Guid> Committing { get; } = [];

    /// <summary>The transactions whose participants have asked for the outcome. Only a fault makes them ask.</summary>
    public HashSet<Guid> Asked { get; } = [];

    /// <returns>Null if the activation has not loaded that state from a Raft storage.</returns>
    public static HeldRecord? Find(IGrainContext activation, string stateName) => AllOf(activation)?.GetValueOrDefault(stateName);

    /// <summary>Replaces the record of an earlier load. Orleans breaks all locks before it loads, so no transaction continues.</summary>
    public void AddTo(IGrainContext activation, string stateName)
    {
        Dictionary<string, HeldRecord> all = AllOf(activation) ?? [];
        all[stateName] = this;
        activation.SetComponent(all);
    }

    /// <param name="expected">The version in the activation's ETag. Orleans fails a transaction if anything else changes that ETag.</param>
    public Task<long?> WriteAsync(IDocuments target, long expected, ReadOnlyMemory<byte> bytes)
    {
        return LastWrite = WriteOverOwnAsync();

        async Task<long?> WriteOverOwnAsync() =>
            (expected == 0 ? await _created : expected) is { } version ? await target.WriteAsync(loaded.Name, version, bytes) : null;
    }

    /// <summary>Proves that no other activation had taken the record when this call began.</summary>
    /// <exception cref="InconsistentStateException">That is not certain. The exception ends the activation.</exception>
    public async Task RequireOwnAsync()
    {
        long stored = (await documents.ReadAsync(loaded.Name)).Version;
        if (LastWrite is { IsCompletedSuccessfully: true, Result: 0 })
        {
            // The load has found no record, so it has fenced no earlier activation.
            LastWrite = _created = documents.WriteAsync(loaded.Name, 0, default);
        }

        Task<long?> write = LastWrite;
        await ((Task)write).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (!write.IsCompletedSuccessfully || write.Result is null || write.Result < stored)
        {
            throw Lost();
        }
    }

    public InconsistentStateException Lost() => new($"'{loaded.Name}' may belong to another activation, so this one ends");

    private static Dictionary<string, HeldRecord>? AllOf(IGrainContext activation) =>
        activation.GetComponent<Dictionary<string, HeldRecord>>();
}
