using System.Text.Json;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Gate)]
public sealed class MaelstromCommandTests : IDisposable
{
    private static readonly RunOptions Nobody = new("http://127.0.0.1:1");
    private readonly TemporaryDirectory _directory = new();

    private string History => Path.Combine(_directory.Path, "maelstrom-3.history.ndjson");

    private string Errors => Path.Combine(_directory.Path, "maelstrom-3.stderr.log");

    public void Dispose() => _directory.Dispose();

    [PythonFact]
    public async Task A_correct_node_passes_and_leaves_a_history_that_can_be_checked()
    {
        string messages = Path.Combine(_directory.Path, "messages.ndjson");
        Raft run = (await RunAsync(Node("raft.py"), "--time", "1s", "--faults", "partition,delay", "--messages", messages)).Succeeds();

        Assert.Equal("passed: the answers are linearizable", run.Lines[0]);
        Assert.StartsWith("3 nodes, 4 clients, ", run.Lines[1], StringComparison.Ordinal);
        Assert.Contains("a run in real time does not repeat", run.Lines[^1], StringComparison.Ordinal);
        Assert.Equal("linearizable", (await Raft.RunAsync(Nobody, "check", History)).Succeeds().Lines[0]);
        JsonElement first = JsonElement.Parse(File.ReadLines(messages).First());
        Assert.Equal(first.GetProperty("sent").GetString(), first.GetProperty("message").GetProperty("src").GetString());
    }

    [PythonFact]
    public async Task A_failing_node_ends_with_1_and_its_last_words()
    {
        Raft run = (await RunAsync(Node("faulty.py", "dies"), "--nodes", "1")).EndsWith(1);

        Assert.Matches("^FAILED after [0-9.]+ s: n0 exited with code 1$", run.Lines[0]);
        Assert.Contains("last messages of n0, in milliseconds:", run.Lines);
        Assert.Contains("last lines of n0 on standard error:", run.Lines);
        Assert.Contains(run.Lines, line => line.EndsWith(" s  n0  the index is out of range", StringComparison.Ordinal));
        Assert.Contains("the index is out of range", await File.ReadAllTextAsync(Errors), StringComparison.Ordinal);
    }

    [PythonFact]
    public async Task The_result_is_a_JSON_document_too()
    {
        JsonElement result = (await RunAsync(Node("faulty.py", "dies"), "--nodes", "1", "--json", "--legacy-protocol")).EndsWith(1).Json;

        Assert.False(result.GetProperty("has_passed").GetBoolean());
        Assert.Equal("n1 exited with code 1", result.GetProperty("failure").GetProperty("words").GetString());
        Assert.Equal(History, result.GetProperty("history").GetString());
        Assert.Equal(Errors, result.GetProperty("standard_error").GetString());
    }

    [Theory]
    [InlineData(
        "--faults names 'disks'; it must be one of crashes, partitions, cuts, loss, duplication, reordering, pauses, delays, all or none",
        "--faults", "disks")]
    [InlineData("--time is '2h'; it must be a duration above 0 and at most 60 min", "--time", "2h")]
    [InlineData("--nodes is 0; it must be 1 to 25", "--nodes", "0")]
    [InlineData("'no-such-program' cannot be started")]
    public async Task Wrong_usage_is_explained(string error, params string[] arguments) =>
        (await RunAsync("no-such-program", arguments)).EndsWith(2).Says(error);

    private static string Node(string file, params string[] arguments) =>
        Lab.CommandText.JoinProgram(Python.Node(file, arguments));

    private Task<Raft> RunAsync(string node, params string[] arguments) =>
        Raft.RunAsync(Nobody, ["maelstrom", "--node", node, "--seed", "3", "--out", _directory.Path, .. arguments]);
}
