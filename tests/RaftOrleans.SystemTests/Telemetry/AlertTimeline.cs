using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace RaftOrleans.SystemTests;

/// <summary>Holds real scrapes for as long as the alerts need, and lets promtool evaluate the rules on them.</summary>
/// <remarks>A second cluster repeats the first phase throughout, and must have no alert.</remarks>
internal sealed partial class AlertTimeline
{
    private readonly List<Dictionary<string, string>> _minutes = [];
    private readonly List<object> _checks = [];
    private string[] _firing = [];

    /// <summary>The sum of the series whose name and labels match.</summary>
    public static double Sum(string scrape, string series) => Sample().Matches(scrape)
        .Where(sample => Regex.IsMatch(sample.Value, $"^{series}"))
        .Sum(static sample => double.Parse(sample.Groups["value"].Value, CultureInfo.InvariantCulture));

    /// <summary>Adds a phase, at whose end exactly some alerts fire. Those that fired before it must fire in each of its minutes.</summary>
    /// <param name="minutes">Its length.</param>
    /// <param name="scrapes">The metrics by instance.</param>
    /// <param name="firing">The names of the alerts.</param>
    public void Add(int minutes, IReadOnlyDictionary<string, string> scrapes, params string[] firing)
    {
        Dictionary<string, string> samples = (
            from scrape in scrapes
            from sample in Sample().Matches(scrape.Value)
            let series = $"{sample.Groups["name"]}{{{sample.Groups["labels"]},job=\"raft\",instance=\"{scrape.Key}\""
            select (series, sample.Groups["value"].Value)).ToDictionary();
        string[] lasting = [.. _firing.Intersect(firing)];
        for (int minute = 1; minute < minutes; minute++)
        {
            _minutes.Add(samples);
            Check($",alertname=~\"{string.Join('|', lasting)}\"", lasting);
        }

        _minutes.Add(samples);
        Check("", _firing = firing);
    }

    public async Task AssertAsync(string directory)
    {
        IEnumerable<object> trial = _minutes.SelectMany(static minute => minute.Keys).Distinct().Select(series => new
        {
            series = $"{series},namespace=\"trial\"}}",
            values = string.Join(' ', _minutes.Select(minute => minute.GetValueOrDefault(series, "stale"))),
        });
        IEnumerable<object> healthy = _minutes[0].Select(sample => new
        {
            series = $"{sample.Key},namespace=\"healthy\"}}",
            values = string.Join(' ', _minutes.Select(_ => sample.Value)),
        });
        string file = Path.Combine(directory, "trial.yml");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new
        {
            rule_files = (string[])[Path.Combine(RepositoryTop.Find(), "samples", "Prometheus", "raft.rules.yml")],
            tests = new[] { new { interval = "1m", input_series = trial.Concat(healthy), promql_expr_test = _checks } },
        }));
        await TestProcess.SucceedAsync(["promtool", "test", "rules", file]);
    }

    private void Check(string selector, string[] firing) => _checks.Add(new
    {
        eval_time = $"{_minutes.Count - 1}m",
        expr = $"group by (namespace, alertname) (ALERTS{{alertstate=\"firing\"{selector}}})",
        exp_samples = firing.Select(static alert => new { labels = $"{{namespace=\"trial\",alertname=\"{alert}\"}}", value = 1 }),
    });

    [GeneratedRegex(@"^(?<name>raft_\w+)\{(?<labels>[^}]*raft_silo=[^}]*)\} (?<value>\S+)", RegexOptions.Multiline)]
    private static partial Regex Sample();
}
