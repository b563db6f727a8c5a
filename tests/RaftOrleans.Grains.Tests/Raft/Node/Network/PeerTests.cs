using System.Net;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Network;

public class PeerTests
{
    private readonly FakeNodeGrain _grain = new();
    private readonly Peer _peer;
    private readonly SiloLink _one = LinkTo("one", 11_111);
    private readonly SiloLink _other = LinkTo("other", 11_112);
    private SiloAddress[] _active = [];

    /// <summary>Each active silo is called "one".</summary>
    public PeerTests() => _peer = new("g/n2", _grain, new SiloNodes(Fake.Of<ISiloStatusOracle>((method, arguments) =>
        method.Name == nameof(ISiloStatusOracle.GetActiveSilos) ? _active : (arguments![1] = "one") is not null)));

    /// <summary>Orleans would try several times to place the peer for each message, and log each failure.</summary>
    [Fact]
    public void Nothing_is_sent_to_a_peer_until_its_home_is_back()
    {
        _peer.Home = "one";
        _peer.Send([], identity: 1);
        Assert.Empty(_grain.Envelopes);

        _active = [_one.Address];
        _peer.Send([], identity: 1);
        Assert.Single(_grain.Envelopes);
    }

    [Fact]
    public void A_greeting_that_the_farewell_has_overtaken_does_not_count()
    {
        Hear(_one, stamp: 2, isRunning: false);
        Hear(_one, stamp: 1, isRunning: true);

        Assert.Equal(ServerPresence.Unknown, _peer.Presence);
    }

    [Fact]
    public void A_peer_that_has_moved_is_present_until_its_new_silo_is_lost()
    {
        Hear(_other, stamp: 1, isRunning: true);
        Hear(_one, stamp: 9, isRunning: false);
        _one.End();
        Assert.Equal(ServerPresence.Present, _peer.Presence);

        _other.End();
        Assert.Equal(ServerPresence.Absent, _peer.Presence);
    }

    [Theory]
    [InlineData(false, "one")]
    [InlineData(true, "other")]
    public void Only_a_process_that_runs_elsewhere_changes_the_home(bool isRunning, string home)
    {
        _peer.Home = "one";

        Hear(_other, stamp: 1, isRunning);

        Assert.Equal(home, _peer.Home);
    }

    [Theory]
    [InlineData(0, "one")]
    [InlineData(2, "other")]
    [InlineData(null, "other")]
    public void A_former_member_that_still_runs_does_not_take_the_place_of_its_successor(int? incarnation, string silo)
    {
        _peer.Note(new Greeting(2, _one.Address, 1, IsRunning: true) { Incarnation = 1 }, _one);

        _peer.Note(new Greeting(2, _other.Address, 1, IsRunning: true) { Incarnation = incarnation }, _other);

        Assert.Equal(silo, _peer.Link!.Name);
    }

    private static SiloLink LinkTo(string name, int port) =>
        new(SiloAddress.New(IPAddress.Loopback, port, 1), name, new SiloRoute(Fake.Of<ISiloPost>(static (_, _) => Task.CompletedTask), SiloAddress.Zero), TimeProvider.System);

    private void Hear(SiloLink silo, long stamp, bool isRunning) => _peer.Note(new Greeting(2, silo.Address, stamp, isRunning), silo);
}
