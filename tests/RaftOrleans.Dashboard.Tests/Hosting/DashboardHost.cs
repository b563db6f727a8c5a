using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;
using RaftOrleans.Web;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The simulated world, live, with the dashboard on a free port of the loopback address.</summary>
internal sealed class DashboardHost : IAsyncDisposable
{
    private readonly WebApplication _app;

    private DashboardHost(WebApplication app, ILab lab, string address)
    {
        _app = app;
        Lab = lab;
        Address = address;
    }

    public string Address { get; }

    public ILab Lab { get; }

    public ILabGroup Group => Lab.Group("default");

    public GroupWatches Watches => Service<GroupWatches>();

    /// <summary>Starts a host with the group <c>default</c>.</summary>
    /// <remarks>The dashboard does not call the API, whose routes each host would compile at its first request, so tests must ask for them.</remarks>
    public static async Task<DashboardHost> StartAsync(
        int nodes = 3, string? token = null, string basePath = "", bool isRealTime = false, bool hasApi = false,
        Action<IServiceCollection>? addServices = null)
    {
        SimulatedLab world = SimulatedLab.Start();
        await world.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = nodes });
        return await ServeAsync(isRealTime ? new RealTimeLab(world) : world, token, basePath, hasApi, addServices);
    }

    /// <summary>Starts a host that owns this lab.</summary>
    public static async Task<DashboardHost> ServeAsync(
        ILab lab, string? token = null, string basePath = "", bool hasApi = false, Action<IServiceCollection>? addServices = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        ListenOptions? listener = null;
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, options => listener = options));
        builder.Logging.SetMinimumLevel(LogLevel.None);
        builder.Services.AddSingleton(lab);
        builder.Services.AddRaftApi(options => (options.Token, options.BasePath) = (token, basePath));
        builder.Services.AddRaftDashboard();
        addServices?.Invoke(builder.Services);
        WebApplication app = builder.Build();
        app.UseRaftApi();
        if (hasApi)
        {
            app.MapRaftApi();
        }

        DashboardExtensions.MapRaftDashboard(app);
        await app.StartAsync();
        return new DashboardHost(app, lab, $"http://127.0.0.1:{listener!.IPEndPoint!.Port}{basePath}/");
    }

    /// <summary>What all browsers share.</summary>
    public T Service<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    /// <summary>Waits until the group is as is said.</summary>
    public async Task<GroupStatus> GroupAsync(string what, Func<GroupStatus, bool> condition)
    {
        GroupStatus? status = null;
        await UntilAsync(what, async () => condition(status = await Group.GetStatusAsync()));
        return status!;
    }

    /// <summary>Stops time, and goes on event by event until the group meets a condition.</summary>
    public async Task<GroupStatus> StepUntilAsync(string what, Func<GroupStatus, bool> condition)
    {
        const int maxEvents = 10_000;
        await Lab.Clock.PauseAsync();
        for (int events = 0; ; events++)
        {
            GroupStatus status = await Group.GetStatusAsync();
            if (condition(status))
            {
                return status;
            }

            Assert.True(events < maxEvents, $"stepped through {maxEvents} events without {what}");
            await Lab.Clock.StepAsync();
        }
    }

    /// <summary>Has the group lose a write that was acknowledged: all crash, and their disks have lied about what they keep.</summary>
    public async Task LoseWriteAsync()
    {
        GroupStatus status = await GroupAsync("a leader", status => !status.Leader.IsNone);
        LiveClients clients = Service<GroupActivities>().Of("default").Clients;
        await Task.WhenAll(status.Nodes.Select(node => Group.SetDiskAsync(node.Id, new DiskFaults(Lie: true, Unsynced: UnsyncedLoss.Everything))));
        Assert.Equal(OperationOutcome.Ok, (await clients.WriteAsync(OperationFunction.Write, "x", "1")).Outcome);
        await Task.WhenAll(status.Nodes.Select(node => Group.CrashAsync(node.Id)));
        await Task.WhenAll(status.Nodes.Select(node => Group.RestartAsync(node.Id)));
        await GroupAsync("another leader", status => !status.Leader.IsNone);
        Assert.Null((await clients.ReadAsync("x", new ReadRequest(default, ReadConsistency.Linearizable))).Value);
    }

    /// <summary>Waits by the wall clock, since the world's time may stand still.</summary>
    public static async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        using CancellationTokenSource deadline = new(TimeSpan.FromMilliseconds(SharedBrowser.TimeoutMs));
        while (!await condition())
        {
            Assert.False(deadline.IsCancellationRequested, $"timed out waiting for {what}");
            await Task.Delay(20);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        await Lab.DisposeAsync();
    }
}
