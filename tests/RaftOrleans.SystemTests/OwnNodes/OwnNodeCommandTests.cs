using System.Diagnostics;
using System.Runtime.Versioning;
using RaftOrleans.Client;

namespace RaftOrleans.SystemTests;

/// <summary>Commands with a program of the user in place of the node of this project.</summary>
[Tier(Tier.Long)]
public sealed class OwnNodeCommandTests : IDisposable
{
    private static readonly string Sample = string.Join(' ', Python.Own("raft.py").Select(static word => $"'{word}'"));
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [PythonFact]
    public async Task A_broken_node_leaves_a_run_that_repeats_without_it()
    {
        // Two leaders in a term need half of the votes only.
        string node = Broken("self.majority = len(self.nodes) // 2 + 1", "self.majority = len(self.nodes) // 2");

        Raft found = await RunAsync("fuzz", "--node", node, "--runs", "60", "--shrink-runs", "10", "--cores", "1", "--out", _directory.Path);
        string file = Assert.Single(Directory.GetFiles(_directory.Path, "*.json"));
        File.Delete(Path.Combine(_directory.Path, "broken.py"));
        Raft replayed = await RunAsync("replay", file);
        Raft drawn = await RunAsync("diagram", file);

        Assert.Contains("violates", found.EndsWith(1).Out, StringComparison.Ordinal);
        Assert.Contains("as recorded", replayed.EndsWith(1).Out, StringComparison.Ordinal);
        Assert.Contains("was recorded; the file or the program has changed", (await RunAsync("replay", file, "--node", Sample)).Out, StringComparison.Ordinal);
        Assert.Contains("</svg>", drawn.Succeeds().Out, StringComparison.Ordinal);
    }

    [PythonFact]
    public async Task A_failure_of_a_node_becomes_a_scenario_that_holds_with_the_repaired_node()
    {
        string node = Broken("self.majority = len(self.nodes) // 2 + 1", "self.majority = len(self.nodes) // 2");
        string file = Path.Combine(_directory.Path, "found.yaml");

        Raft found = await RunAsync("fuzz", "--node", node, "--shrink-runs", "10", "--out", _directory.Path, "--scenario", file);

        Assert.Matches(@"wrote \S+: \d steps? on", found.EndsWith(1).Out);
        Assert.Contains("is violated", (await RunAsync("scenario", "run", file, "--node", node)).EndsWith(1).Out, StringComparison.Ordinal);
        (await RunAsync("scenario", "run", file, "--node", Sample)).Succeeds();
    }

    [PythonFact]
    public async Task A_node_that_does_not_repeat_is_told_which_answer_differed()
    {
        string node = Broken("self.random = random.Random(start[\"seed\"])", "self.random = random.Random(); self.majority = 1");

        Raft found = await RunAsync("fuzz", "--node", node, "--runs", "5", "--cores", "1", "--out", _directory.Path);

        Assert.Contains(
            "this node is not deterministic: n1 gave two answers to the same inputs", found.EndsWith(1).Out, StringComparison.Ordinal);
        Assert.Contains("random without the seed of 'start'", found.Out, StringComparison.Ordinal);
    }

    [PythonFact]
    [UnsupportedOSPlatform("windows")]
    public async Task Causes_are_those_of_no_language_if_a_program_is_only_called_node()
    {
        string node = Broken("self.random = random.Random(start[\"seed\"])", "self.random = random.Random(); self.majority = 1");
        string program = Path.Combine(_directory.Path, "node");
        await File.WriteAllTextAsync(program, $"#!/bin/sh\nexec {node}\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

        Raft found = await RunAsync("fuzz", "--node", program, "--runs", "5", "--cores", "1", "--out", _directory.Path);

        Assert.Contains("the order of a hash table", found.EndsWith(1).Out, StringComparison.Ordinal);
    }

    [PythonFact]
    public async Task Scenarios_and_course_tests_take_the_node()
    {
        (await RunAsync("scenario", "run", "leader-crash", "--node", Sample)).Succeeds();
        Raft course = (await RunAsync("course", "mit-6.5840", "--only", "TestBasicAgree3B", "--node", Sample)).Succeeds();

        Assert.Contains("1 of 1 run passed", course.Out, StringComparison.Ordinal);
    }

    [PythonFact]
    public async Task The_sample_stays_within_the_requests_that_the_course_allows()
    {
        Raft course = (await RunAsync("course", "mit-6.5840", "--only", "TestCount3B", "--seeds", "20", "--node", Sample)).Succeeds();

        Assert.Contains("20 of 20 runs passed", course.Out, StringComparison.Ordinal);
    }

    [PythonFact]
    public async Task No_process_is_left_behind()
    {
        string mark = $"mark-{Guid.NewGuid():N}";

        await RunAsync("fuzz", "--node", $"{Sample} {mark}", "--runs", "3", "--out", _directory.Path);

        Assert.DoesNotContain(
            Process.GetProcesses(),
            process => File.Exists($"/proc/{process.Id}/cmdline") && File.ReadAllText($"/proc/{process.Id}/cmdline").Contains(mark, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("no-such-program x", "--node: 'no-such-program' cannot be started")]
    [InlineData("", "--node: the command of a node is empty")]
    [InlineData("python3 'node.py", "A single quote is not closed")]
    public async Task A_command_that_cannot_be_started_is_named(string node, string error) =>
        Assert.Contains(error, (await RunAsync("fuzz", "--node", node)).EndsWith(ExitCode.Usage).Error, StringComparison.Ordinal);

    private static Task<Raft> RunAsync(params string[] arguments) => Raft.RunAsync(new RunOptions("http://127.0.0.1:1"), arguments);

    /// <summary>The command of the sample node with one line changed.</summary>
    private string Broken(string line, string other)
    {
        string text = File.ReadAllText(Python.Own("raft.py")[^1]);
        Assert.Contains(line, text, StringComparison.Ordinal);
        string path = Path.Combine(_directory.Path, "broken.py");
        File.WriteAllText(path, text.Replace(line, other, StringComparison.Ordinal));
        return $"python3 '{path}'";
    }
}
