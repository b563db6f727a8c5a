using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

public sealed class ApplicationSearchTests
{
    public static TheoryData<string> Workloads => [.. ApplicationWorkload.All.Select(static workload => workload.Name)];

    public static TheoryData<string> Bugs => [.. ApplicationSearch.Bugs.Select(static bug => bug.Name)];

    [Theory]
    [MemberData(nameof(Workloads))]
    public void The_library_keeps_its_guarantees(string name)
    {
        ApplicationWorkload workload = ApplicationWorkload.All.Single(one => one.Name == name);
        SwarmReport report = ApplicationSearch.Run(new SwarmSearchOptions { Runs = workload.Weight * LongTests.Count(4, 10, 500) }, workload);

        Assert.Empty(report.Failures.Select(static failure => $"seed {failure.Plan.Seed}: {failure.Violations[0]}"));
        Assert.True(report.Committed > report.Totals.Runs);
    }

    [Theory]
    [Trait("Long", "true")]
    [MemberData(nameof(Bugs))]
    public void The_search_finds_a_planted_bug(string name)
    {
        LibraryBug bug = ApplicationSearch.Bugs.Single(one => one.Name == name);
        SwarmReport report = ApplicationSearch.Run(new SwarmSearchOptions { Runs = 5_000 }, bug: bug);

        Assert.Equal(bug.Check, Assert.Single(report.Failures).Violations[0].Fact);
    }

    [Theory]
    [MemberData(nameof(Workloads))]
    public void A_seed_gives_the_same_run_again(string name)
    {
        ApplicationWorkload workload = ApplicationWorkload.All.Single(one => one.Name == name);
        SwarmSearchOptions options = new() { Runs = workload.Weight };

        Assert.Equal(ApplicationSearch.Run(options, workload).EventHash, ApplicationSearch.Run(options with { Cores = 1 }, workload).EventHash);
    }
}
