using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Keeps phrases that no engineer would say out of string literals, Razor pages and the prose of scenarios.</summary>
public partial class PlainEnglishTests
{
    /// <summary>Saved runs hold these texts or their hash, so they cannot change. StoredTraceText translates them for users.</summary>
    private static readonly string[] RecordedLiterals = ["\"disk goes on\"", "\"the membership is still under way\""];

    [Theory]
    [InlineData("src", "*.cs")]
    [InlineData("src", "*.razor")]
    [InlineData("scenarios", "*.yaml")]
    public void Users_read_no_banned_phrase(string directory, string pattern)
    {
        IReadOnlyList<string> files = Repository.Files(directory, pattern);
        string[] found =
        [
            .. from file in files
               let path = Repository.Relative(file)
               from phrase in BannedIn(path, File.ReadAllText(file))
               select $"{path}: {phrase}",
        ];

        Assert.NotEmpty(files);
        Assert.True(found.Length == 0, string.Join('\n', found));
    }

    [Theory]
    [InlineData("a.cs", "Fail($\"n is {n}, allowed \"\n    + \"is 1\"); // \"nobody\"", "allowed is")]
    [InlineData("a.cs", "Say('\"', nobody, $\"{(nobody ? \"on trial\" : \"\")}\");", "on trial")]
    [InlineData("a.cs", "Say(\"\"\"\n  see \"http://a\" and go on\n  \"\"\");", "go on")]
    [InlineData("a.cs", "Add(\"mend\", \"Most entries\");", "Most entries")]
    [InlineData("a.razor", "@* somebody *@ <p>Nobody leads</p> @code { // go on\n }", "Nobody")]
    [InlineData("a.yaml", "# nobody\nlesson: |\n  It stands for\n  election.\nsteps:\n  - mark: nobody", "stands for election")]
    public void A_phrase_is_found_in_text_and_not_in_code_or_comments(string file, string source, string phrase) =>
        Assert.Equal([phrase], BannedIn(file, source));

    private static IEnumerable<string> BannedIn(string file, string source)
    {
        IEnumerable<string> texts = Path.GetExtension(file) switch
        {
            ".cs" => Literals(Concatenation().Replace(source, "")).Except(RecordedLiterals),
            ".razor" => [RazorComment().Replace(source, "")],
            _ => Prose().Matches(source.ReplaceLineEndings("\n")).Select(static match => match.Value),
        };
        return texts.SelectMany(static text => Banned().Matches(Spaces().Replace(text, " "))).Select(static match => match.Value);
    }

    /// <summary>The holes of an interpolated string are code, which may have literals of its own.</summary>
    private static IEnumerable<string> Literals(string code) => Token().Matches(code)
        .Where(static token => token.Groups["text"].Success)
        .SelectMany(static token => token.Groups["hole"].Captures.SelectMany(static hole => Literals(hole.Value))
            .Append(string.Join("{}", token.Groups["text"].Captures)));

    [GeneratedRegex(
        """
        \b(?i: (allowed|wanted)\ (is|are) | on\ trial | (links\ are|all\ is)\ well | (stands?|stood)\ (for\ election|still)
          | under\ way | sign\ of\ life | (some|no|any|every)body | whoever | (go|goes|went)\ on | reads?\ back\ wrong
          | mends?\ (a|all|the) | is\ mended | makes?\ a\ group | tell\ what
          | (?<!there\ )(is|are)\ no\ (majority|member|voter|setting) )\b
        | \b[Ll]ife\ [{0-9]
        | \b(Most|The\ most)\ (entries|groups|keys|messages|runs|events|nodes|bytes|open)\b
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Banned();

    [GeneratedRegex(
        """"
        //.* | /\*(?s:.*?)\*/ | '(\\.|[^'\\])'
        | \$*(?<quotes>"{3,})(?<text>(?s:.*?))\k<quotes>
        | \$?@\$?(?<text>("[^"]*")+)
        | \$"(?>(?<text>(\\.|\{\{|[^"\\{])+) | \{(?<hole>([^{}] | (?<open>\{) | (?<-open>\}))*)\})*(?<text>")
        | (?<text>"(\\.|[^"\\\n])*")
        """",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Token();

    [GeneratedRegex(@"""\r?\n\s*\+ \$?""")]
    private static partial Regex Concatenation();

    [GeneratedRegex(@"@\*(?s:.*?)\*@|(?<!:)//.*")]
    private static partial Regex RazorComment();

    [GeneratedRegex(
        @"^(?<indent> *)(?<item>- )?(title|lesson|say|ask|notes):.*(\n+\k<indent>(?(item)  ) .*)*",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Prose();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
