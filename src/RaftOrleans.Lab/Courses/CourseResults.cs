namespace RaftOrleans.Lab;

/// <summary>The runs of a course that have ended so far.</summary>
internal sealed class CourseResults(CourseRunOptions options)
{
    private readonly CourseTestResult?[] _runs = new CourseTestResult?[options.Tests.Count * options.Seeds];
    private readonly Dictionary<CourseTest, int> _firstFailed = [];

    public int Count { get; private set; }

    /// <summary>By test, and then by seed.</summary>
    public IReadOnlyList<CourseTestResult> Finished => [.. _runs.OfType<CourseTestResult>()];

    /// <param name="run">Its position among all runs.</param>
    public void Add(int run, CourseTestResult result)
    {
        _runs[run] = result;
        Count++;
        if (!result.HasPassed && !_firstFailed.TryAdd(result.Test, run))
        {
            // The standard error and the transcripts of thousands of seeds would fill the memory.
            int later = Math.Max(_firstFailed[result.Test], run);
            _firstFailed[result.Test] = Math.Min(_firstFailed[result.Test], run);
            _runs[later] = _runs[later]! with { StandardError = StandardErrorLog.Empty, Transcript = [] };
        }
    }
}
