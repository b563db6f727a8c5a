using System.Diagnostics;

namespace RaftOrleans.SideBySide;

/// <summary>A process that stops the benchmark's processes and deletes their files when the benchmark ends, even by <c>kill -9</c>.</summary>
/// <remarks>
/// It reads a line with the ID and the stop signal of each process that starts, and a line with the ID of each that has exited.
/// The kernel closes that pipe however the benchmark ends.
/// </remarks>
internal static class Janitor
{
    public const string Verb = "--janitor";

    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(20);

    public static int Run(string directory)
    {
        // Signals for the benchmark's process group, such as Ctrl+C, must not reach this process.
        _ = Libc.StartSession();
        Directory.CreateDirectory(directory);
        Console.WriteLine("ready");

        Dictionary<int, Signal> running = [];
        while (Console.ReadLine()?.Split(' ') is [string id, .. string[] signal])
        {
            if (signal is [string name])
            {
                running[int.Parse(id)] = Enum.Parse<Signal>(name);
            }
            else
            {
                running.Remove(int.Parse(id));
            }
        }

        foreach ((int id, Signal signal) in running.Reverse())
        {
            Stop(id, signal);
        }

        Directory.Delete(directory, recursive: true);
        return 0;
    }

    /// <summary>Stops a process and its descendants, and waits until they can no longer write files.</summary>
    public static void Stop(int process, Signal signal)
    {
        int[] family = ProcessStat.Family(ProcessStat.ReadAll(), [process]).Select(static member => member.Id).ToArray();

        // A server that gets a gentler signal stops its own children.
        Send(signal is Signal.Kill ? family : [process], signal);
        for (Stopwatch waited = Stopwatch.StartNew(); family.Length > 0; Thread.Sleep(10))
        {
            family = Array.FindAll(family, static id => ProcessStat.Read(id) is { IsZombie: false });
            if (waited.Elapsed > StopTimeout)
            {
                Send(family, Signal.Kill);
                return;
            }
        }
    }

    private static void Send(int[] processes, Signal signal) => Array.ForEach(processes, id => _ = Libc.Send(id, signal));
}
