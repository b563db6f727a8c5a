using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>Reads on a follower that need no round, because a quorum has shown the leader's term since they arrived.</summary>
[Trait("Section", "D 6.4")]
public class TermWitnessTests
{
    private const long Poll = TermPoll.Mark + 7;

    [Theory]
    [InlineData(2, true, 2)]
    [InlineData(3, true, 2)]
    [InlineData(4, true, 2)]
    [InlineData(5, true, 2)]
    [InlineData(7, true, 2)]
    [InlineData(3, false, 4)]
    [InlineData(5, false, 4)]
    public void A_read_sees_the_last_write_after_so_many_hops(int voters, bool followerReads, int expected)
    {
        Cluster cluster = Cluster.Of(voters, Given.Options with { FollowerReads = followerReads });
        cluster.Elect(N1).Propose("x");
        cluster.DeliverAll();
        Assert.Equal((expected, "x"), ReadInHops(cluster, cluster[N2]));
    }

    [Fact]
    public void A_follower_that_reaches_only_the_leader_gets_its_answer_from_the_round()
    {
        Cluster cluster = Cluster.Of(5);
        cluster.Elect(N1).Propose("x");
        cluster.DeliverAll();
        Array.ForEach([N3, N4, N5], other => cluster.Cut(N2, other));
        Assert.Equal((4, "x"), ReadInHops(cluster, cluster[N2]));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void A_leader_and_a_follower_that_are_no_quorum_answer_nothing(int voters)
    {
        Cluster cluster = Cluster.Of(voters);
        cluster.Elect(N1);
        cluster[N2].Read();
        cluster.DeliverAll(static message => message.From.Number <= 2 && message.To.Number <= 2);
        Assert.Empty(cluster[N2].Reads);
    }

    [Fact]
    public void A_learner_is_no_witness()
    {
        NodeUnderTest leader = Given.SettledLeader(term: 2);
        leader.Change(new MembershipChange { Learners = [N4] });
        Assert.False(IsGrantedAtOnce(leader, N4));
        Assert.True(IsGrantedAtOnce(leader, N2));
    }

    [Fact]
    public void A_joint_membership_needs_witnesses_in_both_sets()
    {
        NodeUnderTest leader = Given.SettledLeader(term: 2);
        leader.Change(new MembershipChange { Voters = [N4], Removed = [N3], AtOnce = true });
        Assert.True(leader.Core.Membership.IsJoint);
        Assert.Equal([true, false, false], new[] { N2, N3, N4 }.Select(follower => IsGrantedAtOnce(leader, follower)));
    }

    [Fact]
    public void A_leader_that_removes_itself_is_no_witness()
    {
        NodeUnderTest leader = Given.SettledLeader(term: 2);
        leader.Change(new MembershipChange { Removed = [N1] });
        Assert.False(IsGrantedAtOnce(leader, N2));
    }

    [Fact]
    public void A_leader_names_no_index_before_its_first_commit_or_during_a_transfer()
    {
        Assert.False(IsGrantedAtOnce(Given.Leader(term: 2), N2));
        NodeUnderTest leader = Given.SettledLeader(term: 2);
        leader.Do(core => core.TransferLeadership(1, N3, leader.Now));
        Assert.False(IsGrantedAtOnce(leader, N2));
    }

    [Fact]
    public void A_leader_answers_a_poll_only_while_its_membership_is_committed()
    {
        NodeUnderTest leader = Given.SettledLeader(term: 2, members: 5);
        ReadIndexReply reply = Assert.Single(leader.Receive(new ReadIndexRequest(N2, N1, 2, Poll)).OfType<ReadIndexReply>());
        Assert.Equal((false, 1), (reply.IsGranted, reply.ReadIndex));
        leader.Change(new MembershipChange { Removed = [N5] });
        Assert.Empty(leader.Receive(new ReadIndexRequest(N2, N1, 2, Poll + 1)).OfType<ReadIndexReply>());
    }

    [Fact]
    public void A_poll_counts_each_voter_once_and_needs_the_leader_s_index()
    {
        NodeUnderTest node = PollingFollower();
        Array.ForEach([N3, N4, N5], voter => Witness(node, voter));
        Assert.Empty(node.Reads);

        node = PollingFollower();
        Array.ForEach([N2, N2, NodeId.Of(6)], voter => Witness(node, voter, index: 1));
        Assert.Empty(node.Reads);
        Witness(node, N3);
        Assert.Equal(ReadOutcome.Answered, Assert.Single(node.Reads).Value.Outcome);
    }

    [Fact]
    public void A_voter_in_a_later_term_ends_the_read()
    {
        NodeUnderTest node = PollingFollower();
        Witness(node, N2, index: 1);
        Witness(node, N3, term: 3);
        Assert.Equal(ReadOutcome.NotLeader, Assert.Single(node.Reads).Value.Outcome);
    }

    [Fact]
    public void A_follower_that_lags_counts_with_the_membership_that_it_has_missed()
    {
        NodeUnderTest node = PollingFollower();
        Witness(node, N2, index: 2);
        Witness(node, N3);
        LogEntry[] six = [Entries.Of(2, 2, Membership.Of(First(6)))];
        node.Receive(new AppendEntries(N2, N1, 2, N2, At(1, 2), six, leaderCommit: 2, round: 0));
        Assert.Empty(node.Reads);
        Witness(node, N4);
        Assert.Equal(2, Assert.Single(node.Reads).Value.Index);
    }

    [Fact]
    public void A_witness_from_before_a_restart_does_not_count()
    {
        NodeUnderTest node = PollingFollower();
        ReadIndexReply late = new(N3, N1, 2, node.SentOf<ReadIndexRequest>()[^1].Request, isGranted: false, 0);
        node.Restart();
        node.AppendFrom(N2, term: 2, At(1, 2), commit: 1);
        long read = node.Read();
        Witness(node, N2, index: 1);
        node.Receive(late);
        Assert.DoesNotContain(read, node.Reads.Keys);
    }

    [Fact]
    public void A_follower_invites_near_reads_only_while_it_has_what_the_leader_has_committed()
    {
        NodeUnderTest node = PollingFollower();
        Assert.True(node.Core.ServesNearReads);
        node.AppendFrom(N2, term: 2, At(1, 2), commit: 5);
        Assert.False(node.Core.ServesNearReads);
    }

    [Fact]
    public void A_follower_invites_no_near_reads_while_its_request_would_wait_for_its_disk()
    {
        NodeUnderTest node = PollingFollower();
        node.HasSlowDisk = true;
        node.AppendFrom(N3, term: 3, At(1, 2), commit: 1);
        Assert.False(node.Core.ServesNearReads);
        node.CompleteWrites();
        Assert.True(node.Core.ServesNearReads);
    }

    private static (int Hops, string? Result) ReadInHops(Cluster cluster, NodeUnderTest follower)
    {
        (long read, int hops) = (follower.Read(), 0);
        for (; !follower.Reads.ContainsKey(read) && cluster.InFlight.Count > 0; hops++)
        {
            cluster.Deliver();
        }

        return (hops, follower.ResultOfRead(read));
    }

    private static bool IsGrantedAtOnce(NodeUnderTest leader, NodeId follower) =>
        leader.Receive(new ReadIndexRequest(follower, N1, 2, 7)).Any(static sent => sent is ReadIndexReply { IsGranted: true });

    /// <summary>n1 of five, which follows n2 in term 2 and has asked all others.</summary>
    private static NodeUnderTest PollingFollower()
    {
        NodeUnderTest node = Given.Follower(term: 2, log: [2], members: 5);
        node.AppendFrom(N2, term: 2, At(1, 2), commit: 1);
        node.Forget().Read();
        return node;
    }

    private static void Witness(NodeUnderTest node, NodeId voter, long index = 0, long term = 2) =>
        node.Receive(new ReadIndexReply(voter, N1, term, node.SentOf<ReadIndexRequest>()[^1].Request, isGranted: false, index));
}
