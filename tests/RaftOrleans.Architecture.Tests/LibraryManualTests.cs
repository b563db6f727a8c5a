using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>The table of exceptions and the page of guarantees match the code.</summary>
public partial class LibraryManualTests
{
    [Fact]
    public void Every_public_exception_of_the_library_packages_is_in_the_table()
    {
        // Only the library packages track their public API in these files, and the analyzers keep the files complete.
        string[] exceptions =
        [
            .. Repository.Files("src", "PublicAPI.*.txt")
                .SelectMany(File.ReadLines)
                .Select(line => ExceptionType().Match(line))
                .Where(match => match.Success)
                .Select(match => match.Groups[1].Value),
        ];
        string[] firstCells =
            [.. Page("library/exceptions.md").Split('\n').Where(line => line.StartsWith('|')).Select(row => row.Split('|')[1])];

        Assert.Contains("LabException", exceptions);
        Assert.Empty(exceptions.Except(firstCells.SelectMany(cell => cell.Split('`'))));
    }

    [Fact]
    public void Every_guarantee_names_tests_that_exist()
    {
        string[] guarantees = Page("internals/guarantee-tests.md").Split("\n## ")[1..];
        string[] sources = [.. Repository.Files("tests", "*.cs").Select(File.ReadAllText)];

        Assert.Equal(8, guarantees.Length);
        Assert.All(guarantees, guarantee => Assert.Matches(TestName(), guarantee));
        string[] missing = [.. TestName().Matches(string.Concat(guarantees)).Where(test => !Exists(test)).Select(test => test.Value)];
        Assert.Empty(missing);

        bool Exists(Match test) => Declares(test.Groups[1].Value, test.Groups[2].Value);

        // A class may inherit the test from a contract.
        bool Declares(string type, string method) => sources
            .Where(source => source.Contains($"class {type}", StringComparison.Ordinal))
            .Select(source => (Text: source, Head: Regex.Match(source, $@"\bclass {type}\b(?:.* : (\w+Contract)\b)?")))
            .Any(file => file.Head.Success && (file.Text.Contains($" {method}(", StringComparison.Ordinal)
                || (file.Head.Groups[1].Success && Declares(file.Head.Groups[1].Value, method))));
    }

    [Theory]
    [InlineData("reference/limits.md")]
    [InlineData("internals/guarantee-tests.md")]
    public void Each_guarantee_of_the_guide_has_its_section(string page)
    {
        Assert.Equal(Numbered("guide/10-guarantees.md"), Numbered(page));

        static IEnumerable<string> Numbered(string name) => Anchors.Of(Page(name)).Where(anchor => char.IsAsciiDigit(anchor[0]));
    }

    private static string Page(string name) => File.ReadAllText(Path.Combine(Repository.Top, "docs", name));

    [GeneratedRegex(@"^[\w.]+\.(\w+Exception)$")]
    private static partial Regex ExceptionType();

    /// <summary>A class and a method. Only the names of tests contain underscores.</summary>
    [GeneratedRegex(@"`([A-Z]\w+)\.([A-Z]\w*_\w+)`")]
    private static partial Regex TestName();
}
