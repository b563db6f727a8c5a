using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Simulation.Tests.Copies;

public class FailingMachineTests
{
    private static readonly RaftOptions Compacting = new() { SnapshotEntries = 5, SnapshotTrailing = 0, CompareInterval = TimeSpan.Zero };

    [Fact]
    public void A_query_that_throws_fails_on_one_node_and_a_description_that_throws_is_shown()
    {
        int asked = 0;
        TallyFaults faults = new() { Describing = TallyFaults.RunOutOfMemory, Asking = _ => throw new IOException($"query {++asked}") };
        SimulatedLab.Run(new SimulatedLabOptions { StateMachines = new StateMachineRegistry().Register("tally", () => new Tally(faults)) }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "tally", StateMachine = "tally" });
            ILabGroup group = lab.Group("tally");
            ProposalAnswer added = await group.ProposeAsync("add"u8.ToArray());

            LabException failure = await Assert.ThrowsAsync<LabException>(() => group.ReadAsync("sum"u8.ToArray()));

            Assert.Equal((LabFailure.Invalid, "the query has failed in the state machine: IOException: query 1"), (failure.Reason, failure.Message));
            Assert.All((await group.GetStatusAsync()).Nodes, static node => Assert.Equal(NodeHealth.Running, node.Health));
            LogLine line = Assert.Single(await group.ReadLogAsync(added.Leader, added.Index, 1));
            Assert.StartsWith("3 bytes that the state machine cannot describe: OutOfMemoryException", line.Command, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Words_that_throw_are_refused()
    {
        StateMachineOperation operation = StateMachineOperation.Query("sum", "The sum", static _ => throw new IOException("no words"));

        Assert.Contains("IOException: no words", Assert.Throws<LabException>(() => operation.Encode([])).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("WriteSnapshot", false)]
    [InlineData("Freeze", true)]
    [InlineData("Write", false)]
    [InlineData("Write", true)]
    public void A_snapshot_that_cannot_be_written_lets_the_log_grow_and_is_tried_again_less_and_less_often(string throwing, bool hasLogs)
    {
        TallyGroup test = new(Compacting, create: (_, faults) => throwing == "WriteSnapshot" ? new Tally(faults) : new FreezableTally(faults), hasLogs: hasLogs);
        SimulatedNode behind = test.Followers[0];
        SetFault(TallyFaults.RunOutOfMemory);
        test.Group.Crash(behind.Id);
        Send(test, 10);

        test.Group.Restart(behind.Id);
        test.Run(TimeSpan.FromSeconds(20));

        Assert.All(test.Group.Nodes, node =>
        {
            Assert.Equal((30, 1), (test.SumOf(node), node.Core!.Log.FirstIndex));
            Assert.StartsWith("its snapshot cannot be written, so its log grows: OutOfMemoryException", node.Core.SnapshotFailure, StringComparison.Ordinal);
            Assert.Equal(5, test.Trace.Count(step => step.Kind == TraceKind.SnapshotFailed && step.Node == node.Id));
        });

        SetFault(null);
        test.Until(() => test.Group.Nodes.All(static node => node is { Core: { SnapshotFailure: null, Log.FirstIndex: > 10 }, Durable.Snapshot: not null }));
        Assert.Empty(test.Group.Violations);

        void SetFault(Action? fault)
        {
            foreach (TallyFaults faults in test.AllFaults)
            {
                (faults.Freezing, faults.Writing) = throwing == "Freeze" ? (fault, null) : ((Action?)null, fault);
            }
        }
    }

    [Fact]
    public void A_snapshot_is_sent_to_a_follower_although_its_view_cannot_be_written_again()
    {
        TallyGroup test = new(Compacting, create: static (_, faults) => new FreezableTally(faults), hasLogs: true);
        SimulatedNode behind = LeaveBehind(test);
        test.FaultsOf(test.Leader).Writing = TallyFaults.RunOutOfMemory;

        test.Group.Restart(behind.Id);

        test.Until(() => test.SumOf(behind) == 33);
        Assert.Empty(test.Group.Violations);
    }

    [Fact]
    public void A_digest_that_throws_is_reported_and_is_no_difference()
    {
        TallyGroup test = new();
        SimulatedNode node = test.Followers[0];
        test.FaultsOf(node).Writing = TallyFaults.RunOutOfMemory;

        long index = test.Send().Index;

        test.Until(() => test.Leader.Core!.ComparedIndex == index);
        Assert.StartsWith("its state cannot be written for the comparison of copies: OutOfMemory", node.Core!.SnapshotFailure, StringComparison.Ordinal);
        Assert.Empty(test.Differences);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_that_cannot_read_the_snapshot_of_the_leader_keeps_its_state_and_tries_again(bool isFreezable)
    {
        TallyGroup test = new(Compacting, create: (_, faults) => isFreezable ? new FreezableTally(faults) : new Tally(faults), hasLogs: true);
        SimulatedNode behind = LeaveBehind(test);
        test.Later.Reading = static sum => _ = sum > 3 ? throw new NotSupportedException("too large") : sum;

        test.Group.Restart(behind.Id);
        test.Run(TimeSpan.FromSeconds(20));

        Assert.EndsWith("so it stays behind: NotSupportedException: too large", behind.Core!.SnapshotFailure, StringComparison.Ordinal);
        Assert.InRange(test.SumOf(behind), 0, 3);
        Assert.InRange(test.Trace.Count(static step => step.Kind == TraceKind.SnapshotFailed), 3, 6);

        test.Later.Reading = null;
        test.Until(() => test.SumOf(behind) == 33 && behind.Core!.SnapshotFailure is null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_stops_at_a_snapshot_of_a_newer_version_and_keeps_its_disk(bool isOwn)
    {
        TallyGroup test = new(Compacting);
        SimulatedNode behind = LeaveBehind(test);
        SimulatedNode node = isOwn ? test.Leader : behind;
        test.Group.Crash(node.Id);
        (long, long?) disk = (node.Durable.LastIndex, node.Durable.Snapshot?.Last.Index);
        test.Later.Reading = static sum => _ = sum > 3 ? throw new NewerVersionException("update this silo") : sum;

        test.Group.Restart(node.Id);
        test.Run(TimeSpan.FromSeconds(20));

        Assert.Equal(("update this silo", NodeStop.NewerVersion, 0), (node.Failure, node.Stop, node.Id.Incarnation));
        Assert.Equal(disk, (node.Durable.LastIndex, node.Durable.Snapshot?.Last.Index));
        Assert.Empty(test.Group.Violations);

        test.Later.Reading = null;
        test.Group.Restart(node.Id);
        test.Until(() => test.SumOf(node) == 33);
    }

    [Fact]
    public void A_command_that_throws_ends_nodes_and_not_the_world()
    {
        TallyGroup test = new();
        test.FaultsOf(test.Leader).Applying = static _ => TallyFaults.RunOutOfMemory();

        Assert.Equal(ProposalOutcome.Unknown, test.Send().Outcome);

        Assert.Contains("OutOfMemoryException", Assert.Single(test.Group.Violations).Conflict, StringComparison.Ordinal);
    }

    private static void Send(TallyGroup test, int commands)
    {
        for (int sent = 0; sent < commands; sent++)
        {
            Assert.Equal(ProposalOutcome.Applied, test.Send().Outcome);
        }
    }

    /// <summary>Crashes a follower after one command, and lets the others compact ten more.</summary>
    private static SimulatedNode LeaveBehind(TallyGroup test)
    {
        SimulatedNode behind = test.Followers[0];
        Send(test, 1);
        test.Run(TimeSpan.FromSeconds(1));
        test.Group.Crash(behind.Id);
        Send(test, 10);
        test.Run(TimeSpan.FromSeconds(1));
        return behind;
    }
}
