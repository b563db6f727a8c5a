using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

[Tier(Tier.Gate)]
public sealed class StoppingClientTests
{
    [Fact]
    public void A_process_that_stops_is_served_as_long_as_its_group_answers_and_gives_up_until_it_is_resumed()
    {
        Stopping workload = new();

        Assert.Empty(ApplicationWorld.Execute(ApplicationCatalog.Draw(1, workload), bug: null).Violations);
        Assert.InRange(workload.GaveUpAfter, TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(3.2));
    }

    private sealed class Stopping : ApplicationWorkload
    {
        public override string Name => "stopping";

        public override IReadOnlyList<LibraryBug> Bugs => [];

        public TimeSpan GaveUpAfter { get; private set; }

        public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) => new OverloadWorkload().Adapt(plan, random);

        public override async Task RunAsync(ApplicationWorld world)
        {
            world.Start(static () => new DocumentStore());
            await world.HealedAsync();
            DocumentClient documents = new(world.NewClient(world.Processes[0]));
            documents.Client.StopWhenSilent(TimeSpan.FromSeconds(3), "has gone");
            for (int i = 0; i < 3; i++)
            {
                await world.DelayAsync(TimeSpan.FromSeconds(4));
                Assert.True((await documents.PutAsync("state", DocumentCommand.AnyVersion, default)).IsDone);
            }

            world.Processes[0].Loss = 1;
            TimeSpan cut = world.Now;
            TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(() => documents.PutAsync("state", DocumentCommand.AnyVersion, default));
            Assert.Contains("has gone", late.Message, StringComparison.Ordinal);
            GaveUpAfter = world.Now - cut;

            world.Processes[0].Loss = 0;
            documents.Client.StopWhenSilent(TimeSpan.FromSeconds(3), "has gone");
            Assert.True((await documents.PutAsync("state", DocumentCommand.AnyVersion, default)).IsDone);
        }
    }
}
