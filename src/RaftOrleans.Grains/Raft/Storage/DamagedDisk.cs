using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>A disk on files that reads back wrong. Every record of a log has a checksum, so it is found out when the disk is opened.</summary>
internal sealed class DamagedDisk(INodeStorage inner) : INodeStorage
{
    public long Incarnation => inner.Incarnation;

    public Task<PersistentState> OpenAsync() => ReadAsync();

    public Task WriteAsync(StorageBatch batch) => inner.WriteAsync(batch);

    public Task<(HardState HardState, long LastIndex)> PeekAsync() => inner.PeekAsync();

    public Task<PersistentState> ReadAsync() => Task.FromException<PersistentState>(
        new StorageDamagedException("a record does not match its checksum"));

    public Task ClearAsync() => inner.ClearAsync();
}

/// <summary>A storage whose records read back with one wrong bit until the disk is mended. What it writes is right.</summary>
internal sealed class DamagedReads(IGrainStorage inner) : IGrainStorage
{
    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await inner.ReadStateAsync(stateName, grainId, grainState);
        if (grainState.State is StoredRecord { Bytes.Length: > 0 } record)
        {
            // The provider may keep the array as it is.
            byte[] bytes = [.. record.Bytes];
            bytes[bytes.Length / 2] ^= 1;
            grainState.State = (T)(object)new StoredRecord { Bytes = bytes };
        }
    }

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        inner.WriteStateAsync(stateName, grainId, grainState);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        inner.ClearStateAsync(stateName, grainId, grainState);
}

/// <summary>A write fails because a user has told the disk to fail.</summary>
/// <remarks>The process ends and is not restarted: the user mends the disk first.</remarks>
internal sealed class DiskFaultException(string message) : Exception(message);
