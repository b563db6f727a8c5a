using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.Storage;

/// <summary>One call that changes names or makes something durable.</summary>
/// <param name="NewPath">Null unless it renames.</param>
internal readonly record struct DiskCall(string Path, string? NewPath = null, bool IsSync = false);

/// <summary>Moves, deletes and synchronises all data files. The build bans other moves and deletions.</summary>
/// <remarks>A name can be a commit record, so its change must be durable. The flush of .NET reports no failure on Unix.</remarks>
internal static partial class DiskSync
{
    private const int ReadOnly = 0;
    private const int Interrupted = 4;
    private const int DontNeed = 4;

    /// <summary>The command of <c>fcntl</c> on macOS that also empties the cache of the drive.</summary>
    private const int FullSync = 51;

    // With these errors, a file system of macOS says that it does not know that command.
    private const int InvalidArgument = 22;
    private const int NoSuchControl = 25;
    private const int NotSupported = 45;

    private const int ReplaceExisting = 1;
    private const int WriteThrough = 8;
    private const int FileNotFound = 2;
    private const int AccessDenied = 5;
    private const int SharingViolation = 32;

    /// <summary>On Windows, a virus scanner opens a new file for a moment, and that blocks its rename.</summary>
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Lets a test cut the power between any two calls. Its result is disposed when the call has ended.</summary>
    public static Func<DiskCall, IDisposable?>? Watch { get; set; }

    /// <summary>Moves a file or a directory. The change survives a crash.</summary>
    /// <param name="overwrite">Whether a file replaces another. A directory never does.</param>
    public static void Move(string path, string newPath, bool overwrite = true)
    {
        ChangeName(path, newPath, MoveTimeout, overwrite);

        // The new name goes first, so that the data always has one.
        SyncNames(ParentOf(newPath));
        if (ParentOf(path) != ParentOf(newPath))
        {
            SyncNames(ParentOf(path));
        }
    }

    /// <summary>Replaces a file for a caller that calls <see cref="SyncNames"/> later. Between two directories it is a move.</summary>
    /// <inheritdoc cref="ChangeName" path="/exception"/>
    public static void Rename(string path, string newPath, TimeSpan patience)
    {
        if (ParentOf(path) == ParentOf(newPath))
        {
            ChangeName(path, newPath, patience, overwrite: true);
        }
        else
        {
            Move(path, newPath);
        }
    }

    /// <summary>Deletes a file if it exists. The change survives a crash.</summary>
    public static void Delete(string path)
    {
        DeleteUnsynced(path);
        SyncNames(ParentOf(path));
    }

    /// <summary>Deletes a file that may return after a crash, unless the caller calls <see cref="SyncNames"/> later.</summary>
    public static void DeleteUnsynced(string path)
    {
        using IDisposable? call = Watch?.Invoke(new(path));
        File.Delete(path);
    }

    /// <summary>Deletes a leftover, which may return after a crash.</summary>
    /// <exception cref="IOException">A process holds it.</exception>
    public static void DeleteUnlessHeld(string path)
    {
        using IDisposable? call = Watch?.Invoke(new(path));
        File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose).Dispose();
    }

    /// <summary>Deletes a directory, or a link to one. The change survives a crash.</summary>
    public static void DeleteDirectory(string path, bool recursive = false)
    {
        using (Watch?.Invoke(new(path)))
        {
            Directory.Delete(path, recursive);
        }

        SyncNames(ParentOf(path));
    }

    /// <summary>Sets the time of a file's last change. It survives a crash.</summary>
    public static void SetTime(string path, DateTime time)
    {
        File.SetLastWriteTimeUtc(path, time);

        // For a file, that call synchronises its attributes.
        SyncNames(path);
    }

    /// <summary>
    /// Synchronises the content and length of a file. On Linux it skips the time of the last change: if the file does not grow, the file
    /// system then has no records of its own to write.
    /// </summary>
    /// <exception cref="IOException">The synchronisation has failed.</exception>
    public static void SyncData(SafeFileHandle file, string path)
    {
        using IDisposable? call = Watch?.Invoke(new(path, IsSync: true));
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
        }
        else
        {
            Try(() => OperatingSystem.IsLinux() ? SynchronizeData(file) : SynchronizeAll(file), path);
        }
    }

    /// <summary>Synchronises the names in a directory. Windows has no such call; there <see cref="Rename"/> does it.</summary>
    /// <exception cref="IOException">The synchronisation has failed.</exception>
    public static void SyncNames(string path)
    {
        using IDisposable? call = Watch?.Invoke(new(path, IsSync: true));
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        using SafeFileHandle directory = new(Try(() => Open(path, ReadOnly), path), ownsHandle: true);
        Try(() => SynchronizeAll(directory), path);
    }

    /// <summary>Drops the cached pages at the start of a file that are on the disk. Only Linux offers that.</summary>
    public static void DropCache(SafeFileHandle file, long length)
    {
        // In a process of 32 bits, the size of the offsets depends on the C library.
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            _ = Advise(file, 0, length, DontNeed);
        }
    }

    /// <summary>After any other failure of the full sync, a second call could report success for data that is lost.</summary>
    private static int SynchronizeAll(SafeFileHandle file) => !OperatingSystem.IsMacOS() ? Synchronize(file)
        : Control(file, FullSync) >= 0 ? 0
        : Marshal.GetLastPInvokeError() is InvalidArgument or NoSuchControl or NotSupported ? Synchronize(file)
        : -1;

    /// <summary>Repeats a call of the operating system that a signal has interrupted, and throws if it fails.</summary>
    private static int Try(Func<int> call, string path)
    {
        int result;
        do
        {
            result = call();
        }
        while (result < 0 && Marshal.GetLastPInvokeError() == Interrupted);
        return result >= 0 ? result : throw Failure($"{path} cannot be synchronised");
    }

    /// <summary>
    /// Renames a directory, or a file over the one with the new name. On Windows it returns when the new name would survive a crash.
    /// There it also waits while another process has the replaced file open, which would make the call fail.
    /// </summary>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    /// <exception cref="IOException">The file cannot be renamed.</exception>
    private static void ChangeName(string path, string newPath, TimeSpan patience, bool overwrite)
    {
        using IDisposable? call = Watch?.Invoke(new(path, newPath));
        bool isDirectory = Directory.Exists(path);
        if (!OperatingSystem.IsWindows())
        {
            if (isDirectory)
            {
                Directory.Move(path, newPath);
            }
            else
            {
                File.Move(path, newPath, overwrite);
            }

            return;
        }

        long start = Environment.TickCount64;
        while (!MoveFile(path, newPath, (overwrite && !isDirectory ? ReplaceExisting : 0) | WriteThrough))
        {
            if (Marshal.GetLastPInvokeError() == FileNotFound)
            {
                throw new FileNotFoundException($"{path} cannot be renamed, because it does not exist", path);
            }

            if (Marshal.GetLastPInvokeError() is not (AccessDenied or SharingViolation)
                || Environment.TickCount64 - start > patience.TotalMilliseconds)
            {
                throw Failure($"{path} cannot be renamed to {newPath}");
            }

            Thread.Sleep(1);
        }
    }

    private static string ParentOf(string path) => Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))!;

    private static IOException Failure(string what)
    {
        Win32Exception reason = new(Marshal.GetLastPInvokeError());
        return new IOException($"{what}: {reason.Message}", reason);
    }

    [LibraryImport("kernel32", EntryPoint = "MoveFileExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool MoveFile(string path, string newPath, int flags);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Synchronize(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SynchronizeData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long offset, long length, int advice);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);
}

/// <summary>Measures how long a disk takes for a small synchronised write over existing bytes, as the log makes them.</summary>
internal static class SyncProbe
{
    /// <summary>The file for the measurement; it can be deleted at any time.</summary>
    public const string Name = "sync.tmp";

    private const int FileBytes = 1 << 20;
    private const int WriteBytes = 256;

    /// <summary>Writes for some time and returns how long each write took.</summary>
    public static IReadOnlyList<TimeSpan> Measure(IStorageFiles files, TimeSpan time)
    {
        List<TimeSpan> times = [];
        byte[] bytes = new byte[FileBytes];
        using (IStorageFile file = files.Open(Name))
        {
            file.Write(0, bytes);
            file.Sync();
            long start = Stopwatch.GetTimestamp();
            for (long offset = 0; Stopwatch.GetElapsedTime(start) < time; offset = (offset + WriteBytes) % FileBytes)
            {
                long before = Stopwatch.GetTimestamp();
                file.Write(offset, bytes.AsSpan(0, WriteBytes));
                file.Sync();
                times.Add(Stopwatch.GetElapsedTime(before));
            }
        }

        files.Delete(Name);
        return times;
    }
}
