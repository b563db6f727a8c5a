#if DEBUG
using System.Diagnostics;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>No input breaks an invariant, so these tests change the log behind the node's back.</summary>
public sealed class InvariantTests
{
    private static readonly NodeId Id = NodeId.Of(1);

    [Fact]
    public void A_node_stops_when_a_committed_entry_is_gone() =>
        RequireBroken("CommitIndex <= _log.LastIndex", static log => log.TruncateFrom(1), stepsDown: true);

    [Fact]
    public void A_node_stops_when_its_log_is_compacted_without_a_snapshot() =>
        RequireBroken("_log.Base.Index <= snapshotIndex", static log => log.CompactTo(1));

    [Fact]
    public void A_leader_stops_when_its_log_ends_in_another_term() =>
        RequireBroken("_log.LastTerm == Term", static log => log.Append(new LogEntry(2, 9, TimeSpan.Zero, EntryKind.NoOp, default)));

    [Fact]
    public void A_node_with_other_rules_continues()
    {
        RaftNode node = LoneLeader(new OtherRules());
        node.Log.CompactTo(1);
        node.Collect(new NodeOutput());
        Assert.Equal((Role.Leader, 1), (node.Role, node.Log.Base.Index));
    }

    private static void RequireBroken(string condition, Action<RaftLog> damage, bool stepsDown = false)
    {
        RaftNode node = LoneLeader(SafetyRules.Standard);
        if (stepsDown)
        {
            node.StepDown(TimeSpan.Zero);
        }

        damage(node.Log);
        UnreachableException broken = Assert.Throws<UnreachableException>(() => node.Collect(new NodeOutput()));
        Assert.EndsWith(condition, broken.Message, StringComparison.Ordinal);
    }

    private static RaftNode LoneLeader(SafetyRules rules)
    {
        Membership alone = Membership.None with { Voters = [Id] };
        RaftNode node = new(Id, alone, new RaftOptions(), PersistentState.Empty, new DocumentStore(), seed: 1, TimeSpan.Zero, rules);
        NodeOutput output = new();
        node.Campaign(isForced: true, TimeSpan.Zero);
        for (node.Collect(output); output.Write is { } write; node.Collect(output))
        {
            node.StorageCompleted(write.Ticket, TimeSpan.Zero);
        }

        Assert.Equal((Role.Leader, 1), (node.Role, node.LastApplied));
        return node;
    }

    private sealed class OtherRules : SafetyRules;
}
#endif
