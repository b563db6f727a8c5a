using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.Storage;

/// <summary>Makes files and the names in a directory survive a crash, with system calls that .NET does not offer.</summary>
/// <remarks>Every sync goes through this class, because the flush of .NET reports no failure on Unix.</remarks>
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

    /// <summary>
    /// Synchronises the content and length of a file. On Linux it skips the time of the last change: if the file does not grow, the file
    /// system then has no records of its own to write.
    /// </summary>
    /// <exception cref="IOException">The synchronisation has failed.</exception>
    public static void SyncData(SafeFileHandle file, string path)
    {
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
    /// Renames a file and replaces the one with the new name. On Windows it returns when the new name would survive a crash. There it also
    /// waits while another process has the replaced file open, which would make the call fail.
    /// </summary>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    /// <exception cref="IOException">The file cannot be renamed.</exception>
    public static void Rename(string path, string newPath, TimeSpan patience, bool overwrite = true)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.Move(path, newPath, overwrite);
            return;
        }

        long start = Environment.TickCount64;
        while (!MoveFile(path, newPath, (overwrite ? ReplaceExisting : 0) | WriteThrough))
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
