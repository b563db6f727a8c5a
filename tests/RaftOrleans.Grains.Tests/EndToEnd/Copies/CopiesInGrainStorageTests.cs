using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Copies;

[Collection(nameof(OneSilo))]
[Tier(Tier.Gate)]
public sealed class CopiesInGrainStorageTests(OneSilo silo)
{
    [Fact]
    public async Task A_leader_whose_copy_differs_is_replaced_and_its_evidence_is_deleted_with_the_group()
    {
        IServiceProvider services = silo.Cluster.Host.Silos[0].ServiceProvider;
        string machine = $"tally-{Guid.NewGuid():N}";
        services.GetRequiredService<StateMachineRegistry>().Register(machine, () =>
        {
            TallyFaults faults = new();
            faults.Asking = query => faults.Drift = query == "drift" ? 100 : 0;
            return new Tally(faults);
        });
        TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: machine);
        await group.Lab.ChangeOptionsAsync(TestGroup.Options with { SnapshotEntries = 1, SnapshotTrailing = 1 });
        await group.Lab.ProposeAsync("add"u8.ToArray(), within: TestGroup.Patience);

        // A follower that is behind would get the snapshot of the leader, with its difference.
        NodeId leader = (await group.ConvergedAsync()).Leader;
        await group.Lab.ReadAsync("drift"u8.ToArray(), ReadConsistency.Stale, leader, TestGroup.Patience);

        ProposalAnswer drifted = await group.Lab.ProposeAsync("drift"u8.ToArray(), within: TestGroup.Patience);

        NodeId next = leader.NextIncarnation();
        await group.UntilAsync(
            status => status.Leader.IsMember && status.Node(status.Leader) is { HasSettledMembership: true, Membership: { } members }
                && members.IsVoter(next),
            $"{next} votes");

        // The node answers from its own copy. A linearizable read on one node would be refused during any election.
        await group.UntilAsync(status => status.Node(next).LastApplied >= drifted.Index, $"{next} has caught up");
        ReadAnswer read = await group.Lab.ReadAsync(ReadOnlyMemory<byte>.Empty, ReadConsistency.Stale, next, TestGroup.Patience);
        Assert.Equal(ReadOutcome.Answered, read.Outcome);
        Assert.Equal(8, Tally.SumIn(read.Result));
        Assert.Equal(drifted.Index, (await EvidenceAsync("state")).Snapshot?.Last.Index);
        Assert.Equal(drifted.Index, (await EvidenceAsync("files")).LastIndex);

        await group.DisposeAsync();
        Assert.Null((await EvidenceAsync("state")).Snapshot);

        Task<PersistentState> EvidenceAsync(string kind) => new GrainNodeStorage(
            services.GetRequiredKeyedService<IGrainStorage>(RaftGrainsOptions.MemoryProvider),
            GrainKeys.RecordsOfNode($"{group.Name}@{kind}", next),
            SegmentLimits.Of(new RaftGrainsOptions())).ReadAsync();
    }
}
