using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Grains;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The pages of one silo, whose groups live on three.</summary>
public sealed class ThreeSiloTests : DashboardTest, IAsyncLifetime
{
    private RaftTestCluster? _cluster;

    [BrowserFact]
    public async Task A_wiped_node_rejoins_a_held_write_is_answered_and_a_new_group_inherits_nothing()
    {
        await RejoinAsync();
        await WriteWhileHeldAsync();

        await Host.Lab.DeleteGroupAsync("default");
        await Host.Lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await Group.ProposeAsync(KeyValueCommand.Set("other", "2"), within: TimeSpan.FromMinutes(1));

        await Assertions.Expect(Page.Locator(".states tbody th")).ToHaveTextAsync(["other"]);
        await Assertions.Expect(Page.GetByRole(AriaRole.Log)).ToContainTextAsync("Answers appear here");
    }

    [BrowserFact]
    public async Task The_stop_after_a_crash_comes_before_the_election_however_slow_the_host_is()
    {
        GroupStatus? atSecondStop = null;
        LiveScenario? run = null;
        ScenarioRunOptions options = new()
        {
            AtStop = async (stop, cancellation) =>
                atSecondStop ??= stop.Number == 2 ? await Host.Lab.Group(run!.Group).GetStatusAsync(cancellation) : null,
            Narrate = Stall,
        };
        run = new LiveScenario(Host.Lab, ScenarioLibrary.Shipped.Load("leader-crash"), options) { RunsOnce = true };

        await run.RunAsync(CancellationToken.None);

        Assert.True(atSecondStop!.Leader.IsNone);

        // The fault under test: after the crash, the host needs three election timeouts to reach the next step.
        static void Stall(TimelineEntry step) => Thread.Sleep(step.Place == "step 4" ? TimeSpan.FromSeconds(1) : TimeSpan.Zero);
    }

    async Task IAsyncLifetime.DisposeAsync()
    {
        await using (_cluster)
        {
            await DisposeAsync();
        }
    }

    private protected override async Task<DashboardHost> StartHostAsync()
    {
        _cluster = await RaftTestCluster.StartAsync(silos: 3);
        return await DashboardHost.ServeAsync(ActivatorUtilities.CreateInstance<OrleansLab>(_cluster.Host.Silos[0].ServiceProvider));
    }

    private async Task RejoinAsync()
    {
        GroupStatus status = await OpenAsync();
        Assert.Equal(3, status.Nodes.DistinctBy(static node => node.Silo).Count());
        NodeId follower = status.Nodes.First(node => node.Id != status.Leader).Id;
        await Node(follower).ClickAsync();
        await Page.Locator(".selection summary").ClickAsync();
        await ClickAsync("Wipe");
        await ClickAsync("Yes");
        await ClickAsync("Restart");
        await Assertions.Expect(Page.Locator(".selection h2")).ToContainTextAsync("not a member");
        await ClickAsync("Make it a member");
        await Host.GroupAsync("three voters with the new one", now =>
            GroupMembers.Of(now.Nodes) is { IsJoint: false, Voters.Length: 3 } members && members.IsVoter(follower.NextIncarnation()));
    }

    private async Task WriteWhileHeldAsync()
    {
        await ShowPageAsync("Data");
        await ClickAsync("Stop time");
        await Assertions.Expect(Page.Locator(".time-strip")).ToContainTextAsync("This group is held");
        await Page.GetByLabel("Value").FillAsync("1");
        await ClickAsync("Set");
        await Assertions.Expect(Page.GetByRole(AriaRole.Log)).ToContainTextAsync("time is stopped");

        // A call with the usual timeout has begun later, and has given up.
        ProposalAnswer usual = await Group.ProposeAsync(KeyValueCommand.Set("x", "1"), within: LabGroupSessions.DefaultWithin);
        Assert.NotEqual(ProposalOutcome.Applied, usual.Outcome);
        await ClickAsync("Let time run");

        await Assertions.Expect(Page.GetByRole(AriaRole.Log)).ToContainTextAsync("was applied");
        await Assertions.Expect(Page.Locator(".states td")).ToHaveTextAsync(["1", "1", "1"]);
    }
}
