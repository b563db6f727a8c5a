using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The first quota of a typed state waits for <see cref="RaftNode.HasCaughtUp"/>.</summary>
public sealed class CatchingUpTests
{
    [Fact]
    public void A_restarted_node_has_caught_up_only_when_it_has_applied_what_it_missed()
    {
        World world = new(seed: 1);
        SimulatedGroup group = world.CreateGroup(
            new SimulatedGroupSettings { StateMachine = static () => new CounterMachine(), Options = new RaftOptions { MaxEntriesPerMessage = 2, MaxInflightMessages = 1 } });
        world.RunUntil(TimeSpan.FromSeconds(2));
        SimulatedNode follower = group.Nodes.First(node => node != group.Leader);
        follower.Crash();
        for (int command = 0; command < 100; command++)
        {
            group.Propose(group.Leader!.Id, CounterMachine.Add(1), static _ => { });
        }

        world.RunUntil(TimeSpan.FromSeconds(3));
        long committed = group.Leader!.Core!.CommitIndex;
        follower.Start();
        HashSet<(bool HasAll, bool HasCaughtUp)> seen = [];
        while (world.Now < TimeSpan.FromSeconds(5))
        {
            world.RunUntil(world.Now + TimeSpan.FromMicroseconds(100));
            seen.UnionWith(follower.Core is { LastApplied: > 1 } core ? [(core.LastApplied >= committed, core.HasCaughtUp)] : []);
        }

        Assert.Equal([(false, false), (true, true)], seen.Order());
    }
}
