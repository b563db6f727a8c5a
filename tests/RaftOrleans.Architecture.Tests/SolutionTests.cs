using System.Xml.Linq;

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
        var missing = new[] { "src", "tests", "bench", "samples", "eng" }
            .SelectMany(directory => Repository.Files(directory, "*.csproj"))
            .Where(project => !solution.Contains(Path.GetFileName(project), StringComparison.Ordinal));

        Assert.Equal(
            outside.SelectMany(static directory => Repository.Files(directory, "*.csproj")).Select(Repository.Relative),
            missing.Select(Repository.Relative));
        string script = File.ReadAllText(Path.Combine(Repository.Top, ".ci", "run"));
        Assert.All(outside, directory => Assert.Matches($"(analyze|dotnet build) .*{directory}", script));
    }

    /// <summary>The stage of the quick tests leaves them out, so they would never run.</summary>
    [Fact]
    public void Every_project_with_slow_tests_has_a_stage_in_CI()
    {
        string script = File.ReadAllText(Path.Combine(Repository.Top, ".ci", "run"));
        string[] marks = ["Trait(\"Category\", \"Slow\")", new XElement("TestCategory", "Slow").ToString()];
        string[] projects = [.. Repository.Files("tests", "*.cs*")
            .Where(file => marks.Any(File.ReadAllText(file).Contains))
            .Select(static file => Repository.Relative(file).Split('/')[1]).Distinct()];

        Assert.NotEmpty(projects);
        Assert.All(projects, project => Assert.Contains($"dotnet test tests/{project}", script, StringComparison.Ordinal));
    }
}
