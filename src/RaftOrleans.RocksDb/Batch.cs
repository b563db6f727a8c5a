namespace RaftOrleans.RocksDb;

/// <summary>The changes of one write, in native memory. A caller that keeps it beyond the write gets an exception.</summary>
internal sealed class Batch : IStoreBatch, IDisposable
{
    /// <summary>
    /// The allocator of glibc maps more than 32 MiB separately, and returns it at once. A smaller batch would stay resident in the arena of each
    /// thread that has ever written. Only the part in use takes memory.
    /// </summary>
    private const int ReservedBytes = 33 << 20;

    private readonly Lock _lock = new();
    private nint _batch = Native.CreateBatch(ReservedBytes, maxBytes: 0, protectionBytes: 0, timestampBytes: 0);

    private nint Handle => _batch != 0 ? _batch : throw new InvalidOperationException("The write of this batch has ended");

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        lock (_lock)
        {
            Native.Put(Handle, key, (nuint)key.Length, value, (nuint)value.Length);
        }
    }

    public void Remove(ReadOnlySpan<byte> key)
    {
        lock (_lock)
        {
            Native.Remove(Handle, key, (nuint)key.Length);
        }
    }

    /// <returns>The native error, or zero.</returns>
    public nint WriteTo(nint database)
    {
        lock (_lock)
        {
            (nint options, nint error) = (Native.CreateWriteOptions(), 0);
            Native.DisableLog(options, isDisabled: 1);
            Native.Write(database, options, Handle, ref error);
            Native.DestroyWriteOptions(options);
            return error;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            Native.DestroyBatch(_batch);
            _batch = 0;
        }
    }
}
