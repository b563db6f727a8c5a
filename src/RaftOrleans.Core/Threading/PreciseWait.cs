using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.Core;

/// <summary>Lets one thread wait for a real time, or until another thread wakes it. The wait may end early.</summary>
/// <remarks>The waits of .NET count whole milliseconds, and on Windows they end only with the system's tick of 15.6 ms.</remarks>
[SuppressMessage("ApiDesign", "RS0030", Justification = "It stands in for the system's waits only.")]
internal sealed partial class PreciseWait : IDisposable
{
    private const int HighResolution = 2;
    private const int SetAndWait = 0x0010_0002;

    private readonly AutoResetEvent _woken = new(false);

    /// <summary>Invalid before Windows 10, version 1803.</summary>
    private readonly WindowsTimer? _timer = OperatingSystem.IsWindows() ? new WindowsTimer() : null;

    /// <summary>Ends the present wait, or else the next one. Thread-safe.</summary>
    public void Wake() => _woken.Set();

    public void Wait(TimeSpan time)
    {
        if (_timer?.TrySet(time) == true)
        {
            WaitHandle.WaitAny([_woken, _timer]);
        }
        else if (time.TotalMilliseconds < 1 && OperatingSystem.IsLinux())
        {
            _ = SleepMicroseconds((uint)Math.Ceiling(time.TotalMicroseconds));
        }
        else
        {
            _woken.WaitOne((int)Math.Clamp(time.TotalMilliseconds, 1, int.MaxValue));
        }
    }

    public void Dispose()
    {
        _woken.Dispose();
        _timer?.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "usleep")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SleepMicroseconds(uint microseconds);

    [LibraryImport("kernel32", EntryPoint = "CreateWaitableTimerExW")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial SafeWaitHandle CreateTimer(nint security, nint name, int flags, int access);

    [LibraryImport("kernel32", EntryPoint = "SetWaitableTimer")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SetTimer(SafeWaitHandle timer, in long due, int period, nint callback, nint state, int wakesSystem);

    private sealed class WindowsTimer : WaitHandle
    {
        private static readonly TimeSpan MaxTime = TimeSpan.FromDays(1);

        public WindowsTimer() => SafeWaitHandle = CreateTimer(security: 0, name: 0, HighResolution, SetAndWait);

        /// <remarks>A negative time counts from now.</remarks>
        public bool TrySet(TimeSpan time) => !SafeWaitHandle.IsInvalid
            && SetTimer(SafeWaitHandle, -Math.Clamp(time.Ticks, 1, MaxTime.Ticks), period: 0, callback: 0, state: 0, wakesSystem: 0) != 0;
    }
}
