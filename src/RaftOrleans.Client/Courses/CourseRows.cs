namespace RaftOrleans.Client;

/// <summary>The table of a course's tests. A user's program can be slow, so its rows are printed one by one.</summary>
internal sealed class CourseRows(Terminal terminal, CourseRunOptions options)
{
    private static readonly Column[] Columns =
    [
        "test", "part", Column.Right("time"), Column.Right("peers"),
        Column.Right("RPCs"), Column.Right("bytes"), Column.Right("commits"), "verdict",
    ];

    private readonly int[] _widths = [options.Tests.Max(static test => test.Name.Length), 4, 7, 5, 6, 9, 7, 0];
    private readonly Dictionary<CourseTest, List<CourseTestResult>> _open = [];

    /// <summary>Prints the whole table at once.</summary>
    public static void Print(Terminal terminal, IEnumerable<CourseTestResult> results) =>
        terminal.Table(Columns, results.GroupBy(static result => result.Test), static runs => CellsOf([.. runs]));

    public void Begin() => Print([.. Columns.Select(static column => column.Title)]);

    /// <summary>Prints the row of a test after its last seed, and its first failure before that.</summary>
    public void Add(CourseTestResult result)
    {
        List<CourseTestResult> runs = _open.TryGetValue(result.Test, out List<CourseTestResult>? known) ? known : _open[result.Test] = [];
        runs.Add(result with { StandardError = StandardErrorLog.Empty });
        if (runs.Count == options.Seeds)
        {
            Print(CellsOf(runs));
            _open.Remove(result.Test);
        }
        else if (!result.HasPassed && runs.Count(static run => !run.HasPassed) == 1)
        {
            terminal.Line($"{result.Test.Name} fails with seed {result.Seed}");
        }
    }

    /// <summary>Prints the tests whose other seeds were interrupted.</summary>
    public void End()
    {
        foreach (List<CourseTestResult> runs in _open.Values)
        {
            Print(CellsOf(runs));
        }
    }

    private static string[] CellsOf(IReadOnlyList<CourseTestResult> runs) =>
    [
        runs[0].Test.Name,
        runs[0].Test.Part,
        $"{runs.Average(static run => run.Time.TotalSeconds):F1} s",
        $"{runs[0].Test.Servers}",
        $"{runs.Average(static run => run.Rpcs):F0}",
        $"{runs.Average(static run => run.Bytes):F0}",
        $"{runs.Average(static run => run.Commits):F0}",
        VerdictOf(runs),
    ];

    private static string VerdictOf(IReadOnlyList<CourseTestResult> runs) => runs switch
    {
        [{ HasPassed: true }] => "passed",
        [{ Failure: null }] => "passed, but unsafe",
        [_] => "FAILED",
        _ => $"{runs.Count(static run => run.HasPassed)}/{runs.Count} passed",
    };

    private void Print(string[] cells) => terminal.Line(string.Join(' ', cells.Select(Pad)));

    private string Pad(string cell, int column) =>
        Columns[column].Alignment is null ? cell.PadRight(_widths[column]) : cell.PadLeft(_widths[column]);
}
