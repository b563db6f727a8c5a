using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Storage;
using RaftOrleans.Verification;

namespace RaftOrleans.Silo.Tests;

/// <summary>The examples in the readmes of the packages (docs/packages), as they stand there.</summary>
[Tier(Tier.Gate)]
public sealed class PackageReadmeTests
{
    [Fact]
    public void Consensus_a_node_of_its_own_commits_a_command()
    {
        NodeId n1 = NodeId.Of(1);
        RaftNode node = new(n1, Membership.Of(n1), RaftOptions.Default, PersistentState.Empty, new KeyValueStore(), seed: 1, now: TimeSpan.Zero);
        List<ProposalAnswer> answers = [];

        node.Campaign(isForced: true, now: TimeSpan.Zero);
        Work();
        node.Propose(1, KeyValueCommand.Set("x", "42"), now: TimeSpan.Zero);
        Work();

        // A host sends output.Messages to the other nodes, and stores output.Write on a disk before it reports it as completed.
        void Work()
        {
            NodeOutput output = new();
            for (node.Collect(output); output.Write is { } write; node.Collect(output))
            {
                node.StorageCompleted(write.Ticket, now: TimeSpan.Zero);
            }

            answers.AddRange(output.Proposals.Select(proposal => proposal.Answer));
        }

        Assert.Equal(ProposalOutcome.Applied, Assert.Single(answers).Outcome);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Storage_a_node_finds_again_what_it_wrote()
    {
        string directory = Directory.CreateTempSubdirectory("package-test-").FullName;
        StorageWrite vote = new(ticket: 1, new HardState(3, NodeId.Of(1)), truncateFrom: 0, entries: []);

        Assert.Equal(0, (await WriteAsync(directory, vote)).HardState.Term);
        Assert.Equal(3, (await WriteAsync(directory, vote)).HardState.Term);
        Directory.Delete(directory, recursive: true);
    }

    private static async Task<PersistentState> WriteAsync(string directory, StorageWrite write)
    {
        using WriteAheadLog log = WriteAheadLog.Open(directory);
        FileNodeStorage disk = new(log, "orders/n1");
        PersistentState state = await disk.OpenAsync();     // a RaftNode starts with it

        StorageBatch batch = new();
        batch.Add(write);                                   // the output of the node
        await disk.WriteAsync(batch);                       // from now on it survives a crash
        return state;
    }

    [Fact]
    public void Verification_a_stale_read_is_found()
    {
        OperationHistory history = new(
        [
            new() { Client = 1, Function = OperationFunction.Write, Key = "x", Value = "1", Call = 0, Return = 10, Outcome = OperationOutcome.Ok },
            new() { Client = 2, Function = OperationFunction.Read, Key = "x", Output = null, Call = 20, Return = 30, Outcome = OperationOutcome.Ok },
        ]);
        LinearizabilityResult result = LinearizabilityChecker.Check(history);

        Assert.Equal(LinearizabilityVerdict.NotLinearizable, result.Verdict);
    }

    [Fact]
    public void Simulation_a_value_survives_the_crash_of_the_leader()
    {
        string? value = null;
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 7 }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "orders" });
            value = await PayAsync(lab, "1042");
        });

        Assert.Equal("\"paid\"", value);
    }

    /// <summary>Works in both worlds.</summary>
    private static async Task<string?> PayAsync(ILab lab, string order)
    {
        KeyValueClient orders = new(lab, lab.Group("orders"));
        await orders.SetAsync(order, "\"paid\"");
        GroupStatus status = await lab.Group("orders").GetStatusAsync();
        await lab.Group("orders").CrashAsync(status.Leader);
        return (await orders.GetAsync(order)).Value;
    }
}
