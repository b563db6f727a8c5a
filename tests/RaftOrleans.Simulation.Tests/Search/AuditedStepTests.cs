using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The rules that no bug of a node's rules can break. The test shows the audit a node that lacks a step which is due.</summary>
public sealed class AuditedStepTests
{
    private static readonly NodeId Id = NodeId.Of(1);
    private readonly List<string> _conflicts = [];

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 5)]
    public void A_node_that_takes_no_snapshot_when_one_is_due_breaks_compaction(int entries, int bytes)
    {
        (RaftNode node, GroupAudit audit) = Lead(Membership.Of(Id));
        node.Propose(1, KeyValueCommand.Set("x", "1"), default);
        Store(node, audit, Turn(node, audit));
        node.ChangeOptions(node.Options with { SnapshotEntries = entries, SnapshotBytes = bytes }, default);

        for (int turn = 0; turn < 10; turn++)
        {
            audit.Took(node, InputSource.Caller, null, new NodeOutput());
        }

        Assert.EndsWith("(rule 'compaction')", Assert.Single(_conflicts), StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_that_changes_nothing_breaks_its_rule()
    {
        (RaftNode node, GroupAudit audit) = Lead(Membership.Of(Id));
        node.Propose(1, KeyValueCommand.Set("x", "1"), default);
        NodeOutput output = Turn(node, audit);

        audit.Took(node, InputSource.Host, null, output);

        Assert.Equal(["it writes to its disk again (rule 'stored')"], _conflicts);
    }

    [Fact]
    public void A_leader_that_stays_after_its_removal_breaks_its_rule()
    {
        NodeId other = NodeId.Of(2);
        (RaftNode node, GroupAudit audit) = Lead(Membership.Of(Id));
        node.ChangeMembership(1, new MembershipChange { Voters = [other], AtOnce = true }, default);
        Store(node, audit, Turn(node, audit));
        Turn(node, audit, Acknowledge(node, other));
        node.ChangeMembership(2, new MembershipChange { Removed = [Id] }, default);
        Store(node, audit, Turn(node, audit));
        Assert.Empty(_conflicts);

        // It would step down in the turn that the test leaves out.
        audit.Took(node, InputSource.Message, Acknowledge(node, other), new NodeOutput());

        Assert.Equal(["it still leads (rule 'removed leader')"], _conflicts);
    }

    [Fact]
    public void A_leader_may_grant_a_read_index_in_the_turn_in_which_it_steps_down()
    {
        NodeId other = NodeId.Of(2);
        (RaftNode node, GroupAudit audit) = Lead(Membership.Of(Id));
        node.ChangeMembership(1, new MembershipChange { Voters = [other], AtOnce = true }, default);
        Store(node, audit, Turn(node, audit));
        Turn(node, audit, Acknowledge(node, other));
        node.ChangeMembership(2, new MembershipChange { Removed = [Id] }, default);
        Store(node, audit, Turn(node, audit));
        audit.Took(node, InputSource.Message, Acknowledge(node, other), null);

        NodeOutput output = Turn(node, audit, Receive(node, new ReadIndexRequest(other, Id, node.Term, 1)));

        Assert.Equal(Role.Follower, node.Role);
        Assert.Contains(output.Messages, static sent => sent is ReadIndexReply { IsGranted: true });
        Assert.Empty(_conflicts);
    }

    private static Message Acknowledge(RaftNode node, NodeId from) =>
        Receive(node, new AppendEntriesReply(from, Id, node.Term, true, node.Log.LastIndex, default, 0));

    private static Message Receive(RaftNode node, Message message)
    {
        node.Receive(message, default);
        return message;
    }

    private static NodeOutput Turn(RaftNode node, GroupAudit audit, Message? taken = null)
    {
        NodeOutput output = new();
        node.Collect(output);
        audit.Took(node, taken is null ? InputSource.Caller : InputSource.Message, taken, output);
        return output;
    }

    private static void Store(RaftNode node, GroupAudit audit, NodeOutput output)
    {
        while (output.Write is { } write)
        {
            node.StorageCompleted(write.Ticket, default);
            output = Turn(node, audit);
        }
    }

    private (RaftNode Node, GroupAudit Audit) Lead(Membership members)
    {
        RaftNode node = new(Id, members, RaftOptions.Default, PersistentState.Empty, new KeyValueStore(), 1, default);
        GroupAudit audit = new(members, (_, conflict) => _conflicts.Add(conflict));
        audit.Started(node, new FaithfulMachine(node));
        node.Campaign(isForced: true, default);
        Store(node, audit, Turn(node, audit));
        return (node, audit);
    }

    /// <summary>Its disk has whatever the node has.</summary>
    private sealed class FaithfulMachine(RaftNode node) : IAuditedMachine
    {
        public TimeSpan Now => default;

        public HardState Stored => new(node.Term, node.VotedFor);

        public bool IsDiskIdle => true;

        public bool IsWatched => false;

        public bool HasQuickState => true;

        public bool Holds(LogPosition position) => true;
    }
}
