using System.Reflection;
using System.Runtime.InteropServices;

namespace RaftOrleans.RocksDb;

/// <summary>Loads the native library of this platform, and never one that the system has installed.</summary>
internal static class NativeLoader
{
    private static readonly Lazy<nint> Library = new(() =>
    {
        nint library = Load(RuntimeInformation.RuntimeIdentifier.Split('-', '.') is ["alpine", ..] or [_, "musl", ..] ? "rocksdb-musl" : "rocksdb");
        NativeLibrary.SetDllImportResolver(typeof(Native).Assembly, (name, _, _) => name == Native.Library ? library : 0);
        return library;
    });

    /// <exception cref="PlatformNotSupportedException">The library cannot be loaded.</exception>
    public static void Require() => _ = Library.Value;

    internal static nint Load(string name)
    {
        Assembly assembly = typeof(Native).Assembly;
        (string system, string file) = OperatingSystem.IsWindows() ? ("win", $"{name}.dll")
            : OperatingSystem.IsMacOS() ? ("osx", $"lib{name}.dylib")
            : ("linux", $"lib{name}.so");

        // The console borrows this assembly from the host's package, so its runtime does not know the directory.
        string beside = Path.Combine(
            Path.GetDirectoryName(assembly.Location) ?? AppContext.BaseDirectory,
            "runtimes", $"{system}-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant(), "native", file);
        try
        {
            return File.Exists(beside) ? NativeLibrary.Load(beside) : NativeLibrary.Load(file, assembly, DllImportSearchPath.AssemblyDirectory);
        }
        catch (Exception failure) when (failure is DllNotFoundException or BadImageFormatException)
        {
            throw new PlatformNotSupportedException(
                $"RocksDB cannot be loaded on {RuntimeInformation.RuntimeIdentifier} ({RuntimeInformation.OSDescription}). It runs on Linux with glibc 2.34"
                + $" or musl and on macOS, each on x64 and Arm64, and on Windows on x64. There, deploy {file} with the application."
                + " Elsewhere, set Raft:Engine=Memory.",
                failure);
        }
    }
}
