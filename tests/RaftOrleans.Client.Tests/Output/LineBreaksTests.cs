namespace RaftOrleans.Client.Tests;

/// <summary>On a terminal, lines break between words. Pipes, values and commands to copy stay whole.</summary>
[Tier(Tier.Gate)]
public sealed class LineBreaksTests
{
    private static readonly RunOptions Pipe = new(null);
    private static readonly RunOptions Narrow = Pipe with
    {
        IsTerminal = true,
        ErrorIsTerminal = true,
        Variables = new Dictionary<string, string> { ["NO_COLOR"] = "1" },
    };

    [Theory]
    [InlineData("one two three four", "one two three|four")]
    [InlineData("  one  two       three", "  one  two|three")]
    [InlineData("a unbreakable-long-word b", "a|unbreakable-long-word|b")]
    [InlineData("now run `raft status`.", "now run|`raft status`.")]
    [InlineData("run `raft scenario list --all`", "run `raft|scenario list|--all`")]
    [InlineData("replay: raft replay run-1.json", "replay:|raft replay run-1.json")]
    [InlineData("", "")]
    public void A_text_breaks_at_spaces(string text, string lines) => Assert.Equal(lines, string.Join('|', LineBreaks.Of(text, 14)));

    [Theory]
    [InlineData("scenario run leader-crash --step")]
    [InlineData("scenario run isolated-leader-read --off")]
    [InlineData("scenario run leader-crash --break no-such-bug-of-a-node-has-ever-been-planted")]
    public async Task A_terminal_gets_the_words_of_a_pipe_within_its_width(string command)
    {
        Raft piped = await Raft.RunAsync(Pipe, command.Split(' '));
        Raft shown = await Raft.RunAsync(Narrow, command.Split(' '));

        Assert.Contains((piped.Out + piped.Error).Split('\n'), static line => line.Length > 80);

        // The path of a file is one word, however long.
        Assert.All((shown.Out + shown.Error).Split('\n'), static line => Assert.True(line.Length <= 80 || WordsOf(line).Length == 1, line));
        Assert.Equal(WordsOf(piped.Error), WordsOf(shown.Error));
        Assert.Equal(WordsOf(piped.Out), WordsOf(shown.Out));
    }

    [Fact]
    public async Task A_step_breaks_between_words_and_a_value_does_not()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        RunOptions narrow = Narrow with { Url = host.Options.Url };
        string value = string.Join(' ', Enumerable.Repeat("a word", 30));
        await host.RaftAsync($"set x '{value}'");

        Assert.Equal($"{value}\n", (await Raft.RunAsync(narrow, "get", "x")).Out);
        await host.RaftAsync("pause-world");
        await host.RaftAsync("force follower candidate");
        Raft step = await Raft.RunAsync(narrow, "step", "10");
        Assert.Contains("RequestVote", step.Out, StringComparison.Ordinal);
        Assert.All(step.Lines, static line => Assert.True(line.Length <= 80, line));
    }

    private static string[] WordsOf(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
