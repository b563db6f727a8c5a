using System.Text.Json.Nodes;
using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Tests;

public class MaelstromClientTests
{
    private static readonly MaelstromOptions Options = new() { Command = [], Nodes = 1, Time = TimeSpan.FromSeconds(40) };

    private readonly RealTimeEvents _events = new();
    private readonly MaelstromNetwork _network;
    private readonly List<MaelstromMessage> _requests = [];

    public MaelstromClientTests()
    {
        _network = new MaelstromNetwork(_events, Options);
        _network.AddNode(NodeId.Of(1), _requests.Add);
    }

    [Fact]
    public void After_the_last_fault_a_client_writes_once_and_reads_the_keys_that_were_written()
    {
        (MaelstromClient client, MaelstromHistory history) = Start(Options.Time);
        client.Finish(_events.End);
        AnswerAll();

        _events.Run();

        Assert.Equal(
            ["write 5", .. Enumerable.Range(0, 10).Select(key => $"read {key}")],
            history.Operations.Select(operation => $"{(operation.Function == OperationFunction.Read ? "read" : "write")} {operation.Key}"));
        Assert.Equal("n0", history.LastServer);
    }

    [Fact]
    public void An_answer_that_comes_too_late_leaves_the_outcome_unknown()
    {
        (MaelstromClient client, MaelstromHistory history) = Start(TimeSpan.Zero);
        WaitForRequests(2, () =>
        {
            Answer(_requests[0]);
            client.Stop();
            _events.End();
        });

        _events.Run();

        Assert.Equal(2, history.Operations.Count);
        Assert.All(history.Operations, operation => Assert.True(operation.IsOpen));
        Assert.InRange(history.Operations[1].Call - history.Operations[0].Call, 1_000_000, long.MaxValue);
    }

    private (MaelstromClient Client, MaelstromHistory History) Start(TimeSpan age)
    {
        MaelstromHistory history = new(_events, _events.Now - age);
        MaelstromClient client = new(1, Options, _events, _network, history, answer => Assert.Fail($"{answer}"));
        client.Start();
        return (client, history);
    }

    private void AnswerAll()
    {
        _requests.ForEach(Answer);
        _requests.Clear();
        _events.After(TimeSpan.FromMilliseconds(1), AnswerAll);
    }

    private void Answer(MaelstromMessage request) => _network.Send(request.Reply(new JsonObject { ["type"] = $"{request.Type}_ok" }));

    private void WaitForRequests(int count, Action then) => _events.After(TimeSpan.FromMilliseconds(1), () =>
    {
        if (_requests.Count < count)
        {
            WaitForRequests(count, then);
        }
        else
        {
            then();
        }
    });
}
