using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Nodes;

[Collection(nameof(SiloWithManualTime))]
public class GrainTimerTests(SiloWithManualTime silo)
{
    private static readonly RaftOptions Options = SiloWithManualTime.Options;

    [Fact]
    public async Task An_election_begins_when_the_clock_of_the_grains_reaches_the_timeout_and_not_before()
    {
        await using SiloWithManualTime.Group group = await silo.CreateAsync(Options);

        silo.Time.Advance(Options.ElectionTimeoutMin - TimeSpan.FromMilliseconds(1));
        Assert.All(await group.StatusAsync(), static node => Assert.Equal((0, Role.Follower), (node.Term, node.Role)));

        int ticks = group.Ticks;
        await group.UntilAsync(static nodes => nodes.Any(static node => node.Role == Role.Leader), TimeSpan.FromMilliseconds(500));
        Assert.True(group.Ticks > ticks, "no grain timer has ticked");
    }

    [Fact]
    public async Task Writes_cause_no_ticks_and_heartbeats_do()
    {
        await using SiloWithManualTime.Group group = await silo.CreateAsync(Options);
        await group.ElectAsync();

        for (int i = 0; i < 20; i++)
        {
            Assert.Equal(ProposalOutcome.Applied, (await group[1].Propose(new ProposalBatch([KeyValueCommand.Set("k", "1")]))).Replies[0].Outcome);
            silo.Time.Advance(TimeSpan.Zero);
        }

        Assert.Equal(0, group.Ticks);
        await group.SeeHeartbeatsAsync();
        Assert.InRange(group.Ticks, 2, int.MaxValue);
    }

    [Fact]
    public async Task A_sleeping_group_stops_its_grain_timers()
    {
        await using SiloWithManualTime.Group group = await silo.CreateAsync(Options with { SleepAfter = Options.HeartbeatInterval });
        await group.ElectAsync();
        await group.UntilAsync(static nodes => nodes.All(static node => node.IsAsleep), Options.HeartbeatInterval);
        int ticks = group.Ticks;

        int looks = 0;
        NodeStatus[] nodes = await group.UntilAsync(_ => ++looks == 50, Options.ElectionTimeoutMax);

        // The timers that were set before may elapse, and the last events are reported.
        Assert.InRange(group.Ticks - ticks, 0, 12);
        Assert.All(nodes, static node => Assert.Equal((1, true), (node.Term, node.IsAsleep)));
    }

    [Fact]
    public async Task A_leader_whose_tick_was_rejected_sets_its_timer_again_at_its_next_input()
    {
        await using SiloWithManualTime.Group group = await silo.CreateAsync(Options);
        await group.ElectAsync();
        silo.RejectsTicks = true;
        try
        {
            await group.UntilAsync(_ => group.Ticks >= 3, Options.HeartbeatInterval);
        }
        finally
        {
            silo.RejectsTicks = false;
        }

        silo.Time.Advance(TimeSpan.FromSeconds(2));
        await group[1].Propose(new ProposalBatch([KeyValueCommand.Set("k", "1")]));

        await group.SeeHeartbeatsAsync();
    }
}
