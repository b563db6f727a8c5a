namespace RaftOrleans.Simulation.Tests;

/// <summary>The corners of the guarantee that overload makes calls wait. The search draws what lies between them.</summary>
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
        ApplicationPlan plan = OverloadWorkload.Calm(ApplicationPlan.Draw(1, load)) with { Processes = 3 };
        SearchResult result = ApplicationWorld.Execute(bytesPerSecond == 0 ? plan : plan.WithLinks(new NarrowLinks(bytesPerSecond)), bug: null);

        Assert.Empty(result.Violations);
        Assert.True(result.Committed > Math.Min(callers, 100));
    }

    private sealed class Load(Func<ApplicationWorld, Task> run) : ApplicationWorkload
    {
        public override string Name => "load";

        public override IReadOnlyList<LibraryBug> Bugs => [];

        public override Task RunAsync(ApplicationWorld world) => run(world);
    }
}
