using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;
using NSubstitute;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>The user and the page change the address at the same time, because a change by the page takes a round trip.</summary>
public sealed class SlowBrowserTests : IAsyncLifetime
{
    private const string Lesson = "?view=scenarios&scenario=leader-crash&lesson=1&stop=9";

    private readonly SimulatedLab _host = SimulatedLab.Start();
    private readonly FakeAddress _browser = new("?view=logs");
    private ServiceProvider _services = null!;

    private DashboardState State => _services.GetRequiredService<DashboardState>();

    private RunVisit Visit => _services.GetRequiredService<RunVisit>();

    public async Task InitializeAsync()
    {
        await _host.Clock.PauseAsync();
        IServiceCollection all = new ServiceCollection().AddSingleton<ILab>(_host).AddSingleton(TimeProvider.System);
        all.AddRaftDashboard();
        _services = all.AddLogging().AddScoped<NavigationManager>(_ => _browser).AddScoped(_ => Substitute.For<IJSRuntime>()).BuildServiceProvider();
        await Visit.FollowAsync();
    }

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();
        await _host.DisposeAsync();
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_link_wins_over_a_moment_that_is_still_on_its_way_to_the_browser()
    {
        await NoteAsync();
        _browser.GoTo(Lesson);
        await Visit.FollowAsync();
        await CatchUpAsync();

        Assert.EndsWith(Lesson, _browser.Uri, StringComparison.Ordinal);
        Assert.NotNull(Visit.World?.Lesson);
        Assert.Equal("9", Visit.Stop);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_moment_does_not_replace_a_run_that_the_user_has_just_chosen()
    {
        State.SetParameters(LessonAddress.Of("leader-crash", stop: "9"));
        await NoteAsync();
        await CatchUpAsync();

        Assert.Equal("scenarios", State.View);
        Assert.NotNull(Visit.World?.Lesson);
        Assert.Equal("9", Visit.Stop);
    }

    [Fact]
    public async Task A_link_to_another_page_keeps_the_moment_that_it_has_overtaken()
    {
        await NoteAsync();
        _browser.GoTo("?view=charts");
        await Visit.FollowAsync();
        await CatchUpAsync();

        Assert.Equal("charts", State.View);
        Assert.Equal((await _host.Clock.GetStatusAsync()).Now, RunAddress.From(State.GetParameter).Time);
        Assert.Null(Visit.World);
    }

    [Fact]
    public async Task A_change_keeps_the_change_before_it()
    {
        State.SetParameter(DashboardState.ViewParameter, "charts");
        State.SetParameter("node", "n2");
        State.SetParameter("entry", "3");
        await CatchUpAsync();

        Assert.EndsWith("?view=charts&node=n2&entry=3", _browser.Uri, StringComparison.Ordinal);
        Assert.Equal(("charts", "n2", "3"), (State.View, State.GetParameter("node"), State.GetParameter("entry")));
    }

    private async Task NoteAsync() => await Visit.NoteAsync(await _host.Clock.GetStatusAsync());

    /// <summary>The browser carries out and reports each change, and the page follows each report.</summary>
    private async Task CatchUpAsync()
    {
        for (int next = 0; next < _browser.Told.Count; next++)
        {
            Assert.True(next < 10, "the address does not settle");
            _browser.GoTo(_browser.ToAbsoluteUri(_browser.Told[next]).Query);
            await Visit.FollowAsync();
        }
    }
}
