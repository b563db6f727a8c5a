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
}
