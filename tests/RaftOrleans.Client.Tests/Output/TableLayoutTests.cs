using Spectre.Console;

namespace RaftOrleans.Client.Tests;

/// <summary>Tables on a terminal of 80 columns have the same words as in a pipe, where nothing wraps.</summary>
[Tier(Tier.Gate)]
public sealed class TableLayoutTests
{
    private static readonly Dictionary<string, string> Plain = new() { ["TERM"] = "dumb" };

    [Theory]
    [InlineData("scenario list --all")]
    [InlineData("figure list")]
    [InlineData("course list")]
    [InlineData("fuzz --break list")]
    [InlineData("fuzz --list-faults")]
    [InlineData("--help")]
    [InlineData("--help --all")]
    public Task Lists_fit(string command) => AssertFitsAsync(new RunOptions(null), command);

    [Fact]
    public async Task The_way_to_a_violation_fits()
    {
        string[] words = ["explore", "--terms", "1", "--writes", "0", "--crashes", "0", "--break", "quorum-too-small"];
        Raft piped = await Raft.RunAsync(new RunOptions(null), words);
        Raft shown = await Raft.RunAsync(new RunOptions(null) { IsTerminal = true, Variables = Plain }, words);

        // The first line has the time that the search took.
        AssertFits(string.Join('\n', piped.EndsWith(1).Lines.Skip(1)), string.Join('\n', shown.Lines.Skip(1)), 80);
    }

    [Fact]
    public async Task The_tables_of_a_host_fit()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 9);
        using TemporaryDirectory directory = new();
        string recording = Path.Combine(directory.Path, "run.json");
        await host.RaftAsync("set a-rather-long-name-of-a-key 'a value of many words, which together are longer than the terminal is wide'");
        await host.RaftAsync("disk n2 --latency 20ms --lie");
        await host.RaftAsync("clock n2 --offset 2s --drift 10%");
        await host.RaftAsync("crash follower");
        await host.RaftAsync("pause-world");
        await host.RaftAsync($"record save '{recording}'");

        string[] commands =
        [
            "status", "watch --count 1", "log", "log n1", "options", "groups", "groups machines", "pending", "members", "events",
            "events --all", "state --node leader",
        ];
        foreach (string command in commands)
        {
            await AssertFitsAsync(host.Options, command);
        }

        await AssertFitsAsync(host.Options, $"record show '{recording}'", skippedLines: 1);
        await AssertFitsAsync(host.Options, $"open '{recording}' --do status");
    }

    [Theory]
    [InlineData(20)]
    [InlineData(40)]
    [InlineData(80)]
    public void Any_table_fits_and_keeps_its_words(int width)
    {
        Random random = new(width);
        for (int round = 0; round < 40; round++)
        {
            string[][] cells = [.. Enumerable.Range(0, 3).Select(_ => Enumerable.Range(0, 1 + (round % 14)).Select(_ => Cell()).ToArray())];
            using StringWriter screen = new();
            Terminal terminal = new(new ConsoleHost { Out = screen, Error = screen, OutputIsTerminal = true, Width = () => width, Variable = Plain.GetValueOrDefault });
            Table table = terminal.NewTable().AddColumns(cells[0]).AddRow(cells[1]).AddRow(cells[2]);

            terminal.Write(table);

            AssertFits(string.Join(' ', cells.SelectMany(static row => row)), screen.ToString(), width);
        }

        string Cell() => string.Join(
            ' ', Enumerable.Range(0, random.Next(1, 5)).Select(_ => random.Next(5) == 0 ? "日本語" : random.GetString("abcdef", random.Next(1, 10))));
    }

    [Fact]
    public void Only_the_terminal_creates_tables_so_that_all_of_them_are_fitted()
    {
        string[] files = Directory.GetFiles(Path.Combine(RepositoryTop.Find(), "src", "RaftOrleans.Client"), "*.cs", SearchOption.AllDirectories);

        Assert.Equal(
            ["TableLayout.cs", "Terminal.cs"],
            files.Where(static file => File.ReadAllText(file).Contains("TableBorder", StringComparison.Ordinal)
                || File.ReadAllText(file).Contains("new Table(", StringComparison.Ordinal)).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    private static async Task AssertFitsAsync(RunOptions options, string command, int skippedLines = 0)
    {
        string[] words = [.. LineTokenizer.Split(command)];
        Raft piped = (await Raft.RunAsync(options, words)).Succeeds();
        Raft shown = (await Raft.RunAsync(options with { IsTerminal = true, Variables = Plain }, words)).Succeeds();

        AssertFits(string.Join('\n', piped.Lines.Skip(skippedLines)), string.Join('\n', shown.Lines.Skip(skippedLines)), 80);
    }

    private static void AssertFits(string text, string screen, int width)
    {
        char[] gaps = [' ', '\r', '\n', '│'];
        Assert.True(screen.ReplaceLineEndings("\n").Split('\n').All(line => TextWidth.Of(line) <= width), $"too wide:\n{screen}");
        string[] broken = [.. text.Split(gaps, StringSplitOptions.RemoveEmptyEntries).Except(screen.Split(gaps))];
        Assert.True(broken.Length == 0, $"broken: {string.Join(", ", broken)}\n{screen}");
    }
}
