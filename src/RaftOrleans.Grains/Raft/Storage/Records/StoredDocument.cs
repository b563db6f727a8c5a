using System.Text.Json;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>A small JSON record of a grain in a <see cref="StoredRecord"/>, the same for every provider's serializer.</summary>
/// <param name="failed">Called when a change has failed, because the value in memory is then not the stored one.</param>
internal sealed class StoredDocument<T>(IGrainStorage provider, string name, GrainId grain, Action failed)
    where T : class, new()
{
    private static readonly JsonSerializerOptions Options = new() { IgnoreReadOnlyProperties = true };

    private readonly GrainState<StoredRecord> _record = new(new StoredRecord());

    /// <summary>The content of the record; a new object if there is no record.</summary>
    public T Value { get; private set; } = new();

    public bool IsStored => StoredRecords.Holds(_record);

    public async Task LoadAsync()
    {
        await provider.ReadStateAsync(name, grain, _record);
        Value = IsStored
            ? JsonSerializer.Deserialize<T>(_record.State!.Bytes, Options)!
            : new T();
    }

    /// <summary>Reports a failure if the stored record is not the one that was loaded or saved last.</summary>
    public async Task VerifyAsync()
    {
        GrainState<StoredRecord> stored = new(new StoredRecord());
        await provider.ReadStateAsync(name, grain, stored);
        if (IsStored ? stored.ETag != _record.ETag : StoredRecords.Holds(stored))
        {
            failed();
        }
    }

    /// <param name="next">Replaces <see cref="Value"/>; null to store the changes that were made to that.</param>
    /// <exception cref="LabException">The storage has failed. The value differs from the stored one, so its grain must start again.</exception>
    public Task SaveAsync(T? next = null)
    {
        Value = next ?? Value;
        _record.State = new StoredRecord { Bytes = JsonSerializer.SerializeToUtf8Bytes(Value, Options) };
        return TryAsync(() => provider.WriteStateAsync(name, grain, _record));
    }

    /// <exception cref="LabException">The storage has failed; as above.</exception>
    public Task ClearAsync()
    {
        Value = new T();
        return IsStored ? TryAsync(() => provider.ClearStateAsync(name, grain, _record)) : Task.CompletedTask;
    }

    private async Task TryAsync(Func<Task> change)
    {
        try
        {
            await change();
        }
        catch (Exception error)
        {
            failed();
            throw new LabException(
                LabFailure.Unavailable, Diagnostic.Because($"the storage could not write '{name}'", error.Message), error);
        }
    }
}

/// <summary>
/// Lets any provider store a node's records as they are, without encoding them again. The usual serializer does the rest.
/// </summary>
internal sealed class RecordSerializer(IGrainStorageSerializer others) : IGrainStorageSerializer
{
    public BinaryData Serialize<T>(T? input) => input is StoredRecord record ? new BinaryData(record.Bytes) : others.Serialize(input);

    public T? Deserialize<T>(BinaryData input) =>
        typeof(T) == typeof(StoredRecord) ? (T)(object)new StoredRecord { Bytes = ToArray(input) } : others.Deserialize<T>(input);

    private static byte[] ToArray(BinaryData input) =>
        System.Runtime.InteropServices.MemoryMarshal.TryGetArray(input.ToMemory(), out ArraySegment<byte> segment)
        && segment is { Offset: 0, Array: { } array } && array.Length == segment.Count
            ? array
            : input.ToArray();
}
