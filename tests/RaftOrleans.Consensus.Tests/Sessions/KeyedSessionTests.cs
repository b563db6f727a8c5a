using System.Text;
using RaftOrleans.Consensus.Tests.Node;
using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Sessions;

/// <summary>The sessions of the library's client: their numbers are random, and a leader appends no repetition.</summary>
[Trait("Section", "D 6.3")]
public class KeyedSessionTests
{
    private static readonly SessionOptions Keyed = SessionOptions.Default with { Key = 12_345 };

    [Fact]
    public void In_a_group_that_was_created_again_an_old_client_does_not_reach_the_session_of_a_new_one()
    {
        long old = Open(Lone(), Keyed);
        NodeUnderTest again = Lone();
        again.ProposeOnce(Open(again, Keyed with { Key = 999 }), 1, "bob");

        Assert.Equal(ProposalOutcome.SessionExpired, again.Proposals[again.ProposeOnce(old, 1, "eve")].Outcome);
    }

    [Fact]
    public void A_late_copy_of_the_opening_does_not_open_the_closed_session_again()
    {
        NodeUnderTest node = Lone();
        long session = Open(node, Keyed);
        node.Ask((core, number, now) => core.CloseSession(number, session, now));

        Assert.NotEqual(session, Open(node, Keyed));
    }

    [Fact]
    public void A_repetition_shares_the_waiting_entry_and_later_the_kept_answer()
    {
        NodeUnderTest node = Lone();
        long session = Open(node, Keyed);
        node.HasSlowDisk = true;
        long[] calls = [node.ProposeOnce(session, 1, "x"), node.ProposeOnce(session, 1, "x")];
        long entries = node.Core.Log.LastIndex;
        Assert.DoesNotContain(calls[1], node.Proposals.Keys);
        node.CompleteWrites();

        Assert.NotNull(Assert.Single(calls.Append(node.ProposeOnce(session, 1, "x")).Select(node.ResultOf).Distinct()));
        Assert.Equal((3, 3), (entries, node.Core.Log.LastIndex));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12_345)]
    public void At_the_limit_a_new_session_is_refused_if_sessions_hold_locks(long key)
    {
        ReplicatedState state = new(new LockMachine(), SafetyRules.Standard);
        long index = 0;
        SessionOptions options = SessionOptions.Default with { Key = key, Yields = true };
        for (int i = 0; i < ClientSessions.MaxSessions; i++)
        {
            Assert.Equal(ProposalOutcome.Applied, Apply(EntryKind.OpenSession, options.Encode()).Outcome);
        }

        Assert.Equal(ProposalOutcome.Refused, Apply(EntryKind.OpenSession, options.Encode()).Outcome);
        SessionCommand acquire = new(options.NumberAt(1), 1, 1, Encoding.UTF8.GetBytes("acquire printer"));
        Assert.Equal(ProposalOutcome.Applied, Apply(EntryKind.SessionCommand, acquire.Encode()).Outcome);

        AppliedResult Apply(EntryKind kind, ReadOnlyMemory<byte> content) => state.Apply(new LogEntry(++index, 1, TimeSpan.Zero, kind, content));
    }

    private static NodeUnderTest Lone()
    {
        NodeUnderTest node = new(N1, First(1), Given.Options, PersistentState.Empty, seed: 1, TimeSpan.Zero);
        node.Campaign(forced: true);
        return node;
    }

    private static long Open(NodeUnderTest node, SessionOptions options) =>
        SessionOptions.NumberIn(node.Proposals[node.Ask((core, number, now) => core.OpenSession(number, options, now))]);
}
