using RaftOrleans.Lab;

namespace RaftOrleans.SystemTests;

/// <summary>Every failure of a user's node shows what the node has written to standard error.</summary>
[Tier(Tier.Long)]
public sealed class StandardErrorTests : IDisposable
{
    /// <summary>All nodes claim to lead term 1 at their first timer. They write a byte order mark and CRLF, as Windows programs may.</summary>
    private const string TwoLeaders = """
        import json, sys
        sys.stdout.buffer.write(b"\xef\xbb\xbf")
        for line in sys.stdin:
            event = json.loads(line)
            print("got", event["event"], file=sys.stderr)
            answer = {"start": {"wake": event["now"] + 20}, "timer": {"role": "leader", "term": 1}}.get(event["event"], {})
            sys.stdout.buffer.write(json.dumps(answer).encode() + b"\r\n")
            sys.stdout.buffer.flush()
        """;

    private const string Scenario = "name: s\ntitle: A leader\nlesson: None.\nsteps:\n  - when: { leader: agreed }\n    within: 1s\nexpect:\n  - safety: holds\n";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [PythonFact]
    public async Task A_failed_course_test_shows_the_lines_of_its_first_failed_seed()
    {
        Raft run = await FailAsync(TwoLeaders, "course", "mit-6.5840", "--only", "TestInitialElection3A", "--seeds", "3");

        Assert.Contains("  0.020000 s  n2  got timer", run.Out, StringComparison.Ordinal);
        Assert.Equal(
            ["  0.000000 s  n1  got start", "  0.000000 s  n2  got start", "  0.000000 s  n3  got start", "  0.020000 s  n1  got timer"],
            Saved(run, "TestInitialElection3A-1").Take(4));
    }

    [PythonFact]
    public async Task A_failed_search_saves_the_lines_of_the_saved_run_and_a_replay_renews_them()
    {
        Raft found = await FailAsync(TwoLeaders, "fuzz", "--runs", "1", "--shrink-runs", "0");
        string[] first = Saved(found, "run-1");
        string node = Node(TwoLeaders.Replace("\"got\"", "\"saw\"", StringComparison.Ordinal));
        Raft replayed = (await Raft.RunAsync(new RunOptions(null), "replay", PathOf("run-1.json"), "--node", node)).EndsWith(1);

        Assert.Contains(first[^1], found.Out, StringComparison.Ordinal);
        Assert.Equal(first.Select(line => line.Replace("got", "saw", StringComparison.Ordinal)), Saved(replayed, "run-1"));
    }

    [PythonFact]
    public async Task A_failed_scenario_shows_its_first_violation_and_the_lines_before_it()
    {
        await File.WriteAllTextAsync(PathOf("s.yaml"), Scenario);

        Raft run = await FailAsync(
            "import sys\nprint('hello', file=sys.stderr)\nprint('starting', flush=True)\nsys.stdin.read()", "scenario", "run", PathOf("s.yaml"));

        Assert.Matches("BROKEN: .*its answer cannot be read: .*it was starting; print debug output to standard error", run.Out);
        Assert.Equal(["  0.000000 s  n1  hello", "  0.000000 s  n2  hello", "  0.000000 s  n3  hello"], Saved(run, "s-1"));
    }

    [PythonFact]
    public async Task Silent_nodes_leave_no_file_of_an_earlier_run()
    {
        await File.WriteAllTextAsync(PathOf("TestInitialElection3A-1.stderr.log"), "old");

        Raft run = await FailAsync("import sys\nfor line in sys.stdin: print('{}', flush=True)", "course", "mit-6.5840", "--only", "TestInitialElection3A");

        Assert.Contains("the nodes wrote nothing to standard error", run.Out, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_directory.Path, "*.log"));
    }

    private async Task<Raft> FailAsync(string program, params string[] command) =>
        (await Raft.RunAsync(new RunOptions(null), [.. command, "--node", Node(program), "--out", _directory.Path])).EndsWith(1);

    private string Node(string program)
    {
        File.WriteAllText(PathOf("my node.py"), program);
        return CommandText.JoinProgram(Python.Own(PathOf("my node.py")));
    }

    /// <summary>The lines of the only file, which the command must have named.</summary>
    private string[] Saved(Raft run, string name)
    {
        string file = Assert.Single(Directory.GetFiles(_directory.Path, "*.log"));
        Assert.Equal(PathOf($"{name}.stderr.log"), file);
        Assert.Contains($"standard error of all nodes: {file}", run.Out, StringComparison.Ordinal);
        return File.ReadAllLines(file);
    }

    private string PathOf(string name) => Path.Combine(_directory.Path, name);
}
