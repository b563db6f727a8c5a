using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.SystemTests;

/// <summary>The sample nodes in virtual time.</summary>
[Tier(Tier.Long)]
public class OwnNodeTests
{
    [PythonFact]
    public void The_node_in_Python_survives_the_faults() => Search(Python.Own("raft.py"), runs: LongTests.Count(3, 8, 100));

    [ToolFact("go")]
    public async Task The_node_in_Go_survives_the_faults()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("go-node-");
        try
        {
            string program = Path.Combine(directory.FullName, "raft");
            await TestProcess.SucceedAsync(["go", "build", "-o", program, Python.Own("raft.go")[^1]]);
            Search([program], runs: LongTests.Count(5, 15));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [PythonFact]
    public void A_node_that_an_interrupt_ends_is_not_to_blame()
    {
        using NodePool pool = new([Python.Own("raft.py")[0], "-c", "exit(130)"]);
        using CancellationTokenSource interrupt = new();

        // A timer would wait for a thread of the pool, which other tests keep busy.
        Thread terminal = new(() =>
        {
            interrupt.Token.WaitHandle.WaitOne(TimeSpan.FromMilliseconds(200));
            interrupt.Cancel();
        });
        terminal.Start();

        SwarmReport report = new GuestSearch(pool).Run(new SwarmSearchOptions { Runs = 3 }, cancellation: interrupt.Token);
        terminal.Join();

        Assert.Empty(report.Failures);
        Assert.Equal(1, report.NextSeed);
    }

    private static void Search(IReadOnlyList<string> command, int runs)
    {
        using NodePool pool = new(command);
        GuestSearch search = new(pool);

        SwarmReport report = search.Run(new SwarmSearchOptions { Runs = runs });

        Assert.True(report.Failures.Count == 0, string.Join('\n', report.Failures.Select(run => $"seed {run.Plan.Seed}: {run.Violations[0]}")));
        Assert.True(report.Committed > runs, $"only {report.Committed} entries were committed in {runs} runs");
    }
}
