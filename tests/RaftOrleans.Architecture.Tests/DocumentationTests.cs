using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>What the documentation names is there, and what must be in it is.</summary>
public partial class DocumentationTests
{
    [Fact]
    public void Every_safety_rule_is_named_where_the_protocol_is_described()
    {
        string protocol = Read("docs/internals/protocol.md");
        string[] rules = [.. VirtualMethods().Matches(Read("src/RaftOrleans.Consensus/Rules/SafetyRules.cs")).Select(match => match.Groups[1].Value)];
        Assert.True(rules.Length > 30, $"only {rules.Length} rules were found");
        Assert.DoesNotContain(rules, rule => !protocol.Contains($"`{rule}`", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_rule_named_where_the_protocol_is_described_is_there()
    {
        string rules = Read("src/RaftOrleans.Consensus/Rules/SafetyRules.cs");
        string[] rows = [.. Read("docs/internals/protocol.md").Split('\n').Where(line => line.StartsWith("| rule", StringComparison.Ordinal))];
        string[] named = [.. rows.SelectMany(row => Names().Matches(row)).Select(match => match.Groups[1].Value).Distinct()];
        Assert.True(named.Length > 30, $"only {named.Length} rules are named");
        Assert.DoesNotContain(named, name => !rules.Contains($" {name}(", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_link_between_documents_leads_somewhere()
    {
        List<string> broken = [];
        int links = 0;
        foreach (string file in Repository.Files(string.Empty, "*.md"))
        {
            foreach (Match match in Links().Matches(File.ReadAllText(file)))
            {
                links++;
                (string path, string anchor) = (match.Groups[1].Value, match.Groups[2].Value);
                string target = path.Length == 0 ? file : Path.Combine(Path.GetDirectoryName(file)!, path);
                bool leadsSomewhere = anchor.Length > 0 && target.EndsWith(".md", StringComparison.Ordinal)
                    ? File.Exists(target) && Anchors.Of(File.ReadAllText(target)).Contains(anchor)
                    : Path.Exists(target);
                if (!leadsSomewhere)
                {
                    broken.Add($"{Repository.Relative(file)}: {match.Value[1..]}");
                }
            }
        }

        Assert.True(links > 5, $"only {links} links were found");
        Assert.True(broken.Count == 0, $"these links lead to no file or no heading:\n{string.Join('\n', broken)}");
    }

    [Theory]
    [InlineData("src", "*.cs")]
    [InlineData("docs/packages", "*.md")]
    [InlineData("samples", "*.y*ml")]
    public void Every_page_that_a_message_a_comment_or_a_package_names_is_there(string directory, string pattern)
    {
        string[] pages =
        [
            .. Repository.Files(directory, pattern)
                .SelectMany(file => NamedPages().Matches(File.ReadAllText(file)))
                .Select(match => match.Groups[1].Value),
        ];

        Assert.NotEmpty(pages);
        Assert.DoesNotContain(pages, page => !File.Exists(Path.Combine(Repository.Top, "docs", page)));
    }

    [Theory]
    [InlineData("docs/library/storage.md", "## When files are damaged")]
    [InlineData("docs/library/clustering.md", "`Members`")]
    [InlineData("docs/library/testing.md", "RunScenarioAsync")]
    public void A_page_that_a_released_message_or_package_names_keeps_its_subject(string page, string subject) =>
        Assert.Contains(subject, Read(page), StringComparison.Ordinal);

    [Theory]
    [InlineData("# One\r\n\r\n## The host's `raft-silo`, 2.0\r\n", "one the-hosts-raft-silo-20")]
    [InlineData("## See [this](page.md)\n## Again\n## Again\n", "see-this again again-1")]
    [InlineData("```sh\n# a comment\n```\n    # code\n# Heading\n", "heading")]
    public void Headings_have_the_anchors_that_GitHub_gives_them(string page, string anchors) =>
        Assert.Equal(anchors.Split(' '), Anchors.Of(page));

    [Fact]
    public void Only_the_internals_name_tests()
    {
        string[] pages =
        [
            .. Repository.Files("docs", "*.md").Select(Repository.Relative)
                .Where(page => !page.StartsWith("docs/internals/", StringComparison.Ordinal)),
        ];

        Assert.Contains("docs/guide/10-guarantees.md", pages);
        Assert.Empty(pages.SelectMany(page => TestsNamedIn(Read(page)).Select(test => $"{page}: {test}")));
    }

    [Theory]
    [InlineData("`QuotaTests` checks this.", "QuotaTests")]
    [InlineData("It holds (`GroupContract.A_write_is_applied_once`).", "GroupContract A_write_is_applied_once")]
    [InlineData("- A list\n  that ends in QuotaTests", "QuotaTests")]
    [InlineData("```\ncode\n```\nQuotaTests\n```\ncode\n```\n", "QuotaTests")]
    [InlineData("<!-- code: tests/TourTests.cs -->\n```csharp\nvoid A_follower_catches_up() { }\n```\n", "")]
    [InlineData("Run it:\n\n    dotnet test --filter CrashTests\n", "")]
    [InlineData("A [test](../tests/TourTests.cs) in `Tickets.Tests` reads `RAFT_TLS_CA` and `Raft__Data`.", "")]
    public void Names_of_tests_are_found_in_text_but_not_in_code_or_addresses(string page, string names) =>
        Assert.Equal(names, string.Join(' ', TestsNamedIn(page)));

    private static IEnumerable<string> TestsNamedIn(string page) => TestNames().Matches(CodeAndAddresses().Replace(page, " ")).Select(match => match.Value);

    private static string Read(string path) => File.ReadAllText(Path.Combine(Repository.Top, path));

    [GeneratedRegex(@"public virtual [\w<>, ]+ (\w+)\(")]
    private static partial Regex VirtualMethods();

    [GeneratedRegex(@"`(\w+)`")]
    private static partial Regex Names();

    [GeneratedRegex(@"(?:docs/|Programs\.Page\("")([\w/.-]+\.md)")]
    private static partial Regex NamedPages();

    /// <summary>A test class, or a method whose words are joined by underscores.</summary>
    [GeneratedRegex(@"\b[A-Z](\w+(Tests|Contract)|[a-z]*(_[A-Za-z0-9]+){2,})\b")]
    private static partial Regex TestNames();

    /// <summary>Examples, commands, comments and the targets of links, which may need the name of a test.</summary>
    [GeneratedRegex(@"^```.*?^```|^ {4}[^\n]*|<!--.*?-->|\]\([^)]*\)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeAndAddresses();

    /// <summary>Links without a scheme: the path, which is empty within a page, and the anchor.</summary>
    [GeneratedRegex(@"(?:\]\(|<a href="")([^)""#:\s]*)(?:#([^)""]*))?[)""]")]
    private static partial Regex Links();
}
