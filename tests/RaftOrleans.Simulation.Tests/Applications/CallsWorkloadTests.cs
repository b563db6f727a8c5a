using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Each check of the client's calls can fail, and a run that does not end says why.</summary>
public sealed class CallsWorkloadTests
{
    private static readonly ProposalAnswer Applied = ProposalAnswer.Applied(1, default, NodeId.None);

    [Fact]
    [Tier(Tier.Gate)]
    public void Commands_go_out_in_every_way_and_end_in_every_outcome()
    {
        StringWriter events = new();
        foreach (int seed in Enumerable.Range(1, 8))
        {
            Assert.Empty(ApplicationWorld.Execute(ApplicationCatalog.Draw(seed, new CallsWorkload()), bug: null, events).Violations);
        }

        Assert.All(Enum.GetValues<CommandWay>(), way => Assert.Matches($"{way}: client .* ok ", $"{events}"));
        Assert.All(["failed", "unknown"], outcome => Assert.Matches($"Plain: client .* {outcome} ", $"{events}"));
    }

    [Fact]
    public void A_usual_search_has_the_workload() =>
        Assert.InRange(Enumerable.Range(1, 400).Count(static seed => ApplicationCatalog.Draw(seed).Workload is CallsWorkload), 80, 160);

    [Theory]
    [InlineData(ProposalOutcome.Applied, "[1]", null)]
    [InlineData(ProposalOutcome.Unknown, "[1]", null)]
    [InlineData(ProposalOutcome.Unknown, "[]", null)]
    [InlineData(ProposalOutcome.Unknown, "[1,1]", CallHistory.Once)]
    [InlineData(ProposalOutcome.NotLeader, "[1]", CallHistory.TrueOutcomes)]
    [InlineData(ProposalOutcome.Applied, "[]", CallHistory.WeakReads)]
    public void An_outcome_must_fit_what_a_read_finds(ProposalOutcome told, string list, string? check) => Assert.Equal(check, Run(world =>
    {
        CallHistory history = new(world);
        history.Wrote(Append(history), CommandWay.Plain, Applied with { Outcome = told });
        Read(history, list, ReadConsistency.Stale);
        history.Judge();
        return Task.CompletedTask;
    })?.Fact);

    [Fact]
    public void A_value_that_disappears_again_is_not_linearizable() => Assert.Equal(CallHistory.Linearizable, Run(static async world =>
    {
        CallHistory history = new(world);
        history.Wrote(Append(history), CommandWay.Plain, ProposalAnswer.Unknown(NodeId.None));
        Read(history, "[1]", ReadConsistency.Linearizable);
        await world.DelayAsync(TimeSpan.FromSeconds(1));
        Read(history, null, ReadConsistency.Linearizable);
        history.Judge();
    })?.Fact);

    [Fact]
    public void A_run_that_does_not_end_names_its_calls_and_their_last_answers()
    {
        Violation? violation = Run(static async world =>
        {
            world.Start(static () => new KeyValueStore());
            await world.HealedAsync();
            GroupClient client = world.NewClient(world.Processes[0], new ClientOptions { Timeout = ClientOptions.NoTimeout });
            await client.SendAsync(KeyValueCommand.Set("x", "1"), CancellationToken.None);
            world.World.RemoveGroup(world.Group!);
            await client.SendAsync(KeyValueCommand.Set("x", "2"), CancellationToken.None);
        });

        Assert.Equal("progress", violation?.Fact);
        Assert.Matches(
            "process 1, group 'application': a command that is applied once, open for [0-9.]+ s and .*; the last answer was Down from n",
            violation!.Conflict);
    }

    private static Operation Append(CallHistory history) =>
        history.Begin(1, OperationFunction.Append, CallHistory.List) with { Value = "1" };

    private static void Read(CallHistory history, string? list, ReadConsistency consistency)
    {
        KeyValueStore store = new();
        store.Apply(1, list is null ? KeyValueCommand.Delete(CallHistory.List) : KeyValueCommand.Set(CallHistory.List, list));
        ReadRequest request = new(KeyValueQuery.Get(CallHistory.List), consistency);
        history.Read(
            history.Begin(2, OperationFunction.Read, CallHistory.List),
            request,
            new ReadAnswer(ReadOutcome.Answered, 1, store.Query(request.Query), NodeId.None));
    }

    private static Violation? Run(Func<ApplicationWorld, Task> run)
    {
        SearchPlan nodes = SearchPlan.Draw(1) with { Faults = FaultKinds.None, HasStuckDisk = false, FaultTime = TimeSpan.Zero };
        return ApplicationWorld.Execute(new ApplicationPlan(new Scripted(run), nodes, ApplicationFaults.None, 1), bug: null).Violations
            .SingleOrDefault();
    }

    private sealed class Scripted(Func<ApplicationWorld, Task> run) : ApplicationWorkload
    {
        public override string Name => "scripted";

        public override IReadOnlyList<LibraryBug> Bugs => [];

        public override Task RunAsync(ApplicationWorld world) => run(world);
    }
}
