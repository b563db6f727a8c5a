namespace RaftOrleans.Tests;

/// <summary>Writes what each test has cost into a file in the directory <c>RAFT_TEST_COSTS</c>.</summary>
/// <remarks>Tests that run at the same time get equal shares of the processor time. It is exact if they run one at a time.</remarks>
internal sealed class CostTable(string project)
{
    private readonly string? _directory = Environment.GetEnvironmentVariable("RAFT_TEST_COSTS");
    private readonly Lock _lock = new();
    private readonly Dictionary<Starts, double> _running = [];
    private readonly List<string> _rows = [];
    private readonly HashSet<Starts> _fixtures = [];
    private TimeSpan _shared = Environment.CpuUsage.TotalTime;

    public void Enter(Starts test)
    {
        lock (_lock)
        {
            ShareProcessorTime();
            _running.Add(test, 0);
        }
    }

    public void Leave(Starts test, decimal seconds)
    {
        lock (_lock)
        {
            ShareProcessorTime();
            _running.Remove(test, out double processor);
            _rows.Add(RowOf(test.Parent!.Name, test, tests: 1, seconds, processor));
            _fixtures.UnionWith([test.Parent, test.Parent.Parent!]);
        }
    }

    public void Save()
    {
        if (string.IsNullOrEmpty(_directory))
        {
            return;
        }

        IEnumerable<string> fixtures = _fixtures.Where(static fixture => fixture.Silos + fixture.Processes > 0)
            .Select(fixture => RowOf(fixture.Name, fixture, tests: 0, seconds: 0, processor: 0));
        Directory.CreateDirectory(_directory);
        File.AppendAllLines(Path.Combine(_directory, $"{project}.tsv"), _rows.Concat(fixtures));
    }

    private string RowOf(string className, Starts owner, int tests, decimal seconds, double processor) => FormattableString.Invariant(
        $"{owner.Tier}\t{project}\t{className}\t{tests}\t{seconds:F3}\t{processor:F3}\t{owner.Silos}\t{owner.Processes}\t{owner.Name}");

    private void ShareProcessorTime()
    {
        TimeSpan now = Environment.CpuUsage.TotalTime;
        foreach (Starts test in _running.Keys.ToArray())
        {
            _running[test] += (now - _shared).TotalSeconds / _running.Count;
        }

        _shared = now;
    }
}
