using System.Buffers;
using static RaftOrleans.Consensus.ServerPresence;
using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>An idle group stops its timers while the hosts watch each other.</summary>
public class SleepTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void An_idle_group_has_no_timers_and_a_write_wakes_it_in_the_same_term()
    {
        Cluster cluster = Sleeping();
        Assert.All(cluster.Nodes, static node => Assert.Equal(TimeSpan.MaxValue, node.Core.NextDeadline));

        long write = cluster[N1].Propose("a");

        // The first messages are lost: the leader repeats them, and does not take the hour of sleep for silence.
        cluster.Drop();
        cluster.Elapse(Second);
        Assert.Equal(ProposalOutcome.Applied, cluster[N1].Proposals[write].Outcome);
        Assert.All(cluster.Nodes, static node => Assert.Equal((true, 1, 2), (node.Core.IsAsleep, node.Term, node.Core.LastApplied)));
    }

    [Fact]
    public void A_lease_does_not_last_through_sleep()
    {
        Cluster cluster = Sleeping();
        cluster.Isolate(N1);

        long read = cluster[N1].Read(ReadConsistency.Lease);
        cluster.Elapse(Second);

        Assert.NotEqual(ReadOutcome.Answered, cluster[N1].Reads[read].Outcome);
    }

    [Fact]
    public void Followers_replace_an_absent_leader_sleep_without_it_and_wake_for_its_return()
    {
        Cluster cluster = Sleeping();
        cluster.Isolate(N1);
        Tell(cluster[N1], Present, Absent, Absent);
        Tell(cluster[N2], Absent, Present, Present);
        Tell(cluster[N3], Absent, Present, Present);

        cluster.Elapse(Second * 2);
        NodeId leader = Assert.Single(cluster.Leaders).Id;
        Assert.NotEqual(N1, leader);
        AssertAsleep(cluster);

        cluster.Heal();
        Array.ForEach(First(3), node => Tell(cluster[node], Present, Present, Present));
        cluster.Elapse(Second);
        Assert.Equal((leader, 2), (cluster[N1].Core.Leader, cluster[N1].Core.LastApplied));
        AssertAsleep(cluster);
    }

    [Theory]
    [InlineData(false, 2, 0)]
    [InlineData(true, 3, 1)]
    public void Followers_of_a_leader_that_is_gone_stand_in_turn_as_soon_as_voters_listen(bool isFirstBehind, int winner, int turns)
    {
        RaftOptions options = RaftOptions.Default with { ElectionTimeoutMax = Second * 100 };
        Cluster cluster = Cluster.Of(3, options);
        cluster.Elect(N1).Propose("a");
        cluster.DeliverAll(message => !isFirstBehind || message.To != N2);
        cluster.Isolate(N1);
        cluster.Drop();
        Tell(cluster[N2], Absent, Present, Present);
        Tell(cluster[N3], Absent, Present, Present);

        cluster.Elapse(options.ElectionTimeoutMin + (options.HeartbeatInterval * turns));
        Assert.DoesNotContain(cluster.Leaders, static leader => leader.Id != N1);
        cluster.Elapse(options.HeartbeatInterval / 10);

        Assert.Equal((Role.Leader, 2), (cluster[NodeId.Of(winner)].Role, cluster[NodeId.Of(winner)].Term));
    }

    [Fact]
    public void A_last_heartbeat_from_before_the_restart_of_the_leader_puts_no_follower_to_sleep()
    {
        Cluster cluster = Sleeping();
        cluster.Isolate(N1);
        foreach (NodeId follower in (NodeId[])[N2, N3])
        {
            Tell(cluster[follower], Unknown, Present, Present);
            Tell(cluster[follower], Present, Present, Present);
            AppendEntries late = new(N1, follower, 1, N1, At(1, 1), default, 1, 100) { IsLast = true };
            cluster[follower].Do(core => core.Receive(late, cluster[follower].Now));
        }

        cluster.Elapse(Second * 2);

        Assert.Contains(cluster.Leaders, static leader => leader.Id != N1);
    }

    [Fact]
    public void A_group_sleeps_again_in_the_same_term_if_its_leader_only_seemed_to_be_gone()
    {
        Cluster cluster = Sleeping();

        Tell(cluster[N2], Unknown, Present, Present);
        Tell(cluster[N2], Present, Present, Present);
        cluster.Elapse(Second);

        Assert.All(cluster.Nodes, static node => Assert.Equal((true, 1), (node.Core.IsAsleep, node.Term)));
    }

    [Fact]
    public void A_call_to_a_follower_brings_an_election_if_no_host_has_noticed_the_loss_of_the_leader()
    {
        Cluster cluster = Sleeping();
        cluster.Isolate(N1);

        cluster[N2].Propose("a");
        cluster.Elapse(Second * 2);

        Assert.Contains(cluster.Leaders, static leader => leader.Id != N1);
    }

    [Fact]
    public void A_follower_that_wakes_does_not_depose_its_leader_even_in_plain_Raft()
    {
        Cluster cluster = Sleeping(Given.PlainRaft);

        cluster[N2].Propose("a");
        cluster.DeliverAll();
        cluster.Elapse(Second);
        Tell(cluster[N3], Unknown, Present, Present);
        cluster.DeliverAll();
        cluster.Elapse(Second * 5);

        Assert.False(cluster[N3].Core.IsAsleep);
        Assert.All(cluster.Nodes, static node => Assert.Equal(1, node.Term));
    }

    [Fact]
    public void A_heartbeat_that_the_last_one_has_overtaken_wakes_no_follower()
    {
        Cluster cluster = Sleeping();

        cluster.Hand(new AppendEntries(N1, N2, 1, N1, At(1, 1), default, 1, round: 0));

        AssertAsleep(cluster);
    }

    [Fact]
    public void The_leader_stays_awake_for_a_present_follower_that_lacks_entries()
    {
        Cluster cluster = Sleeping();
        cluster.Isolate(N3);

        cluster[N1].Propose("a");
        cluster.Elapse(Second);

        Assert.False(cluster[N1].Core.IsAsleep);
    }

    [Fact]
    public void Nodes_that_are_slowed_down_wait_longer_for_each_other_and_get_no_longer_lease()
    {
        Cluster cluster = Cluster.Of(3, RaftOptions.Default);
        Array.ForEach(First(3), node => cluster[node].Core.Slowdown = 8);
        cluster.Elect(N1);
        cluster.Isolate(N1);

        cluster.Elapse(Second);
        Assert.All(cluster.Nodes, static node => Assert.Equal(N1, node.Core.Leader));
        Assert.False(cluster[N1].Reads.ContainsKey(cluster[N1].Read(ReadConsistency.Lease)));

        cluster.Elapse(Second * 2);
        Assert.NotEqual(N1, Assert.Single(cluster.Leaders).Id);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_codec_tells_the_last_heartbeat_from_others(bool isLast)
    {
        ArrayBufferWriter<byte> bytes = new();
        MessageCodec.Encode(new AppendEntries(N1, N2, 1, N1, At(1, 1), default, 1, 2) { IsLast = isLast }, bytes);

        Assert.Equal(isLast, Assert.IsType<AppendEntries>(MessageCodec.Decode(bytes.WrittenMemory)).IsLast);
    }

    [Fact]
    public void A_sleeping_node_trims_its_whole_log_sleeps_on_and_replicates_afterwards()
    {
        Cluster cluster = Sleeping();
        cluster[N1].Propose("a");
        cluster.Elapse(Second);

        Assert.All(cluster.Nodes, static node => Assert.True(TrimsLog(node, leastEntries: 2)));
        cluster.Elapse(Second);

        AssertAsleep(cluster);
        Assert.All(cluster.Nodes, static node => Assert.Equal((3, 2), (node.Core.Log.FirstIndex, node.Core.Log.LastIndex)));
        cluster[N1].Propose("b");
        cluster.Elapse(Second);
        Assert.All(cluster.Nodes, static node => Assert.Equal((3, 3), (node.Core.Log.FirstIndex, node.Core.LastApplied)));
    }

    [Fact]
    public void A_log_stays_if_it_is_short_a_peer_is_absent_the_node_is_awake_or_snapshots_are_off()
    {
        Cluster cluster = Sleeping();
        Assert.False(TrimsLog(cluster[N1], leastEntries: 2));

        Tell(cluster[N2], Present, Present, Absent);
        Assert.True(cluster[N2].Core.IsAsleep);
        Assert.False(TrimsLog(cluster[N2], leastEntries: 1));

        cluster[N1].Propose("a");
        Assert.False(TrimsLog(cluster[N1], leastEntries: 1));

        Assert.False(TrimsLog(Sleeping(RaftOptions.Default with { SnapshotEntries = 0 })[N1], leastEntries: 1));
    }

    private static bool TrimsLog(NodeUnderTest node, int leastEntries)
    {
        bool isTrimmed = false;
        node.Do(core => isTrimmed = core.TrimLog(leastEntries, node.Now));
        return isTrimmed;
    }

    private static Cluster Sleeping(RaftOptions? options = null)
    {
        Cluster cluster = Cluster.Of(3, options ?? RaftOptions.Default);
        Array.ForEach(First(3), node => Tell(cluster[node], Present, Present, Present));
        cluster.Elect(N1);
        cluster.Elapse(TimeSpan.FromHours(1));
        AssertAsleep(cluster);
        return cluster;
    }

    private static void Tell(NodeUnderTest node, params ServerPresence[] servers) => node.Do(core => core.Watch(servers, node.Now));

    private static void AssertAsleep(Cluster cluster) => Assert.All(cluster.Nodes, static node => Assert.True(node.Core.IsAsleep, $"{node.Id} is awake"));
}
