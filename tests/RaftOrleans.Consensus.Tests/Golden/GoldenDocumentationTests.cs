using System.Text.RegularExpressions;

namespace RaftOrleans.Consensus.Tests.Golden;

/// <summary>The documentation of the scripts is complete and correct.</summary>
public partial class GoldenDocumentationTests
{
    private static readonly string Guide = File.ReadAllText(Path.Combine(GoldenScripts.Directory, "..", "README.md"));
    private static readonly string Protocol = File.ReadAllText(Path.Combine(GoldenScripts.Top, "docs", "internals", "protocol.md"));

    [Fact]
    public void The_protocol_names_every_script_and_no_other() => Assert.Equal(
        GoldenScripts.Names.Order(StringComparer.Ordinal),
        ScriptRow().Matches(Protocol).SelectMany(row => Quoted().Matches(row.Value)).Select(match => match.Groups[1].Value).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void Every_command_is_documented() => Assert.All(
        ScriptRunner.CommandNames, name => Assert.Matches($"\\| .*`{name}( [^`]*)?`", Guide));

    [GeneratedRegex(@"^\| scripts \|.*$", RegexOptions.Multiline)]
    private static partial Regex ScriptRow();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Quoted();
}
