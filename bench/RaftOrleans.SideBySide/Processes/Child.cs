using System.Diagnostics;

namespace RaftOrleans.SideBySide;

/// <summary>A process that the benchmark has started.</summary>
internal sealed class Child(string name, Process process, string log, Signal stop, Task exited)
{
    private const int LogLines = 12;

    public Process Process => process;

    public Task Exited => exited;

    /// <summary>The path of its log.</summary>
    public string Log => log;

    public string[] Command { get; init; } = [];

    public void Stop()
    {
        if (!process.HasExited)
        {
            Janitor.Stop(process.Id, stop);
        }
    }

    /// <summary>Describes a failure of the process, with the end of its log.</summary>
    public BenchmarkException Failure(string what) =>
        new(string.Join("\n    ", [$"{name} {what}.", .. File.Exists(log) ? File.ReadLines(log).TakeLast(LogLines) : []]));

    public override string ToString() => $"{name} {process.Id}";
}
