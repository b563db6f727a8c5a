using System.Collections.Concurrent;
using System.Runtime.Versioning;

namespace RaftOrleans.Lab;

/// <summary>Runs the tests of a course. Each run is a world with a seed made of the run's and the test's name.</summary>
public static class CourseRunner
{
    /// <param name="text">Receives a line per event of the world, or null.</param>
    public static CourseTestResult Run(CourseTest test, long seed, BrokenRule? broken = null, TextWriter? text = null) =>
        Run(test, seed, broken, text, new CourseTampering());

    internal static CourseTestResult Run(
        CourseTest test, long seed, BrokenRule? broken, TextWriter? text, CourseTampering tampering, Func<NodeId, IGuestNode>? guest = null)
    {
        World world = new((long)DeterministicRandom.Derive((ulong)seed, test.Key), new WorldOptions());
        world.Log.Text = text;
        return new CourseRun(world, test, broken, tampering, guest).Play(seed);
    }

    /// <param name="progress">Told after each run how many have ended, by one thread at a time.</param>
    /// <param name="cancellation">Ends it after the runs under way, with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">Fewer than one seed or core.</exception>
    public static IReadOnlyList<CourseTestResult> Run(
        CourseRunOptions options, Action<int>? progress = null, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Seeds, 1, nameof(options));
        CourseResults results = new(options);
        Run(options, results, _ => progress?.Invoke(results.Count), cancellation);
        return results.Finished;
    }

    /// <param name="results">Keeps the finished runs, also if the others are cancelled.</param>
    /// <param name="finished">Told of each run when it has ended, by one thread at a time.</param>
    internal static void Run(
        CourseRunOptions options, CourseResults results, Action<CourseTestResult> finished, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Cores, 1, nameof(options));
        Lock turn = new();

        // In order, so that the first tests are the first to end.
        IEnumerable<int> runs = Enumerable.Range(0, options.Tests.Count * options.Seeds);
        Parallel.ForEach(
            Partitioner.Create(runs, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = options.Cores, CancellationToken = cancellation },
            run =>
            {
                CourseTest test = options.Tests[run / options.Seeds];
                long seed = options.FirstSeed + (run % options.Seeds);
                CourseTestResult result = options.Nodes is { } nodes && !OperatingSystem.IsBrowser()
                    ? Run(test, seed, nodes)
                    : Run(test, seed, options.Broken);
                lock (turn)
                {
                    results.Add(run, result);
                    finished(result);
                }
            });
    }

    [UnsupportedOSPlatform("browser")]
    private static CourseTestResult Run(CourseTest test, long seed, NodePool nodes) => nodes.Use(programs =>
    {
        CourseTestResult result = Run(test, seed, null, null, new CourseTampering(), node => programs.Of("", node));
        return result.HasPassed ? result : result with { StandardError = programs.ReadStandardError() };
    });
}

public sealed record CourseRunOptions
{
    public required IReadOnlyList<CourseTest> Tests { get; init; }

    /// <summary>The first seed; the others follow. Default 1.</summary>
    public long FirstSeed { get; init; } = 1;

    /// <summary>With how many seeds each test is run; 1 or more, default 1.</summary>
    public int Seeds { get; init; } = 1;

    /// <summary>The broken rule, or null for the real node.</summary>
    public BrokenRule? Broken { get; init; }

    /// <summary>The program of the user that is tested; null for the node of this project.</summary>
    public NodePool? Nodes { get; init; }

    /// <summary>How many runs at once; 1 or more, default one for each core.</summary>
    public int Cores { get; init; } = Environment.ProcessorCount;
}
