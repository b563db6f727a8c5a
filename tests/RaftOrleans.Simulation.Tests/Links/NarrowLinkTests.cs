using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Groups behind links of 24 Mbit/s.</summary>
public class NarrowLinkTests
{
    private const int Rate = 3_000_000;
    private const int Megabyte = 1 << 20;

    private readonly World _world = new(seed: 1, WorldOptions.Default with { NarrowLinks = new NarrowLinks(Rate) });

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(1, 16 * Megabyte)]
    [InlineData(48, 100_000)]
    public void Bulk_data_uses_the_link_once_and_starts_no_election(int commands, int bytes)
    {
        SimulatedGroup group = Create(HostDuties.Standard);
        (SimulatedNode leader, long term, TimeSpan start) = (group.Leader!, group.Leader!.Core!.Term, _world.Now);

        Assert.Equal(commands, Write(group, commands, bytes));
        Assert.All(group.Nodes, node => Assert.Equal(term, node.Core!.Term));
        Assert.InRange((_world.Now - start).TotalSeconds * Rate / commands / bytes, 1, 1.1);
        Assert.All(
            group.Nodes.Where(node => node != leader),
            node => Assert.InRange(_world.WireBetween(leader.Id, node.Id)!.CarriedBytes, 0, 1.1 * commands * bytes));
    }

    [Fact]
    public void Without_flow_control_a_large_command_costs_the_leadership()
    {
        SimulatedGroup group = Create(new FillsLinks());
        long term = group.Leader!.Core!.Term;
        group.Propose(group.Leader.Id, new byte[4 * Megabyte], static _ => { });
        Assert.True(_world.RunUntil(() => group.Leader?.Core!.Term > term, TimeSpan.FromSeconds(10)));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_follower_gets_a_snapshot_once_and_starts_no_election()
    {
        SimulatedGroup group = Create(HostDuties.Standard);
        (SimulatedNode leader, long term) = (group.Leader!, group.Leader!.Core!.Term);
        SimulatedNode behind = group.Nodes.First(node => node != leader);
        group.Crash(behind.Id);
        Write(group, commands: 40, bytes: 100_000);
        group.TakeSnapshot(leader.Id);
        _world.RunUntil(_world.Now + TimeSpan.FromSeconds(1));

        long before = _world.WireBetween(leader.Id, behind.Id)!.CarriedBytes;
        group.Restart(behind.Id);
        Assert.True(_world.RunUntil(() => behind.Core!.Snapshot is not null, TimeSpan.FromSeconds(2)));
        Assert.InRange((_world.WireBetween(leader.Id, behind.Id)!.CarriedBytes - before) / (double)leader.Core!.Snapshot!.Length, 0.9, 1.1);
        Assert.All(group.Nodes, node => Assert.Equal(term, node.Core!.Term));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_search_finds_no_violation_behind_narrow_links()
    {
        SwarmSearchOptions search = new();
        foreach (int seed in Enumerable.Range(1, LongTests.Count(8, 30, 1_500)))
        {
            // With this unit, the search's small commands wait, take turns and travel in pieces.
            SearchPlan plan = search.PlanOf(seed);
            plan = plan with { World = plan.World with { NarrowLinks = new NarrowLinks(200_000, Unit: 16) } };
            IReadOnlyList<Violation> found = SearchRun.Execute(plan).Violations;
            Assert.True(found.Count == 0, $"seed {seed}: {string.Join("; ", found)}");
        }
    }

    [Fact]
    public void One_seed_in_five_has_a_group_that_sleeps() => Assert.InRange(
        Enumerable.Range(1, 500).Select(seed => new SwarmSearchOptions().PlanOf(seed))
            .Count(static plan => plan.Faults.HasFlag(FaultKinds.Sleep) && plan.Options.SleepAfter > TimeSpan.Zero),
        70,
        130);

    private SimulatedGroup Create(HostDuties host)
    {
        RaftOptions options = RaftOptions.Default with { MaxCommandBytes = 16 * Megabyte, SnapshotTrailing = 0 };
        SimulatedGroup group = _world.CreateGroup(new SimulatedGroupSettings { Options = options, Host = host });
        _world.RunUntil(TimeSpan.FromSeconds(1));
        return group;
    }

    private int Write(SimulatedGroup group, int commands, int bytes)
    {
        List<ProposalAnswer> answers = [];
        for (int key = 0; key < commands; key++)
        {
            // The store answers that the largest command is none of its own, which is an answer too.
            ReadOnlyMemory<byte> command = bytes > Megabyte ? new byte[bytes] : KeyValueCommand.Set($"{key}", $"\"{new string('x', bytes)}\"");
            group.Propose(group.Leader!.Id, command, answers.Add);
        }

        Assert.True(_world.RunUntil(() => answers.Count == commands, TimeSpan.FromMinutes(1)));
        Assert.Empty(group.Violations);
        return answers.Count(static answer => answer.Outcome == ProposalOutcome.Applied);
    }
}
