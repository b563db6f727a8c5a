namespace RaftOrleans.Client.Tests;

/// <summary>A run on a terminal of 80 columns has the same words as in a pipe, and its logs keep their rows.</summary>
[Tier(Tier.Gate)]
public sealed class TranscriptLayoutTests
{
    [Theory]
    [InlineData("scenario run figure-7")]
    [InlineData("scenario run figure-7 --off")]
    [InlineData("scenario run isolated-leader-read --off")]
    [InlineData("course mit-6.5840 --only TestBackup3B --break apply-skips")]
    public async Task Rows_stay_whole_and_sentences_break_between_words(string command)
    {
        RunOptions narrow = new(null) { IsTerminal = true, Width = 80, Variables = new Dictionary<string, string> { ["TERM"] = "dumb" } };

        string[] piped = [.. (await Raft.RunAsync(new RunOptions(null), command.Split(' '))).Lines];
        string[] shown = [.. (await Raft.RunAsync(narrow, command.Split(' '))).Lines];

        string[] rows = [.. piped.Where(IsRow).Select(static row => row.Trim())];
        Assert.NotEmpty(rows);
        Assert.Equal(rows, shown.Where(IsRow).Select(static row => row.Trim()));
        Assert.All(shown, static line => Assert.InRange(line.Length, 0, 80));
        Assert.Subset(WordsOf(shown), WordsOf(piped.Where(static line => line.Contains(" s  ", StringComparison.Ordinal))));
    }

    private static bool IsRow(string line) => line.Contains("  term ", StringComparison.Ordinal) && line.TrimStart().StartsWith('n');

    private static HashSet<string> WordsOf(IEnumerable<string> lines) => [.. lines.SelectMany(static line => line.Split(' '))];
}
