namespace RaftOrleans.Architecture.Tests;

/// <summary>Code in the documentation is the code, and the examples are as short as they say.</summary>
public class DocumentedCodeTests
{
    private const int PageLines = 80;
    private const string Counter = "src/RaftOrleans.Consensus/StateMachines/Counter/CounterMachine.cs";
    private const string Locks = "src/RaftOrleans.Consensus/StateMachines/Locks/LockMachine.cs";

    [Fact]
    public void Code_in_the_documentation_is_what_stands_in_the_source()
    {
        List<string> pages = [.. Repository.Files(string.Empty, "*.md")];
        Assert.True(pages.Sum(page => DocumentedCode.In(File.ReadAllText(page)).Count) >= 5, "the documentation shows hardly any code");
        Assert.Empty(pages.SelectMany(page => DocumentedCode.Outdated(File.ReadAllText(page), Read).Select(wrong => $"{Repository.Relative(page)}: {wrong}")));
    }

    [Fact]
    public void All_code_of_the_guide_is_from_the_source() => Assert.All(
        Repository.Files("docs/guide", "*.md").Select(File.ReadAllText),
        page => Assert.Equal(page.AsSpan().Count("```csharp"), DocumentedCode.In(page).Count));

    [Fact]
    public void The_counter_is_shown_whole() => Assert.Contains((Counter, Read(Counter)!), DocumentedCode.In(Read("docs/library/state-machines.md")!));

    [Theory]
    [InlineData(Counter)]
    [InlineData(Locks)]
    public void An_example_of_a_state_machine_fits_a_page(string file) => Assert.InRange(DocumentedCode.Lines(Read(file)!), 20, PageLines);

    [Theory]
    [InlineData("<!-- code: A.cs -->\n```csharp\nb\n```\n", 0)]
    [InlineData("<!-- code: A.cs -->\n```csharp\nc\n```\n", 1)]
    [InlineData("<!-- code: A.cs -->\n```csharp\nb\n\n```\n", 1)]
    [InlineData("<!-- code: B.cs -->\n```csharp\nb\n```\n", 1)]
    [InlineData("<!-- code: A.cs -->\n\n```csharp\nb\n```\n", 1)]
    [InlineData("<!-- code: A.cs -->\n```csharp\ne\n\n  f\n```\n", 0)]
    [InlineData("<!-- code: A.cs -->\n```csharp\ne\n\nf\n```\n", 1)]
    [InlineData("```csharp\nanything\n```\n", 0)]
    public void Code_that_is_not_there_any_more_is_found(string page, int violations) =>
        Assert.Equal(violations, DocumentedCode.Outdated(page, file => file == "A.cs" ? "a\nb\nd\n        e\n\n          f\n" : null).Count());

    [Fact]
    public void Comments_and_empty_lines_are_no_lines_of_code() => Assert.Equal(2, DocumentedCode.Lines("a\n\n    /// b\n// c\n    d // e\n"));

    private static string? Read(string file)
    {
        string path = Path.Combine(Repository.Top, file);
        return File.Exists(path) ? File.ReadAllText(path) : null;
    }
}
