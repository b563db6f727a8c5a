using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The page that the package RaftOrleans.Dashboard gives an application.</summary>
public sealed class ClusterPageTests
{
    private const string Markup = "<img src=x>";

    private static readonly string[] Paths = ["/raft", "/raft?asset=style", "/raft?asset=script"];

    private static readonly ClusterReport Troubled = new()
    {
        Health = ClusterHealth.Degraded,
        Summary = Markup,
        GroupsInTrouble = 10_000,
        Silos = [new(Markup) { Zone = Markup, Obstacle = Markup }],
        Troubles = [new(Markup, true, 0, Markup)],
        Repairs = [new(Markup, NodeId.Of(4), Markup, Markup, RepairReason.DiskLost)],
        RepairsWaiting = 12,
        Warnings = [Markup],
    };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_an_access_rule_the_page_is_closed_even_under_a_fallback_policy(bool hasUsers)
    {
        await using PageApplication application = await PageApplication.StartAsync(static app => app.MapRaftDashboard(), hasUsers);

        foreach (string path in Paths)
        {
            HttpResponseMessage answer = await application.SendAsync(path, role: "customer");
            Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
            Assert.Contains("Call RequireAuthorization or AllowAnonymous", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_policy_of_the_application_decides_and_nothing_can_be_changed()
    {
        await using PageApplication application = await PageApplication.StartAsync(MapForOperators, hasUsers: true);

        foreach (string path in Paths)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, (await application.SendAsync(path)).StatusCode);
            Assert.Equal(HttpStatusCode.Forbidden, (await application.SendAsync(path, "customer")).StatusCode);
            Assert.Equal(HttpStatusCode.OK, (await application.SendAsync(path, "operator")).StatusCode);
            Assert.Equal(HttpStatusCode.MethodNotAllowed, (await application.SendAsync(path, "operator", HttpMethod.Post)).StatusCode);
        }
    }

    [Fact]
    public async Task A_policy_that_no_middleware_checks_opens_nothing()
    {
        await using PageApplication application = await PageApplication.StartAsync(MapForOperators);

        Assert.Equal(HttpStatusCode.InternalServerError, (await application.SendAsync("/raft", "operator")).StatusCode);
    }

    [Fact]
    public async Task Names_are_text_and_a_cluster_that_does_not_answer_is_reported()
    {
        await using PageApplication application = await PageApplication.StartAsync(static app => app.MapGroup("/admin").AllowAnonymous().MapRaftDashboard());
        application.Report = Troubled;
        HttpResponseMessage answer = await application.SendAsync("/admin/raft");
        string page = await answer.Content.ReadAsStringAsync();

        application.Report = null;
        HttpResponseMessage failure = await application.SendAsync("/admin/raft");

        Assert.StartsWith("default-src 'none';", Assert.Single(answer.Headers.GetValues("Content-Security-Policy")), StringComparison.Ordinal);
        Assert.True(answer.Headers.CacheControl?.NoStore);
        Assert.DoesNotContain("<img", page, StringComparison.Ordinal);
        Assert.All(
            (string[])["<td>&lt;img src=x&gt;</td><td>n4</td>", "its disk is empty or damaged", "12 more waiting", "9,999 more in trouble"],
            text => Assert.Contains(text, page, StringComparison.Ordinal));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, failure.StatusCode);
        Assert.Contains("No &lt;silo&gt; answers", await failure.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_application_without_a_cluster_is_told_at_its_start()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        await using WebApplication app = builder.Build();

        Assert.Contains("AddRaftSilo", Assert.Throws<InvalidOperationException>(() => app.MapRaftDashboard()).Message, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task Under_a_prefix_and_a_strict_policy_the_page_refreshes_and_says_when_it_is_out_of_date()
    {
        await using PageApplication application = await PageApplication.StartAsync(static app =>
        {
            app.UsePathBase("/shop").UseRouting().Use(static (context, next) =>
            {
                context.Response.Headers.ContentSecurityPolicy = "default-src 'self'; require-trusted-types-for 'script'";
                return next(context);
            });
            app.MapRaftDashboard().AllowAnonymous();
        });
        await using IBrowserContext browser = await SharedBrowser.NewContextAsync();
        await browser.AddInitScriptAsync("{ const wait = window.setTimeout; window.setTimeout = (action, time) => wait(action, Math.min(time, 100)); }");
        await browser.AddInitScriptAsync("window.violations = []; addEventListener('securitypolicyviolation', event => violations.push(event.violatedDirective));");
        IPage page = await browser.NewPageAsync();

        await page.GotoAsync(application.Address + "/shop/raft/");
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Healthy");
        await Assertions.Expect(page.Locator("header")).ToHaveCSSAsync("display", "flex");

        application.Report = Troubled;
        await Assertions.Expect(page.Locator("h1 + p")).ToHaveTextAsync(Markup);
        await Assertions.Expect(page).ToHaveTitleAsync("Degraded - Raft cluster");
        await Assertions.Expect(page.Locator("img, a, form, button, input")).ToHaveCountAsync(0);

        await application.StopAsync();
        await Assertions.Expect(page.Locator("body.stale #age")).ToContainTextAsync("Out of date since");
        Assert.Empty(await page.EvaluateAsync<string[]>("violations"));
    }

    private static void MapForOperators(WebApplication app)
    {
        app.MapRaftDashboard("/raft").RequireAuthorization(policy => policy.RequireRole("operator"));
    }
}
