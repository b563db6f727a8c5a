using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Simulation.Tests.Copies;

[Tier(Tier.Gate)]
public class ComparedCopiesTests
{
    private static readonly TimeSpan Seconds = TimeSpan.FromSeconds(12);

    [Theory]
    [InlineData(false, false, 0)]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    [InlineData(true, true, 2 << 20)] // The host hashes the frozen state while the group falls asleep.
    public void A_node_in_the_minority_is_replaced(bool leads, bool sleeps, int padding)
    {
        TallyGroup test = new(sleeps ? TallyGroup.Sleepy : null, create: static (_, faults) => new FreezableTally(faults), hasLogs: true, padding: padding);
        SimulatedNode wrong = leads ? test.Leader : test.Followers[0];
        NodeId name = wrong.Id;
        test.FaultsOf(wrong).Drift = 1;

        long index = test.Send().Index;

        test.UntilReplaced(wrong);
        Assert.StartsWith($"the copy of {name} differs from the majority after entry {index}; it is replaced", Assert.Single(test.Differences), StringComparison.Ordinal);
        Assert.All(test.Group.Nodes, node => Assert.Equal(3, test.SumOf(node)));
        test.Until(() => test.Group.Nodes.All(static node => node.Core is { CopyDifference: null }));
        Assert.Empty(test.Group.Violations);
    }

    [Fact]
    public void Two_of_five_are_both_replaced()
    {
        TallyGroup test = new(nodes: 5);
        SimulatedNode[] wrong = test.Followers[..2];
        (test.FaultsOf(wrong[0]).Drift, test.FaultsOf(wrong[1]).Drift) = (1, 2);

        test.Send();

        Array.ForEach(wrong, test.UntilReplaced);
        Assert.All(test.Group.Nodes, node => Assert.Equal(3, test.SumOf(node)));
    }

    [Fact]
    public void A_difference_that_comes_back_is_reported_and_stops_no_node_also_under_another_leader()
    {
        TallyGroup test = new();
        SimulatedNode wrong = test.Followers[0];
        test.FaultsOf(wrong).Drift = test.Later.Drift = 1;
        test.Send();
        test.Until(() => wrong.Id.Incarnation == 1);

        test.Group.StepDown(test.Leader.Id);
        test.Run(Seconds);

        Assert.Equal((1, ProcessState.Running), (wrong.Id.Incarnation, wrong.Process));
        Assert.All(test.Group.Nodes, node => Assert.Contains("the difference has come back", node.Core!.CopyDifference, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_a_majority_the_group_continues_and_reports_unless_it_is_set_to_stop(bool stops)
    {
        TallyGroup test = new(new RaftOptions { StopWhenCopiesDiffer = stops });
        (test.FaultsOf(test.Followers[0]).Drift, test.FaultsOf(test.Followers[1]).Drift) = (1, 2);

        long index = test.Send().Index;
        test.Run(Seconds);

        Assert.StartsWith($"the copies of n1, n2, n3 differ after entry {index}, and no majority agrees", Assert.Single(test.Differences), StringComparison.Ordinal);
        Assert.All(test.Group.Nodes, node => Assert.Equal((0, stops), (node.Id.Incarnation, node.Process == ProcessState.Crashed)));
    }

    [Fact]
    public void A_node_that_the_majority_needs_runs_until_the_others_are_back()
    {
        TallyGroup test = new();
        (SimulatedNode wrong, SimulatedNode away) = (test.Followers[0], test.Followers[1]);
        test.Group.Pause(away.Id);
        test.FaultsOf(wrong).Drift = 1;
        test.Send();
        test.Run(Seconds);

        Assert.NotNull(test.Leader.Core!.CopyDifference);
        Assert.Equal(ProposalOutcome.Applied, test.Send().Outcome);

        test.Group.Resume(away.Id);
        test.UntilReplaced(wrong);
    }

    [Fact]
    public void A_stopped_node_starts_again_with_its_disk_if_another_is_lost_before_it_is_replaced()
    {
        TallyGroup test = new();
        (SimulatedNode wrong, SimulatedNode lost) = (test.Followers[0], test.Followers[1]);
        test.FaultsOf(wrong).Drift = 1;
        test.Send();
        test.Until(() => wrong.Process == ProcessState.Crashed);

        test.Group.Crash(lost.Id);
        test.Run(Seconds);

        Assert.Equal(ProposalOutcome.Applied, test.Send().Outcome);
        Assert.Equal(0, wrong.Id.Incarnation);
    }

    [Fact]
    public void A_difference_has_not_come_back_while_its_node_was_never_replaced()
    {
        TallyGroup test = new();
        (SimulatedNode wrong, SimulatedNode away) = (test.Followers[0], test.Followers[1]);
        test.FaultsOf(wrong).Drift = test.Later.Drift = 1;
        test.Send();
        test.Until(() => wrong.Process == ProcessState.Crashed);

        test.Group.Pause(away.Id);
        test.Send();
        test.Until(() => test.Differences.Any(static difference => difference.Contains("no majority agrees", StringComparison.Ordinal)));
        test.Group.Resume(away.Id);
        test.Send();

        test.Until(() => wrong.Id.Incarnation == 1);
    }

    [Fact]
    public void Restarts_and_snapshots_at_different_entries_raise_no_alarm()
    {
        TallyGroup test = new(new RaftOptions { CompareInterval = TimeSpan.FromMilliseconds(100), SnapshotTrailing = 0 });
        for (int round = 0; round < 12; round++)
        {
            SimulatedNode node = test.Group.Nodes[round % 3];
            test.Send();
            test.Group.TakeSnapshot(test.Group.Nodes[(round + 1) % 3].Id);
            test.Group.Crash(node.Id);
            test.Send();
            test.Group.TakeSnapshot(test.Leader.Id);
            test.Group.Restart(node.Id);
            long last = test.Send().Index;
            test.Until(() => test.Group.Leader?.Core!.ComparedIndex >= last);
        }

        Assert.Contains(test.Trace, static step => step.Kind == TraceKind.SnapshotInstalled);
        Assert.Empty(test.Differences);
    }

    [Fact]
    public void Another_version_of_a_state_machine_may_write_other_snapshots()
    {
        TallyGroup test = new(create: static (start, faults) => start == 1 ? new NextTally(faults) : new Tally(faults));

        long index = test.Send().Index;

        test.Until(() => test.Leader.Core!.ComparedIndex == index);
        Assert.Empty(test.Differences);
    }

    [Fact]
    public void A_part_that_only_some_versions_have_is_no_difference_and_a_common_one_is_named()
    {
        TallyGroup test = new(create: static (start, faults) => start == 1 ? new NextTallyInParts(faults) : new TallyInParts(faults));
        long index = test.Send().Index;
        test.Until(() => test.Leader.Core!.ComparedIndex == index);
        Assert.Empty(test.Differences);

        test.FaultsOf(test.Group.Nodes[0]).Drift = 1;
        test.Send();

        test.Until(() => test.Differences.Any());
        Assert.StartsWith("the copy of n1 differs from the majority in 'Sum'", test.Differences.First(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_snapshot_that_loses_something_is_found_in_a_sleeping_group_without_a_command()
    {
        TallyGroup test = new(TallyGroup.Sleepy, create: static (start, faults) => start == 4 ? new ForgetfulTally(faults) : new TallyInParts(faults));
        SimulatedNode restarted = test.Followers[0];
        test.Send();
        test.Until(() => test.World.NextEvent is null);
        test.Group.TakeSnapshot(restarted.Id);
        test.Until(() => test.World.NextEvent is null);

        test.Group.Restart(restarted.Id);

        test.UntilReplaced(restarted);
    }

    [Fact]
    public void A_large_state_is_hashed_at_a_bounded_rate_and_not_at_all_while_its_group_sleeps()
    {
        const int megabytes = 2;
        int written = 0;
        TallyGroup test = new(TallyGroup.Sleepy, padding: megabytes << 20);
        test.FaultsOf(test.Leader).Writing = () => written++;
        long last = 0;
        for (int second = 0; second < 60; second++)
        {
            last = test.Send().Index;
            test.Run(TimeSpan.FromSeconds(1));
        }

        // The group wakes once more for the last command, and then causes no events.
        test.Until(() => test.World.NextEvent is null);
        Assert.Equal(last, test.Leader.Core!.ComparedIndex);
        Assert.InRange(written * megabytes, 10, 20);
    }

    [Theory]
    [InlineData(141, 0xf6e77dc4684e5cb8)] // A node installs a snapshot that ends at the entry whose digest it owes.
    [InlineData(1399, 0x8fd249cd79c51eeb)]
    public void Copies_that_agree_leave_a_run_as_it_was_in_versions_that_did_not_compare(long seed, ulong hash)
    {
        SearchPlan plan = new SwarmSearchOptions { Faults = FaultKinds.Sleep, DrawsFaultsToo = true }.PlanOf(seed);

        Assert.Equal(hash, SearchRun.Execute(plan with { World = plan.World with { Revision = 0 } }).EventHash);
    }

    [Fact]
    public void An_interval_of_zero_switches_the_comparison_off()
    {
        TallyGroup test = new(new RaftOptions { CompareInterval = TimeSpan.Zero });
        test.FaultsOf(test.Followers[0]).Drift = 1;

        test.Send();
        test.Run(Seconds);

        Assert.Empty(test.Differences);
    }

    private sealed class NextTally(TallyFaults faults) : Tally(faults)
    {
        public override void WriteSnapshot(Stream output)
        {
            base.WriteSnapshot(output);
            output.WriteByte(2);
        }
    }

    private class TallyInParts(TallyFaults faults) : Tally(faults), IComparableStateMachine
    {
        public virtual void WriteParts(Func<string, Stream> part)
        {
            part("Name").WriteByte(1);
            WriteSnapshot(part("Sum"));
        }
    }

    private sealed class NextTallyInParts(TallyFaults faults) : TallyInParts(faults)
    {
        public override void WriteParts(Func<string, Stream> part)
        {
            part("Notes").WriteByte(0);
            WriteSnapshot(part("Sum"));
        }
    }

    private sealed class ForgetfulTally(TallyFaults faults) : TallyInParts(faults), IStateMachine
    {
        void IStateMachine.ReadSnapshot(Stream input) => Sum = 0;
    }
}
