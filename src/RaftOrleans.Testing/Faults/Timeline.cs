using System.Diagnostics;
using System.Text.RegularExpressions;

namespace RaftOrleans.Testing;

/// <summary>The faults, failed calls and warnings of a run in one order. Thread-safe.</summary>
/// <remarks>It keeps the steps of all rounds, but the rest only of the last one, whose check is the first to fail.</remarks>
internal sealed partial class Timeline
{
    /// <summary>For each kind, so that warnings cannot displace the failed calls.</summary>
    private const int MaxDetails = 20;
    private const int MaxLength = 200;

    /// <summary>Texts that begin alike are one line, whatever their numbers and grain IDs are.</summary>
    private const int ComparedLength = 60;

    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly List<Line> _steps = [];
    private readonly Dictionary<string, Line> _details = [];
    private readonly Lock _lock = new();
    private int _leftOut;

    public void BeginRound(int round)
    {
        lock (_lock)
        {
            _details.Clear();
            _leftOut = 0;
        }

        AddStep("round", $"{round}");
    }

    public void AddStep(string kind, string text)
    {
        lock (_lock)
        {
            _steps.Add(new Line(Stopwatch.GetElapsedTime(_start), kind, text));
        }
    }

    public void Add(string kind, string silo, string text)
    {
        string start = text.Split('\n', 2)[0].TrimEnd();
        string pattern = Numbers().Replace(start, "");
        string key = $"{kind} {pattern[..Math.Min(pattern.Length, ComparedLength)]}";
        lock (_lock)
        {
            if (_details.TryGetValue(key, out Line? first))
            {
                first.Repeats++;
            }
            else if (_details.Values.Count(line => line.Kind == kind) < MaxDetails)
            {
                string shown = start.Length > MaxLength ? $"{start[..MaxLength]}..." : start;
                _details[key] = new Line(Stopwatch.GetElapsedTime(_start), kind, $"{silo}: {shown}");
            }
            else
            {
                _leftOut++;
            }
        }
    }

    public override string ToString()
    {
        lock (_lock)
        {
            IEnumerable<string> lines = _steps.Concat(_details.Values).OrderBy(static line => line.Time).Select(static line => $"{line}");
            return GroupReport.Section("Timeline", _leftOut == 0 ? lines : lines.Append($"{_leftOut} further messages are left out"));
        }
    }

    [GeneratedRegex(@"[\w-]*\d[\w-]*", RegexOptions.NonBacktracking)]
    private static partial Regex Numbers();

    private sealed record Line(TimeSpan Time, string Kind, string Text)
    {
        public int Repeats { get; set; }

        public override string ToString() => FormattableString.Invariant(
            $"{Time.TotalSeconds,7:0.000} s  {Kind,-7}  {Text}{(Repeats > 0 ? $" (and {Repeats} alike)" : "")}");
    }
}
