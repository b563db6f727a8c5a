using System.Text;
using System.Text.Json.Nodes;
using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

public class MaelstromNetworkTests
{
    private readonly RealTimeEvents _events = new();
    private readonly MaelstromNetwork _network;
    private readonly List<long> _received = [];

    public MaelstromNetworkTests()
    {
        _network = new MaelstromNetwork(_events, new MaelstromOptions { Command = [] });
        _network.AddNode(NodeId.Of(1), message => _received.Add(-message.Id!.Value));
        _network.AddNode(NodeId.Of(2), message => _received.Add(message.Id!.Value));
    }

    [Fact]
    public void Messages_arrive_at_once_without_faults()
    {
        Send(1, 2, 7);

        Assert.Equal([7], _received);
        Assert.False(_network.Send(MaelstromMessage.Create("n0", "n2", [])));
    }

    [Theory]
    [InlineData(false, "n0", """{"id":0,"src":"c1","dest":"n0","body":{"id": "é"},"more":1}""")]
    [InlineData(true, "n1", """{"src":"c1","id":9,"dest":"n1","body":{"id": "é"},"more":1}""")]
    public void Names_and_envelopes_are_those_of_Maelstrom_unless_the_protocol_is_legacy(bool isLegacy, string first, string delivered)
    {
        List<string> lines = [];
        MaelstromNetwork network = new(_events, new MaelstromOptions { Command = [], IsLegacyProtocol = isLegacy });
        network.AddNode(NodeId.Of(1), message => lines.Add(Encoding.UTF8.GetString(message.Line.Span)));

        network.Send(MaelstromMessage.Parse(Encoding.UTF8.GetBytes($$"""{"src":"c1","id":9,"dest":"{{first}}","body":{"id": "é"},"more":1}""")));

        Assert.Equal([delivered + "\n"], lines);
    }

    [Fact]
    public void A_cut_has_a_direction_and_an_end()
    {
        MaelstromFault cut = Fault(LinkFaults.None);
        _network.Set(cut, isOn: true);
        Send(1, 2, 1);
        Send(2, 1, 2);
        _network.Set(cut, isOn: false);
        Send(1, 2, 3);

        Assert.Equal([-2, 3], _received);
    }

    [Fact]
    public void A_forwarded_request_takes_the_link_of_the_node_that_forwards_it()
    {
        MaelstromMessage request = MaelstromMessage.Create("c1", "n1", new JsonObject { ["msg_id"] = 1 });
        _network.Set(Fault(LinkFaults.None), isOn: true);
        Assert.True(_network.Send(request, "n0"));
        Assert.Empty(_received);
        Assert.True(_network.Send(request));

        Assert.Equal([1], _received);
    }

    [Fact]
    public void Delayed_messages_keep_their_order_and_later_ones_do_not_overtake_them()
    {
        MaelstromFault slow = Fault(new LinkFaults(Delay: TimeSpan.FromMilliseconds(5), Jitter: TimeSpan.FromMilliseconds(20)));
        _network.Set(slow, isOn: true);
        for (int number = 1; number <= 20; number++)
        {
            Send(1, 2, number);
        }

        _network.Set(slow, isOn: false);
        Send(1, 2, 21);
        Assert.Empty(_received);
        RunUntil(21);

        Assert.Equal(Enumerable.Range(1, 21).Select(number => (long)number), _received);
    }

    [Fact]
    public void Reordered_and_duplicated_messages_all_arrive()
    {
        _network.Set(Fault(new LinkFaults(Duplicate: 1, Reorder: 0.5)), isOn: true);
        for (int number = 1; number <= 20; number++)
        {
            Send(1, 2, number);
        }

        RunUntil(40);

        Assert.All(Enumerable.Range(1, 20), number => Assert.Equal(2, _received.Count(received => received == number)));
        Assert.NotEqual(_received.Order(), _received);
    }

    [Fact]
    public void A_failure_ends_the_run_on_whichever_thread_it_happens()
    {
        Thread other = new(() => _events.Do(() => throw new InvalidOperationException("broken")));
        other.Start();

        Assert.Equal("broken", Assert.Throws<InvalidOperationException>(_events.Run).Message);
        other.Join();
    }

    private static MaelstromFault Fault(LinkFaults link) =>
        new(FaultKinds.None, default, default, "") { Links = [(NodeId.Of(1), NodeId.Of(2))], Link = link };

    private void Send(int from, int to, int id) =>
        Assert.True(_network.Send(MaelstromMessage.Create($"n{from - 1}", $"n{to - 1}", new JsonObject { ["msg_id"] = id })));

    private void RunUntil(int messages)
    {
        Look();
        _events.Run();

        void Look()
        {
            if (_received.Count >= messages)
            {
                _events.End();
            }
            else
            {
                _events.After(TimeSpan.FromMilliseconds(1), Look);
            }
        }
    }
}
