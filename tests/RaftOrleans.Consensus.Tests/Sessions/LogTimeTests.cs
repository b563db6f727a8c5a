using RaftOrleans.Consensus.Tests.Node;
using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Sessions;

/// <summary>Sessions expire by the time of the log, which no difference between the clocks of leaders can change.</summary>
[Trait("Section", "D 6.3")]
public class LogTimeTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Opened = TimeSpan.FromDays(100);

    [Theory]
    [InlineData(-86_400, false)]
    [InlineData(-86_400, true)]
    [InlineData(30, false)]
    [InlineData(86_400, true)]
    public void A_session_lasts_its_timeout_under_a_new_leader_whatever_its_clock_shows(int aheadSeconds, bool isInSnapshot)
    {
        NodeUnderTest first = Elect(PersistentState.Empty, Opened);
        first.Ask((core, number, now) => core.OpenSession(number, new SessionOptions(Timeout), now));
        if (isInSnapshot)
        {
            first.TakeSnapshot();
            Assert.Empty(first.Disk.Durable.Entries);
        }

        AssertLastsItsTimeout(Elect(first.Disk.Durable, Opened + TimeSpan.FromSeconds(aheadSeconds)));
    }

    [Fact]
    public void A_log_with_a_timestamp_from_a_wrong_clock_recovers()
    {
        LogEntry[] log =
        [
            new(1, 1, Opened + TimeSpan.FromDays(3_650), EntryKind.NoOp, default),
            new(2, 2, Opened, EntryKind.NoOp, default),
            new(3, 2, Opened, EntryKind.OpenSession, new SessionOptions(Timeout).Encode()),
        ];
        AssertLastsItsTimeout(Elect(new PersistentState(new HardState(2, NodeId.None), log), Opened));
    }

    [Theory]
    [InlineData(5, 5)]
    [InlineData(-5, 0)]
    public void Without_sessions_the_time_catches_up_with_the_leaders_clock_and_never_goes_back(int aheadSeconds, int expectedSeconds)
    {
        NodeUnderTest next = Elect(Elect(PersistentState.Empty, Opened).Disk.Durable, Opened + TimeSpan.FromSeconds(aheadSeconds));
        Assert.Equal(Opened + TimeSpan.FromSeconds(expectedSeconds), next.Core.Log[2].Timestamp);
    }

    [Fact]
    public void The_time_of_the_log_does_not_overflow()
    {
        NodeUnderTest node = Elect(new PersistentState(new HardState(1, NodeId.None), [new(1, 1, TimeSpan.MaxValue, EntryKind.NoOp, default)]), Opened);
        node.Elapse(Ms(1));
        node.Propose("x");
        Assert.Equal(TimeSpan.MaxValue, node.Core.Log[3].Timestamp);
    }

    private static void AssertLastsItsTimeout(NodeUnderTest node)
    {
        node.Elapse(Timeout - Ms(1));
        node.Propose("just in time");
        Assert.Equal(1, node.Core.Sessions);
        node.Elapse(Ms(1));
        node.Propose("too late");
        Assert.Equal(0, node.Core.Sessions);
    }

    private static NodeUnderTest Elect(PersistentState disk, TimeSpan clock)
    {
        NodeUnderTest node = new(N1, First(1), Given.Options with { SnapshotTrailing = 0 }, disk, seed: 1, clock);
        node.Campaign(forced: true);
        Assert.Equal(Role.Leader, node.Role);
        return node;
    }
}
