using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Playwright;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Parts of the dashboard in frames of other sites, where nothing can be changed.</summary>
public sealed class EmbedTests : DashboardTest
{
    private const string Controls = "button, input, select, textarea, summary, a[href], [tabindex], [role=button]";

    [BrowserFact]
    public async Task A_frame_shows_the_group_and_has_nothing_to_click()
    {
        await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
        await using WebApplication slides = await FrameAsync("?embed=words+ring+logs+messages");
        IFrameLocator frame = Page.FrameLocator("iframe");
        await Assertions.Expect(frame.Locator("g.node.leader")).ToHaveCountAsync(1);
        await Assertions.Expect(frame.Locator("svg.ring.placed")).ToBeVisibleAsync();
        await Assertions.Expect(frame.Locator(".log-grid tbody tr")).ToHaveCountAsync(3);
        await Assertions.Expect(frame.Locator(".space-time")).ToBeVisibleAsync();
        await Assertions.Expect(frame.Locator($":is({Controls}):not([inert] *):visible")).ToHaveCountAsync(0);
        await Assertions.Expect(frame.Locator("nav, header, .time-strip, .lights")).ToHaveCountAsync(0);

        // On the full page this cuts the node off, and the keys crash nodes.
        LocatorBoundingBoxResult node = (await frame.Locator("g.node .body").First.BoundingBoxAsync())!;
        await Page.Mouse.MoveAsync(node.X + (node.Width / 2), node.Y + (node.Height / 2));
        await Page.Mouse.DownAsync();
        await Page.Mouse.MoveAsync(5, 5, new() { Steps = 5 });
        await Page.Mouse.UpAsync();
        await Page.Keyboard.PressAsync("x");
        long seen = Host.Watches.Of("default").Latest!.Number;
        await DashboardHost.UntilAsync("two more looks", () => Task.FromResult(Host.Watches.Of("default").Latest!.Number > seen + 2));
        Assert.Empty((await Group.GetNetworkAsync()).Links);
        Assert.All((await Group.GetStatusAsync()).Nodes, static node => Assert.Equal(NodeHealth.Running, node.Health));
        await Assertions.Expect(frame.Locator(".node.selected")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task A_frame_plays_a_scenario_in_words_and_pictures()
    {
        // A moment may be over before an assertion that polls has seen it.
        await Page.AddInitScriptAsync("""
            window.told = new Set();
            new MutationObserver(() => told.add(document.querySelector(".telling")?.textContent ?? ""))
                .observe(document, { subtree: true, childList: true, characterData: true });
            """);
        await using WebApplication slides = await FrameAsync("?embed=words+ring&scenario=leader-crash");
        IFrameLocator frame = Page.FrameLocator("iframe");
        await DashboardHost.UntilAsync(
            "words about a timer",
            () => frame.Locator(".telling")
                .EvaluateAsync<bool>("() => [...told].some(words => words.includes('election timer runs out'))"));
        await Assertions.Expect(frame.Locator("g.node")).ToHaveCountAsync(5);
    }

    /// <summary>At the time of this stop, the scenario also crashes two nodes and restarts a third, but later.</summary>
    [BrowserFact]
    public async Task A_frame_shows_a_stop_of_a_lesson_as_the_lesson_does()
    {
        await using WebApplication slides = await FrameAsync("?embed=words+ring+logs&scenario=figure-8&stop=c", 640, 480);
        IFrameLocator frame = Page.FrameLocator("iframe");
        await Assertions.Expect(frame.Locator(".telling")).ToContainTextAsync("Is \"tea\" committed?");
        await Assertions.Expect(frame.Locator("g.node.leader")).ToHaveAttributeAsync("data-id", "n1");
        await Assertions.Expect(frame.Locator("g.node.crashed")).ToHaveAttributeAsync("data-id", "n5");
        await Assertions.Expect(frame.Locator(".entry").Filter(new() { HasText = "tea" })).ToHaveCountAsync(3);
        await Assertions.Expect(frame.Locator(".entry.named span")).ToHaveTextAsync(["tea", "tea", "tea"]);
        await Assertions.Expect(frame.Locator(".logs-beside h2")).ToContainTextAsync("Logs");
        await Assertions.Expect(frame.Locator(".log-legend")).ToContainTextAsync("not known to be committed");
        Assert.Empty(await frame.Locator("body").EvaluateAsync<string[]>(PageScripts.Hidden, ".entry span, .log-legend, g.node .body, .chapter"));
    }

    [BrowserFact]
    public async Task Small_frames_show_every_node()
    {
        foreach ((string parts, int width, string nodes) in new[] { ("ring+logs", 480, "g.node .body"), ("messages", 700, ".space-time .name") })
        {
            await using WebApplication slides = await FrameAsync($"?embed={parts}&scenario=figure-8&stop=c", width, 320);
            IFrameLocator frame = Page.FrameLocator("iframe");
            await Assertions.Expect(frame.Locator(nodes)).ToHaveCountAsync(5);
            await Assertions.Expect(frame.Locator("svg.ring:not(.placed)")).ToHaveCountAsync(0);
            Assert.Empty(await frame.Locator("body").EvaluateAsync<string[]>(PageScripts.Hidden, nodes));
            Assert.InRange((await frame.Locator(nodes).First.BoundingBoxAsync())!.Width, 20, 100);
        }
    }

    /// <summary>Opens a page of another site, with the address in a frame. Another port is another site.</summary>
    private async Task<WebApplication> FrameAsync(string address, int width = 900, int height = 640)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        ListenOptions? listener = null;
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, options => listener = options));
        WebApplication slides = builder.Build();
        slides.Run(context =>
        {
            context.Response.ContentType = "text/html";
            return context.Response.WriteAsync($"""<link rel="icon" href="data:,"><iframe src="{Host.Address}{address}" width="{width}" height="{height}"></iframe>""");
        });
        await slides.StartAsync();
        await Page.GotoAsync($"http://127.0.0.1:{listener!.IPEndPoint!.Port}/");
        Forgive();
        return slides;
    }
}
