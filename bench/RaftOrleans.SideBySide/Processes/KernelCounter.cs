using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.SideBySide;

/// <summary>Counts how often some threads, and those that they start, pass tracepoints of Linux. It needs root.</summary>
internal sealed class KernelCounter : IDisposable
{
    private const int NoSuchThread = 3;
    private const int SetFilter = 0x4008_2406;

    private readonly List<FileStream> _counters = [];
    private readonly bool _isAvailable;

    public KernelCounter(int[] threads, string[] tracepoints, string? filter = null) =>
        _isAvailable = tracepoints.All(name => FindId(name) is { } id && threads.All(thread => TryAdd(id, thread, filter)));

    /// <returns>NaN if the kernel does not offer the count to this user.</returns>
    public double Read() => _isAvailable ? _counters.Sum(static counter => new BinaryReader(counter).ReadInt64()) : double.NaN;

    public void Dispose() => _counters.ForEach(static counter => counter.Dispose());

    private static long? FindId(string tracepoint)
    {
        try
        {
            return long.Parse(File.ReadAllText($"/sys/kernel/tracing/events/{tracepoint}/id"));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private bool TryAdd(long tracepoint, int thread, string? filter)
    {
        nint counter = Libc.OpenCounter(tracepoint, thread);
        if (counter < 0)
        {
            return Marshal.GetLastPInvokeError() == NoSuchThread;
        }

        _counters.Add(new FileStream(new SafeFileHandle(counter, ownsHandle: true), FileAccess.Read, bufferSize: 0));
        return filter is null || Libc.Control(counter, SetFilter, filter) == 0;
    }
}
