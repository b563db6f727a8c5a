using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.Grains;

/// <summary>Writes a backup or an export so that its name never stands for a part of one.</summary>
internal static class WholeFile
{
    public const string PartialEnding = ".partial";

    private static readonly TimeSpan SyncEvery = TimeSpan.FromMilliseconds(100);

    /// <exception cref="IOException">The file cannot be written, or another process is writing it.</exception>
    public static async Task<T> WriteAsync<T>(string path, Func<FileStream, Task<T>> write, bool overwrite = true)
    {
        path = Path.GetFullPath(path);
        string directory = RequirePlace(path, overwrite);
        FileStreamOptions options = new() { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 1 << 16 };
        if (!OperatingSystem.IsWindows())
        {
            // It holds all data of the application.
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        FileStream file = Open(path, options);
        try
        {
            T result;
            await using (file)
            {
                result = await WriteAndSyncAsync(file, write);
            }

            DiskSync.Move(file.Name, path, overwrite);
            return result;
        }
        catch
        {
            DiskSync.DeleteUnsynced(file.Name);
            throw;
        }
    }

    private static FileStream Open(string path, FileStreamOptions options)
    {
        FileInfo partial = new(path + PartialEnding);
        try
        {
            // A leftover would pass on its permissions, and the target of a link would be overwritten.
            if (partial.LinkTarget is not null)
            {
                DiskSync.DeleteUnsynced(partial.FullName);
            }
            else if (partial.Exists)
            {
                DiskSync.DeleteUnlessHeld(partial.FullName);
            }

            return partial.Open(options);
        }
        catch (IOException failure) when (LockedFile.IsHeld(failure))
        {
            throw new IOException($"another backup or export is writing '{path}'; wait for its end, or choose another name", failure);
        }
    }

    /// <returns>The directory of the file.</returns>
    private static string RequirePlace(string path, bool overwrite)
    {
        // A rename would put a file in the place of a device such as /dev/stdout.
        string? directory = Path.GetDirectoryName(path);
        return Directory.Exists(path) || (!OperatingSystem.IsWindows() && directory is "/dev" or "/dev/fd")
            ? throw new IOException($"'{path}' is a directory or a device; name a file")
            : !Directory.Exists(directory) ? throw new DirectoryNotFoundException($"there is no directory '{directory}'")
            : File.Exists(path) && !overwrite ? throw new IOException($"'{path}' exists; choose another name, or allow overwriting")
            : directory;
    }

    private static async Task<T> WriteAndSyncAsync<T>(FileStream file, Func<FileStream, Task<T>> write)
    {
        PeriodicTimer timer = new(SyncEvery, HostClock.Time);
        SafeFileHandle handle = file.SafeFileHandle;
        Task syncing = KeepSyncingAsync(handle, file.Name, timer);
        try
        {
            T result = await write(file);
            await file.FlushAsync();
            DiskSync.SyncData(handle, file.Name);
            return result;
        }
        finally
        {
            // The system reports a lost write only to one synchronisation.
            timer.Dispose();
            await syncing;
        }
    }

    /// <summary>The system would otherwise write hundreds of megabytes at once, and a log on the same disk would wait for them.</summary>
    private static async Task KeepSyncingAsync(SafeFileHandle file, string path, PeriodicTimer timer)
    {
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false))
        {
            DiskSync.SyncData(file, path);
        }
    }
}
