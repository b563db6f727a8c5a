using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests.Scenarios;

public sealed class QuorumLackTests
{
    [Theory]
    [InlineData(3, 5, 5, true, null, false)]
    [InlineData(3, 5, 4, true, "to commit, though enough to elect a leader and to confirm a read", true)]
    [InlineData(4, 2, 2, true, "to elect a leader, though enough to commit and to confirm a read", false)]
    [InlineData(4, 4, 2, true, "to elect a leader or to commit, though enough to confirm a read", true)]
    [InlineData(4, 2, 1, true, "to elect a leader or to commit or to confirm a read", true)]
    [InlineData(4, 2, 2, false, "to elect a leader", true)]
    [InlineData(3, 5, 4, false, null, false)]
    public void The_kinds_of_quorum_are_told_apart(int elect, int commit, int running, bool hasLeader, string? lack, bool stopsCalls)
    {
        GroupStatus status = Status(SizedQuorums.Load(elect, commit), running, hasLeader);

        string? told = QuorumLack.Of(status);

        Assert.Equal(lack, told?.Split($"running, which is not a quorum of the variant '{status.Variant}' ")[1]);
        Assert.Equal(stopsCalls ? told : null, QuorumLack.ForCalls(status));
    }

    [Fact]
    public void A_cut_link_counts_for_the_leader()
    {
        LinkTable links = new(Enumerable.Range(1, 5).Select(NodeId.Of), []);
        links.Apply(new NetworkFault.Isolate(NodeId.Of(5)));
        NetworkStatus network = new([.. links.Faulty]);

        string? told = QuorumLack.Of(Status(SizedQuorums.Load(3, 5), 5, hasLeader: true), network.Replicates);

        Assert.StartsWith("n1 reaches only 4 of 5 voters, which is not a quorum of the variant 'elect-3-commit-5' to commit", told);
    }

    [Theory]
    [InlineData(null, "only 2 of 5 voters are running, which is not a majority")]
    [InlineData("not-loaded", null)]
    public void Raft_has_one_quorum_and_an_unknown_variant_none(string? variant, string? told) =>
        Assert.Equal(told, QuorumLack.Of(Status(variant, 2, hasLeader: true)));

    private static GroupStatus Status(string? variant, int running, bool hasLeader)
    {
        NodeId[] all = [.. Enumerable.Range(1, 5).Select(NodeId.Of)];
        return new GroupStatus("g", default, Array.ConvertAll(all, Node)) { Variant = variant };

        NodeStatus Node(NodeId id) => new()
        {
            Id = id,
            Health = id.Number <= running ? NodeHealth.Running : NodeHealth.Crashed,
            Role = hasLeader && id.Number == 1 ? Role.Leader : Role.Follower,
            Term = 1,
            Membership = Membership.Of(all),
        };
    }
}
