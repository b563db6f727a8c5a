using System.Text.Json.Nodes;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Client.Tests;

/// <summary>The lines that a user's node writes, in virtual time or in Maelstrom's protocol.</summary>
internal sealed class AnswerInputs : InputReader
{
    /// <summary>The answers of n1 to its start and to the inputs that follow. It leads alone, and serves a write and a read.</summary>
    private const string Answers = """
        {"wake":1,"role":"follower","term":0,"knows":["cas"],"persist":{"term":0,"log":[]}}
        {"role":"leader","term":1,"vote":"n1","leader":"n1","log":{"from":1,"entries":[{"term":1}]},"persist":{"log":[1]},"keep":0,"send":[{"to":"n2","body":{"type":"append"}}]}
        {"log":{"from":2,"entries":[{"term":1,"command":{"op":"cas","key":"k","from":null,"value":[1]}}]},"commit":0,"reply":[{"id":1,"outcome":"ok","value":true}]}
        {"reply":[{"id":2,"outcome":"ok","value":{"a":"b"},"leader":"n1"}],"commit":2,"persist":{"vote":"n1","log":[2]},"keep":1}
        """;

    private const string Messages = """
        {"src":"n0","dest":"c1","body":{"type":"read_ok","in_reply_to":1,"value":{"a":[1]}}}
        {"src":"n0","dest":"c1","body":{"type":"error","in_reply_to":1,"code":20,"text":"no such key"}}
        {"src":"n0","dest":"lin-kv","body":{"type":"write","msg_id":1,"key":[1],"value":"a"}}
        {"src":"n0","dest":"lin-kv","body":{"type":"cas","msg_id":2,"key":[1],"from":"a","to":{"b":2},"create_if_not_exists":true}}
        {"id":7,"src":"n0","dest":"lin-kv","body":{"type":"read","msg_id":3,"key":[1]}}
        {"src":"n0","dest":"lin-tso","body":{"type":"ts","msg_id":4}}
        """;

    public override Task<IReadOnlyList<byte[]>> SamplesAsync() => Task.FromResult<IReadOnlyList<byte[]>>(Utf8(Answers, Messages));

    public override Task<string?> FeedAsync(byte[] input)
    {
        List<byte[]> lines = [];
        foreach (Range line in input.AsSpan().Split((byte)'\n'))
        {
            lines.Add(input[line]);
        }

        return Task.FromResult(input.AsSpan().IndexOf("\"dest\""u8) >= 0 ? FeedMaelstrom(lines) : FeedWorld(lines));
    }

    private static string? FeedWorld(List<byte[]> lines)
    {
        World world = new(1, WorldOptions.Default);
        List<TraceStep> steps = [];
        GuestRecorder recorder = new();
        IGuestNode first = recorder.Watch(NodeId.Of(1), new ScriptedNode(new Queue<byte[]>(lines)));
        SimulatedGroup group = world.CreateGroup(
            new SimulatedGroupSettings
            {
                Nodes = 2,
                StateMachine = static () => new GuestStore(),
                Guest = node => node.Number == 1 ? first : new ScriptedNode([]),
            },
            created => created.Steps = steps.Add);
        Action[] inputs =
        [
            () => group.Propose(NodeId.Of(1), KeyValueCommand.CompareAndSet("k", null, "[1]"), static _ => { }),
            () => group.Read(NodeId.Of(1), new ReadRequest(KeyValueQuery.Get("k"), ReadConsistency.Linearizable), static _ => { }),
            () => group.Crash(NodeId.Of(1)),
            () => group.Restart(NodeId.Of(1)),
        ];
        foreach (Action input in inputs)
        {
            world.RunUntil(world.Now + TimeSpan.FromMilliseconds(10));
            input();
        }

        CheckXml(SpaceTimeDiagram.Draw(steps, new DiagramOptions()));
        Assert.Null(recorder.End("node").WhyNot());
        return group.Violations.Where(static violation => violation.Property == SafetyProperty.NodeIntegrity)
            .Select(static violation => Explained($"{violation}")).FirstOrDefault();
    }

    private static string? FeedMaelstrom(List<byte[]> lines)
    {
        string? error = null;
        List<Operation> reads = [];
        MaelstromNetwork network = new(new RealTimeEvents(), new MaelstromOptions { Command = [] });
        new MaelstromServices(network).Start();
        network.AddNode(NodeId.Of(1), static message => Assert.NotNull(JsonNode.Parse(message.Line.Span)));
        network.Add("c1", answer =>
        {
            Operation asked = new() { Client = 1, Function = OperationFunction.Read, Key = "1", Call = 0, Outcome = OperationOutcome.Info };
            if (LinKv.Complete(asked, answer, 1) is { } completed)
            {
                reads.Add(completed);
            }
            else
            {
                error ??= LinKv.WhyInvalid(answer);
            }
        });
        try
        {
            lines.ForEach(line => network.Send(MaelstromMessage.Parse(line), "n0"));
        }
        catch (InvalidDataException failure)
        {
            error ??= Explained(failure.Message);
        }

        network.LastOf("n0");
        LinearizabilityChecker.Check(new OperationHistory(reads, nullIsAbsent: true));
        return error;
    }

    private sealed class ScriptedNode(Queue<byte[]> lines) : IGuestNode
    {
        public GuestOutput Handle(GuestInput input)
        {
            // A program gets its input as text, which includes what it has stored.
            Assert.NotEmpty(GuestJson.ToText(input));
            return lines.TryDequeue(out byte[]? line) ? GuestJson.ReadOutput(line) : new GuestOutput();
        }
    }
}
