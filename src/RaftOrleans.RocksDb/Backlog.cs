using System.Runtime.InteropServices;

namespace RaftOrleans.RocksDb;

/// <summary>Holds writes back while compactions are behind. RocksDB's own stall would last for ever if they have no room on the disk.</summary>
internal static class Backlog
{
    /// <summary>Each read consults the filter of every new file.</summary>
    private const int MaxNewFiles = 20;

    /// <summary>RocksDB can only wait for the end of all compactions, which is longer than a write must.</summary>
    private const ulong LookAgainMicroseconds = 50_000;

    /// <exception cref="IOException">A compaction has failed meanwhile, or the store is being closed.</exception>
    public static void WaitUntilShort(string store, nint database)
    {
        long failures = Failures(database);
        while (Number(database, "rocksdb.num-files-at-level0") >= MaxNewFiles)
        {
            (nint options, nint error) = (Native.CreateWaitOptions(), 0);
            Native.SetTimeout(options, LookAgainMicroseconds);
            Native.WaitForCompactions(database, options, ref error);
            Native.DestroyWaitOptions(options);
            Status.Check(error, store, harmless: "Operation timed out");
            if (Failures(database) > failures)
            {
                throw new IOException($"The store {store} cannot merge its files. That needs as much free space as they take; its file LOG has the reason.");
            }
        }
    }

    private static long Failures(nint database) => Number(database, "rocksdb.background-errors");

    private static long Number(nint database, string property)
    {
        nint text = Native.Property(database, property);
        long number = long.Parse(Marshal.PtrToStringUTF8(text)!);
        Native.Free(text);
        return number;
    }
}
