using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Tests.Clients;

[Tier(Tier.Gate)]
public sealed class LiveClientsTests
{
    private static readonly ReadRequest Linearizable = new(default, ReadConsistency.Linearizable);

    [Fact]
    public Task A_read_that_misses_an_acknowledged_write_is_a_violation_that_names_both() => RunAsync("read-unconfirmed", async (lab, group) =>
    {
        LiveClients clients = new(lab, group.Group);
        NodeId old = (await group.LeaderAsync()).Id;
        await clients.WriteAsync(OperationFunction.Write, "x", "1");
        await group.Group.PartitionAsync([[old]]);
        await group.LeaderAsync(old);
        Assert.Equal(OperationOutcome.Ok, (await clients.WriteAsync(OperationFunction.Write, "x", "2")).Outcome);
        Assert.Equal("1", (await clients.ReadAsync("x", Linearizable, old)).Value);

        ClientHistory history = await clients.JudgeAsync();
        Assert.True(history.Check.State == CheckState.Violated, $"{history.Check}");
        Assert.Equal("in every order that explains the earlier answers, x is then 2", history.Check.Violation!.Fact);
        Assert.Equal("a user read x and got 1", history.Check.Violation.Conflict);
        Assert.NotEmpty(history.Failing);
    });

    [Fact]
    public Task Keys_that_others_write_too_are_not_judged() => RunAsync(null, async (lab, group) =>
    {
        LiveClients clients = new(lab, group.Group);
        await group.SetAsync("x", 7);
        Assert.Equal("7", (await clients.ReadAsync("x", Linearizable)).Value);
        await clients.WriteAsync(OperationFunction.Write, "x", "1");
        await group.SetAsync("x", 9);
        Assert.Equal("9", (await clients.ReadAsync("x", Linearizable)).Value);
        await clients.WriteAsync(OperationFunction.Write, "y", "1");

        PropertyCheck check = (await clients.JudgeAsync()).Check;
        Assert.True(check.State == CheckState.Holds, $"{check}");
        Assert.Contains("other clients write them too: x", check.Basis, StringComparison.Ordinal);
    });

    [Fact]
    public Task A_write_by_hand_does_what_it_says_and_a_write_of_a_session_is_applied_once() => RunAsync(null, async (lab, group) =>
    {
        LiveClients clients = new(lab, group.Group);
        Assert.Equal(CheckState.Unsure, (await clients.JudgeAsync()).Check.State);
        long session = await group.Group.OpenSessionAsync(TimeSpan.FromMinutes(1));
        SessionCommand place = new(session, 1, 1, default);
        Assert.Equal(OperationOutcome.Ok, (await clients.WriteAsync(OperationFunction.Append, "list", "1", place: place)).Outcome);
        Assert.Equal(OperationOutcome.Ok, (await clients.WriteAsync(OperationFunction.Append, "list", "1", place: place)).Outcome);
        Assert.Equal("[1]", await group.GetAsync("list"));

        await clients.WriteAsync(OperationFunction.Write, "x", "1");
        Assert.Equal(OperationOutcome.Fail, (await clients.WriteAsync(OperationFunction.Cas, "x", "3", expected: "2")).Outcome);
        Assert.Equal(OperationOutcome.Ok, (await clients.WriteAsync(OperationFunction.Cas, "x", "3", expected: "1")).Outcome);
        Assert.Equal("3", await group.GetAsync("x"));
        await clients.WriteAsync(OperationFunction.Delete, "x");
        Assert.Null(await group.GetAsync("x"));
        PropertyCheck check = (await clients.JudgeAsync()).Check;
        Assert.True(check.State == CheckState.Holds, $"{check}");
    });

    [Fact]
    public Task The_load_is_judged_through_a_change_of_leaders_stays_bounded_and_takes_its_keys_away() => RunInVirtualTimeAsync(async (lab, group) =>
    {
        LiveClients clients = new(lab, group.Group);
        await clients.StartLoadAsync(new LoadOptions { MaxOperations = 2_000, Think = TimeSpan.FromMilliseconds(20) });
        NodeId old = (await group.LeaderAsync()).Id;
        await group.Group.CrashAsync(old);
        await group.LeaderAsync(old);
        await group.Group.RestartAsync(old);
        ClientHistory history = ClientHistory.Empty;
        bool hasEnded = await lab.WaitUntilAsync(
            async () =>
            {
                // Each judgement reads the whole history.
                await lab.DelayAsync(TimeSpan.FromMilliseconds(100));
                history = await clients.JudgeAsync();
                Assert.True(history.Check.State != CheckState.Violated, $"{history.Check}");
                Assert.InRange(history.Operations.Count, 0, 2_000);
                return !history.IsLoadRunning;
            },
            TimeSpan.FromMinutes(30));
        Assert.True(hasEnded, "the load did not end by itself");
        Assert.True(history.Check.State == CheckState.Holds, $"{history.Check}");
        Assert.Contains("2000 operations", history.Check.Basis, StringComparison.Ordinal);
        ReadAnswer left = await group.Group.ReadAsync(KeyValueQuery.List("", "", 100));
        Assert.Empty(KeyValueResult.Parse(left.Result).Entries);
    });

    [Fact]
    public Task A_load_needs_keys() => RunAsync(null, async (lab, _) =>
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "sums", StateMachine = StateMachineRegistry.Counter });
        LiveClients clients = new(lab, lab.Group("sums"));
        LabException refusal = await Assert.ThrowsAsync<LabException>(() => clients.StartLoadAsync());
        Assert.Contains("has no keys", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<LabException>(() => clients.StartLoadAsync(new LoadOptions { Clients = 99 }));
        Assert.Equal("Clients is 99; it must be 1 to 50", refusal.Message);
    });

    private static async Task RunAsync(string? brokenRule, Func<SimulatedLab, GroupUnderTest, Task> test)
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await RunAsync(lab, brokenRule, test);
    }

    /// <summary>In a live world on a busy machine, the time of a command can be over before it is sent.</summary>
    private static Task RunInVirtualTimeAsync(Func<SimulatedLab, GroupUnderTest, Task> test) =>
        SimulatedLab.RunAsync(new SimulatedLabOptions(), lab => RunAsync(lab, brokenRule: null, test));

    private static async Task RunAsync(SimulatedLab lab, string? brokenRule, Func<SimulatedLab, GroupUnderTest, Task> test)
    {
        await lab.CreateGroupAsync(new GroupSpecification
        {
            // A leader that is cut off goes on to believe that it leads.
            Name = "g",
            BrokenRule = brokenRule,
            Options = RaftOptions.Default with { CheckQuorum = brokenRule is null },
        });
        GroupUnderTest group = new(lab, lab.Group("g"));
        await group.LeaderAsync();
        await test(lab, group);
    }
}
