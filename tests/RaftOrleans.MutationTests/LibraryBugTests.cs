using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.MutationTests;

public sealed class LibraryBugTests
{
    public static TheoryData<string> Bugs => [.. ApplicationSearch.Bugs.Select(static bug => bug.Name)];

    [Theory]
    [MemberData(nameof(Bugs))]
    public void The_search_finds_a_planted_bug(string name)
    {
        LibraryBug bug = ApplicationSearch.Bugs.Single(one => one.Name == name);
        SwarmReport report = ApplicationSearch.Run(new SwarmSearchOptions { Runs = 5_000 }, bug: bug);

        Assert.Equal(bug.Check, Assert.Single(report.Failures).Violations[0].Fact);
    }
}
