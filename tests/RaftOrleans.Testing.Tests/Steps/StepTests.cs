using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Collection(nameof(SharedCluster))]
[Tier(Tier.Gate)]
public sealed class StepTests(SharedCluster shared)
{
    [Fact]
    public async Task A_write_takes_two_messages_and_one_sync_of_the_groups_time()
    {
        (RaftTestGroup group, NodeStatus leader) = await ElectAsync();
        TimeSpan start = (await group.GetStatusAsync()).Time;

        await group.Steps.UntilAnsweredAsync(group.SetOnAsync(leader, "x", 1));

        Assert.Equal(TimeSpan.FromMilliseconds(2.5), (await group.GetStatusAsync()).Time - start);
    }

    [Fact]
    public async Task The_seed_alone_decides_when_the_first_leader_is_elected()
    {
        TimeSpan[] times = await Task.WhenAll(ElectionAsync(5), ElectionAsync(5), ElectionAsync(6));

        Assert.Equal(times[0], times[1]);
        Assert.NotEqual(times[0], times[2]);

        async Task<TimeSpan> ElectionAsync(long seed)
        {
            RaftTestGroup group = await shared.Cluster.CreateHeldGroupAsync(seed: seed);
            TimeSpan start = (await group.GetStatusAsync()).Time;
            return (await group.Steps.UntilAsync(static status => !status.Leader.IsNone)).Time - start;
        }
    }

    [Fact]
    public async Task A_wait_that_fails_names_its_condition_or_the_hold()
    {
        (RaftTestGroup group, NodeStatus leader) = await ElectAsync();
        (group.Steps.Limit, group.Timeout) = (TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(100));

        Assert.Contains("status.Leader.IsNone", await FailureAsync(() => group.Steps.UntilAsync(static status => status.Leader.IsNone)));
        Assert.Contains("group is held", await FailureAsync(() => group.SetOnAsync(leader, "x", 1)));
        Assert.Contains("group is held", await FailureAsync(() => group.SetAsync("x", 1)));

        static async Task<string> FailureAsync(Func<Task> wait) => (await Assert.ThrowsAsync<TimeoutException>(wait)).Message;
    }

    [Fact]
    public async Task A_resumed_group_finishes_what_was_pending_and_is_no_longer_judged()
    {
        (RaftTestGroup group, NodeStatus leader) = await ElectAsync();
        Task<ProposalAnswer> write = group.SetOnAsync(leader, "x", 1);
        await group.Steps.UntilPendingAsync(static step => step.Type == MessageTypes.Entries);
        Assert.Empty(await group.Steps.GetViolationsAsync());

        await group.Steps.ResumeAsync();

        Assert.Equal(ProposalOutcome.Applied, (await write).Outcome);
        await Assert.ThrowsAsync<InvalidOperationException>(group.Steps.GetViolationsAsync);
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("up-to-date-by-index", 1)]
    public async Task Only_a_planted_bug_elects_a_long_old_log(string? bug, int leaders)
    {
        RaftTestGroup group = await shared.Cluster.CreateHeldGroupAsync(logs: [[1, 1, 1], [1, 2], [1, 2]], bug: bug);

        await group.Control.CampaignAsync((await group.GetStatusAsync()).Nodes[0]);

        Assert.Equal(leaders, (await group.Steps.ForAsync(TimeSpan.FromMilliseconds(10))).Nodes.Count(node => node.Role == Role.Leader));
    }

    [Fact]
    public async Task A_violation_has_the_groups_own_time_and_shows_its_events_and_logs()
    {
        RaftTestGroup group = await shared.Cluster.CreateHeldGroupAsync(logs: [[1, 1], [1], [1]], bug: "quorum-too-small");
        await group.Control.CampaignAsync((await group.GetStatusAsync()).Nodes[0]);
        await group.Steps.ForAsync(TimeSpan.FromMilliseconds(10));

        string told = $"{(await group.Steps.GetViolationsAsync())[0]}";

        Assert.Matches(@"^CommittedOnQuorum at 0\.00\d s: .*entry \d of term \d", told);
        Assert.Matches(@"(?s) 0\.00\d s  n1 is the leader in term 2.*n1  leader +term 2   1  1  2\]", told);
    }

    [Fact]
    public async Task A_wait_that_fails_lists_the_delayed_messages()
    {
        (RaftTestGroup group, _) = await ElectAsync();
        PendingStep delayed = await group.Steps.DelayAsync(await group.Steps.UntilPendingAsync(static step => step.Message is not null));
        group.Steps.Limit = TimeSpan.FromMilliseconds(1);

        TimeoutException failure = await Assert.ThrowsAsync<TimeoutException>(() => group.Steps.UntilAsync(static _ => false));

        Assert.Contains($"has delayed:\n  {delayed.What}", failure.Message, StringComparison.Ordinal);
        Assert.Matches(@" at 360\d\.\d+ s ", $"{delayed}");
    }

    [Fact]
    public async Task Impossible_logs_and_unknown_bugs_are_refused()
    {
        await Assert.ThrowsAsync<LabException>(() => shared.Cluster.CreateHeldGroupAsync(logs: [[2, 1]]));
        await Assert.ThrowsAsync<LabException>(() => shared.Cluster.CreateHeldGroupAsync(logs: [[1, 3], [2, 3]]));
        await Assert.ThrowsAsync<LabException>(() => shared.Cluster.CreateHeldGroupAsync(bug: "none"));
    }

    [Fact]
    public async Task An_event_of_another_group_is_refused()
    {
        (RaftTestGroup one, RaftTestGroup other) = ((await ElectAsync()).Group, (await ElectAsync()).Group);
        PendingStep heartbeat = await one.Steps.UntilPendingAsync(static step => step.Type == MessageTypes.Heartbeat);

        await Assert.ThrowsAsync<ArgumentException>(() => other.Steps.DropAsync(heartbeat));
        await one.Steps.DropAsync(heartbeat);
    }

    [Fact]
    public async Task A_hold_ends_with_the_silo_of_its_control()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync();
        await cluster.SetAsync("x", 1);
        await cluster.Steps.HoldAsync();
        await cluster.Host.StartAdditionalSiloAsync();

        await cluster.KillSiloAsync((await cluster.GetStatusAsync()).Nodes[0]);

        Assert.Equal(1, await cluster.GetAsync<int>("x"));
        Assert.False((await cluster.GetStatusAsync()).IsHeld);
    }

    private async Task<(RaftTestGroup Group, NodeStatus Leader)> ElectAsync()
    {
        RaftTestGroup group = await shared.Cluster.CreateHeldGroupAsync(
            options: raft => raft with { ElectionTimeoutMin = TimeSpan.FromMinutes(1), ElectionTimeoutMax = TimeSpan.FromMinutes(2) });
        await group.Control.CampaignAsync((await group.GetStatusAsync()).Nodes[0]);
        return (group, (await group.Steps.ForAsync(TimeSpan.FromMilliseconds(20))).Nodes[0]);
    }
}
