using System.Text.Json.Nodes;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Tests;

public class LinKvTests
{
    private const string Error = """{"type": "error", "code": CODE}""";

    [Theory]
    [InlineData(OperationFunction.Read, """{"type":"read","key":3}""")]
    [InlineData(OperationFunction.Write, """{"type":"write","key":3,"value":7}""")]
    [InlineData(OperationFunction.Cas, """{"type":"cas","key":3,"from":6,"to":7}""")]
    public void Requests_are_those_of_Maelstrom(OperationFunction function, string body) =>
        Assert.Equal(body, LinKv.Request(Asked(function)).ToJsonString());

    [Theory]
    [InlineData(OperationFunction.Read, """{"type": "read_ok", "value": 5}""", OperationOutcome.Ok, "5")]
    [InlineData(OperationFunction.Write, """{"type": "write_ok"}""", OperationOutcome.Ok, null)]
    [InlineData(OperationFunction.Cas, """{"type": "cas_ok"}""", OperationOutcome.Ok, null)]
    public void Answers_complete_an_operation(OperationFunction function, string body, OperationOutcome outcome, string? output)
    {
        Operation done = Complete(function, body)!;

        Assert.Equal((outcome, output, 9L), (done.Outcome, done.Output, done.Return));
    }

    [Theory]
    [InlineData(0, OperationOutcome.Info)]
    [InlineData(1, OperationOutcome.Fail)]
    [InlineData(10, OperationOutcome.Fail)]
    [InlineData(11, OperationOutcome.Fail)]
    [InlineData(12, OperationOutcome.Fail)]
    [InlineData(13, OperationOutcome.Info)]
    [InlineData(14, OperationOutcome.Fail)]
    [InlineData(21, OperationOutcome.Fail)]
    [InlineData(30, OperationOutcome.Fail)]
    [InlineData(1000, OperationOutcome.Info)]
    public void An_error_says_whether_a_write_may_have_happened(int code, OperationOutcome outcome)
    {
        Operation done = Complete(OperationFunction.Write, Error.Replace("CODE", $"{code}", StringComparison.Ordinal))!;

        Assert.Equal((outcome, outcome == OperationOutcome.Info), (done.Outcome, done.Return is null));
    }

    [Theory]
    [InlineData(OperationFunction.Read, 20, null)]
    [InlineData(OperationFunction.Cas, 20, "false")]
    [InlineData(OperationFunction.Cas, 22, "false")]
    public void An_error_about_the_key_is_an_answer(OperationFunction function, int code, string? output)
    {
        Operation done = Complete(function, Error.Replace("CODE", $"{code}", StringComparison.Ordinal))!;

        Assert.Equal((OperationOutcome.Ok, output), (done.Outcome, done.Output));
    }

    [Theory]
    [InlineData("""{"type": "write_ok"}""")]
    [InlineData("""{"type": "error"}""")]
    [InlineData("{}")]
    public void Anything_else_is_no_answer_to_a_read(string body) => Assert.Null(Complete(OperationFunction.Read, body));

    [Fact]
    public void The_services_answer_like_those_of_Maelstrom()
    {
        MaelstromNetwork network = new(new RealTimeEvents(), new MaelstromOptions { Command = [] });
        List<string> answers = [];
        network.Add("n1", message => answers.Add(message.Body.GetRawText()));
        new MaelstromServices(network).Start();

        Ask("lin-kv", """{"type":"read","key":"a","msg_id":1}""");
        Ask("lin-kv", """{"type":"cas","key":"a","from":0,"to":{"b":1},"create_if_not_exists":true,"msg_id":2}""");
        Ask("lin-kv", """{"type":"cas","key":"a","from":0,"to":2,"msg_id":3}""");
        Ask("lin-kv", """{"type":"read","key":"a","msg_id":4}""");
        Ask("seq-kv", """{"type":"write","key":"a","value":3,"msg_id":5}""");
        Ask("lin-tso", """{"type":"ts","msg_id":6}""");
        Ask("lin-tso", """{"type":"ts","msg_id":7}""");

        Assert.Equal(
            [
                """{"type":"error","code":20,"text":"there is no such key","in_reply_to":1}""",
                """{"type":"cas_ok","in_reply_to":2}""",
                """{"type":"error","code":22,"text":"the key holds another value","in_reply_to":3}""",
                """{"type":"read_ok","value":{"b":1},"in_reply_to":4}""",
                """{"type":"write_ok","in_reply_to":5}""",
                """{"type":"ts_ok","ts":0,"in_reply_to":6}""",
                """{"type":"ts_ok","ts":1,"in_reply_to":7}""",
            ],
            answers);

        void Ask(string service, string body) => network.Send(MaelstromMessage.Create("n1", service, JsonNode.Parse(body)!.AsObject()));
    }

    private static Operation Asked(OperationFunction function) => new()
    {
        Client = 1,
        Function = function,
        Key = "3",
        Value = function == OperationFunction.Read ? null : "7",
        From = function == OperationFunction.Cas ? "6" : null,
        Call = 1,
        Outcome = OperationOutcome.Info,
    };

    private static Operation? Complete(OperationFunction function, string body) =>
        LinKv.Complete(Asked(function), MaelstromMessage.Create("n1", "c1", JsonNode.Parse(body)!.AsObject()), 9);
}
