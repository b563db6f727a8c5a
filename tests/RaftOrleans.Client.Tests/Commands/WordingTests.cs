namespace RaftOrleans.Client.Tests;

/// <summary>What users may type, and the words that they get back.</summary>
[Tier(Tier.Gate)]
public sealed class WordingTests
{
    private static readonly RunOptions NoHost = new(null);

    [Fact]
    public async Task Words_are_taken_in_any_case_and_keys_and_values_as_typed()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();

        Assert.Equal(["n2 leads"], (await host.RaftAsync("FORCE N2 LEADER")).Lines);
        await host.RaftAsync("--group default Write SET Get");
        Assert.Equal(["Get"], (await host.RaftAsync("READ SET --consistency Linearizable --node LEADER")).Lines);
        await host.RaftAsync("OPTIONS SET prevote=FALSE --timeout 5S");
        await host.RaftAsync("Groups Create Big --machine COUNTER");
        await host.RaftAsync("call ADD 5 --group Big");
        await host.RaftAsync("partition --shape HALVES");
        await host.RaftAsync("fuzz --break LIST");
        await host.RaftAsync("scenario show Leader-Crash");
    }

    [Fact]
    public async Task Restart_takes_the_crashed_nodes_and_says_which_were_running()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();

        (await Raft.RunAsync(host.Options, "restart", "crashed")).EndsWith(1).Says("no node of group 'default' matches 'crashed'");
        await host.RaftAsync("crash n1 n3");
        Assert.Equal(["restarted n1, n3"], (await host.RaftAsync("restart Crashed")).Lines);
        Assert.Equal(["restarted n2, which was running"], (await host.RaftAsync("restart n2")).Lines);
        await host.RaftAsync("crash n1");
        Assert.Equal(["restarted n1, n2, n3; n2, n3 were running"], (await host.RaftAsync("restart ALL")).Lines);
    }

    [Fact]
    public async Task Numbered_nodes_are_taken_and_shown_as_numbers()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        using TemporaryDirectory directory = new();
        await host.RaftAsync("groups create g --numbered-nodes");

        string[] commands =
        [
            "set x 1", "force 2 leader", "members add", "replace 3", "partition 1 2,3,4", "heal", "status", "members", "log", "log 3", "events",
            "events --all", "fire 2",
        ];
        foreach (string command in commands)
        {
            Assert.DoesNotMatch(@"\bn[1-9]", (await host.RaftAsync($"{command} --group g")).Out);
        }

        Assert.Contains("node 2 is the leader in term", (await host.RaftAsync("events --group g")).Out, StringComparison.Ordinal);
        await host.RaftAsync($"log 2 --export '{directory.Path}' --group g");
        Assert.Contains("SET x 1", await File.ReadAllTextAsync(Path.Combine(directory.Path, "n2.txt")), StringComparison.Ordinal);
        Assert.Equal(1, (await host.RaftAsync("crash 1 --json --group g")).Json.GetProperty("nodes")[0].GetInt32());
    }

    [Fact]
    public async Task Following_the_story_prints_it_as_it_comes()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();

        Raft run = await host.RaftAsync("events --follow --count 1");

        Assert.EndsWith("The group begins with 3 nodes", Assert.Single(run.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_scenario_prints_its_questions_and_its_text_as_written()
    {
        using TemporaryDirectory directory = new();
        string file = Path.Combine(directory.Path, "text.yaml");
        await File.WriteAllTextAsync(file, """
            name: text
            title: Text stays text
            lesson: Text stays text.
            group: { nodes: 3 }
            steps:
              - when: { leader: agreed }
              - set: { key: k, value: "it's Zoë" }
                stop: write
                ask: Is it lost?
                say: No. It is kept.
              - wait: 1s
            expect:
              - writes: kept
            """);

        Raft run = (await Raft.RunAsync(NoHost, "scenario", "run", file, "--report", directory.Path)).Succeeds();

        Assert.Matches(@"(?s)Is it lost\?\s+[\d.]+ s  No\. It is kept\..*it's Zoë.*1 acknowledged write is in", run.Out);
        string report = await File.ReadAllTextAsync(Directory.GetFiles(directory.Path, "*.html").Single());
        Assert.Contains("Is it lost? No. It is kept.", report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_terminal_without_a_size_gets_the_usual_width()
    {
        RunOptions usual = NoHost with { IsTerminal = true, Width = 80 };

        Raft sizeless = (await Raft.RunAsync(usual with { Width = 0 }, "scenario", "run", "leader-crash")).Succeeds();

        Assert.Equal((await Raft.RunAsync(usual, "scenario", "run", "leader-crash")).Out, sizeless.Out);
    }

    [Fact]
    public async Task The_help_fits_one_screen_and_leads_to_the_rest()
    {
        Raft help = (await Raft.RunAsync(NoHost with { IsTerminal = true, Width = 80 }, "--help")).Succeeds();

        Assert.Equal((await Raft.RunAsync(NoHost, "--help")).Out, help.Out);
        Assert.InRange(help.Out.Split('\n').Length, 10, 23);
        Assert.All(help.Lines, line => Assert.InRange(line.Length, 1, 79));
        Assert.Contains("scenario run NAME --on host", help.Out, StringComparison.Ordinal);
        Assert.Contains("raft --help --all", help.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_help_has_every_command_once_under_a_task()
    {
        var scope = new CommandScope(new ConsoleHost { Out = TextWriter.Null, Error = TextWriter.Null }, null);
        Raft help = (await Raft.RunAsync(NoHost, "--help", "--all")).Succeeds();

        Assert.Contains("Break the network:", help.Lines);
        Assert.All(
            new CommandLine(scope, CommandGroups.All).Root.Subcommands,
            command => Assert.Single(help.Lines, line => line.StartsWith($"  {command.Name} ", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("transfer", "raft transfer <node>", true)]
    [InlineData("replace", "raft replace <node>", true)]
    [InlineData("record save", "--json", true)]
    [InlineData("record show", "--json", false)]
    [InlineData("scenario run", "--json", true)]
    [InlineData("check", "--timeout", false)]
    public async Task The_help_of_a_command_names_its_arguments_and_only_options_that_it_uses(string command, string text, bool needsHost)
    {
        Raft help = (await Raft.RunAsync(NoHost, [.. command.Split(' '), "--help"])).Succeeds();

        Assert.Contains(text, help.Out, StringComparison.Ordinal);
        Assert.Equal(needsHost, help.Out.Contains("--server", StringComparison.Ordinal));
    }
}
