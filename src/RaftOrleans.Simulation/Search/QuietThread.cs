using System.Runtime.InteropServices;

namespace RaftOrleans.Simulation;

/// <summary>Runs long computations inside a host on threads of their own with low priority, so that short work comes first.</summary>
/// <remarks>On a busy machine they almost stand still.</remarks>
internal static class QuietThread
{
    private const int Niceness = 15;

    /// <summary>Computes something. In a browser, which has one thread, it does so after what the page does now.</summary>
    public static Task<T> RunAsync<T>(Func<T> work) => RunWithBreaksAsync(() => Task.FromResult(work()));

    /// <summary>Computes something that takes breaks where it shares its thread with a page, and is complete at once elsewhere.</summary>
    public static Task<T> RunWithBreaksAsync<T>(Func<Task<T>> work) =>
        OperatingSystem.IsBrowser() ? OwnThread.RunWithBreaksAsync(work) : OwnThread.RunAsync(() => WaitFor(work));

    /// <summary>Does the same on several threads, and comes back when all have ended.</summary>
    /// <exception cref="AggregateException">It failed on some.</exception>
    public static void Run(int threads, Action work) => Task.WaitAll([.. Enumerable.Range(0, threads).Select(_ => RunAsync(() =>
    {
        work();
        return true;
    }))]);

    /// <summary>On Linux a thread inherits the niceness of its starter. So the quiet one must not wake the caller, which can start a thread of the pool.</summary>
    private static T WaitFor<T>(Func<Task<T>> work)
    {
        Task<T> result = new(() =>
        {
            Yield();
            return work().GetAwaiter().GetResult();
        });
        Thread quiet = new(() => result.RunSynchronously(TaskScheduler.Default)) { IsBackground = true, Name = "quiet", Priority = ThreadPriority.Lowest };
        quiet.Start();
        quiet.Join();
        return result.GetAwaiter().GetResult();
    }

    /// <summary>Linux knows no priorities of threads but their niceness, which .NET leaves alone.</summary>
    private static void Yield()
    {
        if (OperatingSystem.IsLinux())
        {
            try
            {
                _ = SetPriority(0, 0, Niceness);
            }
            catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
            {
                // Then it has the priority of the others.
            }
        }
    }

    [DllImport("libc", EntryPoint = "setpriority")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetPriority(int which, int who, int niceness);
}
