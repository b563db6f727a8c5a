using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Tests.Observation;

/// <summary>
/// The observer from outside has to find what the judge of the simulated world finds, as far as it can be seen, and must accuse no group
/// that is
/// well, whatever happens to it.
/// </summary>
public sealed class SafetyWatchTests
{
    private static readonly NodeId N1 = NodeId.Of(1);
    private static readonly NodeId N2 = NodeId.Of(2);
    private static readonly NodeId N3 = NodeId.Of(3);
    private static readonly NodeId N4 = NodeId.Of(4);

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_healthy_group_is_accused_of_nothing_whatever_happens_to_it(int seed) => Run(seed, null, 5, async (lab, group) =>
    {
        SafetyWatch watch = new(group.Group);
        Random random = new(seed);
        for (int round = 0; round < 60; round++)
        {
            await DisturbAsync(group, random);
            await group.Group.ProposeAsync(KeyValueCommand.Set("x", $"{round}"), within: TimeSpan.FromMilliseconds(200));
            await lab.DelayAsync(TimeSpan.FromMilliseconds(random.Next(1, 400)));
            AssertNotViolated(await watch.ObserveAsync());
        }

        await group.Group.HealAsync();
        await StartAllAsync(group);
        await group.SetAsync("y", 1);
        await group.ConvergedAsync();
        IReadOnlyList<PropertyCheck> checks = await watch.ObserveAsync();
        AssertNotViolated(checks);
        Assert.All(checks, check => Assert.True(check.State == CheckState.Holds, $"{check}"));
    });

    [Fact]
    public void Looking_again_counts_no_entry_twice() => Run(1, null, 3, async (lab, group) =>
    {
        SafetyWatch watch = new(group.Group);
        await group.SetAsync("x", 1);
        await group.ConvergedAsync();
        IReadOnlyList<PropertyCheck> first = await watch.ObserveAsync();

        IReadOnlyList<PropertyCheck> second = await watch.ObserveAsync();

        Assert.StartsWith("2 applied entries were", second.Single(IsOfApplied).Basis, StringComparison.Ordinal);
        Assert.Equal(first.Where(IsNotSampled), second.Where(IsNotSampled));

        static bool IsOfApplied(PropertyCheck check) => check.Property == SafetyProperty.StateMachineSafety;

        static bool IsNotSampled(PropertyCheck check) => check.Property != SafetyProperty.Monotonicity;
    });

    /// <summary>Without CheckQuorum the second leader stays, so each look sees two leaders that have entries to be judged by.</summary>
    [Fact]
    public void Two_leaders_in_a_split_count_once_each_however_often_they_are_seen() => SimulatedLab.Run(new(), async lab =>
    {
        RaftOptions plain = new() { CheckQuorum = false, LeaderStickiness = false };
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Options = plain });
        ILabGroup group = lab.Group("default");
        SafetyWatch watch = new(group);
        await lab.DelayAsync(TimeSpan.FromSeconds(2));
        await watch.ObserveAsync();
        NodeId second = (await group.GetStatusAsync()).Nodes.First(static node => node.Role == Role.Follower).Id;
        await group.TransferLeadershipAsync(second);
        await group.PartitionAsync([[second]]);
        await lab.DelayAsync(TimeSpan.FromSeconds(2));
        Assert.Equal(2, (await group.GetStatusAsync()).Nodes.Count(static node => node.Role == Role.Leader));

        for (int look = 0; look < 3; look++)
        {
            PropertyCheck check = (await watch.ObserveAsync()).Single(static one => one.Property == SafetyProperty.LeaderCompleteness);
            Assert.StartsWith("2 leaders had", check.Basis, StringComparison.Ordinal);
        }
    });

    [Fact]
    public void Before_anything_was_seen_nothing_is_green() => Run(1, null, 3, async (lab, group) =>
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "young" });
        IReadOnlyList<PropertyCheck> checks = await new SafetyWatch(lab.Group("young")).ObserveAsync();
        Assert.Equal(7, checks.Count);
        Assert.All(checks, check => Assert.True(check.State == CheckState.Unsure, $"{check}"));
    });

    [Fact]
    public void A_group_that_was_made_anew_is_not_held_against_the_one_before() => Run(1, null, 3, async (lab, group) =>
    {
        SafetyWatch watch = new(group.Group);
        await group.Group.TransferLeadershipAsync(N1);
        await group.Group.TransferLeadershipAsync(N2);
        for (int i = 0; i < 100; i++)
        {
            await group.Group.HealAsync();
        }

        AssertNotViolated(await watch.ObserveAsync());
        await lab.DeleteGroupAsync("g");
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g" });
        await group.Group.TransferLeadershipAsync(N3);

        AssertNotViolated(await watch.ObserveAsync());
    });

    [Fact]
    public void Two_halves_that_both_decide_are_seen_from_outside() => Run(1, "quorum-too-small", 4, async (lab, group) =>
    {
        SafetyWatch watch = new(group.Group);
        await group.Group.PartitionAsync([[N1, N2], [N3, N4]]);
        await group.WaitAsync("a leader on both sides", status =>
            HasLeader(status, N1, N2) && HasLeader(status, N3, N4));
        foreach (NodeStatus leader in (await group.Group.GetStatusAsync()).Nodes.Where(node => node.Role == Role.Leader))
        {
            await group.Group.ProposeAsync(KeyValueCommand.Set("x", $"{leader.Id.Number}"), leader.Id);
        }

        await lab.DelayAsync(TimeSpan.FromSeconds(1));
        IReadOnlyList<PropertyCheck> checks = await watch.ObserveAsync();
        PropertyCheck committed = checks.Single(check => check.Property == SafetyProperty.CommittedOnQuorum);
        Assert.True(committed.State == CheckState.Violated, string.Join('\n', checks));
        Assert.Contains("considers committed", committed.Violation!.Fact, StringComparison.Ordinal);
        Assert.Equal(CheckState.Violated, checks.Single(check => check.Property == SafetyProperty.StateMachineSafety).State);

        // And the judge that sees everything agrees.
        IReadOnlyList<PropertyCheck> exact = await watch.LookAsync();
        Assert.True(watch.IsExact);
        Assert.Equal(CheckState.Violated, exact.Single(check => check.Property == SafetyProperty.CommittedOnQuorum).State);
        Assert.Equal(CheckState.Holds, exact.Single(check => check.Property == SafetyProperty.SnapshotWithinApplied).State);
    });

    private static bool HasLeader(GroupStatus status, params NodeId[] side) =>
        side.Any(id => status.Node(id) is { Role: Role.Leader, CommitIndex: > 0 });

    private static void AssertNotViolated(IReadOnlyList<PropertyCheck> checks) =>
        Assert.All(checks, check => Assert.True(check.State != CheckState.Violated, $"{check}"));

    private static void Run(int seed, string? brokenRule, int nodes, Func<SimulatedLab, GroupUnderTest, Task> test) =>
        SimulatedLab.Run(new SimulatedLabOptions { Seed = seed }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "g", Nodes = nodes, BrokenRule = brokenRule });
            GroupUnderTest group = new(lab, lab.Group("g"));
            await group.LeaderAsync();
            await test(lab, group);
        });

    private static async Task DisturbAsync(GroupUnderTest group, Random random)
    {
        GroupStatus status = await group.Group.GetStatusAsync();
        NodeStatus node = status.Nodes[random.Next(status.Nodes.Count)];
        switch (random.Next(7))
        {
            case 0 when node.Health == NodeHealth.Running && status.Nodes.Count(other => other.Health == NodeHealth.Running) > 3:
                await group.Group.CrashAsync(node.Id);
                break;
            case 1:
                await group.Group.RestartAsync(node.Id);
                break;
            case 2:
                await group.Group.PartitionAsync(PartitionShape.Minority);
                break;
            case 3 when node.Health == NodeHealth.Running:
                await group.Group.CampaignAsync(node.Id, forced: true);
                break;
            case 4 when node.Health == NodeHealth.Running:
                await group.Group.TakeSnapshotAsync(node.Id);
                break;
            case 5:
                await group.Group.HealAsync();
                break;
            default:
                await StartAllAsync(group);
                break;
        }
    }

    private static async Task StartAllAsync(GroupUnderTest group)
    {
        foreach (NodeStatus node in (await group.Group.GetStatusAsync()).Nodes.Where(node => node.Health == NodeHealth.Crashed))
        {
            await group.Group.RestartAsync(node.Id);
        }
    }
}
