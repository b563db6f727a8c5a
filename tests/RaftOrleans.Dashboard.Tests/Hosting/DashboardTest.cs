using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A test with a host of its own and a page that shows it. Nothing that a page complains of is let pass.</summary>
public abstract class DashboardTest : IAsyncLifetime
{
    private readonly List<string> _complaints = [];
    private IBrowserContext? _context;

    private protected DashboardHost Host { get; private set; } = null!;

    private protected ILabGroup Group => Host.Group;

    private protected IPage Page { get; private set; } = null!;

    private protected virtual int Nodes => 3;

    private protected virtual bool IsRealTime => false;

    private protected virtual bool IsPainted => false;

    private protected virtual bool HasApi => false;

    private protected virtual string? Token => null;

    private protected virtual string BasePath => "";

    public async Task InitializeAsync()
    {
        Host = await StartHostAsync();
        _context = await SharedBrowser.NewContextAsync(IsPainted);
        Page = await _context.NewPageAsync();
        Page.PageError += (_, error) => _complaints.Add(error);
        Page.Console += (_, message) => AddIf(message.Type == "error", message.Text);
        Page.Request += (_, request) =>
            AddIf(!request.Url.StartsWith(Host.Address, StringComparison.Ordinal) && !request.Url.StartsWith("data:", StringComparison.Ordinal), request.Url);
    }

    public async Task DisposeAsync()
    {
        if (_context is not null)
        {
            await _context.DisposeAsync();
            await Host.DisposeAsync();
        }

        Assert.Empty(_complaints);
    }

    private protected virtual Task<DashboardHost> StartHostAsync() =>
        DashboardHost.StartAsync(Nodes, Token, BasePath, IsRealTime, HasApi, AddServices);

    private protected virtual void AddServices(IServiceCollection services)
    {
    }

    /// <summary>Opens a page and waits until it says no more that it is connecting: clicks and keys before that come to nobody.</summary>
    private protected async Task VisitAsync(string path = "")
    {
        await Page.GotoAsync(Host.Address + path);
        await Assertions.Expect(Page.Locator("#connecting")).ToHaveCountAsync(0);
    }

    /// <summary>Opens a page with the ring, and waits until it shows the nodes and one of them leads.</summary>
    private protected async Task<GroupStatus> OpenAsync(string query = "?view=cluster")
    {
        // A page that has seen the first election tells another story.
        await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
        await VisitAsync(query);

        // Before that nothing has its place, and nothing can be seen.
        await Assertions.Expect(Page.Locator("svg.ring.placed")).ToBeVisibleAsync();
        await Assertions.Expect(Page.Locator("g.node.leader")).ToHaveCountAsync(1);
        return await Host.GroupAsync("a leader", status => !status.Leader.IsNone);
    }

    /// <summary>The element that has the focus.</summary>
    private protected ILocator Focused => Page.Locator(":focus");

    private protected ILocator Node(object id) => Page.Locator($"g.node[data-id='{id}']");

    private protected Task ClickAsync(string button) =>
        Page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = button, Exact = true }).First.ClickAsync();

    /// <summary>Goes to a page by the navigation, which it unfolds if necessary.</summary>
    private protected async Task ShowPageAsync(string title)
    {
        ILocator pages = Page.Locator("nav.pages");
        ILocator link = pages.GetByRole(AriaRole.Link, new() { Name = title, Exact = true });
        await pages.WaitForAsync();
        if (await link.CountAsync() == 0)
        {
            await pages.GetByRole(AriaRole.Button).ClickAsync();
        }

        await link.ClickAsync();
        await Assertions.Expect(link).ToHaveAttributeAsync("aria-current", "page");
    }

    private protected void Forgive() => _complaints.Clear();

    private void AddIf(bool isBad, string complaint)
    {
        if (isBad)
        {
            _complaints.Add(complaint);
        }
    }
}
