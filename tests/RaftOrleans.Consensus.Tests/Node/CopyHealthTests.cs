using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>A leader tells which followers lag, and which have forgotten what they acknowledged.</summary>
public class CopyHealthTests
{
    private static readonly LogPosition OnlyFirstEntry = new(2, 0);

    [Fact]
    public void A_follower_is_behind_when_it_has_lacked_a_committed_entry_for_some_seconds()
    {
        Cluster cluster = Cluster.Of(3, RaftOptions.Default);
        NodeUnderTest leader = cluster.Elect(N1);
        cluster[N3].HasSlowDisk = true;
        leader.Propose("a");

        cluster.Elapse(RaftNode.MaxLag / 2);
        Assert.False(leader.Core.IsBehind(N3));
        cluster.Elapse(RaftNode.MaxLag);
        Assert.Equal((false, true), (leader.Core.IsBehind(N2), leader.Core.IsBehind(N3)));
        cluster[N3].CompleteWrites();
        cluster.DeliverAll();
        Assert.False(leader.Core.IsBehind(N3));
    }

    [Fact]
    public void A_late_refusal_proves_nothing_however_often_it_comes()
    {
        (NodeUnderTest leader, long round) = LeaderOfThreeEntries();

        leader.Reject(N3, previous: 3, OnlyFirstEntry, round);
        leader.Reject(N3, previous: 3, OnlyFirstEntry, round);

        Assert.False(leader.Core.HasForgotten(N3));
        Assert.All(leader.Core.Followers, static follower => Assert.Equal(3, follower.MatchIndex));
    }

    [Fact]
    public void A_refusal_in_a_later_round_proves_that_a_follower_forgot_and_it_gets_the_entries_again()
    {
        (NodeUnderTest leader, long round) = LeaderOfThreeEntries();

        leader.Reject(N3, previous: 3, OnlyFirstEntry, round);
        leader.Reject(N3, previous: 3, OnlyFirstEntry, leader.SentTo<AppendEntries>(N3)[^1].Round);

        Assert.Equal((false, true), (leader.Core.HasForgotten(N2), leader.Core.HasForgotten(N3)));
        Assert.Equal([2, 3], leader.SentTo<AppendEntries>(N3)[^1].Entries.ToArray().Select(static entry => entry.Index));
    }

    private static (NodeUnderTest Leader, long Round) LeaderOfThreeEntries()
    {
        Cluster cluster = Cluster.Of(3);
        NodeUnderTest leader = cluster.Elect(N1);
        leader.Core.ChecksMemory = true;
        leader.ProposeTogether(["a", "b"]);
        long round = leader.SentTo<AppendEntries>(N3)[^1].Round;
        cluster.DeliverAll();
        return (leader, round);
    }
}
