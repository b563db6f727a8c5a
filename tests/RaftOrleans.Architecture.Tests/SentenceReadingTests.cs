using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Code decides by reasons and fields. Otherwise a rewording, or a user's name in a message, would change a result.</summary>
[Tier(Tier.Gate)]
public partial class SentenceReadingTests
{
    /// <summary>The files that may search a text for words.</summary>
    private static readonly string[] Readers =
    [
        "StoredTraceText.cs", "RecordedNotes.cs",

        // The texts of .NET, YamlDotNet, RocksDB and foreign files, which come without a code.
        "CommandLine.cs", "ForeignFiles.cs", "JsonText.cs", "MachineFailures.cs", "SiloCommandLine.cs", "Status.cs",
        "YamlReader.cs",

        // These only shorten a text, or avoid showing the same words twice.
        "HelpPrinter.cs", "JsonProblem.cs", "LogTexts.cs", "MajorityHint.cs", "SpaceTimeTexts.cs", "Tables.cs",
    ];

    [Fact]
    public void Only_the_listed_files_read_a_sentence()
    {
        ILookup<string, string> found = (
            from pattern in (string[])["*.cs", "*.razor", "*.js"]
            from file in Repository.Files("src", pattern)
            from line in File.ReadLines(file)
            where Reads(line)
            select (File: Path.GetFileName(file), Line: line.Trim())).ToLookup(static one => one.File, static one => one.Line);

        string[] others = [.. found.ExceptBy(Readers, static file => file.Key).Select(static file => $"{file.Key}: {file.First()}")];
        Assert.True(others.Length == 0, $"Decide by a FailureCode, a TraceCode or a field instead:\n{string.Join('\n', others)}");
        Assert.All(Readers, file => Assert.True(found.Contains(file), $"{file} no longer needs its place in the list"));
    }

    [Theory]
    [InlineData("late.Message.EndsWith(NotApplied, StringComparison.Ordinal)", true)]
    [InlineData("step.Why?.Split(' ') is [.., var last]", true)]
    [InlineData("!text.Contains(\"leader\", StringComparison.OrdinalIgnoreCase)", true)]
    [InlineData("one.StartsWith(\"Not the leader\")", true)]
    [InlineData("found == \"the change was applied\"", true)]
    [InlineData("\"this node does not lead\" => 1,", true)]
    [InlineData("Over().Match(why)", true)]
    [InlineData("Quoted().Replace(problem.Message, start)", true)]
    [InlineData("error.message.includes(word)", true)]
    [InlineData("line.Command.IndexOf(' ')", true)]
    [InlineData("error.Message.Split('\\n')[0]", false)]
    [InlineData("name.EndsWith(\".html\", StringComparison.Ordinal)", false)]
    [InlineData("throw new IOException($\"cannot write, because {error.Message}\");", false)]
    [InlineData("// why.Contains(\"no leader\")", false)]
    public void Reading_is_told_from_writing(string line, bool reads) => Assert.Equal(reads, Reads(line));

    private static bool Reads(string line) => !line.TrimStart().StartsWith("//", StringComparison.Ordinal) && Reading().IsMatch(line);

    [GeneratedRegex(
        """
        # A message is searched, or split other than into lines.
          \b(?i:message|details?|why|reason|cause|hint|fact|conflict|what|description|line\.Command)[?!]?
            \.(?i:contains|includes|startsWith|endsWith|(last)?indexOf|split|replace)\((?!'\\n'|Environment\.NewLine)
        | Match(es)?\((\w+\.)?(?i:message|details?|why|reason)\)
        | Replace\(\w+\.Message,
        # Any text is searched for a phrase, or compared with one.
        | \.(?i:contains|includes|startsWith|endsWith|(last)?indexOf|split|replace)\(\[?\$?"[^"]*[a-z]{2}\ [a-z]{2}
        | \btext\.Contains\("[a-z]+"
        | \ (==|!=|is|case)\ \$?"[A-Za-z]+\ [a-z]{2}
        | ^\s*"[A-Za-z]+\ [a-z][^"]*"\ (=>|when)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Reading();
}
