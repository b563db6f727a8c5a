using System.CommandLine;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.Client.Tests;

/// <summary>What users of other programs try first: help, version, Tab, and a list that fits the screen.</summary>
public sealed class HabitTests
{
    private static readonly RunOptions Pipe = new(null);
    private static readonly RunOptions Screen =
        Pipe with { IsTerminal = true, Variables = new Dictionary<string, string> { ["NO_COLOR"] = "1" } };

    [Theory]
    [InlineData("help", "--help")]
    [InlineData("HELP crash", "crash --help")]
    [InlineData("help scenario run", "scenario run --help")]
    [InlineData("help write", "set --help")]
    [InlineData("help --all", "--help --all")]
    [InlineData("version", "--version")]
    public async Task A_command_prints_what_its_option_does(string command, string option) =>
        Assert.Equal((await RunAsync(Pipe, option)).Out, (await RunAsync(Pipe, command)).Out);

    [Theory]
    [InlineData("help crsh", "no command 'crsh'", "'crash'")]
    [InlineData("help kill", "no command 'kill'", "'crash'")]
    [InlineData("help scenario rn", "no command 'scenario rn'", "'scenario run'")]
    [InlineData("completion", "needs the argument 'shell'", "fish")]
    [InlineData("completion csh", "is 'csh'", "fish")]
    public async Task A_wrong_word_gets_the_right_one(string command, string what, string hint) =>
        (await Raft.RunAsync(Pipe, command.Split(' '))).EndsWith(2).Says(what, hint);

    [Theory]
    [InlineData("raft cra", "crash")]
    [InlineData("./bin/raft.exe  --json help scenario r", "run")]
    [InlineData("raft scenario run figure-8-b", "figure-8-broken")]
    [InlineData("raft scenario run figure-8 --break quorum-t", "quorum-too-small")]
    [InlineData("raft scenario run --seed=2 figure-8-b", "figure-8-broken")]
    [InlineData("raft fuzz --break=quorum-t", "--break=quorum-too-small")]
    [InlineData("raft partition n1,le", "n1,leader")]
    [InlineData("raft completion ", "bash fish powershell zsh")]
    [InlineData("raft replay ", "")]
    [InlineData("raft exi", "")]
    public async Task A_shell_gets_whole_words(string line, string words) =>
        Assert.Equal(words, string.Join(' ', await CompleteAsync(line)));

    [Fact]
    public async Task A_shell_gets_every_command_scenario_and_bug()
    {
        CommandScope scope = new(new ConsoleHost { Out = TextWriter.Null, Error = TextWriter.Null }, null);
        IEnumerable<Command> commands = new CommandLine(scope, CommandGroups.All).Root.Subcommands;

        Assert.Equal(commands.Select(static one => one.Name).Order(StringComparer.Ordinal), await CompleteAsync("raft "));
        Assert.Empty(
            ScenarioLibrary.Shipped.Files.Select(Path.GetFileNameWithoutExtension).Except(await CompleteAsync("raft scenario show ")));
        foreach (string command in (string[])["scenario run figure-8", "fuzz", "explore"])
        {
            Assert.Empty(BrokenRule.All.Select(static bug => bug.Name).Except(await CompleteAsync($"raft {command} --break ")));
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_list_of_scenarios_fits_a_screen_and_only_there()
    {
        Raft first = await RunAsync(Screen, "scenario list");
        string piped = (await RunAsync(Pipe, "scenario list")).Out;

        Assert.InRange(first.Out.Split('\n').Length, 19, 23);
        Assert.All(first.Lines, static line => Assert.InRange(line.Length, 1, 80));
        Assert.All(
            LearnerQuestions.Lecture.Concat(LearnerQuestions.All),
            row => Assert.Contains(row.Question, first.Out, StringComparison.Ordinal));
        Assert.EndsWith("raft scenario list --all", first.Lines[^1], StringComparison.Ordinal);
        Assert.Equal(piped, (await RunAsync(Pipe, "scenario list --all")).Out);
        Assert.Equal((await RunAsync(Pipe, "scenario list --json")).Out, (await RunAsync(Screen, "scenario list --json")).Out);
        foreach (string whole in (string[])[piped, (await RunAsync(Screen, "scenario list --all")).Out])
        {
            Assert.All(ScenarioLibrary.Shipped.LoadAll(), one => Assert.Contains(one.Name, whole, StringComparison.Ordinal));
        }
    }

    private static async Task<Raft> RunAsync(RunOptions options, string line) => (await Raft.RunAsync(options, line.Split(' '))).Succeeds();

    private static async Task<IReadOnlyList<string>> CompleteAsync(string line) =>
        (await Raft.RunAsync(Pipe, "completion", "--line", line)).Succeeds().Lines;
}
