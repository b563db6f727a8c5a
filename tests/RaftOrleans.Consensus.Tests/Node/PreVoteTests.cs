using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>PreVote: a node that cannot win does not raise the term (dissertation, section 9.6).</summary>
[Trait("Section", "D 9.6")]
public class PreVoteTests
{
    [Fact]
    public void A_node_whose_election_timer_expires_first_sends_PreVotes()
    {
        NodeUnderTest node = Given.Follower(term: 3, log: [1, 2], votedFor: N2);
        node.ElapseToDeadline();
        Assert.Equal((Role.PreCandidate, 3, N2), (node.Role, node.Term, node.Core.VotedFor));
        Assert.Equal([N2, N3], node.Sent.Select(message => message.To));
        Assert.All(node.SentOf<RequestVote>(), request =>
            Assert.Equal((true, 4, N1, At(2, 2)), (request.IsPreVote, request.Term, request.Candidate, request.LastLog)));
    }

    [Fact]
    public void A_PreVote_changes_nothing_on_either_disk()
    {
        NodeUnderTest asker = Given.Follower(term: 3);
        asker.ElapseToDeadline();
        Assert.Empty(asker.Writes);

        NodeUnderTest voter = Given.Follower(term: 3);
        Assert.True(voter.AskForPreVote(N2, term: 4)!.IsGranted);
        Assert.Equal((Role.Follower, 3, NodeId.None), (voter.Role, voter.Term, voter.Core.VotedFor));
        Assert.Empty(voter.Writes);
    }

    [Fact]
    public void A_majority_of_PreVotes_makes_it_a_candidate_of_the_next_term()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3, members: 5);
        node.PreVote(N2);
        Assert.Equal((Role.PreCandidate, 3), (node.Role, node.Term));
        node.PreVote(N3);
        Assert.Equal((Role.Candidate, 4), (node.Role, node.Term));
        Assert.Equal([N2, N3, N4, N5], node.SentOf<RequestVote>().Select(request => request.To));
        Assert.All(node.SentOf<RequestVote>(), request => Assert.Equal((false, 4), (request.IsPreVote, request.Term)));
    }

    [Fact]
    public void A_PreVote_is_not_counted_as_a_vote()
    {
        // Both grant the PreVote. That alone elects no leader.
        NodeUnderTest node = Given.PreCandidate(term: 3);
        node.PreVote(N2);
        node.PreVote(N3, term: 4);
        node.PreVote(N2, term: 4);
        Assert.Equal((Role.Candidate, 4), (node.Role, node.Term));
        node.Vote(N3);
        Assert.Equal(Role.Leader, node.Role);
    }

    [Fact]
    public void A_vote_is_not_counted_as_a_PreVote()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3);
        node.Vote(N2, term: 3);
        node.Vote(N3, term: 3);
        Assert.Equal(Role.PreCandidate, node.Role);
    }

    [Fact]
    public void A_duplicate_PreVote_counts_once_and_a_refusal_does_not_count()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3, members: 5);
        node.PreVote(N2);
        node.PreVote(N2);
        node.PreVote(N3, granted: false);
        node.PreVote(N4, granted: false);
        node.PreVote(Outsider);
        Assert.Equal(Role.PreCandidate, node.Role);
    }

    [Fact]
    public void A_PreVote_for_another_term_does_not_count()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3);
        node.PreVote(N2, term: 3);
        node.PreVote(N2, term: 5);
        Assert.Equal((Role.PreCandidate, 3), (node.Role, node.Term));
    }

    [Fact]
    public void A_granted_PreVote_carries_the_requested_term_and_does_not_raise_that_of_the_asker()
    {
        NodeUnderTest voter = Given.Follower(term: 1);
        Assert.Equal(6, voter.AskForPreVote(N2, term: 6)!.Term);

        NodeUnderTest asker = Given.PreCandidate(term: 5, members: 5);
        asker.PreVote(N2, term: 6);
        Assert.Equal((Role.PreCandidate, 5), (asker.Role, asker.Term));
    }

    [Fact]
    public void A_refused_PreVote_carries_the_voters_own_term()
    {
        NodeUnderTest voter = Given.Follower(term: 7);
        RequestVoteReply? reply = voter.AskForPreVote(N2, term: 4);
        Assert.Equal((false, 7), (reply!.IsGranted, reply.Term));

        NodeUnderTest longer = Given.Follower(term: 1, log: [1]);
        reply = longer.AskForPreVote(N2, term: 4);
        Assert.Equal((false, 1), (reply!.IsGranted, reply.Term));
    }

    [Fact]
    public void A_node_that_is_behind_learns_the_term_from_a_refusal()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3);
        node.PreVote(N2, granted: false, term: 7);
        Assert.Equal((Role.Follower, 7), (node.Role, node.Term));
    }

    [Fact]
    public void A_node_with_the_better_log_in_an_earlier_term_is_finally_elected()
    {
        // n1 was alone in term 9 and lacks an entry. If answers carried no term, n2 would only ask for term 2 and never win.
        Cluster cluster = new(Given.Options, [[], [1], []], term: 1);
        cluster.Isolate(N3);
        cluster[N1].Receive(new RequestVoteReply(N3, N1, 9, isPreVote: false, isGranted: false));
        cluster.Elapse(TimeSpan.FromSeconds(3));
        Assert.Equal(Role.Leader, cluster[N2].Role);
        Assert.True(cluster[N2].Term > 9);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(4, true)]
    [InlineData(9, true)]
    public void A_PreVote_is_granted_only_for_a_term_that_the_voter_has_not_entered(long term, bool isGranted) =>
        Assert.Equal(isGranted, Given.Follower(term: 3).AskForPreVote(N2, term)!.IsGranted);

    [Fact]
    public void A_PreVote_promises_nothing_so_the_voters_own_vote_does_not_matter()
    {
        NodeUnderTest voter = Given.Follower(term: 3, votedFor: N3);
        Assert.True(voter.AskForPreVote(N2, term: 4)!.IsGranted);
        Assert.True(voter.AskForPreVote(N3, term: 4)!.IsGranted);
        Assert.True(voter.AskForVote(N3, term: 4)!.IsGranted);
    }

    [Fact]
    public void Voters_that_have_not_answered_are_asked_again_after_a_heartbeat_interval()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3, members: 5);
        node.PreVote(N2);
        node.PreVote(N3, granted: false);
        node.Elapse(Given.Options.HeartbeatInterval);
        Assert.Equal([(N4, true), (N5, true)], node.SentOf<RequestVote>().Select(request => (request.To, request.IsPreVote)));
    }

    [Fact]
    public void Without_an_answer_it_keeps_asking_and_stays_in_its_term()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3);
        node.Elapse(TimeSpan.FromSeconds(5));
        Assert.Equal((Role.PreCandidate, 3), (node.Role, node.Term));
        Assert.Empty(node.Writes);
    }

    [Fact]
    public void A_leader_of_its_term_makes_it_a_follower_again()
    {
        NodeUnderTest node = Given.PreCandidate(term: 3);
        node.AppendFrom(N2, term: 3);
        Assert.Equal((Role.Follower, 3, N2), (node.Role, node.Term, node.Core.Leader));
        node.PreVote(N3, term: 4);
        Assert.Equal(Role.Follower, node.Role);
    }

    [Fact]
    public void A_forced_election_needs_no_PreVote()
    {
        NodeUnderTest node = Given.Follower(term: 3);
        node.Campaign(forced: true);
        Assert.Equal((Role.Candidate, 4), (node.Role, node.Term));
        Assert.All(node.SentOf<RequestVote>(), request => Assert.Equal((false, true), (request.IsPreVote, request.IsForced)));
    }

    [Fact]
    public void A_node_that_was_cut_off_returns_without_disturbing_the_leader()
    {
        Cluster cluster = Cluster.Of(3);
        NodeUnderTest leader = cluster.Elect(N1);
        cluster.Isolate(N3);
        cluster.Elapse(TimeSpan.FromSeconds(5));
        Assert.Equal((Role.PreCandidate, leader.Term), (cluster[N3].Role, cluster[N3].Term));
        cluster.Heal();
        cluster.Elapse(TimeSpan.FromSeconds(1));
        Assert.Equal((Role.Leader, 1), (leader.Role, leader.Term));
        Assert.Equal((Role.Follower, N1), (cluster[N3].Role, cluster[N3].Core.Leader));
    }
}
