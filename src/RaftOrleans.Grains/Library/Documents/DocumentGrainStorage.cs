using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Wraps the documents for one call on a state that is neither transactional nor journaled. Only test silos have one.</summary>
internal delegate IDocuments PlainStateFilter(IDocuments documents);

/// <summary>Grain storage in documents, one for each state of a grain. <see cref="StateTag"/> is its ETag.</summary>
/// <param name="nameOf">Names the document of a state, by the state's name and its grain.</param>
internal sealed class DocumentGrainStorage(
    IDocuments documents, IGrainStorageSerializer serializer, IActivatorProvider activators, Func<string, GrainId, string> nameOf)
    : IGrainStorage, ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>Whether clearing removes the document. Otherwise an empty one stays until it is collected, and older writers are fenced.</summary>
    public bool DeletesOnClear { get; init; } = true;

    /// <summary>Null for a storage that serves no activations of the application.</summary>
    public ActivationFence? Fence { get; init; }

    public PlainStateFilter? Filter { get; init; }

    public IGrainStorageSerializer Serializer => serializer;

    /// <summary>Null for a storage of the library's own records.</summary>
    private StateSerializer? States => serializer as StateSerializer;

    /// <summary>A storage of the same name that this one replaces has made Orleans expect this interface.</summary>
    public void Participate(ISiloLifecycle lifecycle)
    {
    }

    /// <returns>Null unless the documents are in memory.</returns>
    public LocalHead? FindLocalHead(GrainId node) =>
        documents is MemoryDocuments memory ? new LocalHead(memory, nameOf(GrainNodeStorage.HeadName, node)) : null;

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken) =>
        LoadAsync(stateName, grainId, grainState, ActivationFence.Protects<T>() ? Fence : null, cancellationToken);

    /// <summary>Reads a state without taking it from its activation.</summary>
    public Task PeekAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        LoadAsync(stateName, grainId, grainState, fence: null, CancellationToken.None);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        Fence?.RequireCurrent(grainId);
        await WhenVersionIsKnown(cancellationToken);
        HeldJournal? journal = Fence?.JournalOf<T>(grainId);
        ReadOnlyMemory<byte> earlier = await ReadReplacedAsync<T>(stateName, grainId, grainState.ETag, cancellationToken);
        ReadOnlyMemory<byte>? bytes = null;
        try
        {
            (bytes, StateView? view) = Serialize(stateName, grainId, grainState.State, earlier);
            journal?.BeginWrite();
            long version = await ReplaceAsync(stateName, grainId, grainState, bytes.Value, cancellationToken)
                ?? throw await ChangedAsync<T>(nameOf(stateName, grainId), grainId, grainState.ETag, cancellationToken);
            grainState.ETag = new StateTag(version, view).Text;
        }
        catch (Exception failure) when (journal is not null && (bytes is null || failure is RaftQuotaExceededException))
        {
            Fence!.GiveUp(journal, grainId, "written", failure);
            throw;
        }

        journal?.Note(VersionOf(grainState.ETag), bytes.Value);
        grainState.RecordExists = true;
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        Fence?.RequireCurrent(grainId);
        string name = nameOf(stateName, grainId);

        // An empty document hides the state under an earlier name.
        if (!DeletesOnClear || !(await ReadEarlierAsync(stateName, grainId, cancellationToken)).IsEmpty)
        {
            grainState.ETag = TagOf(await ReplaceAsync(stateName, grainId, grainState, default, cancellationToken)
                ?? throw await ChangedAsync<T>(name, grainId, grainState.ETag, cancellationToken));
        }
        else if (await CancellableDocuments.Of(For(grainState), cancellationToken).RemoveAsync(name, VersionOf(grainState.ETag)))
        {
            grainState.ETag = null;
        }
        else
        {
            throw await ChangedAsync<T>(name, grainId, grainState.ETag, cancellationToken);
        }

        Fence?.JournalOf<T>(grainId)?.Note(VersionOf(grainState.ETag), default);
        grainState.RecordExists = false;
        grainState.State = NewState<T>();
    }

    private async Task LoadAsync<T>(
        string stateName, GrainId grain, IGrainState<T> grainState, ActivationFence? fence, CancellationToken cancellation)
    {
        await WhenVersionIsKnown(cancellation);
        (IDocuments held, string name) = (For(grainState), nameOf(stateName, grain));
        HeldJournal? journal = fence?.JournalOf<T>(grain);
        (T? state, StateView? view) = (default, null);
        Document found = fence is null
            ? await ReadAsync()
            : await fence.LoadAsync<T>(new FencedLoad(held, ReadAsync, IsCrowdedAsync), stateName, grain, cancellation);
        (grainState.RecordExists, grainState.ETag, grainState.State) =
            (!found.Content.IsEmpty, new StateTag(found.Version, view).Text, state);
        journal?.Note(found.Version, found.Content);

        // A state that cannot be deserialized fails here, before the fence writes.
        async Task<Document> ReadAsync()
        {
            (long version, ReadOnlyMemory<byte> bytes) = await CancellableDocuments.Of(held, cancellation).ReadAsync(name);
            bytes = version == 0 ? await ReadEarlierAsync(stateName, grain, cancellation) : bytes;
            try
            {
                (state, view) = Deserialize<T>(bytes, grain);
            }
            catch (Exception failure) when (journal is not null)
            {
                fence!.GiveUp(journal, grain, "read", failure);
                throw;
            }

            return new Document(name, version, bytes);
        }

        async Task<bool> IsCrowdedAsync() => documents is StorageGroups groups && await groups.IsCrowdedAsync(name, cancellation);
    }

    private Task WhenVersionIsKnown(CancellationToken cancellation) => States?.Ready.WaitAsync(cancellation) ?? Task.CompletedTask;

    /// <returns>Empty unless the write must keep members that this build lacks. A write over another version fails anyway.</returns>
    private async ValueTask<ReadOnlyMemory<byte>> ReadReplacedAsync<T>(
        string stateName, GrainId grain, string? etag, CancellationToken cancellation)
    {
        StateTag tag = StateTag.Parse(etag);
        if (tag.Version == 0 || States?.NeedsEarlier(grain.Type, tag.View) != true)
        {
            return default;
        }

        string name = nameOf(stateName, grain);
        (long version, ReadOnlyMemory<byte> bytes) = await CancellableDocuments.Of(documents, cancellation).ReadAsync(name);
        return version != tag.Version ? default
            : States.HasSeenAll<T>(tag.View, bytes, grain.Type) ? bytes
            : throw new InconsistentStateException($"'{name}' was read by a build that lacks some of its members", TagOf(version), etag);
    }

    private (ReadOnlyMemory<byte> Bytes, StateView? View) Serialize<T>(
        string stateName, GrainId grain, T? state, ReadOnlyMemory<byte> earlier)
    {
        StateTypes<T>.RequireUnchanged(state);
        (ReadOnlyMemory<byte> bytes, StateView? view) =
            States?.Write(state, grain.Type, earlier) ?? (serializer.Serialize(state).ToMemory(), null);
        (documents as StorageGroups)?.RequireFit(stateName, grain, bytes);
        return (bytes, view);
    }

    private (T State, StateView? View) Deserialize<T>(ReadOnlyMemory<byte> bytes, GrainId grain)
    {
        (T? state, StateView? view) =
            bytes.IsEmpty ? default : States?.Read<T>(bytes, grain.Type) ?? (serializer.Deserialize<T>(bytes), null);
        state ??= NewState<T>();
        StateTypes<T>.RequireUnchanged(state);
        return (state, view);
    }

    /// <returns>The new version; null if the stored one is not that of the ETag.</returns>
    private Task<long?> ReplaceAsync<T>(
        string stateName, GrainId grain, IGrainState<T> grainState, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        IDocuments target = CancellableDocuments.Of(For(grainState), cancellation);
        return Fence?.RecordOf<T>(stateName, grain) is { } record
            ? record.WriteAsync(target, VersionOf(grainState.ETag), bytes)
            : target.WriteAsync(nameOf(stateName, grain), VersionOf(grainState.ETag), bytes);
    }

    private async ValueTask<ReadOnlyMemory<byte>> ReadEarlierAsync(string stateName, GrainId grain, CancellationToken cancellation) =>
        documents is StorageGroups groups
            ? await Cancellable.RunAsync(() => groups.ReadEarlierAsync(stateName, grain), cancellation)
            : default;

    private IDocuments For<T>(IGrainState<T> grainState)
    {
        IDocuments held = documents is StorageGroups groups ? groups.For(grainState) : documents;
        return Filter is null || ActivationFence.Protects<T>() ? held : Filter(held);
    }

    private T NewState<T>() => activators.GetActivator<T>().Create();

    public static string? TagOf(long version) => new StateTag(version).Text;

    public static long VersionOf(string? tag) => StateTag.Parse(tag).Version;

    private async Task<InconsistentStateException> ChangedAsync<T>(
        string name, GrainId grain, string? expected, CancellationToken cancellation)
    {
        (long version, ReadOnlyMemory<byte> bytes) = await CancellableDocuments.Of(documents, cancellation).ReadAsync(name);
        string? stored = new StateTag(version, States?.FindView<T>(bytes, grain.Type)).Text;
        string how = stored is null && !DeletesOnClear ? "may have been changed by another writer, and is cleared" : "was changed by another writer";
        return new InconsistentStateException($"'{name}' {how}", stored ?? "none", expected ?? "none");
    }

    private static class StateTypes<T>
    {
        private static readonly ReloadWatch Reloads = new();

        public static void RequireUnchanged(T? state)
        {
            Reloads.AddTypesIn(state);
            Reloads.LookForNewFields();
            if (Reloads.Refusal is { } refusal)
            {
                throw new InvalidOperationException(refusal);
            }
        }
    }
}
