using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A proxy serves the dashboard below a path. The page loads nothing from elsewhere: the address of the host ends with that path here.</summary>
public sealed class ProxyPathTests : DashboardTest
{
    private protected override string BasePath => "/lab/raft";

    private protected override string Token => "correct horse battery staple";

    private protected override bool HasApi => true;

    [BrowserFact]
    public async Task All_pages_work_below_a_path()
    {
        await VisitAsync("?node=n2");
        await Page.GetByLabel("Access token").FillAsync(Token);
        await ClickAsync("Enter");
        await Assertions.Expect(Node("n2")).ToHaveAttributeAsync("aria-pressed", "true");
        foreach (PanelDescription page in PanelList.At(PanelPlace.Page))
        {
            await ShowPageAsync(page.Title);
            await Assertions.Expect(Page).ToHaveURLAsync(new System.Text.RegularExpressions.Regex($"{BasePath}/\\?.*view={page.Name}", default, TimeSpan.FromSeconds(1)));
        }

        await OpenAsync();
        await ClickAsync("Write");
        NodeId leader = (await Group.GetStatusAsync()).Leader;
        await Host.GroupAsync("the write to be committed", status => status.Node(leader).CommitIndex > 1);

        // The dashboard's cookie would stand in for the token.
        await Page.GotoAsync("about:blank");
        await Page.Context.ClearCookiesAsync();
        await VisitAsync("docs");

        // The page asks again when the user leaves the field of the token.
        await Page.RunAndWaitForResponseAsync(
            async () =>
            {
                await Page.GetByLabel("Access token").FillAsync(Token);
                await Page.GetByLabel("Access token").PressAsync("Tab");
            },
            response => response.Url == Host.Address + "openapi/v1.json" && response.Ok);
        await Page.GetByPlaceholder("Filter by").FillAsync("/api/status");
        await Page.GetByText("/api/status", new() { Exact = true }).ClickAsync();
        await Page.RunAndWaitForResponseAsync(
            () => Page.GetByRole(AriaRole.Button, new() { Name = "Execute" }).First.ClickAsync(),
            response => response.Url == Host.Address + "api/status" && response.Ok);

        // Without the token the description is refused at first, which the browser notes among its errors.
        Forgive();
    }
}
