using System.Diagnostics;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using Xunit.Abstractions;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>
/// A page that is left open, as on a screen in a lecture hall, while clients work and leaders crash. Neither the page nor its host may take
/// more and more memory.
/// </summary>
[Collection(nameof(MeasuredAlone))]
public sealed class SoakTests(ITestOutputHelper output) : DashboardTest
{
    /// <summary>How many changes the ring's script makes in each of some frames that show messages.</summary>
    private const string ChangesOfFrames =
        """
        frames => new Promise(done => {
          const [ring, request, changes] = [document.querySelector("svg.ring"), window.requestAnimationFrame, []];
          const observer = new MutationObserver(() => {});
          observer.observe(ring, { subtree: true, attributes: true, childList: true });
          window.requestAnimationFrame = draw => request(now => {
            observer.takeRecords();
            draw(now);
            if (ring.querySelector(".message") && changes.push(observer.takeRecords().length) === frames) {
              done([...changes]);
            }
          });
        })
        """;

    /// <summary>The file that gets a line a minute.</summary>
    private static readonly string? Report = Environment.GetEnvironmentVariable("RAFT_SOAK_REPORT");

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly LoadOptions Load = new() { Clients = 50, MaxOperations = 1_000_000 };

    /// <summary>An hour's run must not end because a busy machine takes its time.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private protected override int Nodes => 9;

    private protected override bool IsPainted => true;

    [SoakFact]
    public async Task A_page_that_is_left_open_and_its_host_do_not_grow()
    {
        Page.SetDefaultTimeout((float)Patience.TotalMilliseconds);
        await VisitAsync();
        await ClickAsync(CommonTexts.AllPages);
        await Page.Locator("svg.ring.placed").WaitForAsync();
        SoakMeter meter = await SoakMeter.AttachAsync(Page);
        GroupActivity activity = Host.Service<GroupActivities>().Of("default");
        List<SoakSample> samples = [];
        Tell(SoakSample.Header);
        long begun = Stopwatch.GetTimestamp();
        for (int minute = 1; minute <= SoakFactAttribute.Minutes; minute++)
        {
            // A load ends by itself after many operations.
            await activity.Clients.StartLoadAsync(Load);
            activity.Want();
            await CrashLeaderAsync();
            await VisitAsync(PanelList.At(PanelPlace.Page).ElementAt(minute % PanelList.At(PanelPlace.Page).Count()));

            // Memory over time is what this is about, not something that it waits for.
            TimeSpan left = (minute * Minute) - Stopwatch.GetElapsedTime(begun);
            await Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero);
            samples.Add(await meter.MeasureAsync(TimeSpan.FromSeconds(5)));
            Tell(samples[^1].ToLine(minute, (await Group.GetStatusAsync()).Nodes.Max(node => node.CommitIndex)));
        }

        Assert.Multiple(
            () => AssertSteady("objects of the page", sample => sample.PageHeap),
            () => AssertSteady("nodes of the page", sample => sample.PageNodes),
            () => AssertSteady("memory of the page's process", sample => sample.PageProcess),
            () => AssertSteady("objects of the host", sample => sample.HostHeap),
            () => AssertSteady("memory of the host's process", sample => sample.HostProcess));

        void AssertSteady(string what, Func<SoakSample, double> number)
        {
            double growth = MemoryTrend.GrowthOf([.. samples.Select(number)]);
            Assert.True(growth <= MemoryTrend.AllowedGrowth, FormattableString.Invariant($"{what}: grown by {growth:P0} from the second quarter to the last"));
        }
    }

    [BrowserFact]
    public async Task What_is_held_by_mistake_would_be_measured()
    {
        await OpenAsync();
        SoakMeter meter = await SoakMeter.AttachAsync(Page);
        SoakSample before = await meter.MeasureAsync(TimeSpan.FromMilliseconds(200));

        // The host shares its heap with earlier tests, and tens of megabytes can become free between the two samples.
        byte[] held = GC.AllocateArray<byte>(400 << 20);
        await Page.EvaluateAsync(
            "() => { window.held = [new Array(4 << 20).fill(0.5), Array.from({ length: 20000 }, () => document.createElement('i'))]; }");
        SoakSample after = await meter.MeasureAsync(TimeSpan.FromMilliseconds(200));
        GC.KeepAlive(held);
        Assert.InRange(after.PageHeap - before.PageHeap, 10, 100);
        Assert.InRange(after.PageNodes - before.PageNodes, 19_000, 30_000);
        Assert.InRange(after.HostHeap - before.HostHeap, 320, 460);
        Assert.True(after is { PageProcess: > 10, HostProcess: > 10, FramesPerSecond: > 0 }, $"{after}");
    }

    /// <summary>The browser paints again after each change. The time that this takes stands in the report of the soak test.</summary>
    [BrowserFact]
    public async Task With_nine_nodes_under_load_a_frame_changes_only_timers_and_a_limited_number_of_messages()
    {
        const int maxMessages = 80;
        await OpenAsync();
        GroupActivity activity = Host.Service<GroupActivities>().Of("default");
        await activity.Clients.StartLoadAsync(Load);
        activity.Want();

        int[] changes = await Page.EvaluateAsync<int[]>(ChangesOfFrames, 60).WaitAsync(Patience);

        Assert.InRange(changes.Max(), 1, Nodes + maxMessages);
    }

    /// <summary>Has another leader elected, and the old one come back.</summary>
    private async Task CrashLeaderAsync()
    {
        NodeId leader = NodeId.None;
        Assert.True(
            await Host.Lab.WaitUntilAsync(async () => !(leader = (await Group.GetStatusAsync()).Leader).IsNone, Patience), "nobody leads");
        await Group.CrashAsync(leader);
        Assert.True(
            await Host.Lab.WaitUntilAsync(async () => (await Group.GetStatusAsync()).Leader is { IsNone: false } next && next != leader, Patience),
            "nobody follows the leader that crashed");
        await Group.RestartAsync(leader);
    }

    /// <summary>Looks at a page for a while, as people do, and goes back to the ring.</summary>
    private async Task VisitAsync(PanelDescription panel)
    {
        await ShowPageAsync(panel.Title);
        await Task.Delay(Minute / 6);
        await Page.Locator("nav.pages a").First.ClickAsync();
        await Page.Locator("svg.ring.placed").WaitForAsync();
    }

    private void Tell(string line)
    {
        output.WriteLine(line);
        if (Report is not null)
        {
            File.AppendAllLines(Report, [line]);
        }
    }
}
