namespace RaftOrleans.Architecture.Tests;

/// <summary>Lists that have to be kept in step by hand.</summary>
public class SolutionTests
{
    [Fact]
    public void Every_project_is_in_the_solution_except_those_that_need_Aspire()
    {
        var solution = File.ReadAllText(Path.Combine(Repository.Top, "RaftOrleans.sln"));
        var missing = new[] { "src", "tests", "bench", "samples", "eng" }
            .SelectMany(directory => Repository.Files(directory, "*.csproj"))
            .Where(project => !solution.Contains(Path.GetFileName(project), StringComparison.Ordinal));

        Assert.Equal(Repository.Files(Path.Combine("samples", "Aspire"), "*.csproj"), missing);
    }
}
