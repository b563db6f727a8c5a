namespace RaftOrleans.Grains;

/// <summary>Writes an archive so that its name never stands for a part of one.</summary>
internal static class BackupFile
{
    public const string PartialEnding = ".partial";

    public static async Task<T> WriteAsync<T>(string path, Func<FileStream, Task<T>> write)
    {
        path = Path.GetFullPath(path);
        FileInfo target = new(path);

        // A rename would put a file in the place of a device.
        if (Directory.Exists(path) || (!OperatingSystem.IsWindows() && target.DirectoryName is "/dev" or "/dev/fd"))
        {
            throw new IOException($"'{path}' is a directory or a device; a backup needs the name of a file");
        }

        if (!target.Directory!.Exists)
        {
            throw new DirectoryNotFoundException($"there is no directory {target.DirectoryName}");
        }

        FileStreamOptions options = new() { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 1 << 16 };
        if (!OperatingSystem.IsWindows())
        {
            // It holds all data of the application.
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        FileStream file = new(path + PartialEnding, options);
        try
        {
            T result;
            await using (file)
            {
                result = await write(file);
                file.Flush(flushToDisk: true);
            }

            File.Move(file.Name, path, overwrite: true);
            DiskSync.SyncNames(target.DirectoryName!);
            return result;
        }
        catch
        {
            File.Delete(file.Name);
            throw;
        }
    }
}
