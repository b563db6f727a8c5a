using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Grains;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The strip that holds and steps real grains.</summary>
public sealed class HoldTests : DashboardTest, IAsyncLifetime
{
    private RaftTestCluster? _cluster;

    [BrowserFact]
    public async Task Grains_are_paused_and_stepped_through_an_election()
    {
        await OpenAsync();
        await ClickAsync("Stop time");
        await Assertions.Expect(Page.Locator(".time-strip")).ToContainTextAsync("This group is held");
        GroupStatus before = await _cluster!.Steps.UntilAsync(static status => !status.Leader.IsNone);
        await Group.CrashAsync(before.Leader);
        await Assertions.Expect(Page.Locator("g.node.leader:not(.crashed)")).ToHaveCountAsync(0);
        await ClickAsync("What comes next");

        await ClickUntilAsync(Role.Candidate);
        await Assertions.Expect(Page.Locator("g.node.candidate").First).ToBeVisibleAsync();
        NodeStatus next = await ClickUntilAsync(Role.Leader);
        await Assertions.Expect(Node(next.Id)).ToContainClassAsync("leader");
        ILocator appends = Page.Locator(".pending li.message", new() { HasText = $"AppendEntries (term {next.Term}, prevLogIndex" });
        await Assertions.Expect(appends.Filter(new() { HasText = $"from {next.Id} to" })).ToHaveCountAsync(2);

        await ClickAsync("Let time run");
        await _cluster.SetAsync("x", 1);
    }

    [BrowserFact]
    public async Task The_filter_of_a_cut_is_shown()
    {
        GroupStatus status = await OpenAsync();

        await _cluster!.Control.CutAsync(status.Nodes[0], status.Nodes[1], MessageTypes.InstallSnapshot);

        await Assertions.Expect(Page.GetByText("for InstallSnapshot").Filter(new() { Visible = true }).First).ToBeVisibleAsync();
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
        _cluster = await RaftTestCluster.StartAsync();
        return await DashboardHost.ServeAsync(ActivatorUtilities.CreateInstance<OrleansLab>(_cluster.Host.Silos[0].ServiceProvider));
    }

    private async Task<NodeStatus> ClickUntilAsync(Role role)
    {
        for (int clicks = 0; clicks < 200; clicks++)
        {
            GroupStatus status = await Group.GetStatusAsync();
            if (status.Nodes.FirstOrDefault(node => (node.Health, node.Role) == (NodeHealth.Running, role)) is { } found)
            {
                return found;
            }

            ILocator next = Page.Locator($"[data-event='{(await _cluster!.Steps.GetPendingAsync())[0].Id}']");
            await Assertions.Expect(next).ToHaveCountAsync(1);
            await ClickAsync("Next event");
            await Assertions.Expect(next).ToHaveCountAsync(0);
        }

        throw new TimeoutException($"no node became a {role}");
    }
}
