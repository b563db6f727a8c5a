using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.SystemTests;

/// <summary>The search finds the known bugs in a program, too.</summary>
[Tier(Tier.Long)]
public sealed class PlantedBugTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("planted-").FullName;

    public static TheoryData<int> Rules => [.. PlantedBugs.All.Select(bug => bug.Rule)];

    private static string Sample => File.ReadAllText(Python.Own("raft.py")[^1]);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Tier(Tier.Quick)]
    public void Every_known_bug_is_planted_or_has_a_reason() => Assert.Equal(
        BrokenRule.All.Select(rule => rule.Number),
        PlantedBugs.All.Select(bug => bug.Rule).Concat(PlantedBugs.Missing.Keys).Order());

    [PythonTheory]
    [MemberData(nameof(Rules))]
    public void A_known_bug_is_found(int rule)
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
