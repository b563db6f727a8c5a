namespace RaftOrleans.Simulation.Tests;

/// <summary>The corners of the guarantee that overload makes calls wait. The search draws what lies between them.</summary>
[Tier(Tier.Gate)]
public sealed class OverloadTests
{
    [Theory]
    [InlineData(1, 0, 20, 5_000)]
    [InlineData(1_500, 0, 20, 20_000)]
    [InlineData(1_500, 0, 100_000, 200)]
    [InlineData(1, 1_000_000, 100_000, 2_000)]
    public void More_callers_lower_no_rate_start_no_election_and_add_no_entries(int syncMilliseconds, int bytesPerSecond, int commandBytes, int callers)
    {
        Load load = new(world => OverloadWorkload.RunAsync(world, TimeSpan.FromMilliseconds(syncMilliseconds), commandBytes, [1, 16, callers]));
        ApplicationPlan plan = OverloadWorkload.Calm(ApplicationCatalog.Draw(1, load)) with { Processes = 3 };
        SearchResult result = ApplicationWorld.Execute(bytesPerSecond == 0 ? plan : plan.WithLinks(new NarrowLinks(bytesPerSecond)), bug: null);

        Assert.Empty(result.Violations);
        Assert.True(result.Committed > Math.Min(callers, 100));
    }

    /// <summary>In these runs, a batch that takes most of the window gets three quarters of the rate.</summary>
    [Theory]
    [InlineData(197)]
    [InlineData(938)]
    public void Batches_keep_the_link_to_the_leader_and_those_from_it_busy_together(long seed)
    {
        ApplicationPlan plan = ApplicationCatalog.Draw(seed, new OverloadWorkload());

        Assert.InRange(plan.Nodes.World.NarrowLinks!.BytesPerSecond, 500_000, 600_000);
        Assert.Empty(ApplicationWorld.Execute(plan, bug: null).Violations);
    }

    [Fact]
    public void A_leader_stays_through_a_write_that_takes_nine_slow_syncs()
    {
        Load load = new(static async world =>
        {
            world.Start(static () => new OverloadWorkload.Sink());
            await world.HealedAsync();
            GroupClient client = world.NewClient(world.Processes[0]);
            await client.SendAsync(new byte[1], CancellationToken.None);
            SimulatedNode leader = world.Group!.Leader!;
            long term = leader.Core!.Term;
            leader.StallDisk(9 * TimeSpan.FromSeconds(1.5));
            await client.SendAsync(new byte[1], CancellationToken.None);
            await world.DelayAsync(TimeSpan.FromSeconds(20));
            Assert.Equal((leader, term), (world.Group.Leader, leader.Core.Term));
        });

        Assert.Empty(ApplicationWorld.Execute(OverloadWorkload.Calm(ApplicationCatalog.Draw(1, load)), bug: null).Violations);
    }

    private sealed class Load(Func<ApplicationWorld, Task> run) : ApplicationWorkload
    {
        public override string Name => "load";

        public override IReadOnlyList<LibraryBug> Bugs => [];

        public override Task RunAsync(ApplicationWorld world) => run(world);
    }
}
