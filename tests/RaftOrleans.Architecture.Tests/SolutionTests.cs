namespace RaftOrleans.Architecture.Tests;

/// <summary>Lists that have to be kept in step by hand.</summary>
public class SolutionTests
{
    /// <summary>Each command on the solution downloads the packages of all its projects.</summary>
    [Fact]
    public void Every_project_is_in_the_solution_except_those_with_large_downloads_which_CI_builds()
    {
        string[] outside = ["tests/RaftOrleans.Dashboard.Tests", "bench", "samples/Aspire"];
        var solution = File.ReadAllText(Path.Combine(Repository.Top, "RaftOrleans.sln"));
        var missing = new[] { "src", "tests", "bench", "samples" }
            .SelectMany(directory => Repository.Files(directory, "*.csproj"))
            .Where(project => !solution.Contains(Path.GetFileName(project), StringComparison.Ordinal));

        Assert.Equal(
            outside.SelectMany(static directory => Repository.Files(directory, "*.csproj")).Select(Repository.Relative),
            missing.Select(Repository.Relative));
        string script = File.ReadAllText(Path.Combine(Repository.Top, ".ci", "run"));
        Assert.All(outside, directory => Assert.Matches($"(analyze|dotnet build) .*{directory}", script));
    }

    /// <summary><c>dotnet test</c> skips such a project as a whole, so the test would never run.</summary>
    [Fact]
    public void A_project_that_names_a_later_tier_has_no_quick_test()
    {
        string[] projects = [.. Repository.Files("tests", "*.csproj")
            .Where(static project => File.ReadAllText(project).Contains("<TestTier>", StringComparison.Ordinal))];

        Assert.NotEmpty(projects);
        Assert.DoesNotContain(
            projects.SelectMany(static project => Repository.Files(Path.GetDirectoryName(project)!, "*.cs")),
            static file => File.ReadAllText(file).Contains("Tier.Quick", StringComparison.Ordinal));
    }
}
