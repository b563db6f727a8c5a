using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>All groups share the world's time: whoever slows it to show something gives it back as soon as there is nothing to be seen.</summary>
[Tier(Tier.Gate)]
public sealed class SharedTimeTests : IAsyncLifetime
{
    /// <summary>Far less than an election is waited for.</summary>
    private static readonly TimeSpan AtOnce = TimeSpan.FromSeconds(10);

    /// <summary>Nobody stands for election by himself.</summary>
    private static readonly RaftOptions Patient =
        RaftOptions.Default with { ElectionTimeoutMin = TimeSpan.FromHours(1), ElectionTimeoutMax = TimeSpan.FromHours(1), CheckQuorum = false };

    private readonly SimulatedLab _lab = SimulatedLab.Start();

    private ILabGroup Group => _lab.Group("default");

    private GroupActions Actions => ActionsOf("default");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _lab.DisposeAsync();

    [Fact]
    public async Task Time_is_not_slow_where_no_majority_is_left_to_elect_anybody()
    {
        NodeId leader = await ElectAsync();
        await Group.CrashAsync((await Group.GetStatusAsync()).Nodes.First(node => node.Id != leader).Id);
        await Actions.CrashLeaderAsync().WaitAsync(AtOnce);
        await AssertTimeRunsAsync();
    }

    [Fact]
    public async Task Time_is_slow_for_an_election_until_somebody_does_something_else()
    {
        NodeId leader = await ElectAsync();
        Task showing = Actions.CrashLeaderAsync();
        await Deadlines.UntilAsync("the leader to crash", async () => (await Group.GetStatusAsync()).Node(leader).Health == NodeHealth.Crashed);
        Assert.True((await _lab.Clock.GetStatusAsync()).Speed < 1, "time is not slow");
        Assert.False(showing.IsCompleted);
        await InterruptAsync(showing, leader);
        await AssertTimeRunsAsync();
    }

    /// <summary>The first page waits for an election that does not come, while the other one shows votes, for which time is far slower.</summary>
    [Fact]
    public async Task Two_pages_that_show_something_slowly_give_the_usual_speed_back()
    {
        NodeId leader = await ElectAsync();
        Task first = Actions.CrashLeaderAsync();
        await Deadlines.UntilAsync("the leader to crash", async () => (await Group.GetStatusAsync()).Node(leader).Health == NodeHealth.Crashed);
        await _lab.CreateGroupAsync(new GroupSpecification { Name = "other" });
        await Deadlines.UntilAsync("another leader", async () => !(await _lab.Group("other").GetStatusAsync()).Leader.IsNone);

        await ActionsOf("other").CrashLeaderAsync().Within("the other election");
        Assert.False(first.IsCompleted);
        Assert.True((await _lab.Clock.GetStatusAsync()).Speed < 1, "time is not slow for the first page any more");
        await InterruptAsync(first, leader);
        await AssertTimeRunsAsync();
    }

    /// <summary>The button, and the keys X, T and A.</summary>
    [Theory]
    [InlineData(nameof(GroupActions.CrashLeaderAsync))]
    [InlineData(nameof(GroupActions.CrashAsync))]
    [InlineData(nameof(GroupActions.TimeOutAsync))]
    [InlineData(nameof(GroupActions.TimeOutAllAsync))]
    public async Task Every_election_that_a_user_causes_is_slow_until_the_browser_leaves(string action)
    {
        await ElectAsync();
        DashboardState browser = BrowserAt("");
        GroupActions actions = new(browser, new PageMessages());
        Task showing = action switch
        {
            nameof(GroupActions.CrashLeaderAsync) => actions.CrashLeaderAsync(),
            nameof(GroupActions.CrashAsync) => actions.CrashAsync(),
            nameof(GroupActions.TimeOutAsync) => actions.TimeOutAsync(),
            _ => actions.TimeOutAllAsync(),
        };
        await Deadlines.UntilAsync("time to be slow", async () => (await _lab.Clock.GetStatusAsync()).Speed < 1);
        browser.Dispose();
        await showing.WaitAsync(AtOnce);
        await AssertTimeRunsAsync();
    }

    [Fact]
    public async Task Time_is_slow_enough_for_votes_before_an_election_begins()
    {
        await ElectAsync();
        double speed = 1;

        await new SlowMotion(_lab, Group, new CancellationToken(canceled: true)).ShowElectionAsync(async () => speed = (await _lab.Clock.GetStatusAsync()).Speed);

        Assert.InRange(speed, 0, 0.01);
        await AssertTimeRunsAsync();
    }

    [Theory]
    [InlineData(StateMachineRegistry.KeyValue, ClusterTexts.NobodyLeads)]
    [InlineData("counter", ClusterTexts.NoKeyValue)]
    public async Task Time_runs_on_where_there_is_no_replication_to_be_shown(string machine, string why)
    {
        await _lab.CreateGroupAsync(new GroupSpecification { Name = "default", Options = Patient, StateMachine = machine });
        LabException refusal = await Assert.ThrowsAsync<LabException>(Actions.ShowReplicationAsync);
        Assert.Equal(why, refusal.Message);
        await AssertTimeRunsAsync();
    }

    private GroupActions ActionsOf(string group) => new(BrowserAt($"?group={group}"), new PageMessages());

    private DashboardState BrowserAt(string query) =>
        new(_lab, new GroupWatches(_lab, TimeProvider.System), new GroupActivities(_lab, TimeProvider.System), new FakeAddress(query));

    /// <summary>Restarts a node until the showing ends. It takes what happens right after its crash for a part of that.</summary>
    private Task InterruptAsync(Task showing, NodeId node) => Deadlines.UntilAsync("the showing to end", async () =>
    {
        await Group.RestartAsync(node);
        return showing.IsCompleted;
    }).WaitAsync(AtOnce);

    private async Task<NodeId> ElectAsync()
    {
        await _lab.CreateGroupAsync(new GroupSpecification { Name = "default", Options = Patient });
        await Group.CampaignAsync(NodeId.Of(1), forced: true);
        await Deadlines.UntilAsync("a leader", async () => !(await Group.GetStatusAsync()).Leader.IsNone);
        return NodeId.Of(1);
    }

    private async Task AssertTimeRunsAsync()
    {
        ClockStatus clock = await _lab.Clock.GetStatusAsync();
        Assert.Equal((false, 1), (clock.IsPaused, clock.Speed));
    }
}
