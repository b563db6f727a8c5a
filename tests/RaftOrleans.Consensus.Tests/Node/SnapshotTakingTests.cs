using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>When a node takes a snapshot, which entries stay in its log, and how it restarts from them (paper, section 7).</summary>
[Trait("Section", "7")]
public class SnapshotTakingTests
{
    private static readonly RaftOptions Asked = Given.Options with { SnapshotEntries = 0, SnapshotBytes = 0, SnapshotTrailing = 0 };

    [Fact]
    public void A_snapshot_is_taken_after_a_number_of_entries()
    {
        NodeUnderTest node = Given.Follower(options: Asked with { SnapshotEntries = 3 });
        Append(node, 1, 1);
        Assert.Null(node.Core.Snapshot);
        Append(node, 1);
        Assert.Equal(At(3, 1), node.Core.Snapshot!.Last);
        Append(node, 1, 1);
        Assert.Equal(At(3, 1), node.Core.Snapshot!.Last);
        Append(node, 1, 1);
        Assert.Equal(At(7, 1), node.Core.Snapshot!.Last);
    }

    [Fact]
    public void A_snapshot_is_taken_after_a_number_of_bytes_of_commands()
    {
        NodeUnderTest node = Given.Follower(options: Asked with { SnapshotBytes = 6 });
        Append(node, 1);
        Assert.Null(node.Core.Snapshot);
        Append(node, 1);
        Assert.Equal(At(2, 1), node.Core.Snapshot!.Last);
        Append(node, 1);
        Assert.Equal(At(2, 1), node.Core.Snapshot!.Last);
    }

    [Fact]
    public void A_snapshot_is_taken_on_request_but_only_once_of_the_same_state()
    {
        NodeUnderTest node = Given.Follower(options: Asked);
        Append(node, 1, 1);
        Snapshot snapshot = node.TakeSnapshot();
        Assert.Equal((At(2, 1), Membership.Of(First(3)), 0), (snapshot.Last, snapshot.Membership, snapshot.MembershipIndex));
        node.Forget();
        Assert.Same(snapshot, node.TakeSnapshot());
        Assert.Empty(node.Writes);
    }

    [Fact]
    public void An_empty_state_gets_no_snapshot()
    {
        NodeUnderTest node = Given.Follower(log: [1, 1], options: Asked);
        Assert.Null(node.TakeSnapshot());
        Assert.Empty(node.Writes);
    }

    [Fact]
    public void All_but_the_trailing_entries_leave_memory_and_disk_in_the_same_write()
    {
        NodeUnderTest node = Given.Follower(options: Asked with { SnapshotTrailing = 2 });
        Append(node, 1, 1, 1, 1, 1);
        node.Forget();
        node.TakeSnapshot();
        StorageWrite write = Assert.Single(node.Writes);
        Assert.Equal((At(5, 1), new LogStart(At(3, 1), false)), (write.Snapshot!.Last, write.LogStart!.Value));
        Assert.Equal((At(3, 1), 5), (node.Core.Log.Base, node.Core.Log.LastIndex));
        Assert.Equal((At(3, 1), 2), (node.Disk.Durable.LogBase, node.Disk.Durable.Entries.Count));
    }

    [Fact]
    public void The_bytes_of_trailing_entries_are_limited()
    {
        NodeUnderTest node = Given.Follower(options: Asked with { SnapshotTrailing = 4, SnapshotTrailingBytes = 7 });
        Append(node, 1, 1, 1, 1, 1);
        node.TakeSnapshot();
        Assert.Equal((3, 3), (Entries.Of(1)[0].Command.Length, node.Core.Log.Base.Index));
    }

    [Fact]
    public void Removed_documents_do_not_stay_in_the_trailing_entries()
    {
        RaftOptions options = Asked with { SnapshotTrailing = 100 };
        NodeUnderTest node = new(
            N1, First(1), options, new PersistentState(default, []), 1, TimeSpan.Zero, machines: static () => new DocumentStore());
        node.Campaign(forced: true);
        string[] names = ["a", "b", "c", "d"];
        Array.ForEach(names, name => node.Propose(DocumentCommand.Write(name, 0, new byte[600_000]).ToArray()));
        node.TakeSnapshot();
        Assert.InRange(CountLarge(), 3, 4);

        Array.ForEach(names, name => node.Propose(DocumentCommand.Remove(name, DocumentCommand.AnyVersion).ToArray()));
        node.TakeSnapshot();
        Assert.Equal(1, CountLarge());

        int CountLarge() => node.Disk.Durable.Entries.Count(static entry => entry.Command.Length > 600_000);
    }

    [Fact]
    public void Nothing_is_compacted_if_the_log_is_shorter_than_the_trailing_entries()
    {
        NodeUnderTest node = Given.Follower(options: Asked with { SnapshotTrailing = 10 });
        Append(node, 1, 1);
        node.TakeSnapshot();
        Assert.Equal((LogPosition.Start, null), (node.Core.Log.Base, node.Writes[^1].LogStart));
    }

    [Fact]
    public void Entries_that_are_not_applied_stay()
    {
        NodeUnderTest node = Given.Follower(options: Asked);
        node.AppendFrom(N2, term: 1, LogPosition.Start, Entries.Of(1, 1, 1), commit: 1);
        node.TakeSnapshot();
        Assert.Equal((At(1, 1), [1L, 1]), (node.Core.Log.Base, node.Log), Comparer);
    }

    [Fact]
    public void A_restarted_node_continues_from_its_snapshot_and_the_later_log()
    {
        NodeUnderTest node = Given.Follower(options: Asked);
        Append(node, 1, 1, 1);
        node.TakeSnapshot();
        node.AppendFrom(N2, term: 1, At(3, 1), Entries.After(3, 1, 1));
        node.Restart();
        Assert.Equal((3, 3, 5, 5), (node.CommitIndex, node.Core.LastApplied, node.Core.Log.LastIndex, node.Core.DurableIndex));
        Assert.Equal(["1@1", "2@1", "3@1"], node.Machine.Applied);
        node.AppendFrom(N2, term: 1, At(5, 1), commit: 5);
        Assert.Equal(["1@1", "2@1", "3@1", "4@1", "5@1"], node.Machine.Applied);
    }

    [Fact]
    public void Nodes_with_the_same_applied_entries_take_the_same_snapshot()
    {
        NodeUnderTest one = Given.Follower(options: Asked);
        Append(one, 1, 1, 1);
        NodeUnderTest other = Given.Follower(options: Asked with { SnapshotEntries = 1 }, seed: 5);
        Append(other, 1);
        Append(other, 1, 1);
        Assert.Equal(one.TakeSnapshot().Data.ToArray(), other.TakeSnapshot().Data.ToArray());
        Assert.Equal(one.Core.Snapshot!.Checksum, other.Core.Snapshot!.Checksum);
    }

    [Fact]
    public void A_snapshot_contains_the_membership_as_of_its_last_entry()
    {
        NodeUnderTest node = Given.Follower(options: Asked);
        Membership two = Membership.Of(N1, N2);
        Membership four = Membership.Of(First(4));
        node.AppendFrom(N2, 1, LogPosition.Start, [Entries.Of(1, 1, two), Entries.Make(2, 1), Entries.Of(3, 1, four)], commit: 2);
        Snapshot snapshot = node.TakeSnapshot();
        Assert.Equal((two, 1, four), (snapshot.Membership, snapshot.MembershipIndex, node.Core.Membership));
        node.Restart();
        Assert.Equal((four, 3), (node.Core.Membership, node.Core.MembershipIndex));
    }

    [Fact]
    public void A_founder_keeps_its_members_when_a_snapshot_contains_none()
    {
        NodeUnderTest node = Given.Follower(options: Asked);
        Snapshot snapshot = new(At(3, 1), Membership.None, 0, Pieces.Data("a"));
        node.Receive(Pieces.Piece(N2, N1, 1, snapshot, 0, int.MaxValue));
        Assert.Equal((3, Membership.Of(First(3))), (node.CommitIndex, node.Core.Membership));
        node.Restart();
        Assert.Equal((3, Membership.Of(First(3))), (node.CommitIndex, node.Core.Membership));
    }

    [Fact]
    public void An_append_that_starts_before_the_compacted_log_is_used_from_its_start()
    {
        NodeUnderTest node = Given.Follower(options: Asked);
        Append(node, 1, 1, 1);
        node.TakeSnapshot();
        AppendEntriesReply reply = node.AppendFrom(N2, term: 1, At(1, 1), Entries.After(1, 1, 1, 1, 1), commit: 4)!;
        Assert.Equal((true, 5, 4), (reply.IsSuccess, reply.Index, node.CommitIndex));
        Assert.Equal((true, 3), (node.AppendFrom(N2, term: 1, At(1, 1), Entries.After(1, 1))!.IsSuccess, node.Core.Log.Base.Index));
    }

    [Theory]
    [InlineData(0, 0, 5)]
    [InlineData(1, 0, 5)]
    [InlineData(2, 3, 2)]
    [InlineData(3, 3, 3)]
    public void A_crash_after_any_part_of_the_write_breaks_no_promise(int parts, long logBase, int entries)
    {
        // Snapshot, log start, one new entry.
        NodeUnderTest node = Given.Follower(options: Asked with { SnapshotTrailing = 2 });
        Append(node, 1, 1, 1, 1, 1);
        node.HasSlowDisk = true;
        node.Do(core =>
        {
            core.TakeSnapshot(node.Now);
            core.Receive(node.Append(N2, 1, At(5, 1), Entries.After(5, 1)), node.Now);
        });
        Assert.Equal(parts < 3, node.RestartAfter(parts));
        PersistentState disk = node.Disk.Durable;
        Assert.Equal((logBase, entries), (disk.LogBase.Index, disk.Entries.Count));
        Assert.True(node.Core.Log.LastIndex >= 5);
        Assert.Equal(parts == 0 ? 0 : 5, node.CommitIndex);
        node.HasSlowDisk = false;
        node.AppendFrom(N2, term: 1, At(5, 1), commit: 5);
        Assert.Equal(["1@1", "2@1", "3@1", "4@1", "5@1"], node.Machine.Applied);
    }

    private static IEqualityComparer<(LogPosition Base, long[] Log)> Comparer { get; } =
        EqualityComparer<(LogPosition Base, long[] Log)>.Create((one, other) => one.Base == other.Base && one.Log.SequenceEqual(other.Log));

    /// <summary>Appends committed entries. The command of each is its index and term, three bytes.</summary>
    private static void Append(NodeUnderTest node, params long[] terms)
    {
        LogPosition last = node.Core.Log.Last;
        node.AppendFrom(N2, term: 1, last, Entries.After(last.Index, terms), commit: last.Index + terms.Length);
    }
}
