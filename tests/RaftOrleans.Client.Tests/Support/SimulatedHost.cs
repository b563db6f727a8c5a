using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Lab;
using RaftOrleans.Web;

namespace RaftOrleans.Client.Tests;

/// <summary>The real API on a loopback port, over a simulated world that runs ten times as fast as real time.</summary>
internal sealed class SimulatedHost(SimulatedLab lab, WebApplication app) : IAsyncDisposable
{
    public SimulatedLab Lab => lab;

    /// <summary>How many connections have carried requests.</summary>
    public int Connections => app.Services.GetRequiredService<ConcurrentDictionary<string, bool>>().Count;

    public RunOptions Options => new(app.Urls.Single());

    /// <summary>Starts a host with the group <c>default</c>, and waits for its leader.</summary>
    public static async Task<SimulatedHost> StartAsync(int nodes = 3, long seed = 1, IRaftCluster? cluster = null)
    {
        SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = seed });
        await lab.Clock.SetSpeedAsync(10);
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = nodes });
        WebApplication app = await ServeAsync(lab, cluster);
        Assert.True(await lab.WaitUntilAsync(async () => !(await lab.Group("default").GetStatusAsync()).Leader.IsNone, TimeSpan.FromSeconds(30)));
        return new SimulatedHost(lab, app);
    }

    public static async Task<WebApplication> ServeAsync(ILab lab, IRaftCluster? cluster = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddSingleton<ILab>(lab).AddRaftApi();
        ConcurrentDictionary<string, bool> connections = new(StringComparer.Ordinal);
        builder.Services.AddSingleton(connections);
        if (cluster is not null)
        {
            builder.Services.AddSingleton(cluster);
        }

        WebApplication app = builder.Build();
        app.Use((context, next) =>
        {
            connections[context.Connection.Id] = true;
            return next(context);
        });
        app.UseRaftApi();
        app.MapRaftApi();
        await app.StartAsync();
        return app;
    }

    /// <summary>Runs a command line that must succeed.</summary>
    public async Task<Raft> RaftAsync(string line) => (await Raft.RunAsync(Options, [.. LineTokenizer.Split(line)])).Succeeds();

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        await lab.DisposeAsync();
    }
}
