using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Events;

/// <summary>On a silo with many nodes, further groups keep their events to themselves.</summary>
[Tier(Tier.Gate)]
public class HeldEventsTests
{
    [Fact]
    public async Task A_group_reports_nothing_until_it_is_read_and_then_its_first_reader_gets_its_beginning()
    {
        await using RaftCluster cluster = await RaftCluster.StartAsync(1);
        await TestGroup.CrowdAsync(cluster.Lab);

        // A forced election would go into the journal, which the feed keeps.
        await cluster.Lab.CreateGroupAsync(new GroupSpecification { Name = "quiet", Options = TestGroup.Options });
        TestGroup group = TestGroup.Of(cluster.Lab, "quiet");
        await cluster.Grains.GetNode(group.Name, NodeId.Of(1)).Campaign(isForced: false);
        await group.LeaderAsync();
        await group.SetAsync("k", 1);
        NodeId leader = await group.LeaderAsync();
        GrainId feed = cluster.Grains.GetEventFeed(group.Name).GetGrainId();
        Assert.DoesNotContain(await cluster.Grains.GetGrain<IManagementGrain>(0).GetActiveGrains(feed.Type), active => active == feed);

        List<LabEvent> events = await group.Lab.EventsAsync(follow: false).ToListAsync();

        Assert.Equal("Created", events[0].Name);
        Assert.Equal(3, events.Count(static happened => happened.Name == "Started"));
        Assert.Contains(events, happened => LabEvents.IsElection(happened) && happened.Node == leader);
        Assert.All(events, happened => Assert.Equal(group.Name, happened.Group));

        await group.Lab.CrashAsync(leader);
        using CancellationTokenSource patience = new(TestGroup.Patience);
        LabEvent next = await group.Lab.EventsAsync(events[^1].Number, cancellation: patience.Token).FirstAsync(LabEvents.IsElection);
        Assert.NotEqual(leader, next.Node);
    }

    [Fact]
    public async Task Later_events_wait_until_the_feed_has_those_that_were_taken()
    {
        await using RaftCluster cluster = await RaftCluster.StartAsync(1);
        await TestGroup.CrowdAsync(cluster.Lab);
        TestGroup group = await TestGroup.CreateAsync(cluster.Lab);
        IControlGrain control = cluster.Grains.GetControl(group.Name);
        await control.TakeEvents();

        await group.SetAsync("k", 1);

        Assert.Contains((await control.TakeEvents()).Events, static happened => happened.Name == nameof(TraceKind.Committed));
    }
}
