using System.Globalization;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

/// <summary>Real processes in real time: runs are short, and what they find may take a few of them.</summary>
[Tier(Tier.Long)]
public class MaelstromRunTests
{
    private static readonly MaelstromOptions Short = new()
    {
        Command = Python.Node("raft.py"),
        Time = TimeSpan.FromSeconds(4),
        FaultTime = TimeSpan.FromMilliseconds(800),
        Faults = MaelstromFaults.Kinds,

        // Python may take seconds to start on a busy machine.
        InitTime = TimeSpan.FromSeconds(60),
        RecoveryTime = TimeSpan.FromSeconds(60),
    };

    [PythonTheory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_correct_node_passes_with_every_kind_of_fault(long seed)
    {
        MaelstromResult result = Run(Short with { Seed = seed });

        Assert.True(result.HasPassed, $"{result.Failure} {result.Check.Violation}");
        Assert.True(result.Served > Short.Clients, $"only {result.Served} operations were served");
        IReadOnlyList<PlannedMaelstromFault> plan = MaelstromFaults.Plan(Short with { Seed = seed });
        Assert.Equal(plan.Count, result.Faults.Count + result.SkippedFaults);
        Assert.Equal(
            plan.Select(fault => fault.Kind).Where(kind => kind != FaultKinds.Pauses),
            result.Faults.Select(fault => fault.Kind).Where(kind => kind != FaultKinds.Pauses));
    }

    [PythonTheory]
    [InlineData("stale-reads", FaultKinds.Partitions)]
    [InlineData("early-acks", FaultKinds.Partitions)]
    [InlineData("no-disk", FaultKinds.Crashes)]
    public void A_planted_bug_is_found(string bug, FaultKinds faults)
    {
        // The partitions of the first seed isolate the leader for longer than an election takes. Usually that is enough.
        const int firstSeed = 286;
        const int mostRuns = 15;
        MaelstromOptions options = Short with
        {
            Command = Python.Node("raft.py", bug),
            Faults = faults,
            FaultTime = TimeSpan.FromSeconds(1.2),
            Time = TimeSpan.FromSeconds(5),
        };

        LinearizabilityViolation? found = Enumerable.Range(firstSeed, mostRuns)
            .Select(seed => Run(options with { Seed = seed }).Check.Violation)
            .FirstOrDefault(violation => violation is not null);

        Assert.NotNull(found);
    }

    [PythonTheory]
    [InlineData("never-ready", "n0 has not answered init within 3 s")]
    [InlineData("dies", "n0 exited with code 1")]
    [InlineData("prints", "n0 wrote a line that is not JSON: got a request !!!")]
    [InlineData("writes-no-line", "n0 wrote too much: a line has more than 16 MiB")]
    [InlineData("floods", "n0 wrote more than 20000 messages in a second")]
    [InlineData("loses-its-way", "n0 wrote a message to 'n9', which does not exist")]
    [InlineData("misunderstands", "a client got an invalid answer (its 'type' must be 'error', or")]
    [InlineData("quotes-its-code", "a client got an invalid answer (the 'code' of an error must be a whole number, without quotes)")]
    [InlineData("hangs", "4 of 4 clients were not served within 0.5 s after the last fault")]
    public void A_node_that_cannot_take_part_ends_the_run_with_the_reason(string fault, string reason)
    {
        MaelstromResult result = Run(new MaelstromOptions
        {
            Command = Python.Node("faulty.py", fault),
            Nodes = 1,
            Faults = FaultKinds.None,
            Time = TimeSpan.FromSeconds(fault == "hangs" ? 0.5 : 60),
            RecoveryTime = TimeSpan.FromSeconds(0.5),
            InitTime = TimeSpan.FromSeconds(fault == "never-ready" ? 3 : 60),
        });

        Assert.False(result.HasPassed);
        Assert.StartsWith(reason, result.Failure!.Words, StringComparison.Ordinal);
        Assert.InRange(result.Failure.Words.Length, reason.Length, 300);
        MaelstromNodeEvidence node = Assert.Single(result.Failure.Nodes);
        Assert.False(IsRunning(node.Errors[0]));
        Assert.Equal(fault == "dies" ? "the index is out of range" : node.Errors[0], node.Errors[^1]);
        Assert.Equal(fault == "never-ready", node.Messages.Count == 0);
    }

    [PythonFact]
    public void An_interrupted_run_ends_its_nodes_even_a_frozen_one()
    {
        using CancellationTokenSource interrupt = new();
        MaelstromOptions options = Short with
        {
            Nodes = 1,
            Faults = FaultKinds.Pauses,
            FaultTime = TimeSpan.FromSeconds(2),
            Time = MaelstromOptions.MaxTime,
            Command = ["sh", "-c", "echo $$ >> \"$0\"; exec \"$@\"", Path.GetTempFileName(), .. Short.Command],
        };

        // A late report may come before a fault that is overdue too. The report after it is due later than the fault.
        TimeSpan frozen = MaelstromFaults.Plan(options)[0].From;
        int reports = 0;
        MaelstromResult result = MaelstromRun.Execute(
            options,
            time =>
            {
                if (time > frozen && ++reports == 2)
                {
                    interrupt.Cancel();
                }
            },
            null,
            interrupt.Token);

        string process = Assert.Single(File.ReadAllLines(options.Command[3]));
        File.Delete(options.Command[3]);
        Assert.True(result.IsInterrupted);
        Assert.NotEmpty(result.Faults);
        Assert.False(IsRunning(process));
    }

    [Fact]
    public void A_program_that_does_not_exist_is_an_error() => Assert.Contains(
        "'no-such-program' cannot be started",
        Assert.Throws<LabException>(() => Run(Short with { Command = ["no-such-program"] })).Message,
        StringComparison.Ordinal);

    private static MaelstromResult Run(MaelstromOptions options) => MaelstromRun.Execute(options, null, null, CancellationToken.None);

    private static bool IsRunning(string process)
    {
        try
        {
            using var found = System.Diagnostics.Process.GetProcessById(int.Parse(process, CultureInfo.InvariantCulture));
            return !found.HasExited;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
