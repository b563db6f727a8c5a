namespace RaftOrleans.Rehearsal;

/// <summary>Collects the broken promises of a scenario, and measures how busy the machine was meanwhile.</summary>
internal sealed class Findings(Workspace workspace)
{
    private const int MaxPrinted = 20;

    private readonly List<string> _violations = [];
    private readonly double _began = Machine.Seconds;
    private readonly double _busy = Machine.BusySeconds();

    public void Add(params IEnumerable<string> violations) => _violations.AddRange(violations);

    /// <summary>Prints the result, and sets the exit code.</summary>
    public void Conclude()
    {
        double seconds = Machine.Seconds - _began;
        Console.WriteLine($"\nThe run took {seconds:N0} s. All processes of the machine used {(Machine.BusySeconds() - _busy) / seconds:F1} cores,"
            + $" and its load average over 5 minutes is {File.ReadAllText("/proc/loadavg").Split(' ')[1]}.");
        Console.WriteLine(_violations.Count == 0 ? "\nAll promises hold." : $"\nViolations: {_violations.Count}");
        Markdown.Notes([.. _violations.Take(MaxPrinted)]);
        workspace.HasFailures |= _violations.Count > 0;
    }
}
