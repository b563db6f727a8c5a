using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The clients of 500 groups in one process, in virtual time.</summary>
[Tier(Tier.Gate)]
public sealed class SearchBudgetTests
{
    private const int Groups = 500;
    private static readonly byte[] Command = [7];

    private readonly SearchBudget _budget = new();
    private SimulatedProcess _process = null!;

    /// <summary>100 rounds of three probes, a scout and a question for the shape; or 32 such rounds in 3 s.</summary>
    [Theory]
    [InlineData(false, 500)]
    [InlineData(true, 100)]
    public void A_long_outage_costs_few_calls_and_all_are_served_after_it(bool isSilent, int maxPerSecond) => Run(async () =>
    {
        ScriptedTransport nodes = new(_process) { Leader = NodeId.None, IsCut = route => isSilent && route.Node.IsMember };
        Task served = Task.WhenAll(Enumerable.Range(0, Groups).Select(_ => SendAsync(nodes)));
        await WaitAsync(seconds: 60);
        int before = nodes.Calls;
        await WaitAsync(seconds: 10);
        Assert.InRange((nodes.Calls - before) / 10, 1, maxPerSecond);

        (nodes.Leader, nodes.IsCut) = (NodeId.Of(2), static _ => false);
        await WaitAsync(seconds: 10);
        Assert.True(served.IsCompletedSuccessfully);
        AssertAllIsReturned();
    });

    [Fact]
    public void Groups_without_a_majority_do_not_delay_the_election_of_another() => Run(async () =>
    {
        ScriptedTransport hopeless = new(_process) { Leader = NodeId.None }, electing = new(_process) { Leader = NodeId.None };
        _ = Task.WhenAll(Enumerable.Range(0, Groups).Select(_ => SendAsync(hopeless)));
        await WaitAsync(seconds: 20);
        Task served = SendAsync(electing);
        await WaitAsync(seconds: 1);
        electing.Leader = NodeId.Of(3);
        await WaitAsync(seconds: 0.3);
        Assert.True(served.IsCompletedSuccessfully);
    });

    [Fact]
    public void Callers_that_give_up_leave_no_place_taken() => Run(async () =>
    {
        ScriptedTransport nodes = new(_process) { IsCut = static _ => true };
        Task[] calls = [.. Enumerable.Range(0, Groups).Select(_ => SendAsync(nodes, seconds: 1))];
        await WaitAsync(seconds: 5);
        Assert.All(calls, static call => Assert.IsType<TimeoutException>(call.Exception?.InnerException));
        AssertAllIsReturned();
    });

    private void AssertAllIsReturned()
    {
        Assert.Equal(0, _budget.Searching);
        Assert.All(Enumerable.Range(0, SearchBudget.MaxRounds), _ => Assert.True(_budget.Rounds.EnterAsync(default).IsCompleted));
        Assert.False(_budget.Rounds.EnterAsync(default).IsCompleted);
    }

    private Task<ReadOnlyMemory<byte>> SendAsync(ScriptedTransport nodes, int seconds = 600) =>
        new GroupClient("g", nodes, _process, new ClientOptions { Searches = _budget, Timeout = TimeSpan.FromSeconds(seconds) })
            .SendAsync(Command, default);

    private Task WaitAsync(double seconds) => _process.DelayAsync(TimeSpan.FromSeconds(seconds));

    private void Run(Func<Task> test)
    {
        World world = new(1);
        new DrivenWorld(world, isClosed: true).Run(() =>
        {
            _process = new SimulatedProcess(world, 1);
            return test();
        });
    }
}
