namespace RaftOrleans.Grains;

/// <summary>Lets a recovery read and replace one that a crash has interrupted while it moved the files.</summary>
/// <remarks><see cref="RecoveryFiles"/> names the subdirectory after the time of the pending archive.</remarks>
internal static class PendingRecovery
{
    /// <summary>The directories that have the files of a log. They are two while a move is incomplete.</summary>
    public static string[] PlacesOf(string old)
    {
        FileInfo pending = new(Path.Combine(old, RecoveryFiles.PendingName));
        List<string> targets = [];
        if (pending.Exists)
        {
            targets.Add(RecoveryFiles.NameAfter(pending.FullName, SetAsideFiles.BeforeRecovery));
        }

        if (File.Exists(Path.Combine(old, DamagedLog.MarkName)))
        {
            targets.Add(DamagedLog.DirectoryName);
        }

        return [old, .. targets.Select(name => Path.Combine(old, name)).Where(Directory.Exists)];
    }

    /// <summary>The size of what an interrupted recovery has written. Its repetition replaces that.</summary>
    public static long BytesIn(string directory) =>
        new DirectoryInfo(directory).GetFiles($"{RecoveryFiles.PendingName}*").Sum(static file => file.Length);

    /// <summary>Writes the pending archive. It keeps the time of an earlier one, so that all old files end in one subdirectory.</summary>
    public static async Task WriteAsync(DirectoryFiles files, Func<string, Task> save)
    {
        string pending = Path.Combine(files.Path, RecoveryFiles.PendingName), next = $"{pending}.next";
        DiskSync.DeleteUnsynced(pending + WholeFile.PartialEnding);
        DiskSync.DeleteUnsynced(next);
        await save(next);
        DiskSync.SetTime(next, File.Exists(pending)
            ? File.GetLastWriteTimeUtc(pending)
            : RecoveryFiles.NextTime(files.Path, File.GetLastWriteTimeUtc(next)));
        DiskSync.Move(next, pending);
    }
}
