using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests.Applications;

public sealed class IdleLeaseTests
{
    private const int Leases = 20;
    private const int Silos = 3;

    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1.5);

    [Fact]
    public void An_idle_silo_writes_once_in_a_lease_and_keeps_it() => Run(static async (world, cluster) =>
    {
        long before = world.Group!.CommittedIndex;
        await world.DelayAsync(Lease * Leases);

        Assert.InRange(world.Group.CommittedIndex - before, Silos * Leases * 5 / 6, Silos * (Leases + 1));
        Assert.Equal(0, cluster.Losses);
    });

    [Fact]
    public void A_renewal_follows_a_registration_within_a_fifth_of_the_lease() => Run(static async (world, cluster) =>
    {
        SimulatedSilo silo = cluster.Running[0];
        for (int grain = 0; grain < Leases; grain++)
        {
            await world.DelayAsync(Lease * 0.9);
            await silo.CallAsync($"{grain}", TimeSpan.Zero);
            long registered = (await silo.Directory.Entries.FindAsync($"{LeasedDirectory.Prefix}{grain}")).Version;
            await world.DelayAsync(Lease / 4);

            Assert.InRange(registered, 1, (await silo.Directory.Entries.FindAsync(LeaseRecord.Prefix + silo.Self)).Version);
        }
    });

    private static void Run(Func<ApplicationWorld, SimulatedCluster, Task> script) =>
        Assert.Empty(ApplicationWorld.Execute(ApplicationCatalog.Draw(seed: 1, new Script(script)), bug: null).Violations);

    private sealed class Script(Func<ApplicationWorld, SimulatedCluster, Task> script) : ApplicationWorkload
    {
        public override string Name => "script";

        public override IReadOnlyList<LibraryBug> Bugs => [];

        public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) =>
            OverloadWorkload.Calm(plan) with { Processes = Silos };

        public override async Task RunAsync(ApplicationWorld world)
        {
            world.Start(static () => new DocumentStore());
            SimulatedCluster cluster = new(world, Lease);
            world.Processes.ToList().ForEach(process => cluster.Start(process, process.Number));
            await world.DelayAsync(Lease * 3);
            await script(world, cluster);
        }
    }
}
