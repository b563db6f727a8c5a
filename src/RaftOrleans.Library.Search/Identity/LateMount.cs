using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>Mounts a volume over the directory in which the library's log is open.</summary>
internal static class LateMount
{
    private const string OnVolume = "volume", Hidden = "hidden";

    private static readonly WriteAheadLogOptions Options = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes };

    /// <summary>The log then repairs its files, and may begin the next one before. One stream stands for all disks on the volume.</summary>
    /// <returns>Whether the next process finds the data of the volume.</returns>
    public static bool LeavesVolume(StorageDuties duties, DeterministicRandom random)
    {
        using CrashingFiles volume = new(), below = new();
        using (SegmentedLog earlier = Open(duties.Guard(volume), OnVolume))
        {
            earlier.Close();
        }

        using MountPoint path = new() { Files = below };
        using SegmentedLog log = Open(duties.Guard(path), Hidden);
        path.Files = volume;
        try
        {
            if (random.Chance(0.5))
            {
                Fill(log);
            }

            Repair(log);
        }
        catch (IOException)
        {
            // The silo stores nothing more, and the operator restarts it.
        }

        return LogRecovery.RunToDamage(volume, out StorageDamagedException? damage).Streams.ContainsKey(OnVolume) && damage is null;
    }

    private static SegmentedLog Open(IStorageFiles files, string stream)
    {
        SegmentedLog log = SegmentedLog.Open(files, Options);
        (files as OwnFiles)?.Claim(log.Id);
        Write(log, stream);
        return log;
    }

    private static void Write(SegmentedLog log, string stream)
    {
        log.Stage(new StreamChange(stream, default(StreamHead) with { Incarnation = 1 }) { IsWhole = true });
        log.Commit();
    }

    /// <summary>What <see cref="LogVerifier"/> asks of a log whose files look damaged. The verifier itself needs the thread of a real log.</summary>
    private static void Repair(SegmentedLog log)
    {
        for (int last = log.Segments.Last().Number; !log.Retire(last);)
        {
            log.Commit();
        }

        log.Commit();
        log.RepairEnd();
    }

    private static void Fill(SegmentedLog log)
    {
        while (log.Segments.Last().Number == 1)
        {
            Write(log, Hidden);
            log.Prepare();
        }
    }

    /// <summary>A path that leads to other files from some moment on. Open files stay the same.</summary>
    private sealed class MountPoint : IStorageFiles
    {
        public required IStorageFiles Files { get; set; }

        public string Path => Files.Path;

        public IReadOnlyList<string> List() => Files.List();

        public byte[] Read(string name) => Files.Read(name);

        public IStorageFile Open(string name) => Files.Open(name);

        public void Truncate(string name, long length) => Files.Truncate(name, length);

        public void Rename(string name, string newName) => Files.Rename(name, newName);

        public void Delete(string name) => Files.Delete(name);

        public void SyncNames() => Files.SyncNames();

        public void Dispose()
        {
        }
    }
}
