namespace RaftOrleans.Architecture.Tests;

/// <summary>Lists that have to be kept in step by hand.</summary>
public class SolutionTests
{
    [Fact]
    public void Every_project_is_in_the_solution()
    {
        var solution = File.ReadAllText(Path.Combine(Repository.Top, "RaftOrleans.sln"));
        var missing = new[] { "src", "tests", "bench", "samples", "eng" }
            .SelectMany(directory => Repository.Files(directory, "*.csproj"))
            .Where(project => !solution.Contains(Path.GetFileName(project), StringComparison.Ordinal));

        Assert.Empty(missing);
    }
}
