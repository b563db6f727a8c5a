using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests.Guests;

public sealed class GuestNodeTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    [Fact]
    [Tier(Tier.Gate)]
    public void The_node_of_this_project_keeps_all_promises_behind_the_interface_too()
    {
        for (long seed = 1; seed <= LongTests.Count(10, 60); seed++)
        {
            SearchResult result = Search(seed, static () => new BuiltInNode());

            Assert.True(result.Violations.Count == 0, $"seed {seed}: {string.Join('\n', result.Violations)}");
            Assert.True(result.Committed > 0, $"seed {seed} has committed nothing");
        }
    }

    [Fact]
    public void Clients_read_and_write_and_the_log_shows_the_commands()
    {
        SimulatedGroup group = GroupOf(static () => new BuiltInNode());
        NodeId leader = Elect(group);

        ProposalAnswer set = Ask<ProposalAnswer>(group, done => group.Propose(leader, KeyValueCommand.Set("x", "{\"a\":1}"), done));
        ProposalAnswer wrong = Ask<ProposalAnswer>(group, done => group.Propose(leader, KeyValueCommand.CompareAndSet("x", "5", "6"), done));
        ReadAnswer read = Ask<ReadAnswer>(group, done => group.Read(leader, KeyValueQuery.Get("x"), ReadConsistency.Linearizable, done));

        Assert.Equal(ProposalOutcome.Applied, set.Outcome);
        Assert.Equal(KeyValueStatus.Mismatch, KeyValueResult.Parse(wrong.Result).Status);
        Assert.Equal("{\"a\":1}", KeyValueResult.Parse(read.Result).Value);
        RaftNode core = group.Node(leader).Core!;
        Assert.Equal("SET x {\"a\":1}", core.StateMachine.Describe(core.Log[2].Command));
    }

    [Theory]
    [InlineData("""{"term":1,"role":"king"}""", "role is 'king'; it must be follower, candidate or leader")]
    [InlineData("""{"send":[{"to":"n9","body":1}]}""", "send.to is 'n9'; it must be one of n1, n2, n3")]
    [InlineData("""{"send":[{"to":"n1","body":1}]}""", "send.to is n1; it must be another node")]
    [InlineData("""{"reply":[{"id":7,"outcome":"ok"}]}""", "reply.id is 7, and there was no such request")]
    [InlineData("""{"commit":4}""", "entry 4 cannot be committed, because the log ends with 0")]
    [InlineData("""{"log":{"from":3,"entries":[]}}""", "log.from is 3, and the log ended with 0")]
    [InlineData("""{"log":{"from":1,"entries":[{"term":2},{"term":1}]}}""", "entry 2@1 cannot follow 1@2")]
    [InlineData("""{"wake":-1}""", "wake is -1; it must be a time in milliseconds, 0 or more")]
    [InlineData("""{"presist":{}}""", "presist")]
    [InlineData("""debug""", "its answer cannot be read")]
    public void An_answer_that_cannot_be_is_a_violation_that_names_it(string answer, string why)
    {
        SimulatedGroup group = GroupOf(() => new Answering(_ => GuestJson.ReadOutput(System.Text.Encoding.UTF8.GetBytes(answer))));

        Violation violation = group.Violations[0];

        Assert.Equal(SafetyProperty.NodeIntegrity, violation.Property);
        Assert.Contains(why, violation.Conflict, StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_leaves_and_nothing_comes_before_the_disk_has_what_a_node_stores()
    {
        List<(string What, double Now)> seen = [];
        SimulatedGroup group = GroupOf(() => new Answering(input =>
        {
            seen.Add((input.GetType().Name, input.Now));
            return input is GuestStart { Id: "n1" }
                ? new GuestOutput { Persist = JsonSerializer.SerializeToElement(1), Send = [new GuestSend("n2", JsonSerializer.SerializeToElement(2))] }
                : new GuestOutput();
        }));
        group.StallDisk(NodeId.Of(1), TimeSpan.FromMilliseconds(100));
        group.Read(NodeId.Of(1), KeyValueQuery.Get("x"), ReadConsistency.Linearizable, static _ => { });
        group.World.RunUntil(static () => false, TimeSpan.FromSeconds(1));

        Assert.InRange(Assert.Single(seen, static one => one.What == nameof(GuestReceived)).Now, 100, 110);
        Assert.InRange(Assert.Single(seen, static one => one.What == nameof(GuestRequest)).Now, 100, 110);
    }

    [Fact]
    public void A_node_that_tells_nothing_is_judged_by_its_clients()
    {
        // One node answers for itself, and what it was told is gone after its crash.
        SearchResult? broken = Enumerable.Range(1, 50).Select(static seed => Search(seed, static () => new Forgetful())).FirstOrDefault(
            static result => result.Violations.Count > 0);

        Assert.Equal(SafetyProperty.Linearizability, broken?.Violations[0].Property);
    }

    [Fact]
    public void A_failing_run_repeats_from_its_file_without_the_nodes()
    {
        GuestRecorder recorder = new();
        SearchPlan plan = new SwarmSearchOptions().GuestPlanOf(1);
        SearchResult failing = SearchRun.Execute(
            plan, null, new SearchObserver(), new KeyValueWorkload(guest: node => recorder.Watch(node, new Forgetful())));
        FailingRun run = FailingRun.Parse((FailingRun.Of(failing, null) with { Guest = recorder.End("forgetful") }).ToJson());

        SearchResult again = run.Repeat();

        Assert.Equal(failing.EventHash, again.EventHash);
        Assert.Equal(failing.Violations, again.Violations);
    }

    [Fact]
    public void The_first_answer_that_differs_is_found()
    {
        (GuestRecorder one, GuestRecorder other) = (new GuestRecorder(keepsInputs: true), new GuestRecorder(keepsInputs: true));
        foreach ((GuestRecorder recorder, double wake) in new[] { (one, 7.0), (other, 8.0) })
        {
            IGuestNode node = recorder.Watch(NodeId.Of(2), new Answering(input => new GuestOutput { Wake = input.Now > 1 ? wake : 5 }));
            node.Handle(new GuestTimer(1));
            node.Handle(new GuestTimer(2));
        }

        Assert.Equal(new GuestDifference(NodeId.Of(2), """{"event":"timer","now":2}""", """{"send":[],"reply":[],"wake":7}""", """{"send":[],"reply":[],"wake":8}"""), one.CompareWith(other));
        Assert.Null(one.CompareWith(one));
    }

    [Theory]
    [InlineData("read")]
    [InlineData("propose")]
    public void A_node_that_fails_at_a_request_violates_its_integrity(string what)
    {
        SimulatedGroup group = GroupOf(static () => new Answering(
            static input => input is GuestRequest ? throw new InvalidOperationException("no more") : new GuestOutput()));
        ProposalAnswer? answer = null;

        if (what == "read")
        {
            group.Read(NodeId.Of(1), KeyValueQuery.Get("x"), ReadConsistency.Linearizable, static _ => { });
        }
        else
        {
            group.Propose(NodeId.Of(1), KeyValueCommand.Set("x", "1"), given => answer = given);
            Assert.Equal(ProposalOutcome.Unknown, answer?.Outcome);
        }

        Violation violation = Assert.Single(group.Violations);
        Assert.Equal(SafetyProperty.NodeIntegrity, violation.Property);
        Assert.Contains("no more", violation.Conflict, StringComparison.Ordinal);
    }

    [Fact]
    public void An_answer_is_known_by_the_beginning_of_its_type()
    {
        List<GuestMessage> arrived = [];
        SimulatedGroup group = GroupOf(static () => new Answering(static input => input switch
        {
            GuestStart { Id: "n1" } => new GuestOutput { Send = [Message("n2", "MsgApp")] },
            GuestReceived { From: "n1" } => new GuestOutput { Send = [Message("n1", "MsgAppResp")] },
            _ => new GuestOutput(),
        }));
        group.MessageArrived = message => arrived.Add((GuestMessage)message);

        group.World.RunUntil(() => arrived.Count == 2, Patience);

        Assert.Equal([("MsgApp", false), ("MsgApp", true)], arrived.Select(static message => (message.Type, message.IsReply)));

        static GuestSend Message(string to, string type) => new(to, JsonSerializer.SerializeToElement(new { type }));
    }

    [Fact]
    public void A_write_is_answered_with_the_index_of_its_entry()
    {
        // The node commits two writes at once.
        List<GuestRequest> asked = [];
        SimulatedGroup group = GroupOf(() => new Answering(input =>
        {
            asked.AddRange(input is GuestRequest request ? [request] : []);
            return input is not GuestRequest || asked.Count < 2 ? new GuestOutput() : new GuestOutput
            {
                Term = 1,
                Log = new GuestLog(1, [.. asked.Select(static one => new GuestEntry(1, JsonSerializer.SerializeToElement(one, GuestJson.Options)))]),
                Commit = 2,
                Reply = [.. asked.Select(static one => new GuestReply(one.Id, "ok"))],
            };
        }));
        List<long> indexes = [];

        group.Propose(NodeId.Of(1), KeyValueCommand.Set("x", "1"), answer => indexes.Add(answer.Index));
        group.Propose(NodeId.Of(1), KeyValueCommand.Set("x", "2"), answer => indexes.Add(answer.Index));
        group.World.RunUntil(() => indexes.Count == 2, Patience);

        Assert.Equal([1, 2], indexes);
    }

    [Fact]
    public void A_timer_comes_no_earlier_than_its_node_asked()
    {
        for (long start = 3_000_000; start < 3_002_000; start++)
        {
            double wake = TimeSpan.FromTicks(start).TotalMilliseconds;
            for (int step = 0; step < 20; step++)
            {
                wake += 50;

                double comes = GuestJson.TimeOf(wake).TotalMilliseconds;

                Assert.True(comes >= wake && comes < wake + 0.001, $"{wake:R} became {comes:R}");
            }
        }
    }

    private static SearchResult Search(long seed, Func<IGuestNode> node) => SearchRun.Execute(
        new SwarmSearchOptions().GuestPlanOf(seed), null, new SearchObserver(), new KeyValueWorkload(guest: _ => node()));

    private static SimulatedGroup GroupOf(Func<IGuestNode> node) => new World(1).CreateGroup(new SimulatedGroupSettings { Guest = _ => node() });

    private static NodeId Elect(SimulatedGroup group)
    {
        Assert.True(group.World.RunUntil(() => group.Leader is not null, Patience));
        return group.Leader!.Id;
    }

    private static T Ask<T>(SimulatedGroup group, Action<Action<T>> ask)
        where T : struct
    {
        T? answer = null;
        ask(given => answer = given);
        Assert.True(group.World.RunUntil(() => answer is not null, Patience));
        return answer!.Value;
    }

    private sealed class Answering(Func<GuestInput, GuestOutput> answer) : IGuestNode
    {
        public GuestOutput Handle(GuestInput input) => answer(input);
    }

    /// <summary>Serves keys from its own memory.</summary>
    private sealed class Forgetful : IGuestNode
    {
        private readonly Dictionary<string, JsonElement> _keys = new(StringComparer.Ordinal);

        public GuestOutput Handle(GuestInput input)
        {
            if (input is not GuestRequest request)
            {
                return new GuestOutput();
            }

            JsonElement? value = _keys.TryGetValue(request.Key, out JsonElement known) ? known : null;
            if (request.Value is { } written)
            {
                _keys[request.Key] = written;
            }

            return new GuestOutput { Reply = [new GuestReply(request.Id, "ok", request.Value is null ? value : null)] };
        }
    }
}
