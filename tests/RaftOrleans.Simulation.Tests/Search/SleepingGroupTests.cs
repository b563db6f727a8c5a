using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public class SleepingGroupTests
{
    [Fact]
    public void An_idle_group_causes_no_events_and_replaces_a_leader_that_crashes()
    {
        World world = new(seed: 1);
        SimulatedGroup group = world.CreateGroup(new SimulatedGroupSettings { Options = new RaftOptions { SleepAfter = TimeSpan.FromSeconds(1) } });
        Assert.True(world.RunUntil(() => world.NextEvent is null, TimeSpan.FromSeconds(5)));
        NodeId first = group.Leader!.Id;

        group.Crash(first);

        Assert.True(world.RunUntil(() => world.NextEvent is null, TimeSpan.FromSeconds(5)));
        Assert.NotEqual(first, group.Leader!.Id);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(246_072)] // It loses its disk while its last heartbeats are under way.
    [InlineData(310_730)]
    [InlineData(566_067)]
    [InlineData(598_331)]
    [InlineData(984_544)] // Its disk gets stuck with the term of its next election.
    public void A_sleeping_group_replaces_a_leader_that_cannot_stand_for_election_again(long seed) =>
        Assert.Empty(SearchRun.Execute(new SwarmSearchOptions { Faults = FaultKinds.Sleep, DrawsFaultsToo = true }.PlanOf(seed)).Violations);

    [Fact]
    [Tier(Tier.Gate)]
    public void The_search_finds_nothing_in_groups_that_sleep_while_faults_happen()
    {
        SwarmSearchOptions search = new() { Faults = FaultKinds.Sleep, DrawsFaultsToo = true };
        int seeds = LongTests.Count(40, 300);
        HashSet<long> slept = [];
        foreach (SearchPlan plan in Enumerable.Range(1, seeds).Select(seed => search.PlanOf(seed)))
        {
            SearchObserver observer = new()
            {
                AtBegin = group => group.Stepped = (node, _) =>
                {
                    if (node is { Role: Role.Leader, IsAsleep: true } && group.World.Now < plan.FaultTime)
                    {
                        slept.Add(plan.Seed);
                    }
                },
            };
            Assert.Empty(SearchRun.Execute(plan, broken: null, observer).Violations);
        }

        Assert.InRange(slept.Count, seeds / 2, seeds);
    }
}
