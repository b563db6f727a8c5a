using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>Linearizable reads on a leader without a log entry: ReadIndex (dissertation, section 6.4; paper, section 8).</summary>
[Trait("Section", "D 6.4")]
public class LeaderReadTests
{
    [Fact]
    public void A_read_asks_all_followers_at_once_to_confirm_the_leadership()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        long read = node.Read();
        Assert.Equal([N2, N3], node.SentOf<AppendEntries>().Select(append => append.To));
        Assert.All(node.SentOf<AppendEntries>(), append => Assert.Equal((1, 0), (append.Round, append.Entries.Length)));
        Assert.Null(node.ResultOfRead(read));
    }

    [Fact]
    public void A_read_is_answered_once_a_majority_has_confirmed_it()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2, log: [1], members: 5);
        long read = node.Read();
        node.Acknowledge(N2, index: 2);
        Assert.Null(node.ResultOfRead(read));
        node.Acknowledge(N2, index: 2);
        Assert.Null(node.ResultOfRead(read));
        node.Acknowledge(N3, index: 2);
        ReadAnswer answer = node.Reads[read];
        Assert.Equal((ReadOutcome.Answered, 2, N1), (answer.Outcome, answer.Index, answer.Leader));
        Assert.Equal("1@1", node.ResultOfRead(read));
    }

    /// <summary>The follower has refused before the read began, and the network has delayed its answer.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_refusal_of_a_message_from_an_earlier_leadership_does_not_confirm_a_read(bool isSnapshot)
    {
        Snapshot state = Pieces.Of(At(1, 1), "a");
        Message old = isSnapshot
            ? new InstallSnapshot(N2, N1, term: 1, state.Last, state.Membership, 0, state.Length, state.Checksum, 0L, state.Data, round: 1)
            : new AppendEntries(N2, N1, term: 1, N2, LogPosition.Start, default, leaderCommit: 0, round: 1);
        Message late = Assert.Single(Given.Follower(term: 3).Receive(old)) switch
        {
            InstallSnapshotReply reply => new InstallSnapshotReply(N2, N1, reply.Term, reply.Last, 0L, reply.IsInstalled, reply.Round),
            AppendEntriesReply reply =>
                new AppendEntriesReply(N2, N1, reply.Term, reply.IsSuccess, reply.Index, reply.Conflict, reply.Round),
            var other => other,
        };

        NodeUnderTest node = Given.SettledLeader(term: 3);
        long read = node.Read();
        node.Receive(late);
        Assert.Null(node.ResultOfRead(read));

        node.Reject(N2, previous: 1, hint: At(1, 0), round: 1);
        Assert.Equal("", node.ResultOfRead(read));
    }

    [Fact]
    public void Acknowledgements_of_earlier_messages_do_not_confirm_a_read()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        node.Elapse(Given.Options.HeartbeatInterval);
        long read = node.Read();
        node.Acknowledge(N2, index: 1, round: 0);
        node.Acknowledge(N3, index: 1, round: 0);
        Assert.Null(node.ResultOfRead(read));
        node.Acknowledge(N3, index: 1, round: 1);
        Assert.Equal("", node.ResultOfRead(read));
    }

    [Fact]
    public void A_read_during_a_round_starts_its_own_round()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        long first = node.Read();
        long second = node.Read();
        node.Acknowledge(N2, index: 1, round: 1);
        Assert.Equal(("", null), (node.ResultOfRead(first), node.ResultOfRead(second)));
        node.Acknowledge(N2, index: 1, round: 2);
        Assert.Equal("", node.ResultOfRead(second));
    }

    [Fact]
    public void A_later_round_confirms_all_earlier_reads()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        long first = node.Read();
        long second = node.Read();
        node.Acknowledge(N2, index: 1, round: 2);
        Assert.Equal(("", ""), (node.ResultOfRead(first), node.ResultOfRead(second)));
    }

    [Fact]
    public void Simultaneous_reads_share_one_round()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        node.Do(core =>
        {
            for (int read = 1; read <= 100; read++)
            {
                core.Read(read, default, ReadConsistency.Linearizable, node.Now);
            }
        });
        Assert.Equal([(N2, 1L), (N3, 1L)], node.SentOf<AppendEntries>().Select(append => (append.To, append.Round)));
        node.Acknowledge(N2, index: 1);
        Assert.Equal(100, node.Reads.Count);
    }

    [Fact]
    public void A_follower_whose_log_does_not_match_still_confirms_the_leadership()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        node.Propose("x");
        long read = node.Read();
        node.Reject(N2, previous: 2, hint: At(2, 0));
        Assert.Equal("", node.ResultOfRead(read));
    }

    [Fact]
    public void An_acknowledgement_of_a_future_round_does_not_count()
    {
        // Only a hand-made message contains such a round. If it counted, it would confirm future reads.
        NodeUnderTest node = Given.SettledLeader(term: 2);
        node.Acknowledge(N2, index: 1, round: 5);
        long read = node.Read();
        Assert.Null(node.ResultOfRead(read));
    }

    [Fact]
    public void Acknowledgements_of_non_members_and_of_other_terms_do_not_confirm_a_read()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        long read = node.Read();
        node.Acknowledge(Outsider, index: 1);
        node.Acknowledge(NodeId.Of(4), index: 1);
        node.Acknowledge(N2, index: 1, term: 1);
        Assert.Null(node.ResultOfRead(read));
    }

    [Fact]
    public void A_new_leader_answers_no_read_before_it_has_committed_in_its_own_term()
    {
        // n1 does not know whether its predecessor committed 2@1.
        NodeUnderTest node = Given.Leader(term: 2, log: [1, 1]);
        long read = node.Read();
        node.Acknowledge(N2, index: 2);
        node.Acknowledge(N3, index: 2);
        Assert.Equal((0, null), (node.CommitIndex, node.ResultOfRead(read)));

        node.Acknowledge(N2, index: 3);
        Assert.Null(node.ResultOfRead(read));
        node.Acknowledge(N2, index: 3, round: 1);
        Assert.Equal("1@1 2@1", node.ResultOfRead(read));
    }

    [Fact]
    public void A_read_sees_every_write_that_was_answered_before_it()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2);
        long write = node.Propose("x");
        node.Acknowledge(N2, index: 2);
        Assert.Equal("done x", node.ResultOf(write));
        long read = node.Read();
        node.Acknowledge(N3, index: 1);
        Assert.Equal("x", node.ResultOfRead(read));
    }

    [Fact]
    public void A_group_of_one_confirms_itself()
    {
        NodeUnderTest node = Given.Follower(term: 0, members: 1);
        node.ElapseToDeadline();
        Assert.Equal("", node.ResultOfRead(node.Read()));
    }

    [Fact]
    public void A_leader_that_does_not_know_its_successor_cannot_answer()
    {
        Cluster cluster = Cluster.Of(3);
        NodeUnderTest old = cluster.Elect(N1);
        cluster.Isolate(N1);
        NodeUnderTest next = cluster.Elect(N2);
        next.Propose("new");
        cluster.DeliverAll();
        long read = old.Read();
        cluster.Elapse(Given.Options.HeartbeatInterval);
        Assert.Equal((Role.Leader, null), (old.Role, old.ResultOfRead(read)));

        cluster.Heal();
        cluster.Elapse(Given.Options.HeartbeatInterval);
        Assert.Equal("NotLeader", old.ResultOfRead(read));
    }

    [Fact]
    public void Waiting_reads_are_refused_when_the_leadership_ends()
    {
        NodeUnderTest waitsForCommit = Given.Leader(term: 2);
        NodeUnderTest waitsForRound = Given.SettledLeader(term: 2);
        foreach (NodeUnderTest node in new[] { waitsForCommit, waitsForRound })
        {
            long read = node.Read();
            node.Do(core => core.StepDown(node.Now));
            Assert.Equal("NotLeader", node.ResultOfRead(read));
        }
    }

    [Fact]
    public void An_unconfirmed_read_times_out()
    {
        NodeUnderTest node = Given.SettledLeader(term: 2, options: Given.PlainRaft);
        TimeSpan end = node.Now + Given.Options.ElectionTimeoutMax;
        long read = node.Read();
        node.Elapse(end - node.Now - Ms(1));
        Assert.Null(node.ResultOfRead(read));
        node.Elapse(Ms(1));
        Assert.Equal((ReadOutcome.TimedOut, end), (node.Reads[read].Outcome, node.Now));
        Assert.Equal(Role.Leader, node.Role);
    }

    [Fact]
    public void A_read_that_waits_for_the_first_commit_of_the_term_times_out()
    {
        NodeUnderTest node = Given.Leader(term: 2, options: Given.PlainRaft);
        node.Elapse(Ms(10));
        long read = node.Read();
        node.Elapse(Given.Options.ElectionTimeoutMax);
        Assert.Equal("TimedOut", node.ResultOfRead(read));
    }

    [Fact]
    public void Any_node_answers_a_stale_read_at_once_with_a_state_that_may_be_old()
    {
        NodeUnderTest follower = Given.Follower(term: 2, log: [1, 2]);
        Assert.Equal("", follower.ResultOfRead(follower.Read(ReadConsistency.Stale)));
        follower.AppendFrom(N2, term: 2, At(2, 2), commit: 1);
        Assert.Equal("1@1", follower.ResultOfRead(follower.Read(ReadConsistency.Stale)));

        NodeUnderTest leader = Given.Leader(term: 2, log: [1, 1]);
        long read = leader.Read(ReadConsistency.Stale);
        Assert.Equal(("", 0), (leader.ResultOfRead(read), leader.Reads[read].Index));
    }
}
