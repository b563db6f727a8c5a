namespace RaftOrleans.Lab;

/// <summary>The tests of a course on distributed systems, to be run against the node of this laboratory.</summary>
internal sealed record Course(string Name, string Title, IReadOnlyList<CourseTest> Tests)
{
    public static IReadOnlyList<Course> All { get; } = [CourseCatalog.Raft];

    /// <summary>The tests of a part of the course (<c>3B</c>), or the one of a name; none where nothing is called so.</summary>
    public IReadOnlyList<CourseTest> Select(string partOrName) =>
    [
        .. Tests.Where(test => string.Equals(test.Part, partOrName, StringComparison.OrdinalIgnoreCase)
            || string.Equals(test.Name, partOrName, StringComparison.OrdinalIgnoreCase)),
    ];
}

public sealed class CourseTest
{
    public required string Name { get; init; }

    /// <summary>The part of the course it belongs to, such as <c>3B</c>.</summary>
    public required string Part { get; init; }

    public required string Title { get; init; }

    public required int Servers { get; init; }

    public bool IsReliable { get; init; } = true;

    public bool HasSnapshots { get; init; }

    /// <summary>Takes the steps of the test. One that a program has made itself has none.</summary>
    internal Action<CourseRun> Situation { get; init; } =
        static _ => throw new InvalidOperationException("the test has no steps, because it is not one of Course.All");

    /// <summary>Tells its random numbers from those of other tests; depends on nothing but its name.</summary>
    internal ulong Key => NameHash.Of(Name);
}

public sealed record CourseTestResult
{
    public required CourseTest Test { get; init; }

    public required long Seed { get; init; }

    /// <summary>How long it took, in virtual time.</summary>
    public required TimeSpan Time { get; init; }

    /// <summary>Requests that servers have sent each other, lost ones included.</summary>
    public required long Rpcs { get; init; }

    /// <summary>Bytes of these requests, and of the replies that have arrived, in the binary encoding of the node.</summary>
    public required long Bytes { get; init; }

    public required long Commits { get; init; }

    /// <summary>Stands for everything that happened; the same for the same test, seed and broken rule.</summary>
    public required ulong EventHash { get; init; }

    /// <summary>What the test expected, and what the nodes did instead; null if all its expectations held.</summary>
    public required string? Failure { get; init; }

    /// <summary>The first safety violation that the world detected and the course does not check, or null.</summary>
    public required Violation? Violation { get; init; }

    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>What the user's nodes wrote to standard error. Only the first failed run of each test keeps it.</summary>
    public StandardErrorLog StandardError { get; init; } = StandardErrorLog.Empty;

    /// <summary>The last steps before the failure or violation, and the logs. Only the first failed run of a test keeps it.</summary>
    internal IReadOnlyList<TranscriptLine> Transcript { get; init; } = [];

    /// <summary>Whether <see cref="Failure"/> says all that <see cref="Violation"/> does.</summary>
    internal bool FailureTellsViolation { get; init; }

    /// <summary>Whether the course's assertions held and the world saw no violation.</summary>
    public bool HasPassed => Failure is null && Violation is null;
}

/// <summary>Which tests of a course notice that a rule is broken.</summary>
/// <param name="Caught">The tests that failed by an assertion of the course, with how many of their runs, in the order of the course.</param>
/// <param name="SeenOnlyByWorld">Runs in which no assertion of the course failed, but a check of the world after some step.</param>
internal sealed record CourseMatrixRow(BrokenRule Rule, IReadOnlyList<(CourseTest Test, int Runs)> Caught, int SeenOnlyByWorld)
{
    /// <param name="options">The tests and the number of seeds; its broken rule is ignored.</param>
    /// <param name="cancellation">Ends it after the runs under way, with <see cref="OperationCanceledException"/>.</param>
    public static IReadOnlyList<CourseMatrixRow> RunAll(
        CourseRunOptions options, Action<int>? progress = null, CancellationToken cancellation = default)
    {
        List<CourseMatrixRow> rows = [];
        foreach (BrokenRule rule in BrokenRule.All)
        {
            rows.Add(Of(rule, CourseRunner.Run(options with { Broken = rule }, null, cancellation)));
            progress?.Invoke(rows.Count);
        }

        return rows;
    }

    public static CourseMatrixRow Of(BrokenRule rule, IReadOnlyList<CourseTestResult> results) => new(
        rule,
        [
            .. results.Where(static result => result.Failure is not null)
                .GroupBy(static result => result.Test)
                .Select(static runs => (runs.Key, runs.Count())),
        ],
        results.Count(static result => result.Failure is null && result.Violation is not null));
}

internal sealed class CourseFailureException(string message) : Exception(message);

/// <summary>Changes with which tests prove that the assertions about costs and disks can fail, because no broken rule violates them.</summary>
/// <param name="LosesDisks">Whether a server that ends comes back with an empty disk.</param>
internal sealed record CourseTampering(Func<RaftOptions, RaftOptions>? Options = null, bool LosesDisks = false);
