using System.Text.Json;
using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Cases of founding that the search meets too rarely to guard them.</summary>
[Tier(Tier.Gate)]
public sealed class FoundingTests
{
    [Fact]
    public void A_disk_keeps_its_data_if_the_one_that_claimed_its_place_never_joined()
    {
        ApplicationPlan plan = ApplicationCatalog.Draw(1, new FoundingWorkload());
        plan = plan with { Workload = new AbandonedClaim(), Nodes = plan.Nodes with { Nodes = 3, FaultTime = TimeSpan.Zero } };

        Assert.Empty(ApplicationWorld.Execute(plan, bug: null).Violations);
    }

    [Theory]
    [InlineData(3_771)] // two founders that are renewed hand the leadership to each other
    [InlineData(12_283)] // a claim is abandoned after a renewal that no table knows of
    [InlineData(45_773)] // a new voter gets another address before it has entered itself in the table
    public void Seats_settle_after_rare_moves(long seed) =>
        Assert.Empty(ApplicationWorld.Execute(ApplicationCatalog.Draw(seed, new FoundingWorkload()), bug: null).Violations);

    private sealed class AbandonedClaim : ApplicationWorkload
    {
        public override string Name => "abandoned claim";

        public override IReadOnlyList<LibraryBug> Bugs => [];

        public override async Task RunAsync(ApplicationWorld world)
        {
            FounderCluster cluster = new(world);
            await cluster.Faults.RunAsync();
            await UntilAllAreMembersAsync();
            await cluster.Machines[0].Founder!.Shared.PutAsync("founder/n2", 0, JsonSerializer.SerializeToUtf8Bytes(new FounderPlace(1, cluster.NewDisk().Log)));

            // The third disk is lost, so the group has no majority without the data of the second.
            cluster.Machines[2].Disk = cluster.NewDisk();
            foreach (FounderMachine machine in cluster.Machines[1..])
            {
                cluster.Stop(machine);
                cluster.Start(machine);
            }

            await UntilAllAreMembersAsync();
            Assert.Equal([NodeId.Of(1), NodeId.Of(2), new NodeId(3, 1)], cluster.Machines.Select(static machine => machine.Founder!.Node!.Core!.Id));

            async Task UntilAllAreMembersAsync()
            {
                while (!Array.TrueForAll(cluster.Machines, cluster.Checks.IsMember))
                {
                    await world.DelayAsync(TimeSpan.FromMilliseconds(200));
                }
            }
        }
    }
}
