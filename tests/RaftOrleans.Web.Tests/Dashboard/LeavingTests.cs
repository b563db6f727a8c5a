using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;
using NSubstitute;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>What is still waited for when a browser leaves is not kept for ever.</summary>
public sealed class LeavingTests
{
    [Fact]
    public void What_a_panel_gets_when_it_has_gone_is_disposed_of_at_once()
    {
        Panel panel = new();
        IDisposable first = Substitute.For<IDisposable>(), late = Substitute.For<IDisposable>();
        panel.Take(first);
        first.DidNotReceive().Dispose();
        panel.Dispose();
        first.Received(1).Dispose();
        panel.Take(late);
        late.Received(1).Dispose();
    }

    [Fact]
    public async Task A_run_that_is_opened_when_the_browser_leaves_is_not_kept()
    {
        await using SimulatedLab host = SimulatedLab.Start();
        IServiceCollection all = new ServiceCollection().AddSingleton<ILab>(host).AddSingleton(TimeProvider.System);
        all.AddRaftDashboard();
        all.AddLogging().AddScoped<NavigationManager>(_ => new FakeAddress("?scenario=leader-crash")).AddScoped(_ => Substitute.For<IJSRuntime>());
        await using ServiceProvider services = all.BuildServiceProvider();
        AsyncServiceScope browser = services.CreateAsyncScope();
        RunVisit visit = browser.ServiceProvider.GetRequiredService<RunVisit>();
        Task opening = visit.FollowAsync();
        Assert.True(visit.IsOpening);
        await browser.DisposeAsync();
        await opening;
        Assert.Null(visit.World);
        Assert.Null(visit.Problem);
    }

    [Fact]
    public async Task While_a_browser_is_out_of_reach_its_address_waits()
    {
        await using SimulatedLab host = SimulatedLab.Start();
        FakeAddress address = new("?view=logs");
        using DashboardState state = new(host, new GroupWatches(host, TimeProvider.System), new GroupActivities(host, TimeProvider.System), address);
        state.IsAway = true;
        state.SetParameter("time", "1");
        state.SetParameter("time", "2");
        Assert.Empty(address.Told);
        state.IsAway = false;
        Assert.Equal(["?view=logs&time=2"], address.Told);
    }

    private sealed class Panel : DashboardPanel
    {
        public void Take(IDisposable disposable) => Own(disposable);
    }
}
