using RaftOrleans.Simulation;
using Xunit.Abstractions;

namespace RaftOrleans.MutationTests;

public sealed class LibraryBugTests(ITestOutputHelper output)
{
    private const int MaxRuns = 5_000;

    /// <summary>The seed that found each bug last. If a test has become slow, copy its output into this file.</summary>
    private static readonly Dictionary<string, long> LastSeeds = File
        .ReadLines(Path.Combine(RepositoryTop.Find(), "tests", "RaftOrleans.MutationTests", "seeds.txt"))
        .Select(static line => line.Split(' '))
        .ToDictionary(static words => words[0], static words => long.Parse(words[1]));

    public static TheoryData<string> Bugs => [.. ApplicationSearch.Bugs.Select(static bug => bug.Name)];

    [Theory]
    [MemberData(nameof(Bugs))]
    public void The_search_finds_a_planted_bug(string name)
    {
        LibraryBug bug = ApplicationSearch.Bugs.Single(one => one.Name == name);
        long hint = LastSeeds.GetValueOrDefault(name, 1);

        SwarmReport report = ApplicationSearch.Run(new SwarmSearchOptions { FirstSeed = hint, Runs = 1 }, bug: bug);
        if (!report.Failures.Any(failure => failure.Violations[0].Fact == bug.Check))
        {
            report = ApplicationSearch.Run(new SwarmSearchOptions { Runs = MaxRuns }, bug: bug);
        }

        SearchResult found = Assert.Single(report.Failures);
        output.WriteLine($"{name} {found.Plan.Seed}");
        Assert.Equal(bug.Check, found.Violations[0].Fact);
        Assert.InRange(found.Plan.Seed, 1, MaxRuns);
    }
}
