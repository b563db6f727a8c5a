using System.Globalization;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The charts measure what the group does, and say when something was broken.</summary>
public sealed class ChartTests : DashboardTest
{
    private ILocator Faults => Page.Locator(".charts .fault");

    /// <summary>Faults that are shaded in the first chart.</summary>
    private ILocator Bands => Card("Committed entries").Locator("svg [style*='--fault']");

    [BrowserFact]
    public async Task Throughput_and_latency_are_those_of_the_clients()
    {
        await OpenChartsAsync();
        await Assertions.Expect(Card("Client latency")).ToContainTextAsync("Switch the load on");
        await Page.GetByRole(AriaRole.Switch).First.CheckAsync();
        await NumberAsync("Committed entries", perSecond => perSecond > 1);
        await DashboardHost.UntilAsync("three percentiles in order", async () =>
            (await Card("Client latency").Locator("strong").InnerTextAsync()).Split(" / ") is [var median, var p95, var p99]
            && Number(median) <= Number(p95) && Number(p95) <= Number(p99));
        await Assertions.Expect(Card("Client latency").Locator(".names span:not(.axis)")).ToHaveCountAsync(3);
        await Assertions.Expect(Page.Locator(".charts")).ToContainTextAsync("There were no faults in this period.");
        await Assertions.Expect(Bands).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task A_fault_that_is_older_than_the_charts_gets_no_beginning()
    {
        await Group.CrashAsync(NodeId.Of(1));
        await OpenChartsAsync();
        await Assertions.Expect(Faults).ToHaveTextAsync("n1 crashed throughout this period");
    }

    [BrowserFact]
    public async Task A_disk_that_stands_still_is_slower_and_slower_and_messages_to_it_pile_up()
    {
        NodeId follower = await OpenChartsAsync();
        await Group.SetDiskAsync(follower, new DiskFaults(Stall: DiskFaults.UntilMended));
        for (int i = 0; i < 5; i++)
        {
            await Group.ProposeAsync(KeyValueCommand.Set("x", "1"));
        }

        await NumberAsync("Storage latency", milliseconds => milliseconds > 500);
        await NumberAsync("Messages in flight", messages => messages > 1);
        await Assertions.Expect(Faults).ToContainTextAsync($"{follower} has a bad disk since -");
        await Assertions.Expect(Bands).ToHaveCountAsync(1);
        await Group.SetDiskAsync(follower, DiskFaults.None);
        await NumberAsync("Messages in flight", messages => messages == 0);
        await Assertions.Expect(Faults).ToContainTextAsync($"{follower} has a bad disk from -");
    }

    [BrowserFact]
    public async Task Who_is_cut_off_lags_behind_and_a_crash_brings_an_election_and_a_term()
    {
        NodeId follower = await OpenChartsAsync();
        await Group.PartitionAsync([[follower]]);
        for (int i = 0; i < 5; i++)
        {
            await Group.ProposeAsync(KeyValueCommand.Set("x", "1"));
        }

        await NumberAsync("Commit lag", entries => entries >= 5);
        await Assertions.Expect(Faults).ToContainTextAsync("links cut since -");
        await Group.HealAsync();
        await NumberAsync("Commit lag", entries => entries == 0);

        await NumberAsync("Elections", elections => elections == 0);
        await Group.CrashAsync((await Group.GetStatusAsync()).Leader);
        await NumberAsync("Elections", elections => elections == 1);

        // A split vote costs another term.
        GroupStatus elected = await Group.GetStatusAsync();
        await NumberAsync("Terms", term => term > 1 && term == elected.Node(elected.Leader).Term);

        // One node of three elects nobody.
        await Group.CrashAsync((await Group.GetStatusAsync()).Leader);
        await Assertions.Expect(Card("Messages in flight")).ToContainTextAsync("there is no leader");

        // The links, and both crashes together, which lie upon each other.
        await Assertions.Expect(Faults).ToHaveCountAsync(3);
        await Assertions.Expect(Bands).ToHaveCountAsync(2);
    }

    private static double Number(string text) => double.Parse(text, NumberStyles.Number, CultureInfo.InvariantCulture);

    /// <summary>Opens the page in a world with a leader.</summary>
    /// <returns>A follower.</returns>
    private async Task<NodeId> OpenChartsAsync()
    {
        GroupStatus status = await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
        await VisitAsync("?view=charts");
        await Assertions.Expect(Page.Locator(".charts figure")).ToHaveCountAsync(7);
        return status.Nodes.First(node => node.Id != status.Leader).Id;
    }

    private ILocator Card(string title) =>
        Page.Locator(".charts figure").Filter(new() { Has = Page.GetByRole(AriaRole.Heading, new() { Name = title, Exact = true }) });

    /// <summary>Waits until the latest value of a chart is as is said.</summary>
    private Task NumberAsync(string title, Func<double, bool> condition) => DashboardHost.UntilAsync(
        $"another value of '{title}'",
        async () => double.TryParse(await Card(title).Locator("strong").InnerTextAsync(), CultureInfo.InvariantCulture, out double value) && condition(value));
}
