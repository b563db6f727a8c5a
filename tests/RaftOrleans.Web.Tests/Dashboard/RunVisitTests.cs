using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;

namespace RaftOrleans.Web.Tests;

/// <summary>A link to a moment is a copy for everybody who opens it, also while the host's world still stands at that moment.</summary>
[Tier(Tier.Gate)]
public sealed class RunVisitTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_the_page_that_showed_the_hosts_world_shows_it_when_it_is_loaded_again(bool isLoadedAgain)
    {
        await using SimulatedLab host = SimulatedLab.Start();
        await using ServiceProvider services = await OpenLinkAsync(host, isLoadedAgain);
        await using AsyncServiceScope browser = services.CreateAsyncScope();
        RunVisit visit = browser.ServiceProvider.GetRequiredService<RunVisit>();
        await visit.FollowAsync();

        Assert.Null(visit.Problem);
        Assert.Equal(isLoadedAgain, visit.World is null);
        Assert.Equal(isLoadedAgain, browser.ServiceProvider.GetRequiredService<DashboardState>().Lab == host);
    }

    /// <summary>The services of a page whose address names the present moment of the host's world.</summary>
    private static async Task<ServiceProvider> OpenLinkAsync(SimulatedLab host, bool isLoadedAgain)
    {
        await host.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await host.Clock.PauseAsync();
        ClockStatus clock = await host.Clock.GetStatusAsync();
        SavedRuns runs = new();
        string run = runs.Save(await host.Stepping.GetKnownRunAsync());
        string address = QueryHelpers.AddQueryString(
            "", new RunAddress(run, null, clock.Seed, clock.Now).ToParameters().Where(static parameter => parameter.Value is not null));

        IServiceCollection all = new ServiceCollection().AddSingleton<ILab>(host).AddSingleton(TimeProvider.System);
        all.AddRaftDashboard();
        FakeTab tab = new() { Storage = { ["own-run"] = isLoadedAgain ? run : "" } };
        all.AddLogging().AddScoped<NavigationManager>(_ => new FakeAddress(address)).AddScoped<IJSRuntime>(_ => tab);
        return all.BuildServiceProvider();
    }
}
