using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>The manual's list of reliances on Orleans' internals is complete, and names real classes.</summary>
public partial class OrleansRelianceTests
{
    private static readonly string[] ProjectsOnOrleans = ["src/RaftOrleans.Grains", "src/RaftOrleans.Testing"];

    /// <summary>They reflect on whatever class an application stores, and look for no part of Orleans.</summary>
    private static readonly string[] OnStates =
        ["ClassForm", "ClassLayout", "CollectionCode", "CollectionForm", "MethodEffect", "PrivateFields"];

    private static readonly string[][] Rows =
    [
        .. File.ReadLines(Path.Combine(Repository.Top, "docs/internals/orleans.md"))
            .Where(static line => line.StartsWith("| `", StringComparison.Ordinal)).Select(static line => line.Trim('|').Split('|')),
    ];

    [Fact]
    public void Each_class_that_finds_a_part_of_Orleans_by_reflection_or_by_name_is_listed()
    {
        string[] found = [.. ProjectsOnOrleans.SelectMany(static project => Repository.Files(project, "*.cs"))
            .Where(static file => LookUp().IsMatch(File.ReadAllText(file))).Select(ClassOf)];

        Assert.Contains("LeavingSilos", found);
        Assert.Empty(found.Except(OnStates).Except(Rows.SelectMany(static row => NamesIn(row[0]))));
    }

    [Fact]
    public void Each_row_names_classes_and_tests_that_exist()
    {
        string[] classes = [.. Repository.Files("src", "*.cs").Select(ClassOf)];
        string[] tests = [.. Repository.Files("tests", "*Tests.cs").Select(ClassOf)];

        Assert.All(Rows, static row => Assert.NotEmpty(NamesIn(row[^1])));
        Assert.Empty(Rows.SelectMany(static row => NamesIn(row[0])).Except(classes));
        Assert.Empty(Rows.SelectMany(static row => NamesIn(row[^1])).Except(tests));
    }

    private static string ClassOf(string file) => Path.GetFileName(file).Split('.')[0];

    private static IEnumerable<string> NamesIn(string cell) => cell.Split('`').Where(static (_, index) => index % 2 == 1);

    [GeneratedRegex(
        """\.NonPublic|UnsafeAccessor|"(Microsoft\.)?Orleans\.\w|ORLEANSEXP|Assembly == typeof\((Silo|IFatal|Connection)""")]
    private static partial Regex LookUp();
}
