using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Core.Tests;

public sealed class RemovedNodesTests
{
    private static readonly NodeId N1 = NodeId.Of(1), N2 = NodeId.Of(2), N3 = NodeId.Of(3);
    private static readonly Membership All = Membership.Of(N1, N2, N3), WithoutFirst = Membership.Of(N2, N3);

    [Fact]
    public void A_node_is_removed_once_that_is_committed() =>
        Assert.Equal([N1], RemovedNodes.In([Node(N1, All, 0, commit: 3), Node(N2, WithoutFirst, 5, commit: 5)]));

    /// <summary>A leader that removes itself may be the only one with that entry, and must then lead again.</summary>
    [Fact]
    public void A_node_is_needed_until_then() =>
        Assert.Empty(RemovedNodes.In([Node(N1, WithoutFirst, 5, commit: 4) with { EarlierMembership = All }, Node(N2, All, 0, commit: 4)]));

    [Fact]
    public void A_later_change_in_progress_does_not_keep_it() => Assert.Equal(
        [N1],
        RemovedNodes.In(
            [Node(N1, All, 0, commit: 3), Node(N2, Membership.Of(N2), 7, commit: 6) with { EarlierMembership = WithoutFirst }]));

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public void An_entry_that_adds_it_counts_while_it_can_be_committed(long term, bool isRemoved) => Assert.Equal(
        isRemoved,
        RemovedNodes.In([Node(N1, All, 9, commit: 0) with { LastTerm = term }, Node(N2, WithoutFirst, 5, commit: 6)]).Contains(N1));

    /// <summary>As in figure 8 of the paper, the log with the earlier term may still win.</summary>
    [Fact]
    public void An_uncommitted_entry_of_a_later_term_does_not_refute_it() => Assert.Empty(RemovedNodes.In(
        [Node(N1, All, 9, commit: 0) with { LastTerm = 1 }, Node(N2, WithoutFirst, 5, commit: 6) with { CommitTerm = 1 }]));

    [Fact]
    public void A_node_that_does_not_know_the_founders_removes_none() =>
        Assert.Empty(RemovedNodes.In([Node(N1, All, 0, commit: 0), Node(N2, Membership.None, 0, commit: 2)]));

    private static NodeStatus Node(NodeId id, Membership members, long index, long commit) => new()
    {
        Id = id,
        Health = NodeHealth.Running,
        Membership = members,
        MembershipIndex = index,
        CommitIndex = commit,
        LastTerm = 2,
        CommitTerm = 2,
    };
}
