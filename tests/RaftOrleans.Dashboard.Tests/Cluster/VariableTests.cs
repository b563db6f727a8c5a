using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The Cluster page as a reader of the paper sees it on a laptop.</summary>
public sealed class VariableTests : DashboardTest
{
    private protected override int Nodes => 5;

    [BrowserFact]
    public async Task A_stepped_write_is_marked_with_its_rules_and_all_fits_a_laptop()
    {
        await Page.SetViewportSizeAsync(1366, 768);
        await OpenAsync();
        GroupStatus status = await Host.StepUntilAsync("equal logs", status => status.Nodes.All(node => node.CommitIndex == 1));
        NodeId[] followers = [.. status.Nodes.Select(node => node.Id).Where(node => node != status.Leader)];
        await Group.CrashAsync(followers[1]);
        await Assertions.Expect(Page.Locator(".variables th[colspan][title]"))
            .ToHaveTextAsync(["currentTerm", "votedFor", "log[]", "commitIndex", "lastApplied", "nextIndex[]", "matchIndex[]"]);

        await ClickAsync("Write");
        await Assertions.Expect(Page.Locator(".last-step")).ToContainTextAsync("A leader adds a client's command to its log");
        await Assertions.Expect(Row(status.Leader).Locator(".entry.changed span")).ToHaveTextAsync("x=1");

        await Host.StepUntilAsync("a match", now => now.Node(status.Leader).Peers.Any(peer => peer.Id == followers[0] && peer.MatchIndex == 2));
        await Assertions.Expect(Row(followers[0]).Locator("[data-variable='matchIndex[]'] :is(del, ins)")).ToHaveTextAsync(["1", "2"]);
        await Assertions.Expect(Page.Locator(".last-step cite").First).ToHaveTextAsync("Figure 2, Leaders, section 5.3");
        await Assertions.Expect(Page.Locator(".entry.changed")).ToHaveCountAsync(0);
        await Assertions.Expect(Row(followers[1]).Locator("[data-variable=commitIndex]")).ToHaveTextAsync("-");
        Assert.Empty(await Page.Locator("body").EvaluateAsync<string[]>(PageScripts.Hidden, "g.node, .variables, .variables tr, .rule, .faults-in-force li"));
        Assert.Equal(0, await Page.Locator("html, .variables, .last-step").EvaluateAllAsync<int>("all => all.filter(one => one.scrollHeight > one.clientHeight).length"));

        await Host.Lab.Clock.ResumeAsync();
        await Assertions.Expect(Page.Locator(".last-step, .variables .changed")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task Two_leaders_each_show_their_own_progress()
    {
        await Host.Lab.CreateGroupAsync(StartWorld.Group with { Name = "plain" });
        await OpenAsync("?view=cluster&group=plain");
        ILabGroup group = Host.Lab.Group("plain");
        NodeId old = (await group.GetStatusAsync()).Leader;
        await group.PartitionAsync([[old]]);

        await Assertions.Expect(Page.Locator(".variables .kinds")).ToContainTextAsync("on leaders");
        await Assertions.Expect(Page.Locator(".variables [data-variable='matchIndex[]'] div")).ToHaveCountAsync(8);
    }

    private ILocator Row(NodeId node) => Page.Locator($".variables tr[data-node='{node}']");
}
