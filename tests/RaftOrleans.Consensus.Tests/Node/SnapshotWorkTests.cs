using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>A host that does the long work on large snapshots while the node continues (paper, section 7).</summary>
[Trait("Section", "7")]
public class SnapshotWorkTests
{
    private static readonly Snapshot Sample = Pieces.Of(At(5, 2), "a", "b", "c");
    private readonly List<SnapshotWork> _work = [];

    [Fact]
    public void A_follower_answers_its_leader_while_the_host_reads_a_snapshot_and_installs_it_afterwards()
    {
        NodeUnderTest node = Helped(Given.Follower(term: 3));
        Assert.Empty(node.Receive(Pieces.Piece(N2, N1, 3, Sample, 0, int.MaxValue, round: 7)));
        SnapshotWork reading = Assert.Single(_work);
        Assert.Equal((0, 0), (node.CommitIndex, node.Machine.Applied.Count));

        // The leader gets no answer to the piece and sends it again.
        Assert.NotNull(node.AppendFrom(N2, term: 3, LogPosition.Start));
        Assert.Empty(node.Receive(Pieces.Piece(N2, N1, 3, Sample, 0, int.MaxValue, round: 8)));
        Assert.Single(_work);

        node.Forget();
        Done(node, reading);
        Assert.True(reading.WillBeWritten);
        Assert.Equal(5, node.CommitIndex);
        Assert.Equal(["a", "b", "c"], node.Machine.Applied);
        Assert.Same(reading.Snapshot, Assert.Single(node.Writes).Snapshot);
        InstallSnapshotReply reply = Assert.Single(node.SentOf<InstallSnapshotReply>());
        Assert.Equal((true, At(5, 2), 7), (reply.IsInstalled, reply.Last, reply.Round));
    }

    [Fact]
    public void A_new_leader_gets_no_answer_to_a_piece_of_its_predecessor()
    {
        NodeUnderTest node = Helped(Given.Follower(term: 3));
        node.Receive(Pieces.Piece(N2, N1, 3, Sample, 0, int.MaxValue, round: 7));
        node.AppendFrom(N3, term: 4, LogPosition.Start);
        node.Forget();
        Done(node, _work[0]);
        Assert.Equal((5, 4), (node.CommitIndex, node.Term));
        Assert.Empty(node.SentOf<InstallSnapshotReply>());
        Assert.True(node.Receive(Pieces.Piece(N3, N1, 4, Sample, 0, 4)).OfType<InstallSnapshotReply>().Single().IsInstalled);
    }

    [Fact]
    public void A_snapshot_that_is_outdated_when_the_host_has_read_it_changes_nothing()
    {
        NodeUnderTest node = Helped(Given.Follower(term: 3));
        node.Receive(Pieces.Piece(N2, N1, 3, Sample, 0, int.MaxValue));
        node.AppendFrom(N2, term: 3, LogPosition.Start, Entries.Of(2, 2, 2, 2, 2, 3), commit: 6);
        string[] applied = [.. node.Machine.Applied];
        Done(node, _work[0]);
        Assert.Equal(6, node.CommitIndex);
        Assert.Equal(applied, node.Machine.Applied);
        Assert.Empty(node.Installed);
    }

    [Fact]
    public void A_corrupt_snapshot_is_rejected_after_the_host_has_read_it()
    {
        NodeUnderTest node = Helped(Given.Follower(term: 3));
        Snapshot damaged = new(Sample.Last, Sample.Membership, 0, new byte[] { 1, 0, 0, 77 });
        node.Receive(Pieces.Piece(N2, N1, 3, damaged, 0, int.MaxValue));
        node.Forget();
        Done(node, _work[0]);
        Assert.False(_work[0].WillBeWritten);
        Assert.Equal((false, 0), (node.SentOf<InstallSnapshotReply>()[0].IsInstalled, node.CommitIndex));
        node.Receive(Pieces.Piece(N2, N1, 3, Sample, 0, int.MaxValue));
        Done(node, _work[1]);
        Assert.Equal(5, node.CommitIndex);
    }

    [Fact]
    public void A_leader_sends_heartbeats_while_the_host_encodes_its_state_once_for_all_followers()
    {
        NodeUnderTest node = Helped(Given.Leader(term: 2, members: 5, options: Given.Options with { SnapshotTrailing = 0, SnapshotChunkBytes = 8 }));
        node.Acknowledge(N2, index: 1);
        node.Acknowledge(N3, index: 1);
        node.Propose("x");
        node.Acknowledge(N2, index: 2);
        node.Acknowledge(N3, index: 2);
        node.Forget().TakeSnapshot();

        // The log is compacted only when the view of an application has proved that it can be written.
        Assert.Null(node.Core.Snapshot);
        Done(node, Assert.Single(_work));
        _work.RemoveAt(0);
        Assert.False(Assert.Single(_work).WillBeWritten);
        Assert.Empty(node.SentOf<InstallSnapshot>());

        TimeSpan before = node.Now;
        node.ElapseToDeadline();
        Assert.InRange(node.Now - before, Ms(1), Given.Options.HeartbeatInterval);
        Assert.NotEmpty(node.SentTo<AppendEntries>(N4));

        Done(node, _work[0]);
        Assert.Equal([0], node.SentTo<InstallSnapshot>(N4).Select(piece => piece.Offset));
        Assert.Equal([0], node.SentTo<InstallSnapshot>(N5).Select(piece => piece.Offset));
        Assert.Single(_work);
    }

    [Fact]
    public void A_node_that_took_long_to_create_does_not_stand_for_election_at_once()
    {
        NodeUnderTest node = Given.Follower(term: 3);
        TimeSpan later = node.Now + TimeSpan.FromMinutes(1);
        node.Core.LeaveSnapshotWorkToHost(later);
        Assert.InRange(node.Core.NextDeadline - later, Given.Options.ElectionTimeoutMin, Given.Options.ElectionTimeoutMax);
    }

    private static void Done(NodeUnderTest node, SnapshotWork work)
    {
        work.Run();
        node.Do(core => core.SnapshotWorkDone(work, node.Now));
    }

    private NodeUnderTest Helped(NodeUnderTest node)
    {
        node.Core.LeaveSnapshotWorkToHost(node.Now);
        node.Watcher = output => _work.AddRange(output.SnapshotWork);
        return node;
    }
}
