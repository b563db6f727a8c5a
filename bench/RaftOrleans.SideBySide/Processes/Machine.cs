using System.Diagnostics;
using System.Runtime;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.SideBySide;

/// <summary>The counters of the whole machine, and of the disk that holds a directory.</summary>
internal sealed class Machine
{
    private const int SectorBytes = 512;

    private readonly string _directory;
    private readonly string _fileSystem;
    private readonly string _deviceCounters;

    public Machine(string directory)
    {
        // The fields of a mount: ID, parent, device, root, mount point, options, and the file system after a dash.
        string[] mount = File.ReadLines("/proc/self/mountinfo")
            .Select(static line => line.Split(' '))
            .Where(fields => directory.StartsWith(fields[4].TrimEnd('/') + '/', StringComparison.Ordinal))
            .OrderBy(static fields => fields[4].Length)
            .Last();
        _directory = directory;
        _fileSystem = mount[Array.IndexOf(mount, "-") + 1];
        _deviceCounters = $"/sys/dev/block/{mount[2]}/stat";
    }

    /// <summary>The monotonic clock, which all processes of a machine share.</summary>
    public static double Seconds => (double)Stopwatch.GetTimestamp() / Stopwatch.Frequency;

    /// <summary>A counter of the time in which cores were not idle, whether a process, the kernel or a hypervisor took it.</summary>
    public static double BusySeconds()
    {
        // The kernel measures idle time, but only samples busy time. Waiting for the disk is the second kind of idle time.
        double now = Seconds;
        return File.ReadLines("/proc/stat")
            .Select(static line => line.Split(' '))
            .Where(static fields => fields[0] is ['c', 'p', 'u', _, ..])
            .Sum(fields => now - (fields[4..6].Sum(long.Parse) / ProcessStat.TicksPerSecond));
    }

    /// <summary>Flushes the file system, so that a system pays for its delayed writes and the next one does not.</summary>
    /// <returns>The bytes ever written to the device, or NaN if the file system has no single device.</returns>
    public double FlushDisk()
    {
        using SafeFileHandle anyFile = File.OpenHandle(Path.Combine(_directory, "flush"), FileMode.OpenOrCreate, FileAccess.Write);
        _ = Libc.SyncFileSystem(anyFile);
        return File.Exists(_deviceCounters)
            ? double.Parse(File.ReadAllText(_deviceCounters).Split(' ', StringSplitOptions.RemoveEmptyEntries)[6]) * SectorBytes
            : double.NaN;
    }

    public override string ToString()
    {
        // The workers inherit these variables, which change their speed.
        IEnumerable<string> tuning = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(static name => Array.Exists(
                ["DOTNET_Tiered", "DOTNET_TC_", "DOTNET_GC", "DOTNET_ThreadPool", "DOTNET_ReadyToRun"],
                prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)))
            .Order(StringComparer.Ordinal)
            .Select(static name => $", {name}={Environment.GetEnvironmentVariable(name)}");
        return $"{Environment.ProcessorCount} cores, {_fileSystem} in {Path.GetDirectoryName(_directory)},"
            + $" {RuntimeInformation.FrameworkDescription}, {(GCSettings.IsServerGC ? "server" : "workstation")} GC{string.Concat(tuning)}.";
    }
}
