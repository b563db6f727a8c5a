using RaftOrleans.Client;
using RaftOrleans.Lab;

namespace RaftOrleans.SystemTests;

/// <summary>No command waits without bound for a user's program.</summary>
[Tier(Tier.Long)]
public sealed class SlowNodeTests : IDisposable
{
    private const string Program = """
        import json, sys, time
        for line in sys.stdin:
            time.sleep(float(sys.argv[1]))
            now = json.loads(line)["now"]
            state = {"wake": now + 10, "role": "follower", "term": 0, "commit": 0, "log": {"from": 1, "entries": []}}
            print(json.dumps(state), flush=True)
        """;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [PythonFact]
    public async Task A_slow_node_fails_each_kind_of_run_and_is_not_called_nondeterministic()
    {
        string[][] commands = [["course", "mit-6.5840", "--only", "TestBasicAgree3B"], ["fuzz"], ["scenario", "run", "leader-crash"]];
        foreach (string[] command in commands)
        {
            Raft run = await RunAsync([.. command, "--node-lag", "0.3s"], secondsPerAnswer: "0.05");

            Assert.Contains("is too slow", run.EndsWith(ExitCode.Failed).Out, StringComparison.Ordinal);
            Assert.DoesNotContain("not deterministic", run.Out, StringComparison.Ordinal);
        }
    }

    /// <summary>Without the interruption, the program's first answer would be awaited for 30 s, and then be reported as missing.</summary>
    [PythonFact]
    public async Task An_interruption_ends_the_wait_for_an_answer_and_blames_no_node()
    {
        string[][] commands = [["course", "mit-6.5840"], ["fuzz"], ["scenario", "run", "leader-crash"]];
        foreach (string[] command in commands)
        {
            using CancellationTokenSource interrupt = new(TimeSpan.FromSeconds(1));

            Raft run = await RunAsync(command, secondsPerAnswer: "600", interrupt.Token)
                .WaitAsync(NodePrograms.StartPatience - NodePrograms.Patience);

            Assert.Contains("nterrupted", run.EndsWith(ExitCode.Failed).Error, StringComparison.Ordinal);
            Assert.DoesNotMatch("FAILED|BROKEN|violates", run.Out);
        }
    }

    private Task<Raft> RunAsync(string[] command, string secondsPerAnswer, CancellationToken interrupt = default)
    {
        string path = Path.Combine(_directory.Path, "slow.py");
        File.WriteAllText(path, Program);
        RunOptions options = new("http://127.0.0.1:1") { Cancellation = interrupt };
        string[] arguments = [.. command, "--node", $"python3 '{path}' {secondsPerAnswer}", "--out", _directory.Path];
        return Task.Run(() => Raft.RunAsync(options, arguments), CancellationToken.None);
    }
}
