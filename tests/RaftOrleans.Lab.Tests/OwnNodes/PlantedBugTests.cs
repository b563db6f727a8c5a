using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

/// <summary>The search finds the known bugs in a program, too.</summary>
public sealed class PlantedBugTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("planted-").FullName;

    public static TheoryData<int> Quick => [.. LongTests.Sample<int>(Numbers(isQuick: true), oneIn: 6)];

    public static TheoryData<int> Others => Numbers(isQuick: false);

    private static string Sample => File.ReadAllText(Python.Own("raft.py")[^1]);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Every_known_bug_is_planted_or_has_a_reason() => Assert.Equal(
        BrokenRule.All.Select(rule => rule.Number),
        PlantedBugs.All.Select(bug => bug.Rule).Concat(PlantedBugs.Missing.Keys).Order());

    [PythonTheory]
    [MemberData(nameof(Quick))]
    public void A_known_bug_is_found(int rule) => Find(rule);

    [PythonTheory]
    [Trait("Long", "all")]
    [MemberData(nameof(Others))]
    public void A_known_bug_that_takes_longer_is_found(int rule) => Find(rule);

    private static TheoryData<int> Numbers(bool isQuick) => [.. PlantedBugs.All.Where(bug => bug.IsQuick == isQuick).Select(bug => bug.Rule)];

    private void Find(int rule)
    {
        PlantedBug bug = PlantedBugs.All.Single(bug => bug.Rule == rule);
        SwarmSearchOptions options = new() { FirstSeed = bug.FirstSeed, Runs = bug.Runs, Faults = bug.Faults };

        SearchResult failure = Assert.Single(Search("broken.py", bug.Plant(Sample), options));

        Assert.Equal(bug.Found, failure.Violations[0].Property);
        if (bug.Setting is not null)
        {
            Assert.Empty(Search("sound.py", bug.Prepare(Sample), options with { FirstSeed = failure.Plan.Seed, Runs = 1 }));
        }
    }

    private IReadOnlyList<SearchResult> Search(string file, string program, SwarmSearchOptions options)
    {
        string path = Path.Combine(_directory, file);
        File.WriteAllText(path, program);
        using NodePool pool = new(Python.Own(path));
        return new GuestSearch(pool).Run(options).Failures;
    }
}
