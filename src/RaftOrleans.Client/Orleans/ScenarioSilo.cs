using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using RaftOrleans.Grains;

namespace RaftOrleans.Client;

/// <summary>
/// A silo of its own in this process, for as long as scenarios run on it: alone, without a gateway, on a free loopback port.
/// </summary>
internal sealed class ScenarioSilo : IAsyncDisposable
{
    private const int MaxAttempts = 5;

    private readonly IHost _host;

    private ScenarioSilo(IHost host)
    {
        _host = host;
        Lab = host.Services.GetRequiredService<OrleansLab>();
    }

    public ILab Lab { get; }

    /// <summary>Starts one.</summary>
    /// <exception cref="CommandException">It does not start.</exception>
    public static async Task<ScenarioSilo> StartAsync(CancellationToken cancellation)
    {
        OrleansAssemblies.Require("--on orleans");
        for (int attempt = 1; ; attempt++)
        {
            IHost host = Build(FreePort());
            try
            {
                await host.StartAsync(cancellation);
                return new ScenarioSilo(host);
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                host.Dispose();

                // Another process may have taken the port since it was found free.
                if (attempt == MaxAttempts || error.GetBaseException() is not SocketException)
                {
                    throw CommandException.Failed(
                        $"the silo for the scenario does not start, because {error.GetBaseException().Message.Split('\n', 2)[0].Trim()}",
                        "leave --on out to run in the simulated world");
                }
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Lab.DisposeAsync();
        await _host.StopAsync();
        _host.Dispose();
    }

    private static IHost Build(int port)
    {
        // Without defaults: no settings of the directory that the user happens to be in, and nothing is logged.
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.None);
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering(siloPort: port, gatewayPort: 0, serviceId: "RaftOrleans", clusterId: $"scenario-{Environment.ProcessId}");
            silo.Configure<EndpointOptions>(static endpoints => endpoints.AdvertisedIPAddress = IPAddress.Loopback);
            silo.AddRaftGrains();
        });
        return builder.Build();
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}

/// <summary>Leaves Ctrl+C and SIGTERM to the program.</summary>
internal sealed class NoLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
