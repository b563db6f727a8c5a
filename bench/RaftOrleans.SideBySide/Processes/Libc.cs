using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.SideBySide;

internal enum Signal { Quit = 3, Kill = 9, Terminate = 15 }

/// <summary>The calls of Linux that .NET does not offer.</summary>
internal static partial class Libc
{
    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Send(int process, Signal signal);

    [LibraryImport("libc", EntryPoint = "setsid")]
    public static partial int StartSession();

    [LibraryImport("libc", EntryPoint = "fdatasync")]
    public static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "syncfs")]
    public static partial int SyncFileSystem(SafeFileHandle anyFile);

    [LibraryImport("libc", EntryPoint = "ioctl", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Control(nint file, nint request, string text);

    /// <summary>Calls <c>perf_event_open</c>, for which the C library has no function.</summary>
    /// <returns>A file that holds the count, or -1.</returns>
    public static nint OpenCounter(long tracepoint, int thread)
    {
        const long tracepointType = 2, attributeBytes = 64, inherit = 2;
        const int any = -1, closeOnExec = 8;
        int call = RuntimeInformation.ProcessArchitecture switch { Architecture.X64 => 298, Architecture.Arm64 => 241, _ => -1 };
        ReadOnlySpan<long> attributes = [tracepointType | (attributeBytes << 32), tracepoint, 0, 0, 0, inherit, 0, 0];
        return OpenEvent(call, attributes, thread, any, any, closeOnExec);
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint OpenEvent(nint call, ReadOnlySpan<long> attributes, nint thread, nint core, nint group, nint flags);
}
