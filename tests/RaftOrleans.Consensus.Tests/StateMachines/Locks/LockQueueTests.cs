using System.Text;

namespace RaftOrleans.Consensus.Tests.StateMachines.Locks;

public class LockQueueTests
{
    private const string NoClaims = """{"ok":true,"claims":[],"tokens":[]}""";

    private LockMachine _locks = new();
    private long _index;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lock_passes_to_its_waiters_in_order_with_rising_tokens(bool throughSnapshots)
    {
        Apply(7, "take a 1 100");
        Apply(9, "wait a 1 0");
        Apply(8, "wait a 4 0");
        Apply(6, "wait a 1 0");
        Apply(9, "wait a 2 0");
        List<string> holders = [];
        foreach (Action step in (Action[])[() => Apply(7, "drop a 1"), () => Apply(8, "drop a 4"), () => Apply(9, "drop a 1"), () => _locks.EndSession(6)])
        {
            step();
            _locks = throughSnapshots ? Read(Snapshot()) : _locks;
            holders.Add(Query("holder a"));
        }

        Assert.Equal([Holder(9, 102), Holder(9, 102), Holder(6, 103), Holder(9, 104)], holders);
        Assert.Equal("""{"ok":true,"claims":[2],"tokens":[104]}""", Query("turns 9"));
        Assert.Equal(Holder(9, 501), Apply(9, "take a 2 500"));
        Assert.Equal(NoClaims, Query("turns 9"));
    }

    [Fact]
    public void Claims_of_one_session_that_overtake_each_other_wait_in_the_order_of_their_numbers()
    {
        Apply(7, "take a 1 100");
        Apply(7, "wait a 3 0");
        Apply(7, "wait a 2 0");
        Apply(7, "wait a 2 0");
        Apply(7, "drop a 1");
        Assert.Equal("""{"ok":true,"claims":[2,3],"tokens":[102,0]}""", Query("claims 7"));
        Assert.Equal("""{"ok":true,"waiters":1}""", Query("waiters a"));
    }

    [Fact]
    public void The_end_of_a_session_removes_its_waiters_too()
    {
        Apply(7, "take a 1 0");
        Apply(7, "wait a 2 0");
        _locks.EndSession(7);
        Assert.Equal(("""{"ok":true,"locks":{}}""", NoClaims), (Query("list"), Query("claims 7")));
    }

    [Fact]
    public void A_plain_holder_and_numbered_claims_share_a_lock_and_its_tokens()
    {
        Apply(7, "acquire a");
        Assert.Equal("""{"a":{"session":7,"token":1}}""", Snapshot());
        Apply(8, "wait a 1 100");
        Apply(7, "release a");
        Assert.Equal(Holder(8, 101), Query("holder a"));
        _locks.EndSession(8);
        Assert.Equal(Holder(7, 102), Apply(7, "acquire a"));
    }

    [Fact]
    public void The_newcomer_is_refused_at_a_limit_until_there_is_room()
    {
        _locks = new LockMachine { Limits = (1, 1) };
        Apply(7, "take a 1 100");
        Apply(8, "wait a 1 0");
        Assert.Equal("""{"ok":false,"error":"1 locks are held, and there are no more"}""", Apply(9, "wait b 1 0"));
        Assert.Equal("""{"ok":false,"error":"1 callers wait for locks, which is the maximum"}""", Apply(9, "wait a 2 0"));
        Assert.Equal((Holder(7, 101), NoClaims), (Query("holder a"), Query("claims 9")));
        Apply(7, "drop a 1");
        Apply(9, "wait a 3 0");
        Assert.Equal("""{"ok":true,"claims":[3],"tokens":[0]}""", Query("claims 9"));
    }

    [Theory]
    [InlineData("take a 0 0")]
    [InlineData("take a 1")]
    [InlineData("take a 1 -1")]
    [InlineData("wait a 1 9223372036854775807")]
    [InlineData("drop a x")]
    public void A_malformed_claim_changes_nothing(string command) =>
        Assert.Equal(("""{"ok":false,"error":"the command is malformed"}""", "{}"), (Apply(7, command), Snapshot()));

    [Theory]
    [InlineData("null")]
    [InlineData("""{"name":"a","session":2,"number":1,"token":6,"hasTurn":false}""")]
    [InlineData("""{"name":"a","session":1,"number":1,"token":0,"hasTurn":false}""")]
    [InlineData("""{"name":"b","session":2,"number":1,"token":0,"hasTurn":false}""")]
    public void A_snapshot_with_an_impossible_queue_is_rejected(string second) => Assert.Throws<InvalidDataException>(() =>
        Read($$"""{"$lastToken":9,"claims":[{"name":"a","session":1,"number":1,"token":5,"hasTurn":false},{{second}}]}"""));

    private static string Holder(long session, long token) => $$$"""{"ok":true,"holder":{"session":{{{session}}},"token":{{{token}}}}}""";

    private static LockMachine Read(string snapshot)
    {
        LockMachine locks = new();
        locks.ReadSnapshot(new MemoryStream(Encoding.UTF8.GetBytes(snapshot)));
        return locks;
    }

    private string Snapshot()
    {
        using MemoryStream bytes = new();
        _locks.WriteSnapshot(bytes);
        return Encoding.UTF8.GetString(bytes.ToArray());
    }

    private string Apply(long session, string command) => Encoding.UTF8.GetString(_locks.Apply(++_index, session, Encoding.UTF8.GetBytes(command)).Span);

    private string Query(string query) => Encoding.UTF8.GetString(_locks.Query(Encoding.UTF8.GetBytes(query)).Span);
}
