using Microsoft.Playwright;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

public sealed class ShellTests : DashboardTest
{
    [BrowserFact]
    public async Task The_address_shows_another_person_the_same()
    {
        await Host.Lab.CreateGroupAsync(new GroupSpecification { Name = "other", Nodes = 5 });
        await OpenAsync("?group=other&node=n4");
        await Assertions.Expect(Page).ToHaveTitleAsync("Cluster - Raft Cluster Dashboard");
        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(5);
        await Assertions.Expect(Node("n4")).ToHaveAttributeAsync("aria-pressed", "true");

        await Node("n2").ClickAsync();
        await Assertions.Expect(Page).ToHaveURLAsync(Host.Address + "?group=other&node=n2&view=cluster");
        await Page.GetByLabel("Group", new PageGetByLabelOptions { Exact = true }).SelectOptionAsync("default");
        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(3);
        await Page.GoBackAsync();
        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(5);
    }

    [BrowserFact]
    public async Task Every_page_fits_a_phone()
    {
        await Page.SetViewportSizeAsync(360, 740);
        await OpenAsync("?node=n1");
        await FitsAsync("a selected node");
        Assert.Empty(await Page.Locator("nav.pages").EvaluateAsync<string[]>(PageScripts.Hidden, "a"));
        foreach (PanelDescription page in PanelList.At(PanelPlace.Page))
        {
            await ShowPageAsync(page.Title);
            await FitsAsync(page.Title);
        }

        await VisitAsync("?view=scenarios&show=leader-crash");
        await ClickAsync("Run");
        await Assertions.Expect(Page.Locator(".facts")).ToContainTextAsync("event hash");
        await FitsAsync("the outcome of a scenario");

        // Nothing sticks out, and nothing stands beside it.
        async Task FitsAsync(string what) => Assert.Equal(
            $"{what}: 360 360",
            $"{what}: " + await Page.EvaluateAsync<string>("`${document.documentElement.scrollWidth} ${document.querySelector('main').clientWidth}`"));
    }

    [BrowserFact]
    public async Task A_wrong_value_in_an_address_is_named_and_can_be_left_out()
    {
        await VisitAsync("?view=cluster&node=zzz");
        await Assertions.Expect(Page.Locator("main .notice")).ToContainTextAsync("node is 'zzz'; it must be a node");
        await Page.GetByRole(AriaRole.Link, new() { Name = "Open it without 'node'" }).ClickAsync();
        await Assertions.Expect(Page.Locator("g.node")).ToHaveCountAsync(3);

        await VisitAsync("?view=scenarios&scenario=figure-8&lesson=1&stop=z");
        await Assertions.Expect(Page.Locator("main .notice")).ToContainTextAsync("stop is 'z'; it must be a, b, c");

        await VisitAsync("?view=compare&compare=leader-crash&with=preVote=false");
        await Assertions.Expect(Page.Locator(".side-verdict")).ToHaveCountAsync(2);
        await Assertions.Expect(Page.GetByLabel("Other option").First).ToHaveValueAsync("PreVote");
    }

    [BrowserFact]
    public async Task A_page_that_has_lost_its_host_keeps_trying_and_comes_back_to_its_address()
    {
        // Blazor alone gives up after 30 attempts. The page's timers are shortened, so that these take no minutes.
        const int attempts = 35;
        await Page.AddInitScriptAsync("""
            window.sockets = [];
            window.WebSocket = class extends WebSocket { constructor(...all) { super(...all); sockets.push(this); } };
            const wait = setTimeout;
            window.setTimeout = (act, time, ...all) => wait(act, window.isLost ? Math.min(time, 10) : time, ...all);
            """);
        await OpenAsync("?view=cluster&node=n2");
        int refused = 0;
        await Page.RouteAsync("**/_blazor/negotiate*", route => ++refused <= attempts ? route.AbortAsync() : ComeBackAsync(route));

        await Page.EvaluateAsync("() => { window.isLost = true; sockets.at(-1).close(4000); }");

        await DashboardHost.UntilAsync("all attempts", () => Task.FromResult(refused > attempts));
        await Assertions.Expect(Page.GetByText(CommonTexts.ConnectionLost)).ToBeHiddenAsync();
        await Group.CrashAsync(Consensus.NodeId.Of(2));
        await Assertions.Expect(Page.Locator(".selection h2")).ToContainTextAsync("crashed");
        Forgive();

        async Task ComeBackAsync(IRoute route)
        {
            await Page.EvaluateAsync("() => { window.isLost = false; }");
            await route.ContinueAsync();
        }
    }

    [BrowserFact]
    public async Task Skip_to_content_moves_the_focus_and_stays_on_the_page()
    {
        await VisitAsync("?view=logs");
        await Assertions.Expect(Page.Locator(".log-grid")).ToBeVisibleAsync();
        await Page.Keyboard.PressAsync("Tab");
        await Assertions.Expect(Focused).ToHaveTextAsync(CommonTexts.SkipToContent);
        await Page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(Page.Locator("main")).ToBeFocusedAsync();
        Assert.Equal(Host.Address + "?view=logs", Page.Url);
    }

    [BrowserFact]
    public async Task A_script_that_fails_does_not_end_the_page()
    {
        await Page.RouteAsync("**/space-time.js*", static route => route.FulfillAsync(
            new() { ContentType = "text/javascript", Body = "export function attach() { throw new Error('broken'); }" }));
        await Page.RunAndWaitForConsoleMessageAsync(
            () => VisitAsync("?view=messages"), new() { Predicate = static message => message.Text.StartsWith("space-time.js failed", StringComparison.Ordinal) });
        await Page.GetByRole(AriaRole.Navigation).GetByText("Cluster").ClickAsync();
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        Forgive();
    }

    [BrowserFact]
    public async Task It_keeps_its_theme()
    {
        await OpenAsync();
        await ClickAsync("Switch between light and dark");
        string theme = await Page.EvaluateAsync<string>("document.documentElement.dataset.theme");
        await OpenAsync();
        Assert.Equal("dark", theme);
        Assert.Equal("dark", await Page.EvaluateAsync<string>("document.documentElement.dataset.theme"));
    }

    [BrowserFact]
    public async Task It_stays_dark_when_Blazor_loads_the_page_anew()
    {
        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await OpenAsync();

        // What the page is like as the server sends it.
        await Page.EvaluateAsync("() => { delete document.documentElement.dataset.theme; }");
        await Page.WaitForFunctionAsync("() => document.documentElement.dataset.theme === 'dark'");
    }

    [BrowserFact]
    public async Task A_group_is_looked_at_once_for_all_and_only_while_somebody_watches()
    {
        await OpenAsync();
        Assert.True(Host.Watches.Of("default").IsRunning);
        IPage second = await Page.Context.NewPageAsync();
        await second.GotoAsync(Host.Address);
        await Assertions.Expect(second.Locator("g.node")).ToHaveCountAsync(3);

        await Page.CloseAsync();
        await second.CloseAsync();
        await DashboardHost.UntilAsync("the watch to end", () => Task.FromResult(!Host.Watches.Of("default").IsRunning));
    }

    [BrowserFact]
    public async Task A_group_that_is_not_there_is_said_and_shown_when_it_comes()
    {
        await VisitAsync("?group=late");
        await Assertions.Expect(Page.Locator(".notice[role=status]")).ToContainTextAsync("there is no group 'late'");

        // What needs no group is there without one.
        await Page.GetByRole(AriaRole.Navigation).GetByText("Scenarios").ClickAsync();
        await Assertions.Expect(Page.Locator("main a", new() { HasText = "What happens when the leader crashes?" }).First)
            .ToBeVisibleAsync();
        await Page.GetByRole(AriaRole.Navigation).GetByText("Cluster").ClickAsync();
        await Host.Lab.CreateGroupAsync(new GroupSpecification { Name = "late", Nodes = 1 });
        await Assertions.Expect(Page.Locator("g.node.leader")).ToHaveCountAsync(1);
    }

    [BrowserFact]
    public async Task A_page_whose_group_goes_before_its_script_has_come_goes_on()
    {
        foreach ((string view, string script, string content) in new[] { ("cluster", "ring.js", "g.node"), ("logs", "logs.js", ".entry[data-node]") })
        {
            TaskCompletionSource asked = new();
            TaskCompletionSource gone = new();
            await Page.RouteAsync($"**/{script}*", async route =>
            {
                asked.TrySetResult();
                await gone.Task;
                await route.ContinueAsync();
            });
            GroupSpecification group = new() { Name = view, Nodes = 1 };
            await Host.Lab.CreateGroupAsync(group);
            await VisitAsync($"?view={view}&group={view}");
            await asked.Task.WaitAsync(TimeSpan.FromSeconds(30));

            await Host.Lab.DeleteGroupAsync(view);
            await Assertions.Expect(Page.Locator(".notice[role=status]")).ToContainTextAsync("there is no group");
            gone.SetResult();

            await Host.Lab.CreateGroupAsync(group);
            await Assertions.Expect(Page.Locator(content).First).ToBeVisibleAsync();
        }
    }
}
